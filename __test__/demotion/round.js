'use strict';

// One app calls random helpers while its primary is demoted, and its address moves to the next one. The seed chooses
// the calls and the conditions. The timing of real servers varies, so a failing seed may need several runs to fail again.

const { setTimeout: sleep } = require('node:timers/promises');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startClosingProxy } = require('../../scripts/servers/closing-proxy');
const { startRedis } = require('../../scripts/servers/redis-server');
const { startPair, switchOver } = require('../../scripts/servers/replicated-pair');
const { seeded } = require('../../scripts/servers/seeded');
const { App } = require('./app');
const { randomCall } = require('./calls');
const { countOvertakingReads, countsPhoneCall, findFaults, isRead } = require('./oracle');

/** @typedef {(options: object, logger?: object) => any} CreateHelpers */
/** @typedef {ReturnType<typeof conditionsOf>} Conditions */

const CLOSINGS = /** @type {const} */ ([undefined, 'after the refusal', 'without a reply']);
/** `after the reads`: the address stays until each read and each count of a phone call has its result. */
const MOVES = /** @type {const} */ (['early', 'after the reads', 'never']);
const SHORT_DEADLINE_MS = 6000;
/** This is less than a second deadline, and more than the two seconds for which the read of a helper can wait. */
const MARGIN_MS = 5500;
/** With the default deadline, a call that waits this long would wait for a minute. */
const LIMIT_MS = 40_000;
const CALLS_AROUND_REFUSAL = 40;
const BARRIER = /** @type {const} */ ({ kind: 'write', helper: 'addKey' });

/** Nine consecutive seeds have each kind of demotion with each kind of move. @param {number} seed */
function conditionsOf(seed) {
  const random = seeded(~seed);
  const [closing, move] = [CLOSINGS[seed % 3], MOVES[Math.floor(seed / 3) % 3]];
  return {
    closing,
    move,
    refusalMs: move === 'early' ? 100 + random(2400) : 2500 + random(2000),
    roundTrip: [0, 20, 100][random(3)],
    // Without a refusal and a role, nothing shows that the server is a replica.
    hidesRole: closing !== 'without a reply' && random(4) === 0
  };
}

/**
 * @param {Conditions} conditions
 * @param {AsyncDisposableStack} stack stops the servers
 */
async function startService({ closing, roundTrip, hidesRole }, stack) {
  const pair = await startPair({ users: [`app on >secret ~* &* +@all ${hidesRole ? '-role -info' : ''}`] });
  const proxy = await startProxy({ target: pair.primary });
  const closer = closing && (await startClosingProxy(proxy, closing));
  for (const part of [pair.primary, pair.replica, proxy, closer]) stack.defer(() => part?.stop());

  await proxy.setMode('delay', roundTrip / 2);
  const { host, port } = closer ?? proxy;
  return { pair, proxy, options: { host, port, username: 'app', password: 'secret' } };
}

/**
 * @param {App} app
 * @param {Awaited<ReturnType<typeof startService>>} service
 * @param {Conditions} conditions
 * @param {import('./calls').Random} random
 * @returns {Promise<import('./oracle').Refusal>} when all calls have settled, or waited for too long
 */
async function play(app, { pair, proxy }, { move, refusalMs }, random) {
  /** @param {Promise<unknown>} end */
  async function callUntil(end) {
    let isOver = false;
    const stop = () => {
      isOver = true;
    };
    end.then(stop, stop);
    while (!isOver) await callSome(1);
    await end;
  }
  /** @param {number} count */
  async function callSome(count) {
    for (let i = 0; i < count; i++) {
      app.call(randomCall(random, app.steps.length));
      if (random(3) === 0) await sleep(random(120));
    }
  }
  /** @param {Array<Promise<void> | undefined>} calls */
  const settled = (calls) => Promise.race([Promise.all(calls), sleep(LIMIT_MS, undefined, { ref: false })]);
  const barrier = () => settled([app.call({ ...BARRIER, args: ['barrier', 1] })]);

  await callSome(CALLS_AROUND_REFUSAL);
  const refusal = { from: app.now(), to: Infinity };
  await callUntil(switchOver(pair).then(() => sleep(refusalMs)));

  if (move === 'after the reads')
    await settled(app.steps.filter((step) => isRead(step) || countsPhoneCall(step)).map(({ done }) => done));
  if (move !== 'never') {
    proxy.target = pair.replica;
    await callUntil(barrier());
    refusal.to = app.now();
    await callSome(CALLS_AROUND_REFUSAL);
  }

  // The increment of an estimated count can still be pending.
  await Promise.all([barrier(), settled(app.steps.map(({ done }) => done))]);
  return refusal;
}

/**
 * @param {number} seed
 * @param {CreateHelpers} createHelpers
 * @returns {Promise<{faults: string[], calls: number, overtakingReads: number}>}
 */
async function runRound(seed, createHelpers) {
  await using stack = new AsyncDisposableStack();
  /** @param {{host: string, port: number}} server */
  const helpersAt = ({ host, port }) =>
    stack.adopt(createHelpers({ host, port }), ({ client }) => client.disconnect());

  const conditions = conditionsOf(seed);
  const mayFail = conditions.move === 'never';
  const service = await startService(conditions, stack);
  const app = new App(createHelpers, {
    ...service.options,
    ...(mayFail && { commandDeadline: SHORT_DEADLINE_MS })
  });
  stack.defer(() => app.helpers.client.disconnect());
  await app.helpers.client.ping();

  const refusal = await play(app, service, conditions, seeded(seed));
  const { steps } = app;
  const faults = await findFaults({
    steps,
    refusal,
    mayFail,
    limit: mayFail ? SHORT_DEADLINE_MS + MARGIN_MS : LIMIT_MS,
    actual: helpersAt(service.pair.replica),
    reference: helpersAt(stack.adopt(await startRedis(), (server) => server.stop()))
  });
  return { faults, calls: steps.length, overtakingReads: countOvertakingReads(steps) };
}

module.exports = { conditionsOf, runRound };
