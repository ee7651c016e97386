// test: cli
'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { Redis } = require('../..');
const { watchSentinels } = require('../../scripts/servers/sentinel-events');
const { sentinelsFor } = require('../support/fixtures');
const { LONG } = require('../support/long-tests');
const { pollUntil } = require('../support/poll-until');
const { inOneLine, runCommand } = require('../support/run-command');
const { startCommand } = require('../support/start-command');
const { SOON, at, writableMaster } = require('./command-checks');

describe('redis-native failover, with a fault during the failover', () => {
  /**
   * @param {import('node:test').TestContext} t
   * @param {RegExp | string} trigger output of the command, or an event of the leading Sentinel
   * @param {(deployment: import('../../scripts/servers/sentinel-deployment').SentinelDeployment, leader: import('../../scripts/servers/redis-server').RedisServer | undefined) => void} fault
   */
  async function interrupted(t, trigger, fault) {
    const deployment = await sentinelsFor(t, { downAfter: 1000, ...SOON });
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

  it(
    'ends with one master if the leading Sentinel hangs after the promotion and recovers',
    LONG,
    async (t) => {
      const { deployment, text } = await interrupted(t, PROMOTING, (_, leader) => {
        leader?.pause();
        setTimeout(() => leader?.resume(), 6000);
      });
      assert.match(inOneLine(text), /do not confirm/);
      await deployment.waitUntilReady();
      await writableMaster(deployment);
    }
  );

  it('keeps the old master if the replicas hang', LONG, async (t) => {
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

  it('waits for the old master to replicate although that node closes its connections', async (t) => {
    const deployment = await sentinelsFor(t, { downAfter: 5000, ...SOON });
    const { master } = deployment;
    const [, password] = await master.cli('CONFIG', 'GET', 'masterauth');
    const { shows, ended } = startCommand(['failover', '--yes'], deployment.env);
    await shows(/has started the failover/);
    await master.cli('CONFIG', 'SET', 'masterauth', 'wrong');
    await shows(/is a replica/);

    // A Sentinel also closes the connections of a node that it reconfigures. The script keeps a command waiting.
    const client = new Redis({ host: master.host, port: master.port });
    const transaction = client.multi().eval('for i = 1, 1e7 do end', 0).client('KILL', 'TYPE', 'normal');
    await transaction.exec().finally(() => client.disconnect());
    await master.cli('CONFIG', 'SET', 'masterauth', password);

    const { code, text } = await ended;
    assert.equal(code, 0, text);
  });

  it('promotes the replica of --to while the other replica is down', LONG, async (t) => {
    const deployment = await sentinelsFor(t, { downAfter: 1000, ...SOON });
    const [down, wanted] = deployment.replicas;
    down.kill();
    const run = (/** @type {string} */ flag) =>
      runCommand(['failover', flag, '--to', at(wanted)], { env: deployment.env });
    await pollUntil(async () => (await run('--dry-run')).code === 0);
    const { stderr } = await run('--yes');
    assert.equal(await writableMaster(deployment), wanted, stderr);
  });
});
