'use strict';

// In the deployment folder, doctor logs in as the apps' user. It must still see whatever the operator may read.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { readEnvFile } = require('../../cli/connection/env-files');
const { KEY } = require('../../cli/facts/migration-progress');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { complaints } = require('../support/examine');
const { sentinelsFor } = require('../support/fixtures');
const { runCommand } = require('../support/run-command');

const OPERATOR = readEnvFile(path.join(__dirname, '../../docs/operations/operator.env'));
const NEGLECTED = ['save ""', 'repl-diskless-sync-delay 5'];

/** @returns {Promise<any>} the report, in a folder that has app.env if `hasAppEnv` is set */
async function asOperator({ env }, hasAppEnv) {
  const cwd = temporaryFolder('doctor-');
  const lines = Object.entries(env).map((pair) => `${pair.join('=')}\n`);
  if (hasAppEnv) fs.writeFileSync(path.join(cwd, 'app.env'), lines.join(''));
  return JSON.parse((await runCommand(['doctor', '--json'], { cwd, env: { ...env, ...OPERATOR } })).stdout);
}

const idsIn = (report) => [...new Set(complaints(report).map((text) => text.split(':')[0]))];

const start = (t, ...args) =>
  sentinelsFor(t, { settings: 'documented', replicas: 2, downAfter: 10_000, args: [...NEGLECTED, ...args] });

it("doctor has the operator's facts and findings in the deployment folder too", async (t) => {
  const deployment = await start(t, 'min-replicas-to-write 2');
  const [inside, outside] = [await asOperator(deployment, true), await asOperator(deployment, false)];
  assert.equal(inside.facts.configuration.appsUser, 'login');

  assert.deepEqual(idsIn(inside), idsIn(outside));
  for (const id of ['no-persistence', 'sync-delay', 'min-replicas-tight'])
    assert.ok(idsIn(inside).includes(id), id);

  // This also notices a new fact whose finding the settings above do not cause.
  const factsIn = ({ facts }) => [...facts.nodes, ...facts.sentinels].map((one) => Object.keys(one).sort());
  assert.deepEqual(factsIn(inside), factsIn(outside));
});

it("doctor reports a migration's next step instead of the old Redis' settings", async (t) => {
  const deployment = await start(t);
  const { master } = deployment;
  await master.cli('SET', KEY, `${master.host}:${master.port}`);
  assert.deepEqual(idsIn(await asOperator(deployment, true)), ['move-unfinished', 'quick-restart']);
});
