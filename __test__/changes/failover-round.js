'use strict';

// Runs a failover in which one step fails, beside an ioredis app that keeps writing.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const IORedis = require('ioredis');
const { SOON, at, writableMaster } = require('../failover/command-checks');
const { sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { inOneLine } = require('../support/run-command');
const { startCommand } = require('../support/start-command');
const { commandProxiesFor } = require('./command-proxy');
const { FailingStep, kindOf } = require('./faults');

const REQUEST = 'sentinel failover mymaster';
/** A Sentinel that has stalled is in TILT mode for 30 seconds. */
const RECOVERY_TIMEOUT_MS = 80_000;

/** @returns {() => Promise<number>} stops the app, and counts its acknowledged writes that the master lacks */
function startWriter(t, deployment) {
  const app = new IORedis(deployment.clientOptions).on('error', () => {});
  const acknowledged = [];
  let count = 0;
  const timer = setInterval(() => {
    const id = String(count++);
    app.sadd('ids', id).then(
      () => acknowledged.push(id),
      () => {}
    );
  }, 10);
  const stop = () => {
    clearInterval(timer);
    app.disconnect();
  };
  t.after(stop);

  return async () => {
    const before = acknowledged.length;
    await pollUntil(() => acknowledged.length > before);
    stop();
    const expected = [...acknowledged];
    const stored = new Set(await (await deployment.masterNode()).cli('SMEMBERS', 'ids'));
    return expected.filter((id) => !stored.has(id)).length;
  };
}

/** Starts `redis-native` with a proxy in front of each server. */
async function startBehindProxies(t, deployment, args, onCommand) {
  const routes = await commandProxiesFor(t, [...deployment.nodes, ...deployment.sentinels], onCommand);
  const command = startCommand(args, { ...deployment.env, ...routes });
  t.after(() => command.child.kill('SIGKILL'));
  return command;
}

/**
 * Checks what must hold after any fault.
 * @param {import('node:test').TestContext} t
 * @param {'failover' | 'doctor'} name
 * @param {ConstructorParameters<typeof FailingStep>} failure
 */
async function failoverRound(t, name, ...failure) {
  const deployment = await sentinelsFor(t, { failoverTimeout: 8000, ...SOON });
  const { master, nodes, replicas } = deployment;
  const countLost = startWriter(t, deployment);
  const step = new FailingStep(...failure);

  let phase;
  const args = name === 'doctor' ? ['--failover'] : ['--to', at(replicas[0])];
  const { child, ended } = await startBehindProxies(
    t,
    deployment,
    [name, '--yes', ...args],
    (command, server) => {
      // With long round trips, the pause comes before the request.
      if (command === REQUEST || /^client pause [1-9]/.test(command)) phase = 'failover';
      const role = server.sentinel ? 'Sentinel' : server === master ? 'master' : 'replica';
      return phase && step.reach(`${phase}, ${role}: ${kindOf(command)}`, child, server);
    }
  );
  // Nothing is changed before the plan is printed.
  child.stdout.once('data', () => (phase ??= 'checks'));
  const { code, text: output } = await ended;
  const text = inOneLine(output);
  const report = `${step.fault} at "${step.failed}", exit code ${code}:\n${output}`;
  assert.ok(phase && /will be/.test(text), report);
  assert.doesNotMatch(output, /\\n|^ +at .*:\d+:\d+/m, report);

  await step.ended;
  await deployment
    .waitUntilReady({ timeout: RECOVERY_TIMEOUT_MS })
    .catch((error) => assert.fail(`${error}\n${report}`));
  const current = await writableMaster(deployment);
  const lost = await countLost();
  // The pause must not last as long as a node may stall, so only that fault can cause a loss.
  const isExplained = step.fault === 'stall' && code !== 0 && /writes may be lost/.test(text);
  assert.ok(lost === 0 || isExplained, `${lost} writes are lost; ${report}`);
  if (code === 0) assert.ok(name === 'doctor' ? current !== master : current === replicas[0], report);

  for (const node of nodes) {
    assert.equal((await node.cli('CONFIG', 'GET', 'replica-priority'))[1], '100', report);
    assert.doesNotMatch(fs.readFileSync(node.config, 'utf8'), /^replica-priority [12]$/m, report);
  }
  for (const key of await current.cli('KEYS', 'jambonz:doctor:*'))
    assert.notEqual(await current.cli('TTL', key), -1, report);
  return { failed: step.failed, code, text, lost };
}

module.exports = { REQUEST, failoverRound, startBehindProxies, startWriter };
