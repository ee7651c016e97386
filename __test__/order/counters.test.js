'use strict';

// Several apps count on the same keys under the faults of the order check, and also lose their connections. The
// oracle is the sum: each counter must end as the sum of the calls that have returned a number.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const createHelpers = require('../..');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { seeded } = require('../../scripts/servers/seeded');
const { isLongRun } = require('../support/long-tests');
const { RecordingLogger } = require('../support/recording-logger');
const { startDeployment } = require('./conditions');
const { conditionsOf } = require('./round');

const APPS = 3;
const KEYS = ['a', 'b', 'c'];
/** No call finds its counter missing, or at 0. */
const START = 1_000_000;
const CHANGES = [
  [1, (app, key) => app.incrKey(key)],
  [1, (app, key) => app.incrKey(key, 600)],
  [-1, (app, key) => app.decrKey(key)],
  [-1, (app, key) => app.decrKeyIfExists(key)]
];
/** The client gives up a request that has lost ten connections. */
const RESETS_PER_APP = 4;

/** Starts an app that reaches each node through a proxy of its own. */
async function startApp(t, { options }) {
  const routes = Object.entries(options.natMap ?? { standalone: options });
  const proxies = await Promise.all(routes.map(([, target]) => startProxy({ target })));
  const addresses = proxies.map(({ host, port }) => ({ host, port }));
  const natMap = Object.fromEntries(routes.map(([node], i) => [node, addresses[i]]));

  const logger = new RecordingLogger();
  const helpers = createHelpers({ ...options, ...(options.natMap ? { natMap } : addresses[0]) }, logger);
  t.after(() => Promise.all([helpers.client.disconnect(), ...proxies.map((proxy) => proxy.stop())]));
  await helpers.client.ping();
  return { ...helpers, proxies, logger, resetsLeft: RESETS_PER_APP };
}

/** Makes calls without awaiting them until the faults have ended, and returns the sum for each key. */
async function countDuring(apps, faults, random) {
  const sums = Object.fromEntries(KEYS.map((key) => [key, START]));
  const calls = [];
  for (let isOver = false; !isOver;) {
    const app = apps[random(APPS)];
    if ((calls.length === 0 || random(8) === 0) && app.resetsLeft-- > 0) {
      const reset = { arrives: random(3) > 0 };
      for (const proxy of app.proxies) proxy.plannedReset = reset;
    }
    if (random(20) === 0)
      calls.push(app.client.xread('BLOCK', 1 + random(50), 'STREAMS', 'none', '0').catch(() => {}));

    for (let count = 1 + random(6); count > 0; count--) {
      const key = KEYS[random(KEYS.length)];
      const [change, call] = CHANGES[random(CHANGES.length)];
      const add = (result) => {
        if (result !== undefined) sums[key] += change;
      };
      calls.push(call(app, key).then(add));
    }
    isOver = await Promise.race([faults.then(() => true), sleep(random(15), false)]);
  }
  await Promise.all(calls);
  return sums;
}

async function checkSeed(t, seed) {
  // A deployment with Sentinels has addresses that can be mapped only if it has a round trip.
  const conditions = conditionsOf(seed);
  const deployment = await startDeployment(
    { ...conditions, roundTrip: conditions.roundTrip || 1 },
    seeded(~seed)
  );
  t.after(() => deployment.stop());
  const apps = await Promise.all(Array.from({ length: APPS }, () => startApp(t, deployment)));
  await (await deployment.master()).cli('MSET', ...KEYS.flatMap((key) => [key, START]));

  const sums = await countDuring(apps, deployment.disturb(), seeded(Math.imul(seed, 7919)));
  assert.ok(apps.some(({ client }) => client.stats().commands.retried > 0));

  // Only a refusal that a later call has overtaken makes a call fail.
  const lines = apps.flatMap(({ logger }) => logger.lines.error);
  const errors = lines.filter(([, text]) => /^(in|de)crKey/.test(text)).map(([error]) => error);
  for (const { message } of errors) assert.match(message, /NOREPLICAS|READONLY|LOADING|is not replicated/);

  // If that was the refusal of a retry, the first attempt may have counted. A failover may lose acknowledged writes.
  const uncertain = errors.filter(({ executed }) => executed === 'maybe').length;
  const lost = apps.reduce((total, { client }) => total + client.stats().possiblyLostWrites, 0);
  if (uncertain + lost > 0)
    t.diagnostic(`${uncertain} calls were reported as uncertain, and ${lost} as lost`);

  const stored = await (await deployment.master()).cli('MGET', ...KEYS);
  const offBy = KEYS.reduce((total, key, i) => total + Math.abs(stored[i] - sums[key]), 0);
  assert.ok(offBy <= uncertain + lost, `the counters are ${stored}, but the sums are ${Object.values(sums)}`);
}

const ALL_SEEDS = Array.from({ length: 200 }, (_, i) => i + 1);
const firstSeeds = (count, matches) =>
  ALL_SEEDS.filter((seed) => matches(conditionsOf(seed))).slice(0, count);

describe('each counter ends as the sum of its calls', { concurrency: 3 }, () => {
  const seeds = [
    ...firstSeeds(isLongRun ? 10 : 3, ({ failover }) => failover === 'none'),
    ...firstSeeds(isLongRun ? 2 : 1, ({ failover }) => failover !== 'none')
  ];
  for (const seed of seeds)
    it(`seed ${seed}: ${JSON.stringify(conditionsOf(seed))}`, (t) => checkSeed(t, seed));
});
