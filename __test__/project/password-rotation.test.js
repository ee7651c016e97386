'use strict';

// Follows the steps on the servers of "Password rotation" in docs/configuration.md.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { sectionOf } = require('../support/docs');
const { QUICK_SENTINELS, clientFor, sentinelsFor } = require('../support/fixtures');

const STEPS = sectionOf('docs/configuration.md', 'Password rotation').match(/(?<=`)[A-Z]+ [^`]+(?=`)/g);
const SAVES = ['CONFIG REWRITE', 'SENTINEL FLUSHCONFIG'];

/** Sends a command of the page to each server that has it. */
async function send({ name, nodes, sentinels }, command) {
  const serversFor = { ACL: [...nodes, ...sentinels], CONFIG: nodes, SENTINEL: sentinels };
  const words = command
    .replace(' app ', ' default ')
    .replace('mymaster', name)
    .replaceAll("'", '')
    .split(' ');
  await Promise.all(serversFor[words[0]].map((server) => server.cli(...words)));
}

/** As after the steps of production.md, the servers log in to each other as the apps' user. */
async function deploymentFor(t) {
  const deployment = await sentinelsFor(t, { ...QUICK_SENTINELS, password: 'old', sentinelPassword: 'old' });
  for (const command of [
    'CONFIG SET masteruser default',
    'CONFIG SET masterauth old',
    'SENTINEL SET mymaster auth-user default auth-pass old',
    'SENTINEL CONFIG SET sentinel-user default',
    'SENTINEL CONFIG SET sentinel-pass old'
  ])
    await send(deployment, command);
  return deployment;
}

it('after a change of the password and a restart, the servers replicate and fail over', async (t) => {
  const deployment = await deploymentFor(t);
  const { master, replicas, sentinels } = deployment;

  // These servers have no ACL file.
  for (const command of [...STEPS.filter((step) => step !== 'ACL SAVE'), ...SAVES])
    await send(deployment, command);

  // Open connections stay logged in, so only new ones show whether a password is outdated.
  for (const server of [...replicas, ...sentinels]) await server.restart();
  await deployment.waitUntilReady();
  master.kill();
  await deployment.waitForMasterChange(master.port, { timeout: 60_000 });

  const { client } = clientFor(t, deployment, { password: 'new', sentinelPassword: 'new' });
  assert.equal(await client.set('key', 'value'), 'OK');
  for (const server of [...replicas, ...sentinels])
    await assert.rejects(server.cli('AUTH', 'default', 'old'), /WRONGPASS/);
});
