'use strict';

// Random calls meet a fault that never ends. Each call must settle by its deadline, whatever was called before it.
//
// A blocking command first waits for the earlier commands, and each step of a scan has a deadline of its own. The
// margin of `soon` allows for that.

const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');
const { outcome, soon } = require('../checks');
const { refuseWrites } = require('./refuse-writes');

/** @typedef {import('../run').Context} Context */
/** @typedef {import('.').Program} Program */

/** This is long enough for a call for a queue to join an earlier one. */
const DEADLINE_MS = 1500;
/** No run lasts this long. */
const LONG_MS = 120_000;
const BLOCK_MS = 100;
const CALLS_PER_RUN = 24;
/** Most calls follow each other in the same tick. */
const GAPS_MS = [0, 0, 0, 0, 0, 0, 1, 1, 20, 300];

/** @type {Record<string, (client: any, key: string) => Promise<unknown>>} */
const COMMANDS = {
  get: (client, key) => client.get(key),
  set: (client, key) => client.set(key, 1),
  incr: (client, key) => client.incr(key),
  ping: (client) => client.ping(),
  publish: (client) => client.publish('news', 'text'),
  select: (client) => client.select(1),
  scan: (client) => client.scan(0),
  script: (client, key) => client.add(key),
  pipeline: (client, key) => client.pipeline().get(key).incr(key).add(key).exec(),
  transaction: (client, key) => client.multi().incr(key).exec(),
  inlineTransaction: (client, key) =>
    Promise.allSettled([client.multi({ pipeline: false }), client.incr(key), client.exec()]),
  watch: (client, key) => client.watch(key),
  unwatch: (client) => client.unwatch(),
  blpop: (client) => client.blpop('jobs', BLOCK_MS / 1000),
  xread: (client) => client.xread('BLOCK', BLOCK_MS, 'STREAMS', 'events', '$'),
  wait: (client) => client.wait(2, BLOCK_MS),
  subscribe: (client) => client.subscribe('news'),
  unsubscribe: (client) => client.unsubscribe('news')
};

const CALL = { callSid: 'c', callId: 'i', accountSid: 'a', sipStatus: 100, callStatus: 'trying' };

/** @type {Record<string, (helpers: any, key: string) => Promise<unknown>>} */
const HELPERS = {
  addKey: (helpers, key) => helpers.addKey(key, 1),
  incrKey: (helpers, key) => helpers.incrKey(key),
  createHash: (helpers) => helpers.createHash('conference', { a: 1 }),
  updateCallStatus: (helpers) => helpers.updateCallStatus(CALL),
  listCalls: (helpers) => helpers.listCalls('a'),
  purgeCalls: (helpers) => helpers.purgeCalls(),
  retrieveFromSortedSet: (helpers) => helpers.retrieveFromSortedSet('queue'),
  retrieveByPatternSortedSet: (helpers) => helpers.retrieveByPatternSortedSet('queue', '*')
};

/**
 * `isConnected` marks the faults in which the client keeps its connection.
 * @type {Record<string, {begin: (context: Context) => Promise<unknown>, isConnected?: boolean, needs?: string[]}>}
 */
const FAULTS = {
  'closed-port': { begin: ({ network }) => network.proxy.shutDown() },
  'silent-server': { begin: ({ network }) => network.hang(), isConnected: true },
  'refused-writes': { begin: ({ server }) => refuseWrites(server), isConnected: true },
  'no-sentinel': {
    needs: ['sentinels'],
    begin: ({ network }) => Promise.all([network.sentinelProxy.shutDown(), network.proxy.shutDown()])
  }
};

/**
 * Starts the fault among the first of the random calls, and fails if a call is still pending after its deadline.
 * @param {Context} context
 * @param {(context: Context) => Promise<unknown>} beginFault
 * @param {boolean} isOwnDeadline the deadline is that of `withOptions()`, and other calls have a long one
 */
async function makeCalls(context, beginFault, isOwnDeadline) {
  const { client, random, server, key } = context;
  const pick = (/** @type {any[]} */ choices) => choices[random(choices.length)];
  client.defineCommand('add', { numberOfKeys: 1, lua: "return redis.call('incr', KEYS[1])" });
  await server('ZADD', key('queue'), 1, '1:a', 2, '2:b');
  await outcome(client.ping());

  const view = isOwnDeadline ? client.withOptions({ deadline: DEADLINE_MS }) : client;
  const helpers = context.bindHelpers();
  /** @type {Array<{name: string, call: (key: string) => Promise<unknown>, hasDeadline: boolean}>} */
  const kinds = [];
  for (const [name, call] of Object.entries(COMMANDS)) {
    kinds.push({ name, call: (it) => call(view, it), hasDeadline: true });
    if (isOwnDeadline)
      kinds.push({ name: `long ${name}`, call: (it) => call(client, it), hasDeadline: false });
  }
  for (const [name, call] of Object.entries(HELPERS))
    kinds.push({ name, call: (it) => call(helpers, it), hasDeadline: !isOwnDeadline });
  kinds.push({ name: 'blpop 0', call: () => client.blpop('jobs', 0), hasDeadline: false });

  // A few kinds make up each run, so that they meet each other in many orders.
  const blocking = kinds.filter(({ name }) => name.includes('blpop'));
  const chosen = [pick(blocking), ...Array.from({ length: 7 }, () => pick(kinds))];
  const faultAt = random(6);
  const steps = [];
  const results = [];
  for (let at = 0; at < CALLS_PER_RUN; at++) {
    if (at === faultAt) await beginFault(context).then(() => steps.push('FAULT'));
    const gap = pick(GAPS_MS);
    if (gap > 0) await sleep(gap).then(() => steps.push(`${gap} ms`));

    const { name, call, hasDeadline } = pick(chosen);
    const step = `${name} #${at}`;
    steps.push(step);
    const reply = outcome(call(pick(['k1', 'k2'])));
    if (hasDeadline) results.push(soon(reply, DEADLINE_MS + BLOCK_MS).then((it) => [step, it]));
  }

  const pending = (await Promise.all(results)).filter(([, result]) => result === 'still pending');
  assert.equal(pending.length, 0, `still pending: ${pending.map(([step]) => step)}\nof: ${steps.join(', ')}`);
}

const LONGER_BLOCKING = { blockingTimeout: 'it gives a blocking command a longer time' };

/** @type {Record<string, Program>} */
const programs = {};
for (const [name, { begin, isConnected, needs }] of Object.entries(FAULTS)) {
  programs[`settles-${name}`] = {
    rule: "every call settles by the client's deadline",
    options: { commandDeadline: DEADLINE_MS, answerDeadline: isConnected ? DEADLINE_MS : LONG_MS },
    except: { ...LONGER_BLOCKING, withOptions: 'it sets a longer deadline' },
    needs,
    isOwn: true,
    run: (context) => makeCalls(context, begin, false)
  };
  programs[`settles-${name}-view`] = {
    rule: 'a call settles by the deadline of withOptions(), also behind calls with a longer one',
    options: { commandDeadline: LONG_MS },
    except: LONGER_BLOCKING,
    needs,
    isOwn: true,
    isSlow: true,
    run: (context) => makeCalls(context, begin, true)
  };
}

module.exports = programs;
