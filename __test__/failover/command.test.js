// test: cli
'use strict';

// What `redis-native failover` refuses. No test of this file changes a master.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { sentinelsFor } = require('../support/fixtures');
const { inOneLine, runCommand } = require('../support/run-command');
const { at, writableMaster } = require('./command-checks');

/** Redis 6 cannot deny a single subcommand, so these rules allow the others. */
const WITHOUT_MASTER_ADDRESS = 'ckquorum failover info-cache master masters myid replicas sentinels'.replace(
  /\S+/g,
  '+sentinel|$&'
);

it('redis-native failover names a missing or malformed variable', async () => {
  const malformed = { JAMBONES_REDIS_SENTINELS: 'a:x', JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'm' };
  for (const [env, reason] of [
    [{ JAMBONES_REDIS_PORT: 'x' }, /JAMBONES_REDIS_SENTINELS is not set.*environment/],
    [malformed, /has the entry "a:x".*listens on\. Correct JAMBONES_REDIS_SENTINELS/]
  ]) {
    const { code, stderr } = await runCommand(['failover', '--dry-run'], { env });
    assert.equal(code, 2);
    assert.match(inOneLine(stderr), reason);
  }
});

/**
 * If the command cannot pause the writes, Valkey 9 does so instead, but only if it may choose the replica.
 * @returns {Promise<string[]>} the flags with which the command must pause the writes itself
 */
async function withoutCoordination({ master, replicas }) {
  const major = /valkey_version:(\d+)/.exec(await master.cli('INFO', 'server'))?.[1];
  return Number(major) >= 9 ? ['--to', at(replicas[0])] : [];
}

describe('redis-native failover', () => {
  /** @type {import('../../scripts/servers/sentinel-deployment').SentinelDeployment} */
  let deployment;

  before(async () => {
    deployment = await startSentinelDeployment({
      password: 'data',
      sentinelPassword: 'watch',
      // A paused replica does not reply to the Sentinels, and must not count as down before the command examines it.
      downAfter: 30_000,
      failoverTimeout: 3000,
      sentinelUsers: [`blind on >blind &* +@all -sentinel ${WITHOUT_MASTER_ADDRESS}`],
      users: ['app on >app ~* &* +@all -@dangerous +role +info']
    });
  });
  after(() => deployment.stop());

  const change = (/** @type {string[]} */ ...args) =>
    runCommand(['failover', '--yes', ...args], { env: deployment.env });

  /**
   * @param {RegExp} reason
   * @param {string[]} [flags]
   * @param {Record<string, string>} [more] variables
   */
  async function isRefused(reason, flags = ['--yes'], more = {}) {
    const master = await deployment.masterPort();
    const { code, stderr } = await runCommand(['failover', ...flags], {
      env: { ...deployment.env, ...more }
    });
    assert.match(inOneLine(stderr), reason);
    assert.equal(code, 2);
    assert.equal(await deployment.masterPort(), master);
  }

  it('changes nothing with --dry-run', async () => {
    const { code, stdout } = await change('--dry-run');
    assert.equal(code, 0);
    assert.match(inOneLine(stdout), /The master of "mymaster" will be \S+ or \S+ instead of \S+\./);
    assert.equal(await deployment.masterPort(), deployment.master.port);
  });

  it('refuses without a terminal and without --yes', () => isRefused(/no terminal to ask on: add --yes/, []));

  it('warns of the apps that can crash before it asks, as doctor --failover does', async () => {
    for (const args of [
      ['failover'],
      ['failover', '--json'],
      ['doctor', '--failover'],
      ['doctor', '--failover', '--json']
    ]) {
      const { stdout, stderr } = await runCommand(args, { env: deployment.env });
      assert.match(
        inOneLine(stdout + stderr),
        /Swap sbc-inbound and sbc-outbound first.* crash.*no terminal to ask on/
      );
      if (args.includes('--json')) assert.equal(stdout, '');
    }
  });

  it('refuses while a replica lags', async () => {
    const [replica] = deployment.replicas;
    // The pause also holds the replication stream.
    await replica.cli('CLIENT', 'PAUSE', 60_000, 'WRITE');
    await deployment.master.cli('SET', 'key', 'value');
    await isRefused(new RegExp(`replica ${at(replica)} is \\d+ bytes behind ${at(deployment.master)}`));
    await replica.cli('CLIENT', 'UNPAUSE');
  });

  it('refuses without the permissions, and names them', async () => {
    const app = { JAMBONES_REDIS_SENTINEL_USERNAME: 'app', JAMBONES_REDIS_SENTINEL_PASSWORD: 'app' };
    const flags = await withoutCoordination(deployment);
    await isRefused(
      /^(?=.*NOPERM.*client).*NOPERM.*config.*credentials of an operator/,
      ['--yes', ...flags],
      app
    );
    if (flags.length === 0) return;

    const { stdout } = await runCommand(['failover', '--dry-run'], { env: { ...deployment.env, ...app } });
    assert.match(inOneLine(stdout), /Valkey pauses the writes of all clients/);
  });

  it('refuses a replica at which the apps would fail, also with --dry-run', async (t) => {
    const [replica, other] = deployment.replicas;
    const restore = () =>
      replica.cli('ACL', 'SETUSER', ...'app reset on >app ~* &* +@all -@dangerous +role +info'.split(' '));
    t.after(restore);
    const faults = [
      [['off'], 'is missing or disabled'],
      [['resetpass', '>other'], 'has a different password']
    ];
    // ACL DRYRUN, which checks the permissions, exists from Redis 7.0 on.
    const hasDryRun = !/redis_version:6/.test(await replica.cli('INFO', 'server'));
    if (hasDryRun) faults.push([['-hset'], 'may not use HSET']);
    for (const [rule, problem] of faults) {
      await restore();
      await replica.cli('ACL', 'SETUSER', 'app', ...rule);
      await isRefused(new RegExp(`would fail at ${at(replica)}: the user "app" ${problem}`), ['--dry-run']);
    }
    await isRefused(/would fail at/);
    if (hasDryRun) {
      await replica.cli('ACL', 'SETUSER', 'app', '-wait');
      await isRefused(/may not use HSET, WAIT/, ['--dry-run'], { JAMBONES_REDIS_WAIT_REPLICAS: '1' });
    }
    assert.equal((await change('--dry-run', '--to', at(other))).code, 0);
  });

  it('refuses if the credentials of app.env do not work', async () => {
    const cwd = temporaryFolder('failover-');
    const lines = [
      `JAMBONES_REDIS_SENTINELS=${deployment.env.JAMBONES_REDIS_SENTINELS}`,
      'JAMBONES_REDIS_SENTINEL_USERNAME=app',
      'JAMBONES_REDIS_SENTINEL_PASSWORD=outdated'
    ];
    fs.writeFileSync(path.join(cwd, 'app.env'), lines.join('\n'));
    const { code, stderr } = await runCommand(['failover', '--yes'], { env: deployment.env, cwd });
    assert.match(inOneLine(stderr), /The apps cannot log in to \S+ with app\.env: .*WRONGPASS/);
    assert.equal(code, 2);
  });

  it('refuses if the user may not query the master address', async () => {
    const env = {
      ...deployment.env,
      JAMBONES_REDIS_SENTINEL_SERVER_USERNAME: 'blind',
      JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: 'blind'
    };
    const { code, stderr } = await runCommand(['failover', '--yes'], { env });
    assert.equal(code, 2);
    assert.match(inOneLine(stderr), /No failover was started: .* denies SENTINEL GET-MASTER-ADDR-BY-NAME/);
  });

  it('refuses if a command that protects writes is renamed', async (t) => {
    const renamed = ['CONFIG', 'REPLICAOF', 'CLIENT'];
    const own = await sentinelsFor(t, {
      args: renamed.map((name) => `rename-command ${name} my${name}`)
    });
    const flags = await withoutCoordination(own);
    const { code, stderr } = await runCommand(['failover', '--yes', ...flags], { env: own.env });
    for (const name of renamed) assert.match(inOneLine(stderr), new RegExp(`unknown command .${name}`, 'i'));
    assert.equal(code, 2);
    assert.equal(await writableMaster(own), own.master);
  });

  it('refuses if every replica has priority 0', async (t) => {
    const own = await sentinelsFor(t, { args: ['replica-priority 0'] });
    const { code, stderr } = await runCommand(['failover', '--yes'], { env: own.env });
    assert.equal(code, 2);
    assert.match(inOneLine(stderr), /no replica can be promoted/);
    assert.equal(await writableMaster(own), own.master);
  });
});
