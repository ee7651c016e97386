'use strict';

const assert = require('node:assert/strict');
const { after, before, describe, it } = require('node:test');
const { clusterFor } = require('../chaos/test-kit');
const { Redis } = require('../..');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startCluster } = require('../../scripts/servers/sentinel-cluster');
const { watchSentinels } = require('../../scripts/servers/sentinel-events');
const { pollUntil } = require('../support/poll-until');
const { inOneLine, runCommand } = require('../support/run-command');
const { startCommand } = require('../support/start-command');

/** A pause that nobody renews ends after three; the rest is the machine's. */
const WRITABLE_WITHIN_MS = 5000;

/** @param {import('../../scripts/servers/redis-server').RedisServer} node */
const at = ({ host, port }) => `${host}:${port}`;

/**
 * Writes where the Sentinels send a client, and finds it there.
 * @param {import('../../scripts/servers/sentinel-cluster').SentinelCluster} cluster
 * @returns {Promise<import('../../scripts/servers/redis-server').RedisServer>} the master
 */
async function writes(cluster) {
  const start = performance.now();
  const master = await cluster.masterNode();
  assert.equal(await master.cli('SET', 'written', 'yes'), 'OK');
  const lasted = performance.now() - start;
  assert.ok(lasted < WRITABLE_WITHIN_MS, `a write took ${lasted} ms`);
  return master;
}

it('redis-native failover names the variable that is missing or malformed, in whole sentences', async () => {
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
  /** @type {import('../../scripts/servers/sentinel-cluster').SentinelCluster} */
  let cluster;

  before(async () => {
    cluster = await startCluster({
      password: 'data',
      sentinelPassword: 'watch',
      failoverTimeout: 3000,
      sentinelUsers: ['blind on >blind &* +@all -sentinel|get-master-addr-by-name'],
      users: ['app on >app ~* &* +@all -@dangerous +role +info']
    });
  });
  after(() => cluster.stop());

  const change = (/** @type {string[]} */ ...args) =>
    runCommand(['failover', '--yes', ...args], { env: cluster.env });

  /** @param {RegExp} reason @param {string[]} [flags] @param {Record<string, string>} [more] variables */
  async function isRefused(reason, flags = ['--yes'], more = {}) {
    const master = await cluster.masterPort();
    const { code, stderr } = await runCommand(['failover', ...flags], { env: { ...cluster.env, ...more } });
    assert.match(inOneLine(stderr), reason);
    assert.equal(code, 2);
    assert.equal(await cluster.masterPort(), master);
  }

  it('only says what it would do', async () => {
    const { code, stdout } = await change('--dry-run');
    assert.equal(code, 0);
    assert.match(inOneLine(stdout), /The master of "mymaster" will be \S+ or \S+ instead of \S+\./);
    assert.equal(await cluster.masterPort(), cluster.master.port);
  });

  it('does nothing where nobody can be asked', () => isRefused(/no terminal to ask on: add --yes/, []));

  it('does nothing while a replica lags', async () => {
    const [replica] = cluster.replicas;
    // What it receives waits, too.
    await replica.cli('CLIENT', 'PAUSE', 60_000, 'WRITE');
    await cluster.master.cli('SET', 'key', 'value');
    await isRefused(new RegExp(`replica ${at(replica)} is \\d+ bytes behind ${at(cluster.master)}`));
    await replica.cli('CLIENT', 'UNPAUSE');
  });

  it('does nothing without the rights, and names them', async () => {
    const app = { JAMBONES_REDIS_SENTINEL_USERNAME: 'app', JAMBONES_REDIS_SENTINEL_PASSWORD: 'app' };
    await isRefused(/^(?=.*NOPERM.*client).*NOPERM.*config.*credentials of an operator/, ['--yes'], app);
  });

  it('does nothing if no Sentinel may name the master, and says so', async () => {
    const env = {
      ...cluster.env,
      JAMBONES_REDIS_SENTINEL_SERVER_USERNAME: 'blind',
      JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: 'blind'
    };
    const { code, stderr } = await runCommand(['failover', '--yes'], { env });
    assert.equal(code, 2);
    assert.match(inOneLine(stderr), /No failover was started: .* denies SENTINEL GET-MASTER-ADDR-BY-NAME/);
  });

  it('goes to the replica that is wanted, and leaves its priority as it was', async () => {
    const old = await cluster.masterNode();
    const wanted = cluster.nodes.filter((node) => node !== old).at(-1);
    for (const [to, refusal] of [
      [at(old), /is the master already/],
      ['10.9.9.9', /10\.9\.9\.9:6379 is no replica that can be promoted/],
      ['a b', /--to must be HOST:PORT, not "a b"/]
    ])
      assert.match(inOneLine((await change('--to', to)).stderr), refusal);
    const { code, stdout, stderr } = await change('--to', at(wanted), '--json');
    assert.equal(stderr, '');
    const { from, to, waited, notes } = JSON.parse(stdout);
    assert.deepEqual({ code, from, to, notes }, { code: 0, from: at(old), to: at(wanted), notes: [] });
    assert.ok(waited > 0 && waited < WRITABLE_WITHIN_MS);
    assert.equal(await writes(cluster), wanted);
    for (const node of cluster.nodes) {
      assert.deepEqual(await node.cli('CONFIG', 'GET', 'replica-priority'), ['replica-priority', '100']);
    }
    await cluster.waitUntilReady();
  });

  it('can be repeated at once, though Sentinels know little of the replicas yet', async () => {
    for (let i = 0; i < 3; i++) {
      const old = await cluster.masterNode();
      const { code, stderr } = await change();
      assert.equal(code, 0, stderr);
      assert.notEqual(await writes(cluster), old);
    }
  });

  it('puts the priority back, though it is killed', async () => {
    const old = await cluster.masterNode();
    const wanted = cluster.nodes.filter((node) => node !== old).at(-1);
    const { child, shows, ended } = startCommand(['failover', '--yes', '--to', at(wanted)], cluster.env);
    await shows(/read the replica-priority/);
    assert.deepEqual(await wanted.cli('CONFIG', 'GET', 'replica-priority'), ['replica-priority', '1']);
    child.kill('SIGKILL');
    await ended;
    await pollUntil(async () => (await wanted.cli('CONFIG', 'GET', 'replica-priority'))[1] === '100');
    assert.equal(await writes(cluster), old);
  });

  it('finishes what it has begun, whoever wants to end it', async () => {
    const old = await cluster.masterNode();
    const { child, shows, ended } = startCommand(['failover', '--yes'], cluster.env);
    await shows(/writes wait/);
    for (const signal of /** @type {NodeJS.Signals[]} */ (['SIGINT', 'SIGTERM', 'SIGHUP']))
      child.kill(signal);
    const { code, text } = await ended;
    assert.equal(code, 0, text);
    assert.notEqual(await writes(cluster), old);
    await cluster.waitUntilReady();
  });

  it('leaves a deployment that takes writes, though it is killed', async () => {
    const { child, shows, ended } = startCommand(['failover', '--yes'], cluster.env);
    await shows(/is master/);
    child.kill('SIGKILL');
    await ended;
    await writes(cluster);
  });
});

describe('redis-native failover, when something goes wrong on the way', { concurrency: 2 }, () => {
  /**
   * @param {import('node:test').TestContext} t
   * @param {RegExp | string} moment of the fault: what the command shows, or what the leading Sentinel publishes
   * @param {(cluster: import('../../scripts/servers/sentinel-cluster').SentinelCluster, leader: import('../../scripts/servers/redis-server').RedisServer | undefined) => void} fault
   */
  async function interrupted(t, moment, fault) {
    const cluster = await clusterFor(t, { downAfter: 1000 });
    const watch = await watchSentinels(cluster);
    t.after(() => watch.close());
    const { shows, ended } = startCommand(['failover', '--yes'], cluster.env);
    if (typeof moment === 'string') {
      const { sentinel } = await watch.first(({ channel }) => channel === moment);
      const leader = cluster.sentinels.find(({ port }) => port === sentinel);
      // It may publish a moment before its command to the replica leaves.
      const isMaster = async (node) => (await node.cli('ROLE').catch(() => []))[0] === 'master';
      await pollUntil(async () => (await Promise.all(cluster.replicas.map(isMaster))).includes(true));
      fault(cluster, leader);
    } else {
      await shows(moment);
      fault(cluster, undefined);
    }
    return { cluster, ...(await ended) };
  }

  /** The replica was told to be the master. The Sentinel learns a tenth of a second later that it is. */
  const PROMOTING = '+failover-state-wait-promotion';

  it('the leading Sentinel hangs after the promotion, and wakes up: all agree on one master', async (t) => {
    const { cluster, text } = await interrupted(t, PROMOTING, (_, leader) => {
      leader?.pause();
      setTimeout(() => leader?.resume(), 6000);
    });
    assert.match(inOneLine(text), /do not confirm/);
    await cluster.waitUntilReady();
    await writes(cluster);
  });

  it('the replicas hang: the old master goes on', async (t) => {
    const { cluster, code, text } = await interrupted(t, /writes wait/, ({ replicas }) => {
      for (const replica of replicas) replica.pause();
    });
    assert.equal(code, 2, text);
    assert.equal(await writes(cluster), cluster.master);
    for (const replica of cluster.replicas) replica.resume();
    await cluster.waitUntilReady();
    assert.equal(await writes(cluster), cluster.master);
  });

  it('the leading Sentinel dies after the promotion: the old master goes on', async (t) => {
    const { cluster, code, text } = await interrupted(t, PROMOTING, (_, leader) => leader?.kill());
    assert.equal(code, 2, text);
    assert.match(inOneLine(text), /do not confirm/);
    assert.equal(await writes(cluster), cluster.master);
    for (const replica of cluster.replicas) assert.equal((await replica.cli('ROLE'))[0], 'slave');
  });

  it('the old master dies meanwhile: the new one is the master', async (t) => {
    const { cluster, code, text } = await interrupted(t, /is master/, ({ master }) => master.kill());
    assert.equal(code, 1, text);
    assert.match(inOneLine(text), /does not follow \S+ yet/);
    assert.notEqual(await writes(cluster), cluster.master);
  });

  it('the operator is 300 ms away: nothing is lost, nothing fails', async (t) => {
    const cluster = await clusterFor(t, { downAfter: 3000 });
    const map = [];
    for (const target of [...cluster.nodes, ...cluster.sentinels]) {
      const proxy = await startProxy({ target });
      t.after(() => proxy.stop());
      await proxy.setMode('delay', 150);
      map.push(`${at(target)}=${at(proxy)}`);
    }
    const sentinels = cluster.sentinels.map(({ host, port }) => ({ host, port }));
    const { name, password, sentinelPassword } = cluster;
    let outcome;
    const counting = [Redis, require('ioredis')].map(async (Client, key) => {
      const client = new Client({ sentinels, name, password, sentinelPassword });
      t.after(() => client.disconnect());
      let count = 0;
      await pollUntil(async () => assert.equal(await client.incr(key), ++count) ?? outcome);
    });
    const env = { ...cluster.env, JAMBONES_REDIS_NAT_MAP: map.join() };
    await Promise.all([
      ...counting,
      runCommand(['failover', '--yes'], { env }).then((ended) => (outcome = ended))
    ]);
    assert.equal(outcome.code, 0, outcome.stdout + outcome.stderr);
  });

  it('it stalls until after the promotion: it says that writes are lost', async (t) => {
    const cluster = await clusterFor(t, { downAfter: 3000 });
    const proxy = await startProxy({ target: cluster.master });
    t.after(() => proxy.stop());
    const env = { ...cluster.env, JAMBONES_REDIS_NAT_MAP: `${at(cluster.master)}=${at(proxy)}` };
    const { child, shows, ended } = startCommand(['failover', '--yes'], env);
    await shows(/will be/);
    await proxy.setMode('swallow');
    await shows(/was asked/);
    child.kill('SIGSTOP');
    const promoted = await cluster.waitForMasterChange(cluster.master.port);
    await cluster.master.cli('SET', 'lost', 'yes');
    await promoted.cli('SET', 'kept', 'x'.repeat(10_000));
    await proxy.setMode('pass');
    child.kill('SIGCONT');
    const { code, text } = await ended;
    assert.match(inOneLine(text), /Acknowledged writes may be lost/);
    assert.equal(code, 1);
  });

  it('the other replica is down: --to goes to the one that is left', async (t) => {
    const cluster = await clusterFor(t, { downAfter: 1000 });
    const [down, wanted] = cluster.replicas;
    down.kill();
    const run = (/** @type {string} */ flag) =>
      runCommand(['failover', flag, '--to', at(wanted)], { env: cluster.env });
    await pollUntil(async () => (await run('--dry-run')).code === 0);
    const { stderr } = await run('--yes');
    assert.equal(await writes(cluster), wanted, stderr);
  });

  it('no replica may be promoted: nothing happens', async (t) => {
    const cluster = await clusterFor(t, { args: ['replica-priority 0'] });
    const { code, stderr } = await runCommand(['failover', '--yes'], { env: cluster.env });
    assert.equal(code, 2);
    assert.match(inOneLine(stderr), /no replica can be promoted/);
    assert.equal(await writes(cluster), cluster.master);
  });
});
