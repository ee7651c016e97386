'use strict';

// Random calls of all helpers. They share a few keys, so that most reads depend on a write.

/** @typedef {(bound: number) => number} Random */
/**
 * - `write`: one request. It runs in the order of the calls.
 * - `read`: one request. It shows the data between two writes.
 * - `steps`: a read of several requests, which may show the data of several moments.
 * - `loose`: a write of several requests, or one on the queue that several agents share. It has no place in the order.
 * @typedef {'write' | 'read' | 'steps' | 'loose'} Kind
 */
/** @typedef {{kind: Kind, helper: string, args: any[]}} Call */

const ACCOUNT = 'a';
const HOUR = 3600;
/** One agent serves this queue, so no pop joins another. */
const QUEUE = 'queue:a:one-agent';
const SHARED_QUEUE = 'queue:a:shared';
const LIST = 'queue:b:list';
const GATEWAY = '10.0.0.1';
const [KEYS, CONFERENCES] = [
  ['tts:hello', 'regbot-token'],
  ['conf:a:daily', 'conf:a:weekly']
];
const COUNTERS = ['incalls:account:a', 'outcalls:account:a', 'ticket'];
/**
 * After this many calls of helpers, the next phone call begins, and the previous one can be deleted. As in jambonz, a
 * deleted call never begins again. If it did, the cleanup of a listing or of a purge could remove its new entry, even
 * on a healthy server and with realtimedb-helpers.
 */
const STEPS_PER_PHONE_CALL = 60;

/**
 * @param {Random} random
 * @param {number} serial the number of earlier calls
 * @returns {Record<Kind, Array<[string, ...any[]]>>} every possible call
 */
function choices(random, serial) {
  // This value sorts after all earlier ones.
  const unique = `v${String(serial).padStart(5, '0')}`;
  /** @param {any[]} values */
  const pick = (values) => values[random(values.length)];
  const [previous, newest] = [0, 1].map((at) => `c${Math.floor(serial / STEPS_PER_PHONE_CALL) + at}`);
  const [key, conference, counter, callSid] = [KEYS, CONFERENCES, COUNTERS, [previous, newest]].map(pick);
  const [item, expiry] = [pick(['x', 'y', 'z']), pick([0, HOUR])];
  const status = pick([
    { callSid: newest, sipStatus: 100, callStatus: 'trying' },
    { callSid, sipStatus: 200, callStatus: 'in-progress' }
  ]);

  return {
    write: [
      ['addKey', key, unique, expiry],
      ['addKeyNx', key, unique, expiry],
      ['deleteKey', pick([key, conference])],
      ['incrKey', counter],
      ['incrKey', counter, HOUR],
      ['decrKey', counter],
      ['decrKeyIfExists', counter],
      ['createSet', 'set', [item, unique]],
      ['addToSet', 'set', item],
      ['removeFromSet', 'set', item],
      ['createHash', conference, { sipAddress: unique }, expiry],
      ['pushBack', LIST, pick([item, unique])],
      ['popFront', LIST],
      ['removeFromList', LIST, item],
      ['addToSortedSet', QUEUE, unique, random(3)],
      ['retrieveFromSortedSet', QUEUE],
      ['createEphemeralGateway', GATEWAY, item, HOUR],
      ['deleteEphemeralGateway', GATEWAY, item],
      ['updateCallStatus', { accountSid: ACCOUNT, callId: unique, ...status }, 'http://fs.test'],
      ['deleteCall', ACCOUNT, previous]
    ],
    read: [
      ['retrieveKey', key],
      ['retrieveKey', counter],
      ['retrieveSet', 'set'],
      ['monitorSet', 'set'],
      ['isMemberOfSet', 'set', item],
      ['retrieveHash', conference],
      ['lengthOfList', LIST],
      ['getListPosition', LIST, item],
      ['sortedSetLength', QUEUE],
      ['queryEphemeralGateways', GATEWAY],
      ['retrieveCall', ACCOUNT, callSid]
    ],
    steps: [
      ['getCallCount', ACCOUNT],
      ['listCalls', ACCOUNT],
      ['listConferences', ACCOUNT],
      ['listQueues', 'b'],
      ['listSortedSets', ACCOUNT],
      ['sortedSetPositionByPattern', pick([QUEUE, SHARED_QUEUE]), `*${random(10)}`]
    ],
    loose: [
      ['addToSortedSet', SHARED_QUEUE, unique],
      ['addToSortedSet', SHARED_QUEUE, unique, 1],
      ['retrieveFromSortedSet', SHARED_QUEUE],
      ['retrieveByPatternSortedSet', SHARED_QUEUE, `*${random(10)}`],
      ['purgeCalls']
    ]
  };
}

/** @type {(random: Random, serial: number) => Call[]} */
const possibleCalls = (random, serial) =>
  Object.entries(choices(random, serial)).flatMap(([kind, calls]) =>
    calls.map(([helper, ...args]) => ({ kind: /** @type {Kind} */ (kind), helper, args }))
  );

/** @type {(random: Random, serial: number) => Call} */
function randomCall(random, serial) {
  const calls = possibleCalls(random, serial);
  return calls[random(calls.length)];
}

/**
 * The order of a set's members and of a hash's fields means nothing, so arrays are sorted.
 * @param {any} helpers
 * @param {Pick<Call, 'helper' | 'args'>} call
 * @returns {Promise<unknown>}
 */
async function perform(helpers, { helper, args }) {
  const result = await (helper === 'monitorSet' ? firstMembers(helpers, args[0]) : helpers[helper](...args));
  return Array.isArray(result) ? result.toSorted() : result;
}

/** @type {(helpers: any, set: string) => Promise<string[] | undefined>} */
async function firstMembers(helpers, set) {
  let members;
  const stop = await helpers.monitorSet(set, HOUR, (/** @type {string[]} */ found) => {
    members = found;
  });
  stop();
  return members;
}

/** @type {(helpers: any, queue: string) => Promise<string[]>} the people in their order */
const peopleIn = async ({ client }, queue) =>
  (await client.zrange(queue, 0, -1)).map((/** @type {string} */ member) => member.split(':')[1]);

/**
 * Reads what the calls of the kind `write` have stored, without the times in it.
 * @param {any} helpers
 */
async function readOrderedData(helpers) {
  const { client } = helpers;
  const hashes = [...CONFERENCES, ...(await client.keys('call:*')).sort()];
  const expiring = [...KEYS, ...COUNTERS, ...hashes];
  return {
    strings: await client.mget(...KEYS, ...COUNTERS),
    hashes: await Promise.all(hashes.map((key) => client.hgetall(key))),
    expires: await Promise.all(expiring.map(async (key) => (await client.ttl(key)) > 0)),
    set: (await client.smembers('set')).sort(),
    list: await client.lrange(LIST, 0, -1),
    queue: await peopleIn(helpers, QUEUE),
    gateways: (await helpers.queryEphemeralGateways(GATEWAY)).sort(),
    calls: (await client.zrange('active-call-sids', 0, -1)).sort()
  };
}

module.exports = { QUEUE, SHARED_QUEUE, peopleIn, perform, possibleCalls, randomCall, readOrderedData };
