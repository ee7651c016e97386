'use strict';

const assert = require('node:assert/strict');
const { MEMBERS, SERVICE_URL, callFields } = require('../data');

const LOOPS = 50;
const CALLS = Array.from({ length: LOOPS }, (_, index) => callFields(index));
/** As an application has them: numbers where Redis will hold text. */
const UPDATES = CALLS.map((call) => ({ ...call, sipStatus: 200, duration: Number(call.duration) }));
const ACCOUNT = CALLS[0].accountSid;
const SECONDS = 20;

let unique = 0;
const uniqueKey = () => `bench:helpers:unique:${process.pid}:${unique++}`;

/** @typedef {(reply: any, loop: number) => void} Check */
/** @type {(value: unknown) => Check} */
const is = (value) => (reply) => assert.deepEqual(reply, value);
/** @type {Check} */
const isNumber = (reply) => assert.ok(Number.isInteger(reply), `wrong reply: ${reply}`);
/** @type {Check} */
const isCall = (reply, loop) => assert.deepEqual({ ...reply }, CALLS[loop]);

/** What a loop calls, and what it expects. @type {Record<string, [(h: any, loop: number) => Promise<unknown>, Check]>} */
const CONCURRENT = {
  updateCallStatus: [(h, i) => h.updateCallStatus(UPDATES[i], SERVICE_URL), is(true)],
  retrieveCall: [(h, i) => h.retrieveCall(ACCOUNT, CALLS[i].callSid), isCall],
  getCallCount: [(h) => h.getCallCount(ACCOUNT), is({ inbound: 0, outbound: 0 })],
  incrKey: [(h, i) => h.incrKey(`incalls:account:bench-${i}`, SECONDS), isNumber],
  incr: [(h, i) => h.incrKey(`incalls:account:lone-${i}`), isNumber],
  decrKey: [(h, i) => h.decrKey(`incalls:account:bench-${i}`), isNumber],
  addKey: [(h, i) => h.addKey(`bench:key:${i}`, MEMBERS[0], SECONDS), is('OK')],
  addKeyNx: [(h) => h.addKeyNx(uniqueKey(), MEMBERS[0], SECONDS), is('OK')],
  retrieveKey: [(h, i) => h.retrieveKey(`bench:key:${i}`), is(MEMBERS[0])],
  createHash: [(h, i) => h.createHash(uniqueKey(), CALLS[i], SECONDS), is(true)],
  retrieveHash: [(h, i) => h.retrieveHash(`bench:hash:${i}`), isCall],
  addToSet: [(h) => h.addToSet('bench:set', MEMBERS), isNumber],
  isMemberOfSet: [(h) => h.isMemberOfSet('bench:set', MEMBERS[3]), is(1)],
  retrieveSet: [(h) => h.retrieveSet('bench:set'), (reply) => assert.deepEqual(reply.sort(), MEMBERS)],
  pushBack: [(h) => h.pushBack('bench:list', 'member'), isNumber],
  lengthOfList: [(h) => h.lengthOfList('bench:list'), isNumber],
  addToSortedSet: [(h) => h.addToSortedSet('bench:sorted', 'member', 5), isNumber],
  sortedSetLength: [(h) => h.sortedSetLength('bench:sorted'), isNumber]
};

/** @param {any} helpers @param {string} name @returns {import('../types').Operation} */
function helperOperation(helpers, name) {
  const [call, check] = CONCURRENT[name];
  const prepare = () =>
    Promise.all([
      helpers.client.del('bench:list', 'bench:sorted'),
      helpers.addToSet('bench:set', MEMBERS),
      ...UPDATES.map((update) => helpers.updateCallStatus(update, SERVICE_URL)),
      ...CALLS.map((fields, i) => helpers.client.hset(`bench:hash:${i}`, fields)),
      ...CALLS.map((_, i) => helpers.addKey(`bench:key:${i}`, MEMBERS[0]))
    ]);
  return { prepare, run: (loop) => call(helpers, loop), check: (loop, reply) => check(reply, loop) };
}

module.exports = { CONCURRENT, LOOPS, helperOperation };
