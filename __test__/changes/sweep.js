'use strict';

const { availableParallelism } = require('node:os');
const { before, describe, it } = require('node:test');
const { ensureBuilt } = require('../../scripts/build');
const { readArguments, refuse } = require('../../scripts/common/flags');
const { ensureDependencies } = require('../../scripts/common/npm-packages');
const { readInteger } = require('../support/seeds');
const { FAULTS } = require('./faults');

/** These modules need the addon and ioredis, so they are loaded late. */
const ROUNDS = {
  failover: (t, ...failure) => require('./failover-round').failoverRound(t, 'failover', ...failure),
  doctor: (t, ...failure) => require('./failover-round').failoverRound(t, 'doctor', ...failure),
  passwords: (...args) => require('./move-round').passwordsRound(...args),
  migration: (...args) => require('./move-round').migrationRound(...args)
};

const USAGE = `usage: node __test__/changes/sweep.js [options]
Lets each step of the commands that change servers fail in turn.
  --only NAME    one of: ${Object.keys(ROUNDS).join(', ')}
  --fault NAME   one of: ${Object.keys(FAULTS).join(', ')}
  --first N      the first step (default 1)
  --every N      only every Nth step (default 1)`;

/** A round that fails does not show whether there are more steps. */
const MAX_FAILURES = 5;
const ROUND_TIMEOUT_MS = 400_000;

const TEXT = { type: 'string' };
const { values } = readArguments(USAGE, { options: { only: TEXT, fault: TEXT, first: TEXT, every: TEXT } });
const first = readInteger(USAGE, '--first', values.first ?? 1);
const every = readInteger(USAGE, '--every', values.every ?? 1);

function chosen(table, name) {
  if (name === undefined) return Object.keys(table);
  return Object.hasOwn(table, name) ? [name] : refuse(USAGE, `unknown name: ${name}`);
}

async function sweep(t, round, fault) {
  let failures = 0;
  for (let step = first; failures < MAX_FAILURES; step += every) {
    let result;
    await t.test(`step ${step}`, { timeout: ROUND_TIMEOUT_MS }, async (one) => {
      result = await round(one, fault, step);
      one.diagnostic(result.failed ?? 'there is no such step');
      if (result.lost > 0) one.diagnostic(`${result.lost} writes are lost, with a warning`);
    });
    if (!result) failures++;
    else if (!result.failed) return;
  }
}

describe('a step fails', { concurrency: Math.max(3, availableParallelism()) }, () => {
  before(async () => {
    await ensureDependencies();
    await ensureBuilt({ quick: true });
  });

  for (const name of chosen(ROUNDS, values.only)) {
    for (const fault of chosen(FAULTS, values.fault)) {
      // After SIGKILL, the Sentinels complete a failover without a pause, as docs/maintenance.md says.
      if (fault === 'SIGKILL' && (name === 'failover' || name === 'doctor')) continue;
      it(`${name}: ${fault}`, (t) => sweep(t, ROUNDS[name], fault));
    }
  }
});
