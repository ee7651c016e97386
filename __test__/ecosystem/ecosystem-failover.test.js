'use strict';

// Runs the packages of ecosystem.test.js with the same clients before and after their master is killed.

const { after, before, it } = require('node:test');
const { Redis } = require('../..');
const { clientGroup } = require('../support/fixtures');
const { packages } = require('../support/packages');
const { speechUtils } = require('../support/packages/speech-utils');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');

const timeout = 30_000;

let deployment;
let clients;
const parts = new Map();

before(async () => {
  deployment = await startSentinelDeployment({ password: 'secret', downAfter: 500 });
  const sentinels = deployment.sentinels.map(({ host, port }) => ({ host, port }));
  const address = { sentinels, name: deployment.name, password: 'secret' };
  clients = clientGroup((options) => new Redis({ ...address, ...options }));
  for (const { name, play } of packages) parts.set(name, play(clients.create, clients.keep));
  parts.set('speech-utils', await speechUtils((make, logger) => make(address, logger)));
  for (const part of parts.values()) await part.init?.();
});

after(async () => {
  for (const part of parts.values()) await part.stop?.();
  clients.disconnectAll();
  await deployment.stop();
});

const names = [...packages.map(({ name }) => name), 'speech-utils'];

for (const name of names) it(`${name} works before a failover`, { timeout }, () => parts.get(name).work(1));

it('Sentinel replaces a killed master', { timeout }, async () => {
  const { master } = deployment;
  master.kill();
  await deployment.waitForMasterChange(master.port);
});

for (const name of names) it(`${name} works after the failover`, { timeout }, () => parts.get(name).work(2));
