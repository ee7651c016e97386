'use strict';

// Follows the steps on the servers of "Password rotation" in docs/configuration.md.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { sectionOf } = require('../support/docs');
const { QUICK_SENTINELS, clientFor, sentinelsFor } = require('../support/fixtures');

const [, NUMBERED_STEPS] = sectionOf('docs/configuration.md', 'Password rotation').split('\n1. ');
const COMMANDS = NUMBERED_STEPS.match(/(?<=`)[A-Z]+ [^`]+(?=`)/g);

// As after the steps of production.md, the servers log in to each other as the apps' user, which is `default`.
const PASSWORDS = {
  nodes: {
    option: 'password',
    logins: [
      'CONFIG SET masteruser default',
      'CONFIG SET masterauth old',
      'SENTINEL SET mymaster auth-user default auth-pass old'
    ],
    applicable: /SETUSER|^CONFIG|auth-pass/,
    save: 'CONFIG REWRITE'
  },
  sentinels: {
    option: 'sentinelPassword',
    logins: ['SENTINEL CONFIG SET sentinel-user default', 'SENTINEL CONFIG SET sentinel-pass old'],
    applicable: /SETUSER|FLUSHCONFIG|sentinel-pass/,
    save: 'SENTINEL FLUSHCONFIG'
  }
};

for (const [owners, { option, logins, applicable, save }] of Object.entries(PASSWORDS)) {
  it(`with a new password for the ${owners}, restarted servers replicate and fail over`, async (t) => {
    const deployment = await sentinelsFor(t, { ...QUICK_SENTINELS, [option]: 'old' });
    const { master, name, nodes, replicas, sentinels } = deployment;
    const serversFor = { ACL: deployment[owners], CONFIG: nodes, SENTINEL: sentinels };

    for (const command of [...logins, ...COMMANDS.filter((each) => applicable.test(each)), save]) {
      const words = command
        .replace(' app ', ' default ')
        .replace('mymaster', name)
        .replaceAll("'", '')
        .split(' ');
      await Promise.all(serversFor[words[0]].map((server) => server.cli(...words)));
    }

    // Open connections stay logged in, so only new ones show whether a password is outdated.
    for (const server of [...replicas, ...sentinels]) await server.restart();
    await deployment.waitUntilReady();
    for (const server of deployment[owners])
      await assert.rejects(server.cli('AUTH', 'default', 'old'), /WRONGPASS/);

    master.kill();
    await deployment.waitForMasterChange(master.port, { timeout: 60_000 });
    const { client } = clientFor(t, deployment, { [option]: 'new' });
    assert.equal(await client.set('key', 'value'), 'OK');
  });
}
