'use strict';

// prestop.sh keeps the writes that a master would keep if it stopped without the script.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { proxiesFor, sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { prestop, unlessLinux } = require('./prestop');

/** The Sentinels neither replace a paused master, nor correct a replica that replicates through a proxy. */
const OPTIONS = { downAfter: 60_000, failoverTimeout: 60_000 };

/** @returns {string} a value for PATH that has only these programs */
function folderWith(programs) {
  const folder = temporaryFolder('programs-');
  for (const name of programs) {
    const file = execFileSync('sh', ['-c', 'command -v "$0"', name], { encoding: 'utf8' }).trim();
    fs.symlinkSync(file, path.join(folder, path.basename(name)));
  }
  return folder;
}

describe('prestop.sh', { concurrency: 2, skip: unlessLinux }, () => {
  it('does not promote a replica that cannot synchronize', async (t) => {
    const deployment = await sentinelsFor(t, { ...OPTIONS, priorities: [100, 0] });
    const [outdated] = deployment.replicas;
    await outdated.cli('CONFIG', 'SET', 'masterauth', 'mistyped');
    await outdated.cli('CLIENT', 'KILL', 'TYPE', 'master');
    await deployment.master.cli('SET', 'call', 'acknowledged');

    const output = await prestop(deployment);
    assert.equal(await (await deployment.masterNode()).cli('GET', 'call'), 'acknowledged');
    assert.match(output, /^No hand-over: .* would promote a replica that is not connected/);
  });

  it('waits until a lagging replica has the last write', async (t) => {
    const deployment = await sentinelsFor(t, { ...OPTIONS, replicas: 1 });
    const [master, replica] = deployment.nodes;
    const [link] = (await proxiesFor(t, [master])).proxies;
    await replica.cli('REPLICAOF', link.host, link.port);
    await pollUntil(async () => (await replica.cli('ROLE')).includes('connected'));
    await link.setMode('delay', 1500);
    await master.cli('SET', 'call', 'acknowledged');

    assert.match(await prestop(deployment), /Handed over/);
    assert.equal(await replica.cli('GET', 'call'), 'acknowledged');
  });

  it('requests no failover from a Sentinel that hangs after its first reply', async (t) => {
    const deployment = await sentinelsFor(t, OPTIONS);
    const [local, ...others] = deployment.sentinels;
    const [proxy] = (await proxiesFor(t, [local])).proxies;
    const received = [];
    proxy.faultFor = (command) => {
      received.push(command.join(' '));
      return received.length > 1 ? { until: new Promise(() => {}) } : undefined;
    };

    assert.match(await prestop({ ...deployment, sentinels: [proxy, ...others] }), /Handed over/);
    assert.doesNotMatch(received.join(), /FAILOVER/i);
  });

  it('hands over in an image without awk', async (t) => {
    const deployment = await sentinelsFor(t, OPTIONS);
    const cli = deployment.master.binary.replace(/server$/, 'cli');
    const PATH = folderWith([cli, ...'cut date grep head paste sed sleep sort timeout tr wc'.split(' ')]);

    assert.match(await prestop(deployment, { PATH }), /^Handed over to \S+ \d+\.\n$/);
  });
});
