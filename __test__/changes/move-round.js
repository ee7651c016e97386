'use strict';

// Runs the steps of `move` while one of their Redis commands fails.

const assert = require('node:assert/strict');
const IORedis = require('ioredis');
const { askOnce } = require('../../scripts/servers/resp-client');
const { redisFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { runCommand } = require('../support/run-command');
const { FailingStep, kindOf } = require('./faults');
const { LocalDeployment } = require('./local-deployment');

const MIGRATION_KEY = 'jambonz:doctor:moving-from';
const CHANGES_SERVER = /^(?:acl (?:set|del)user|config set|sentinel reset|del) /;

/** Runs a step with a fault, and checks that it explains a failure. */
async function moveWithFault(deployment, name, ...failure) {
  const step = new FailingStep(...failure);
  let hasChanged = false;
  const { code, text } = await deployment.move(name, (command, server, child) => {
    hasChanged ||= CHANGES_SERVER.test(command);
    const role = server.sentinel ? 'Sentinel' : server === deployment.old ? 'old Redis' : 'node';
    return step.reach(`${hasChanged ? 'change' : 'checks'}, ${role}: ${kindOf(command)}`, child, server);
  });
  await step.ended;

  const report = `move ${name}, ${step.fault} at "${step.failed}", exit code ${code}: ${text}`;
  // With a closed pipe, a step that is complete fails to print its result.
  const canExplain = step.fault !== 'SIGKILL' && step.fault !== 'closed pipe';
  if (code !== 0 && hasChanged && canExplain) assert.match(text, /again|remains valid/, report);
  return { failed: step.failed, code, text, report };
}

/** Connects an ioredis app with these variables to the first node. */
async function connectApp(t, { nodes }, { JAMBONES_REDIS_SENTINEL_PASSWORD: password }) {
  const app = new IORedis({ ...nodes[0].connection, username: 'app', password }).on('error', () => {});
  t.after(() => app.disconnect());
  await app.ping();
  return app;
}

/** @returns {Promise<{failed?: string}>} `failed` is unset if neither run has reached the step */
async function passwordsRound(t, ...failure) {
  const deployment = await LocalDeployment.setUp(t);
  await deployment.startServers();
  const all = deployment.servers.length;
  const before = deployment.variables('app.env');

  const added = await moveWithFault(deployment, 'passwords', ...failure);
  assert.equal(await deployment.countAccepting(before), all, added.report);
  if (added.code !== 0) await deployment.completes('passwords');
  const after = deployment.variables('app.env');
  assert.equal(await deployment.countAccepting(after), all, added.report);

  // An app has the old password, so no run may remove it.
  deployment.confirmInstallation();
  const outdated = await connectApp(t, deployment, before);
  const refused = await moveWithFault(deployment, 'passwords --finish', ...failure);
  assert.notEqual(refused.code, 0, refused.report);
  if (refused.code === 'SIGKILL') await deployment.completes('passwords');
  assert.equal(await deployment.countAccepting(before), all, refused.report);
  outdated.disconnect();

  await connectApp(t, deployment, after);
  const finished = await moveWithFault(deployment, 'passwords --finish', ...failure);
  if (finished.code !== 0) await deployment.completes('passwords --finish');
  await Promise.all(deployment.servers.map((server) => server.restart()));
  assert.equal(await deployment.countAccepting(before), 0, finished.report);
  assert.equal(await deployment.countAccepting(after), all, finished.report);
  return { failed: finished.failed ?? added.failed };
}

/** @returns {Promise<string>} the distinct values of a setting in the nodes, their saved files, and the folder */
async function settingOf(deployment, name, defaultValue) {
  const valueIn = (text) => new RegExp(`^${name} (.*)`, 'm').exec(text)?.[1] ?? defaultValue;
  const values = [];
  for (const node of deployment.nodes) {
    const [, running] = await node.cli('CONFIG', 'GET', name);
    values.push(running, valueIn(deployment.read(node.config)), valueIn(deployment.read(node.original)));
  }
  return [...new Set(values)].join();
}

/** Moves the master away from the old Redis, as soon as the Sentinels are ready for that. */
async function failOver(deployment) {
  const env = deployment.variables('app.env', 'operator.env');
  await pollUntil(async () => (await runCommand(['failover', '--yes'], { env })).code !== 2);
}

/**
 * Goes through a migration. Each step must have its whole effect when it reports success, at the latest in its second run.
 * @returns {Promise<{failed?: string}>} `failed` is unset if no run has reached the step
 */
async function migrationRound(t, ...failure) {
  const old = await redisFor(t);
  const deployment = await LocalDeployment.setUp(t, old);
  const { nodes, sentinels } = deployment;
  let failed;
  async function check(name, readState, expected) {
    const run = await moveWithFault(deployment, name, ...failure);
    failed ??= run.failed;
    if (run.code !== 0) await deployment.completes(name);
    const state = await Promise.all(readState());
    assert.deepEqual(state, expected, `the state is ${state} after ${run.report}`);
  }

  const users = () => [
    old.cli('EXISTS', MIGRATION_KEY),
    /^user operator on/m.test(deployment.read(old.config))
  ];
  await check('users', users, [1, true]);
  await check('users --back', users, [0, false]);
  await deployment.completes('users');
  await deployment.startServers();

  const lock = () => [
    askOnce({ port: old.port }, 'PING').catch(({ code }) => code),
    /^user default off/m.test(deployment.read(old.config)),
    settingOf(deployment, 'replica-priority', '100')
  ];
  await check('lock', lock, ['NOAUTH', true, '100']);
  await check('lock --back', lock, ['PONG', false, '0']);
  await deployment.completes('lock');

  await failOver(deployment);
  await old.stop();
  const replicaCounts = () =>
    sentinels.map(async (one) => (await one.cli('SENTINEL', 'REPLICAS', 'mymaster')).length);
  await check('forget', () => [nodes[0].cli('EXISTS', MIGRATION_KEY), ...replicaCounts()], [0, 2, 2, 2]);

  await Promise.all(sentinels.map((sentinel) => sentinel.stop()));
  const tls = () => [settingOf(deployment, 'tls-replication', 'no')];
  await check('tls', tls, ['yes']);
  await check('tls --back', tls, ['no']);
  return { failed };
}

module.exports = { connectApp, failOver, migrationRound, moveWithFault, passwordsRound };
