'use strict';

// Runs every helper beside realtimedb-helpers, and loses the connection at each step of the helper. The result
// and the data must be those of an undisturbed call, or ones that realtimedb-helpers also has after that fault.

const assert = require('node:assert/strict');
const { after, before, describe, it, mock } = require('node:test');
const { inspect, isDeepStrictEqual } = require('node:util');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startRedis } = require('../../scripts/servers/redis-server');
const { CASES, GATEWAY_FIELDS, NOW_MS, comparableData, seedOf } = require('../support/cases/helper-data');
const { ours, rdh } = require('../support/implementations');
const { outcomeOf } = require('../support/outcome');
const { RecordingLogger } = require('../support/recording-logger');

const UNCLEANED_GATEWAY = ['eph-gw-ip:10.0.0.1', GATEWAY_FIELDS, false];

const FAULTS = {
  'a reset before the request arrives': () => ({ arrives: false }),
  'a reset before the reply': () => ({ arrives: true }),
  'a restart of the server before the reply': (server) => ({
    arrives: true,
    meanwhile: () => server.restart()
  })
};

/** Starts a server that keeps its data through a restart, and the helpers of one implementation behind a proxy. */
async function startSide(implementation) {
  const server = await startRedis({ args: ['appendonly yes', 'appendfsync no'] });
  const proxy = await startProxy({ target: server });
  const logger = new RecordingLogger();
  const helpers = implementation({ host: proxy.host, port: proxy.port, retryStrategy: () => 5 }, logger);
  const stop = () => Promise.all([helpers.client.disconnect(), proxy.stop(), server.stop()]);
  return { server, proxy, helpers, logger, stop, db: { command: (...args) => server.cli(...args) } };
}

/** Returns the result of a call and the data after it. */
async function run(side, call, reset) {
  const [name] = call;
  const awaitingLateCommands = async (...args) => {
    side.proxy.plannedReset = reset;
    try {
      return await side.helpers[name](...args);
    } finally {
      // The original sends EXPIRE after it has returned. This read runs after such a command and its retry.
      await side.helpers.client.ping();
    }
  };

  const seed = seedOf(name);
  const helpers = { [name]: awaitingLateCommands };
  const { results, state } = await outcomeOf({ ...side, helpers }, { seed, calls: [call] });
  return { result: results[0], data: comparableData(state) };
}

/** Returns the outcomes of a call with the fault at its first step, at its second, and so on. */
async function runWithFaultAtEachStep(side, call, fault) {
  const outcomes = [];
  for (let step = 0; ; step++) {
    const outcome = await run(side, call, { after: step, ...fault(side.server) });
    const hasHappened = side.proxy.plannedReset === undefined;
    side.proxy.plannedReset = undefined;
    if (!hasHappened) return { outcomes, undisturbed: outcome };
    outcomes.push(outcome);
  }
}

function assertAmong(actual, allowed, what) {
  const isAllowed = allowed.some((one) => isDeepStrictEqual(one, actual));
  assert.ok(isAllowed, `${what} is ${inspect(actual)}, but not one of ${inspect(allowed, { depth: 4 })}`);
}

before(() => mock.method(Date, 'now', () => NOW_MS));
after(() => mock.restoreAll());

for (const [title, fault] of Object.entries(FAULTS)) {
  describe(title, () => {
    let sides;
    before(async () => {
      sides = await Promise.all([rdh, ours].map(startSide));
      await Promise.all(sides.map(({ helpers }) => helpers.client.ping()));
    });
    after(() => Promise.all(sides.map(({ stop }) => stop())));

    for (const [text, call] of CASES) {
      it(text, async () => {
        const [theirs, own] = await Promise.all(sides.map((it) => runWithFaultAtEachStep(it, call, fault)));
        assert.ok(theirs.outcomes.length > 0 && own.outcomes.length > 0);
        assert.notEqual(own.undisturbed.result.resolved, undefined);

        const allowed = [own.undisturbed, ...theirs.outcomes];
        const results = allowed.map(({ result }) => result);
        const states = allowed.map(({ data }) => data);
        // The first of two exemptions: a retry of the purge finds its entries removed, and does not count them.
        if (call[0] === 'purgeCalls' && fault().arrives) results.push({ resolved: 0 });
        // If the restart is slow, a read leaves the removal of an expired entry to the next read.
        if (call[0] === 'queryEphemeralGateways' && fault().meanwhile) states.push([UNCLEANED_GATEWAY]);

        for (const [step, { result, data }] of own.outcomes.entries()) {
          assertAmong(result, results, `at step ${step}, the result`);
          assertAmong(data, states, `at step ${step}, the data`);
        }
      });
    }
  });
}
