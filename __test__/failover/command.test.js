'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { sentinelsFor } = require('../support/fixtures');
const { Redis } = require('../..');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { watchSentinels } = require('../../scripts/servers/sentinel-events');
const { pollUntil } = require('../support/poll-until');
const { inOneLine, runCommand } = require('../support/run-command');
const { startCommand } = require('../support/start-command');

/** A pause that is not renewed ends after three seconds. The rest allows for a busy machine. */
const WRITABLE_WITHIN_MS = 5000;

/** @param {import('../../scripts/servers/redis-server').RedisServer} node */
const at = ({ host, port }) => `${host}:${port}`;

/**
 * Asserts that the master that the Sentinels report accepts a write in time.
 * @param {import('../../scripts/servers/sentinel-deployment').SentinelDeployment} deployment
 * @returns {Promise<import('../../scripts/servers/redis-server').RedisServer>} the master
 */
async function writableMaster(deployment) {
  const start = performance.now();
  const master = await deployment.masterNode();
  assert.equal(await master.cli('SET', 'written', 'yes'), 'OK');
  const lasted = performance.now() - start;
  assert.ok(lasted < WRITABLE_WITHIN_MS, `a write took ${lasted} ms`);
  return master;
}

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
      sentinelUsers: ['blind on >blind &* +@all -sentinel|get-master-addr-by-name'],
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
    await isRefused(/^(?=.*NOPERM.*client).*NOPERM.*config.*credentials of an operator/, ['--yes'], app);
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

  it('promotes the replica of --to, and restores its priority', async () => {
    const old = await deployment.masterNode();
    const wanted = deployment.nodes.filter((node) => node !== old).at(-1);
    for (const [to, refusal] of [
      [at(old), /is already the master/],
      ['10.9.9.9', /10\.9\.9\.9:6379 is not a replica that can be promoted/],
      ['a b', /--to must be HOST:PORT, not "a b"/]
    ])
      assert.match(inOneLine((await change('--to', to)).stderr), refusal);
    const { code, stdout, stderr } = await change('--to', at(wanted), '--json');
    assert.equal(stderr, '');
    const { from, to, waited, notes } = JSON.parse(stdout);
    assert.deepEqual({ code, from, to, notes }, { code: 0, from: at(old), to: at(wanted), notes: [] });
    assert.ok(waited > 0 && waited < WRITABLE_WITHIN_MS);
    assert.equal(await writableMaster(deployment), wanted);
    for (const node of deployment.nodes) {
      assert.deepEqual(await node.cli('CONFIG', 'GET', 'replica-priority'), ['replica-priority', '100']);
    }
    await deployment.waitUntilReady();
  });

  it('can be repeated before the Sentinels have refreshed their data', async () => {
    for (let i = 0; i < 3; i++) {
      const old = await deployment.masterNode();
      const { code, stderr } = await change();
      assert.equal(code, 0, stderr);
      assert.notEqual(await writableMaster(deployment), old);
    }
  });

  it('restores the priority even if it is killed', async () => {
    const old = await deployment.masterNode();
    const wanted = deployment.nodes.filter((node) => node !== old).at(-1);
    const { child, shows, ended } = startCommand(['failover', '--yes', '--to', at(wanted)], deployment.env);
    await shows(/read the replica-priority/);
    assert.deepEqual(await wanted.cli('CONFIG', 'GET', 'replica-priority'), ['replica-priority', '1']);
    child.kill('SIGKILL');
    await ended;
    await pollUntil(async () => (await wanted.cli('CONFIG', 'GET', 'replica-priority'))[1] === '100');
    assert.equal(await writableMaster(deployment), old);
  });

  it('completes a started failover despite SIGINT, SIGTERM and SIGHUP', async () => {
    const old = await deployment.masterNode();
    const { child, shows, ended } = startCommand(['failover', '--yes'], deployment.env);
    await shows(/writes are paused/);
    for (const signal of /** @type {NodeJS.Signals[]} */ (['SIGINT', 'SIGTERM', 'SIGHUP']))
      child.kill(signal);
    const { code, text } = await ended;
    assert.equal(code, 0, text);
    assert.notEqual(await writableMaster(deployment), old);
    await deployment.waitUntilReady();
  });

  it('leaves a writable master if it is killed', async () => {
    const { child, shows, ended } = startCommand(['failover', '--yes'], deployment.env);
    await shows(/is master/);
    child.kill('SIGKILL');
    await ended;
    await writableMaster(deployment);
  });
});

describe('redis-native failover, with a fault during the failover', { concurrency: 2 }, () => {
  /**
   * @param {import('node:test').TestContext} t
   * @param {RegExp | string} trigger output of the command, or an event of the leading Sentinel
   * @param {(deployment: import('../../scripts/servers/sentinel-deployment').SentinelDeployment, leader: import('../../scripts/servers/redis-server').RedisServer | undefined) => void} fault
   */
  async function interrupted(t, trigger, fault) {
    const deployment = await sentinelsFor(t, { downAfter: 1000 });
    const watch = await watchSentinels(deployment);
    t.after(() => watch.close());
    const { shows, ended } = startCommand(['failover', '--yes'], deployment.env);
    if (typeof trigger === 'string') {
      const { sentinel } = await watch.first(({ channel }) => channel === trigger);
      const leader = deployment.sentinels.find(({ port }) => port === sentinel);
      // The Sentinel may publish the event before it sends its command to the replica.
      const isMaster = async (node) => (await node.cli('ROLE').catch(() => []))[0] === 'master';
      await pollUntil(async () => (await Promise.all(deployment.replicas.map(isMaster))).includes(true));
      fault(deployment, leader);
    } else {
      await shows(trigger);
      fault(deployment, undefined);
    }
    return { deployment, ...(await ended) };
  }

  /** The Sentinel has sent REPLICAOF NO ONE, and detects the promotion 100 ms later. */
  const PROMOTING = '+failover-state-wait-promotion';

  it('ends with one master if the leading Sentinel hangs after the promotion and recovers', async (t) => {
    const { deployment, text } = await interrupted(t, PROMOTING, (_, leader) => {
      leader?.pause();
      setTimeout(() => leader?.resume(), 6000);
    });
    assert.match(inOneLine(text), /do not confirm/);
    await deployment.waitUntilReady();
    await writableMaster(deployment);
  });

  it('keeps the old master if the replicas hang', async (t) => {
    const { deployment, code, text } = await interrupted(t, /writes are paused/, ({ replicas }) => {
      for (const replica of replicas) replica.pause();
    });
    assert.equal(code, 2, text);
    assert.equal(await writableMaster(deployment), deployment.master);
    for (const replica of deployment.replicas) replica.resume();
    await deployment.waitUntilReady();
    assert.equal(await writableMaster(deployment), deployment.master);
  });

  it('keeps the old master if the leading Sentinel dies after the promotion', async (t) => {
    const { deployment, code, text } = await interrupted(t, PROMOTING, (_, leader) => leader?.kill());
    assert.equal(code, 2, text);
    assert.match(inOneLine(text), /do not confirm/);
    assert.equal(await writableMaster(deployment), deployment.master);
    for (const replica of deployment.replicas) assert.equal((await replica.cli('ROLE'))[0], 'slave');
  });

  it('keeps the new master if the old master dies', async (t) => {
    const { deployment, code, text } = await interrupted(t, /is master/, ({ master }) => master.kill());
    assert.equal(code, 1, text);
    assert.match(inOneLine(text), /does not replicate from \S+ yet/);
    assert.notEqual(await writableMaster(deployment), deployment.master);
  });

  it('loses and fails no write with round trips of 300 ms', async (t) => {
    const deployment = await sentinelsFor(t, { downAfter: 3000 });
    const map = [];
    for (const target of [...deployment.nodes, ...deployment.sentinels]) {
      const proxy = await startProxy({ target });
      t.after(() => proxy.stop());
      await proxy.setMode('delay', 150);
      map.push(`${at(target)}=${at(proxy)}`);
    }
    const sentinels = deployment.sentinels.map(({ host, port }) => ({ host, port }));
    const { name, password, sentinelPassword } = deployment;
    let outcome;
    const counting = [Redis, require('ioredis')].map(async (Client, key) => {
      const client = new Client({ sentinels, name, password, sentinelPassword });
      t.after(() => client.disconnect());
      let count = 0;
      await pollUntil(async () => assert.equal(await client.incr(key), ++count) ?? outcome);
    });
    const env = { ...deployment.env, JAMBONES_REDIS_NAT_MAP: map.join() };
    await Promise.all([
      ...counting,
      runCommand(['failover', '--yes'], { env }).then((ended) => (outcome = ended))
    ]);
    assert.equal(outcome.code, 0, outcome.stdout + outcome.stderr);
  });

  for (const isDemoted of [false, true])
    it(`reports lost writes if it stalls until after the ${isDemoted ? 'demotion' : 'promotion'}`, async (t) => {
      const deployment = await sentinelsFor(t, { downAfter: 3000 });
      const proxy = await startProxy({ target: deployment.master });
      t.after(() => proxy.stop());
      const env = { ...deployment.env, JAMBONES_REDIS_NAT_MAP: `${at(deployment.master)}=${at(proxy)}` };
      const { child, shows, ended } = startCommand(['failover', '--yes'], env);
      await shows(/will be/);
      await proxy.setMode('swallow');
      await shows(/has started/);
      child.kill('SIGSTOP');
      const promoted = await deployment.waitForMasterChange(deployment.master.port);
      await deployment.master.cli('SET', 'lost', 'yes');
      await promoted.cli('SET', 'kept', 'x'.repeat(10_000));
      if (isDemoted) {
        // The old master has no replication offset until its full resynchronization has ended.
        await promoted.cli('CONFIG', 'SET', 'repl-diskless-sync-delay', 600);
        await deployment.master.cli('REPLICAOF', promoted.host, promoted.port);
      }
      await proxy.setMode('pass');
      child.kill('SIGCONT');
      const { code, text } = await ended;
      assert.match(inOneLine(text), /Acknowledged writes may be lost/);
      assert.equal(code, 1);
    });

  it('promotes the replica of --to while the other replica is down', async (t) => {
    const deployment = await sentinelsFor(t, { downAfter: 1000 });
    const [down, wanted] = deployment.replicas;
    down.kill();
    const run = (/** @type {string} */ flag) =>
      runCommand(['failover', flag, '--to', at(wanted)], { env: deployment.env });
    await pollUntil(async () => (await run('--dry-run')).code === 0);
    const { stderr } = await run('--yes');
    assert.equal(await writableMaster(deployment), wanted, stderr);
  });

  it('refuses if a command that protects writes is renamed', async (t) => {
    const renamed = ['CONFIG', 'REPLICAOF', 'CLIENT'];
    const deployment = await sentinelsFor(t, {
      args: renamed.map((name) => `rename-command ${name} my${name}`)
    });
    const { code, stderr } = await runCommand(['failover', '--yes'], { env: deployment.env });
    for (const name of renamed) assert.match(inOneLine(stderr), new RegExp(`unknown command .${name}`, 'i'));
    assert.equal(code, 2);
    assert.equal(await writableMaster(deployment), deployment.master);
  });

  it('reports possible loss if the master rejects the pause after the checks', async (t) => {
    const deployment = await sentinelsFor(t, { downAfter: 3000 });
    // With --to, the command waits for the Sentinels between the checks and the failover.
    const { child, shows, ended } = startCommand(
      ['failover', '--yes', '--to', at(deployment.replicas[0])],
      deployment.env
    );
    await shows(/read the replica-priority/);
    child.kill('SIGSTOP');
    await deployment.master.cli('ACL', 'SETUSER', 'default', '-client');
    child.kill('SIGCONT');
    await shows(/all Sentinels report/);
    await deployment.master.cli('ACL', 'SETUSER', 'default', '+client');
    const { code, text } = await ended;
    assert.match(inOneLine(text), /Acknowledged writes may be lost: .* rejected CLIENT PAUSE/);
    assert.equal(code, 1);
  });

  it('refuses if every replica has priority 0', async (t) => {
    const deployment = await sentinelsFor(t, { args: ['replica-priority 0'] });
    const { code, stderr } = await runCommand(['failover', '--yes'], { env: deployment.env });
    assert.equal(code, 2);
    assert.match(inOneLine(stderr), /no replica can be promoted/);
    assert.equal(await writableMaster(deployment), deployment.master);
  });
});
