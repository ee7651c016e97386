'use strict';

// Runs the same scenario on ioredis 5 and on this package, each against an empty database of the same server.

const assert = require('node:assert/strict');
const { after, before, it } = require('node:test');
const Ioredis = require('ioredis');
const { Redis } = require('../..');
const { startRedis } = require('../../scripts/servers/redis-server');
const { allowDebug } = require('./busy-server');
const { expectedFrom } = require('./client-differences');
const { withoutExtras } = require('./comparable');
const { ScenarioContext } = require('./scenario-context');

/**
 * A scenario that hangs is recorded in the transcript after this time, so that its clients close and the
 * other scenarios run.
 */
const LIMIT_MS = 30_000;

/** @typedef {(client: any, context: ScenarioContext) => any} Scenario */
/** @typedef {{run: Scenario, differs: string, ours: any}} DifferingScenario */

/** Starts a server that allows DEBUG DIGEST. */
const startInspectable = async () => startRedis({ args: await allowDebug() });

/** @param {any} outcome */
async function withinLimit(outcome) {
  let timer;
  const hung = new Promise((_, reject) => {
    timer = setTimeout(() => reject(new Error(`hung for ${LIMIT_MS} ms`)), LIMIT_MS);
  });
  return Promise.race([outcome, hung]).finally(() => clearTimeout(timer));
}

/**
 * Runs a scenario on one library.
 * @param {Scenario} run
 * @param {any} client shared by the scenarios of a table
 * @param {ScenarioContext} context
 */
async function play(run, client, context) {
  try {
    await context.server.cli('FLUSHALL');
    await context.outcome('end', withinLimit(run(client, context)));
    return { transcript: [...context.transcript], left: await context.server.cli('DEBUG', 'DIGEST') };
  } finally {
    context.close();
  }
}

/**
 * Defines one test for each scenario. Both libraries must produce the same transcript and the same data,
 * unless the scenario names a deliberate difference.
 * @param {Record<string, Scenario | DifferingScenario>} scenarios by title
 * @param {object} [options] of both clients
 */
function compareAll(scenarios, options = {}) {
  let server;
  let theirs;
  let own;

  before(async () => {
    server = await startInspectable();
    const address = { host: server.host, port: server.port, ...options };
    theirs = new Ioredis(address);
    own = new Redis(address);
    // A scenario must meet the same state whether it is the first or not.
    await Promise.all([theirs.ping(), own.ping()]);
  });
  after(async () => {
    theirs.disconnect();
    own.disconnect();
    await server.stop();
  });

  for (const [title, scenario] of Object.entries(scenarios)) {
    const { run, differs } = typeof scenario === 'function' ? { run: scenario } : scenario;
    it(title, async () => {
      const model = await play(run, theirs, new ScenarioContext(Ioredis, server, options));
      const seen = await play(run, own, new ScenarioContext(Redis, server, options));
      assert.doesNotMatch(JSON.stringify(model.transcript.at(-1)), /hung for/, 'ioredis hangs');
      if (differs) {
        assert.deepEqual(seen.transcript, expectedFrom(model.transcript, differs, scenario.ours));
      } else {
        assert.deepEqual(withoutExtras(model.transcript, seen.transcript), model.transcript);
        assert.equal(seen.left, model.left, 'what is in Redis afterwards');
      }
    });
  }
}

module.exports = { compareAll };
