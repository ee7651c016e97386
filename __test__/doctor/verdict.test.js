'use strict';

// The verdict follows what the servers do, also where their settings or connections suggest something else.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const net = require('node:net');
const { describe, it } = require('node:test');
const { KEY } = require('../../cli/facts/migration-progress');
const { documentedLogin } = require('../../scripts/servers/documented-config');
const { startRedis } = require('../../scripts/servers/redis-server');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { examine } = require('../support/examine');

const at = ({ host, port }) => `${host}:${port}`;
const findingOf = ({ findings }, id) => findings.find((finding) => finding.id === id);

const during = (start) => async (t, options) => {
  const started = await start(options);
  t.after(() => started.stop());
  return started;
};
const group = during((options) => startSentinelDeployment({ replicas: 1, downAfter: 30_000, ...options }));
const one = during(startRedis);

describe("doctor's verdict", { concurrency: 2 }, () => {
  it('counts only the Sentinels that monitor the master', async (t) => {
    const { env, sentinels } = await group(t);
    await sentinels[2].cli('SENTINEL', 'REMOVE', 'mymaster');
    const two = await examine(env);
    assert.match(findingOf(two, 'majority').text, /^2 of 3 Sentinels can be reached and monitor the master/);
    assert.equal(two.survives, true);

    await sentinels[1].cli('SENTINEL', 'REMOVE', 'mymaster');
    const removed = await examine(env);
    assert.match(findingOf(removed, 'no-majority').text, /^1 of 3 /);
    assert.deepEqual([removed.works, removed.survives], [true, false]);

    await sentinels[1].stop();
    const stopped = await examine(env);
    assert.match(findingOf(stopped, 'sentinel-unreachable').text, /1 of 3 .* a failover needs 2/);
    assert.deepEqual([stopped.works, stopped.survives], [true, false]);
  });

  it('does not count a data node that denies ROLE as a Sentinel', async (t) => {
    const [{ env }, node] = await Promise.all([group(t), one(t)]);
    await node.cli('ACL', 'SETUSER', 'default', '-@dangerous');
    const list = `${env.JAMBONES_REDIS_SENTINELS},${at(node)}`;
    const report = await examine({ ...env, JAMBONES_REDIS_SENTINELS: list });
    assert.match(findingOf(report, 'majority').text, /^3 of 3 /);
    assert.equal(findingOf(report, 'not-a-sentinel').text, `${at(node)} is a data node, not a Sentinel`);
  });

  it('ignores min-replicas-to-write if min-replicas-max-lag is 0', async (t) => {
    const { env, master } = await group(t, { args: ['min-replicas-to-write 2', 'min-replicas-max-lag 0'] });
    assert.equal(await master.cli('SET', 'key', 'value'), 'OK');
    assert.equal((await examine(env)).works, true);
    await master.cli('CONFIG', 'SET', 'min-replicas-max-lag', 10);
    assert.ok(findingOf(await examine(env), 'min-replicas-not-met'));
  });

  it('compares waitReplicas with the replicas in ROLE if INFO is denied', async (t) => {
    const { env, master } = await group(t);
    await master.cli('ACL', 'SETUSER', 'limited', 'on', '>secret', '~*', '+@all', '-info');
    const waitingFor = (count) =>
      examine({
        ...env,
        JAMBONES_REDIS_SENTINEL_USERNAME: 'limited',
        JAMBONES_REDIS_SENTINEL_PASSWORD: 'secret',
        JAMBONES_REDIS_WAIT_REPLICAS: count
      });
    assert.equal(findingOf(await waitingFor('1'), 'wait-replicas-not-met'), undefined);
    assert.match(findingOf(await waitingFor('2'), 'wait-replicas-not-met').text, /has 1 replica online/);
  });

  it('distinguishes a rejected connection from an old login during a migration', async (t) => {
    const { env, master } = await group(t, { settings: 'documented', replicas: 3 });
    await master.cli('SET', KEY, at(master));
    const stageFor = async (file) => {
      const { username, password } = documentedLogin(file);
      const login = {
        JAMBONES_REDIS_SENTINEL_USERNAME: username,
        JAMBONES_REDIS_SENTINEL_PASSWORD: password
      };
      return findingOf(await examine({ ...env, ...login }), 'move-unfinished');
    };
    const ping = async () => {
      const socket = net.connect(master.port, master.host).on('error', () => {});
      t.after(() => socket.destroy());
      socket.write('PING\r\n');
      return String(await once(socket, 'data'));
    };
    assert.match(await ping(), /NOAUTH/);
    assert.match((await stageFor('operator.env')).text, /is still the master$/);
    // The user app may not read the ACL.
    const { level, text } = await stageFor('app.env');
    assert.equal(level, 'warning');
    assert.match(text, /is still the master, and either rejects or still serves/);

    await master.cli('ACL', 'SETUSER', 'default', 'on', 'nopass', '+@all');
    assert.match(await ping(), /PONG/);
    assert.equal((await stageFor('operator.env')).level, 'failure');
  });
});
