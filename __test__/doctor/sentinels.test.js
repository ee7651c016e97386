'use strict';

const assert = require('node:assert/strict');
const net = require('node:net');
const { after, before, describe, it } = require('node:test');
const { startRedis } = require('../../scripts/servers/redis-server');
const { startCluster } = require('../../scripts/servers/sentinel-cluster');
const { toObject } = require('../../scripts/servers/resp-client');
const { complaints, examine } = require('../support/examine');
const { noTerminal, runInTerminal } = require('../support/in-terminal');
const { inOneLine, runCommand } = require('../support/run-command');
const { pollUntil } = require('../support/poll-until');
const { asSentinel, startServer } = require('../support/scripted-server');

/** What the Sentinel documentation recommends for clients: no subscriptions, no INFO. */
const LEAST =
  'least on >least resetchannels -@all +auth +client|getname +client|id +client|setname +command +hello +ping +role ' +
  '+sentinel|get-master-addr-by-name +sentinel|master +sentinel|myid +sentinel|replicas +sentinel|sentinels +sentinel|masters';

/** @param {any} report @param {string} [level] */
const idsOf = ({ findings }, level) =>
  findings.filter((finding) => finding.level === level).map((finding) => finding.id);

describe('doctor, a Sentinel group', () => {
  let cluster;

  before(async () => {
    cluster = await startCluster({
      password: 'data',
      sentinelPassword: 'watch',
      args: ['save 3600 1'],
      sentinelUsers: [LEAST]
    });
  });
  after(() => cluster.stop());

  it('is content with a healthy one', async () => {
    const report = await examine(cluster.env);
    assert.deepEqual(complaints(report), []);
    assert.deepEqual([report.works, report.survives], [true, true]);
    assert.equal(report.facts.sentinels.length, 3);
    assert.equal(report.facts.nodes.length, 3);
    assert.ok(report.facts.sentinels.every(({ subscribed }) => subscribed));
  });

  it('finds the Sentinels that the configuration does not name', async () => {
    const [one] = cluster.env.JAMBONES_REDIS_SENTINELS.split(',');
    const report = await examine({ ...cluster.env, JAMBONES_REDIS_SENTINELS: one });
    assert.deepEqual(
      report.facts.sentinels.map(({ configured }) => configured),
      [true, false, false]
    );
    assert.deepEqual(complaints(report), []);
  });

  it('counts a Sentinel that is named three times as one', async () => {
    const [one] = cluster.env.JAMBONES_REDIS_SENTINELS.split(',');
    const names = `${one},localhost:${one.split(':')[1]},${one}`;
    const report = await examine({ ...cluster.env, JAMBONES_REDIS_SENTINELS: names });
    assert.equal(report.facts.sentinels.length, 3);
    assert.match(report.text, /3 of 3 Sentinels can be reached/);
    assert.deepEqual(idsOf(report, 'warning'), ['sentinel-repeated']);
  });

  it('is content with one name in front of all Sentinels', async (t) => {
    let turn = 0;
    const service = await startServer((socket) => {
      const { host, port } = cluster.sentinels[turn++ % 3];
      const other = net.connect(port, host);
      other.on('error', () => socket.destroy());
      socket.on('close', () => other.destroy());
      socket.pipe(other).pipe(socket);
    });
    t.after(() => service.stop());
    const report = await examine({ ...cluster.env, JAMBONES_REDIS_SENTINELS: `127.0.0.1:${service.port}` });
    assert.deepEqual(complaints(report), []);
    assert.equal(report.facts.sentinels.length, 3);
  });

  it('tells the credentials of the Sentinels from those of the nodes', async () => {
    const nodes = await examine({ ...cluster.env, JAMBONES_REDIS_SENTINEL_PASSWORD: 'wrong' });
    assert.equal(nodes.exitCode, 2);
    assert.match(nodes.text, /Correct JAMBONES_REDIS_SENTINEL_PASSWORD/);
    const sentinels = await examine({ ...cluster.env, JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: 'wrong' });
    assert.equal(sentinels.exitCode, 2);
    assert.match(sentinels.text, /Correct JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD/);
    assert.ok(idsOf(sentinels, 'failure').includes('no-sentinel'));
  });

  it('says that a least-privilege user makes the client poll', async () => {
    const report = await examine({
      ...cluster.env,
      JAMBONES_REDIS_SENTINEL_SERVER_USERNAME: 'least',
      JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: 'least'
    });
    assert.equal(report.exitCode, 1, report.text);
    assert.ok(
      complaints(report).every((line) => line.startsWith('sentinel-polled')),
      report.text
    );
    assert.ok(report.facts.sentinels[0].denied.includes('INFO'));
  });

  it('warns when a Sentinel or a replica is down, and fails when the rest is no majority', async () => {
    const [replica] = cluster.replicas;
    cluster.sentinels[0].kill();
    replica.kill();
    // Until a Sentinel notices, it takes the replica for one that it may promote.
    await pollUntil(async () => {
      const replicas = (await cluster.sentinels[2].cli('SENTINEL', 'REPLICAS', cluster.name)).map(toObject);
      return replicas.some(({ flags }) => flags.includes('disconnected'));
    });
    const warned = await examine(cluster.env);
    assert.equal(warned.exitCode, 1, warned.text);
    assert.ok(idsOf(warned, 'warning').includes('sentinel-unreachable'));
    assert.ok(idsOf(warned, 'warning').includes('replica-unreachable'));
    assert.deepEqual([warned.works, warned.survives], [true, true]);

    cluster.sentinels[1].kill();
    const failed = await examine(cluster.env);
    assert.equal(failed.exitCode, 2);
    assert.deepEqual([failed.works, failed.survives], [true, false]);
    assert.ok(idsOf(failed, 'failure').includes('no-majority'));
    const refused = await runCommand(['doctor', '--failover', '--yes'], { env: cluster.env });
    assert.equal(refused.code, 2);
    assert.match(refused.stderr, /No failover is triggered while there are failures/);

    for (const server of [replica, ...cluster.sentinels.slice(0, 2)]) await server.restart();
    await cluster.waitUntilReady();
  });

  it('does not blame Sentinels and replicas while the master is dead', async (t) => {
    // Nobody may be promoted, so that it stays like this.
    const stuck = await startCluster({ downAfter: 500, args: ['save 3600 1', 'replica-priority 0'] });
    t.after(() => stuck.stop());
    stuck.master.kill();
    const isKnown = async () => {
      const peers = (await stuck.sentinels[0].cli('SENTINEL', 'SENTINELS', stuck.name)).map(toObject);
      return peers.every(({ flags }) => flags.includes('master_down'));
    };
    await pollUntil(isKnown);
    const report = await examine(stuck.env);
    const blamed = report.findings.filter(({ id }) =>
      /^(?:sentinel-misses-peers|replica-unreachable)$/.test(id)
    );
    assert.deepEqual(blamed, []);
    assert.doesNotMatch(report.text, /SENTINEL RESET on/);
  });

  it('triggers nothing where nobody can be asked', async () => {
    const before = await cluster.masterPort();
    const { code, stderr } = await runCommand(['doctor', '--failover'], { env: cluster.env });
    assert.equal(code, 2);
    assert.match(stderr, /Go on\? There is no terminal to ask on: add --yes/);
    assert.equal(await cluster.masterPort(), before);
  });

  it('asks in a terminal before it triggers anything', { skip: noTerminal }, async () => {
    const before = await cluster.masterPort();
    const { env } = cluster;
    const { code, text } = await runInTerminal(['doctor', '--failover'], {
      env,
      type: 'n\r',
      after: /\[y\/N\] /
    });
    assert.match(inOneLine(text), /The master of "mymaster" will be \S+ or \S+ instead of \S+\./);
    assert.match(text, /Nothing was changed\.\n$/);
    assert.equal(code, 1);
    assert.equal(await cluster.masterPort(), before);
  });
});

describe('doctor, addresses that lead nowhere from here', () => {
  /**
   * @param {(port: number) => Parameters<typeof asSentinel>[0]} says `port`: where nothing listens
   */
  async function reportOf(t, says) {
    const nobody = await startServer(() => {});
    nobody.stop();
    const sentinel = await startServer(asSentinel(says(nobody.port)));
    t.after(() => sentinel.stop());
    return examine({
      JAMBONES_REDIS_SENTINELS: `127.0.0.1:${sentinel.port}`,
      JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'mymaster'
    });
  }
  const about = (/** @type {any} */ { findings }, /** @type {string} */ id) =>
    findings.find((/** @type {any} */ finding) => finding.id === id);

  it('blames nothing but the node, if the Sentinels do not reach it either', async (t) => {
    const down = { flags: 's_down,master', 'last-ok-ping-reply': 9000 };
    const report = await reportOf(t, (port) => ({ master: ['127.0.0.1', port], about: down }));
    assert.match(about(report, 'node-unreachable').advice, /Nothing listens there/);
  });

  it('does not promise a failover to replicas that cannot be reached', async (t) => {
    const master = await startRedis();
    t.after(() => master.stop());
    const report = await reportOf(t, (port) => ({
      master: [master.host, master.port],
      replicas: [{ ip: '127.0.0.1', port }]
    }));
    assert.deepEqual([report.works, report.survives], [true, false]);
    assert.match(about(report, 'replica-unreachable').text, /jambonz would be cut off/);
  });
});
