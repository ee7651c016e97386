'use strict';

// Runs every helper beside realtimedb-helpers on a server without scripts, and in an outage in which calls pile up.
// The result and the data must be those of one undisturbed call, or those of realtimedb-helpers in that condition.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { inspect, isDeepStrictEqual } = require('node:util');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { connectResp } = require('../../scripts/servers/resp-client');
const { CASES, NOW_MS, comparableData, seedOf } = require('../support/cases/helper-data');
const { dump } = require('../support/dump');
const { redisFor } = require('../support/fixtures');
const { ours, rdh } = require('../support/implementations');
const { RecordingLogger } = require('../support/recording-logger');
const { untilLate } = require('../support/until-late');

const callOnce = ({ callAll }) => callAll();

/** Only the newest of three calls is read. */
async function pileUp({ callAll, proxy }) {
  await proxy.setMode('swallow');
  const abandoned = [];
  for (let round = 0; round < 2; round++) {
    abandoned.push(callAll());
    await untilLate();
  }

  const newest = callAll();
  await proxy.setMode('pass');
  await Promise.all(abandoned);
  return newest;
}

/** Gives each call a database and a client of its own, and returns the outcome of each. */
async function outcomesOf(t, implementation, play, args = []) {
  const server = await redisFor(t, { args: [`databases ${CASES.size}`, ...args] });
  const proxy = await startProxy({ target: server });
  t.after(() => proxy.stop());

  const sides = [];
  for (const [name, ...given] of CASES.values()) {
    const db = await connectResp(server.connection);
    const logger = new RecordingLogger();
    const helpers = implementation({ host: proxy.host, port: proxy.port, db: sides.length }, logger);
    t.after(() => Promise.all([helpers.client.disconnect(), db.close()]));
    for (const command of [['SELECT', sides.length], ...seedOf(name)]) await db.command(...command);
    await helpers.client.ping();
    sides.push({ db, logger, helpers, call: async () => helpers[name](...given) });
  }

  const callAll = () => Promise.all(sides.map(({ call }) => call().catch((error) => error)));
  const results = await play({ callAll, proxy, server, sides });
  const outcomes = sides.map(async ({ db, logger, helpers }, i) => {
    // The original sends EXPIRE after it has returned.
    await helpers.client.ping();
    // The members of a set have no order.
    const result = Array.isArray(results[i]) ? results[i].toSorted() : results[i];
    return { result, data: comparableData(await dump(db)), errors: logger.lines.error.length };
  });
  return Promise.all(outcomes);
}

/** Returns the calls whose outcome is neither that of an undisturbed call nor that of realtimedb-helpers. */
async function worseCalls(t, play, args) {
  t.mock.method(Date, 'now', () => NOW_MS);
  const [own, ...allowed] = await Promise.all([
    outcomesOf(t, ours, play, args),
    outcomesOf(t, rdh, play, args),
    outcomesOf(t, ours, callOnce)
  ]);

  const isWorse = (_, i) => !allowed.some((outcomes) => isDeepStrictEqual(outcomes[i], own[i]));
  const calls = [...CASES.keys()].map((text, i) => `${text} gives ${inspect(own[i].result)}`);
  return calls.filter(isWorse);
}

it('every helper works if the ACL denies scripts', async (t) => {
  assert.deepEqual(await worseCalls(t, callOnce, ['user default on nopass ~* &* +@all -@scripting']), []);
});

it('every helper works if EVAL is renamed', async (t) => {
  assert.deepEqual(await worseCalls(t, callOnce, ['rename-command EVAL ""']), []);
});

it('every helper works if scripts are denied while the app runs', async (t) => {
  async function denyLater({ callAll, server, sides }) {
    for (const { helpers } of sides) {
      await Promise.all([helpers.incrKey('earlier'), helpers.createHash('earlier:hash', { a: 1 })]);
      await helpers.client.del('earlier', 'earlier:hash');
    }
    await server.cli('ACL', 'SETUSER', 'default', '-eval');
    return callAll();
  }
  assert.deepEqual(await worseCalls(t, denyLater), []);
});

it('of the calls that pile up in an outage, the newest is no worse off', async (t) => {
  // The only exemption is deliberate. The original tells every writer with an expiry that it has created the hash.
  assert.deepEqual(await worseCalls(t, pileUp), [
    "[ 'createHash', 'k', { field: 'SECRET' }, 100 ] gives false"
  ]);
});
