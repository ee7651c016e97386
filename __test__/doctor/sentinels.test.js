'use strict';

const assert = require('node:assert/strict');
const net = require('node:net');
const { after, before, describe, it } = require('node:test');
const { freePort } = require('../../scripts/servers/free-ports');
const { startRedis } = require('../../scripts/servers/redis-server');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { toObject } = require('../../scripts/servers/resp-client');
const { complaints, examine } = require('../support/examine');
const { noTerminal, runInTerminal } = require('../support/in-terminal');
const { inOneLine, runCommand } = require('../support/run-command');
const { pollUntil } = require('../support/poll-until');
const { asSentinel, mockServerFor } = require('../support/mock-server');

/** The rule that the Sentinel documentation recommends for clients. It denies subscriptions and INFO. */
const LEAST =
  'least on >least resetchannels -@all +auth +client|getname +client|id +client|setname +command +hello +ping +role ' +
  '+sentinel|get-master-addr-by-name +sentinel|master +sentinel|myid +sentinel|replicas +sentinel|sentinels +sentinel|masters';

/**
 * @param {any} report
 * @param {string} [level]
 */
const idsOf = ({ findings }, level) =>
  findings.filter((finding) => finding.level === level).map((finding) => finding.id);

describe('doctor with Sentinels', () => {
  let deployment;

  before(async () => {
    deployment = await startSentinelDeployment({
      password: 'data',
      sentinelPassword: 'watch',
      args: ['appendonly yes'],
      sentinelUsers: [LEAST]
    });
  });
  after(() => deployment.stop());

  it('reports no problem for a healthy deployment', async () => {
    const report = await examine(deployment.env);
    assert.deepEqual(complaints(report), []);
    assert.deepEqual([report.works, report.survives], [true, true]);
    assert.equal(report.facts.sentinels.length, 3);
    assert.equal(report.facts.nodes.length, 3);
    assert.ok(report.facts.sentinels.every(({ subscribed }) => subscribed));
  });

  it("warns about a replica with Redis' defaults for maxmemory and repl-diskless-sync-delay", async (t) => {
    const [replica] = deployment.replicas;
    const configure = async (maxmemory, delay) => {
      await replica.cli('CONFIG', 'SET', 'maxmemory', maxmemory);
      await replica.cli('CONFIG', 'SET', 'repl-diskless-sync', 'yes');
      await replica.cli('CONFIG', 'SET', 'repl-diskless-sync-delay', delay);
    };
    t.after(() => configure('16gb', '0'));
    await configure('0', '5');
    assert.match(
      complaints(await examine(deployment.env)).join('\n'),
      /^sync-delay: repl-diskless-sync-delay 5 on .*\nno-maxmemory: .* has maxmemory 0.*$/
    );
  });

  it('discovers Sentinels that are not in the configuration', async () => {
    const [one] = deployment.env.JAMBONES_REDIS_SENTINELS.split(',');
    const report = await examine({ ...deployment.env, JAMBONES_REDIS_SENTINELS: one });
    assert.deepEqual(
      report.facts.sentinels.map(({ configured }) => configured),
      [true, false, false]
    );
    assert.deepEqual(complaints(report), []);
  });

  it('counts a Sentinel that is listed three times as one', async () => {
    const [one] = deployment.env.JAMBONES_REDIS_SENTINELS.split(',');
    const names = `${one},localhost:${one.split(':')[1]},${one}`;
    const report = await examine({ ...deployment.env, JAMBONES_REDIS_SENTINELS: names });
    assert.equal(report.facts.sentinels.length, 3);
    assert.match(report.text, /3 of 3 Sentinels can be reached/);
    assert.deepEqual(
      complaints(report).map((line) => line.split(':')[0]),
      ['sentinel-repeated']
    );
  });

  it('accepts a load balancer in front of all Sentinels', async (t) => {
    let turn = 0;
    const service = await mockServerFor(t, {
      onConnect(socket) {
        const { host, port } = deployment.sentinels[turn++ % 3];
        const other = net.connect(port, host);
        other.on('error', () => socket.destroy());
        socket.on('close', () => other.destroy());
        socket.pipe(other).pipe(socket);
      }
    });
    const report = await examine({
      ...deployment.env,
      JAMBONES_REDIS_SENTINELS: `127.0.0.1:${service.port}`
    });
    assert.deepEqual(complaints(report), []);
    assert.equal(report.facts.sentinels.length, 3);
  });

  it("distinguishes the Sentinels' credentials from those of the nodes", async () => {
    const nodes = await examine({ ...deployment.env, JAMBONES_REDIS_SENTINEL_PASSWORD: 'wrong' });
    assert.equal(nodes.exitCode, 2);
    assert.match(nodes.text, /Correct JAMBONES_REDIS_SENTINEL_PASSWORD/);
    const sentinels = await examine({ ...deployment.env, JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: 'wrong' });
    assert.equal(sentinels.exitCode, 2);
    assert.match(sentinels.text, /Correct JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD/);
    assert.ok(idsOf(sentinels, 'failure').includes('no-sentinel'));
  });

  it('warns that a user without subscriptions makes the client poll', async () => {
    const report = await examine({
      ...deployment.env,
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

  it('warns when a Sentinel or a replica is down, and fails without a majority', async (t) => {
    const deployment = await startSentinelDeployment({ args: ['save 3600 1'] });
    t.after(() => deployment.stop());
    const [replica] = deployment.replicas;
    deployment.sentinels[0].kill();
    replica.kill();
    // Until every running Sentinel has noticed, the replica still counts as a candidate for promotion.
    for (const sentinel of deployment.sentinels.slice(1))
      await pollUntil(async () => {
        const replicas = (await sentinel.cli('SENTINEL', 'REPLICAS', deployment.name)).map(toObject);
        return replicas.some(({ flags }) => flags.includes('disconnected'));
      });
    const warned = await examine(deployment.env);
    assert.equal(warned.exitCode, 1, warned.text);
    assert.ok(idsOf(warned, 'warning').includes('sentinel-unreachable'));
    assert.ok(idsOf(warned, 'warning').includes('replica-unreachable'));
    assert.deepEqual([warned.works, warned.survives], [true, true]);

    deployment.sentinels[1].kill();
    const failed = await examine(deployment.env);
    assert.equal(failed.exitCode, 2);
    assert.deepEqual([failed.works, failed.survives], [true, false]);
    assert.ok(idsOf(failed, 'failure').includes('no-majority'));
    const refused = await runCommand(['doctor', '--failover', '--yes'], { env: deployment.env });
    assert.equal(refused.code, 2);
    assert.match(refused.stderr, /No failover was started\. Fix the problems/);
  });

  it('does not blame Sentinels and replicas while the master is dead', async (t) => {
    // No replica can be promoted, so the master stays down.
    const stuck = await startSentinelDeployment({
      downAfter: 500,
      args: ['save 3600 1', 'replica-priority 0']
    });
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
    assert.doesNotMatch(report.text, /run SENTINEL RESET '\*' on/);
  });

  it('starts no failover without a terminal or --yes', async () => {
    const before = await deployment.masterPort();
    const { code, stderr } = await runCommand(['doctor', '--failover'], { env: deployment.env });
    assert.equal(code, 2);
    assert.match(stderr, /Continue\? There is no terminal to ask on: add --yes/);
    assert.equal(await deployment.masterPort(), before);
  });

  it('asks for confirmation before it starts a failover', { skip: noTerminal }, async () => {
    const before = await deployment.masterPort();
    const { env } = deployment;
    const { code, text } = await runInTerminal(['doctor', '--failover'], {
      env,
      type: 'n\r',
      after: /\[y\/N\] /
    });
    assert.match(inOneLine(text), /The master of "mymaster" will be \S+ or \S+ instead of \S+\./);
    assert.match(text, /Nothing was changed\.\n$/);
    assert.equal(code, 1);
    assert.equal(await deployment.masterPort(), before);
  });
});

describe('doctor with unreachable addresses', () => {
  /** @param {(port: number) => Parameters<typeof asSentinel>[0]} says receives a port on which nothing listens */
  async function reportOf(t, says) {
    const sentinel = await mockServerFor(t, asSentinel(says(await freePort())));
    return examine({
      JAMBONES_REDIS_SENTINELS: `127.0.0.1:${sentinel.port}`,
      JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'mymaster'
    });
  }
  const about = (/** @type {any} */ { findings }, /** @type {string} */ id) =>
    findings.find((/** @type {any} */ finding) => finding.id === id);

  it('reports a stopped node, not its announced address, if the Sentinels cannot reach it either', async (t) => {
    const down = { flags: 's_down,master', 'last-ok-ping-reply': 9000 };
    const report = await reportOf(t, (port) => ({ master: ['127.0.0.1', port], about: down }));
    assert.match(about(report, 'node-unreachable').advice, /Nothing listens on this address/);
  });

  it('does not promise a failover to replicas that cannot be reached', async (t) => {
    const master = await startRedis();
    t.after(() => master.stop());
    const report = await reportOf(t, (port) => ({
      master: [master.host, master.port],
      replicas: [{ ip: '127.0.0.1', port }]
    }));
    assert.deepEqual([report.works, report.survives], [true, false]);
    assert.match(about(report, 'replica-unreachable').text, /the apps could not connect/);
  });
});
