// test: download:faketime
'use strict';

// Each test causes a fault on real servers. An app's log must name it, and it must be the first problem that
// doctor prints.

const assert = require('node:assert/strict');
const { randomBytes } = require('node:crypto');
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const os = require('node:os');
const path = require('node:path');
const { describe, it } = require('node:test');
const { faketime } = require('../../scripts/test-runner/downloads');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePort } = require('../../scripts/servers/free-ports');
const { connectResp } = require('../../scripts/servers/resp-client');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { proxiesFor, redisFor, sentinelsFor } = require('../support/fixtures');
const { startApp } = require('../support/logging-app');
const { LONG, unlessLongRun } = require('../support/long-tests');
const { pollUntil } = require('../support/poll-until');
const { inOneLine, runCommand } = require('../support/run-command');
const { isServerOlderThan } = require('../support/server-version');

const onLinux = { skip: process.platform !== 'linux' };
const certificates = makeCertificates(temporaryFolder('faults-'));
const at = ({ host, port }) => `${host}:${port}`;
const trusting = (ca) => ({ ENABLE_JAMBONES_REDIS_TLS: '1', JAMBONES_REDIS_TLS_CA_FILE: ca });

/** Without snapshots, the warning about lost data comes before any other warning. */
const WITH_SNAPSHOTS = { args: ['save 300 1'] };
const group = (t, options) => sentinelsFor(t, { replicas: 1, downAfter: 30_000, ...options });
async function one(t, options) {
  const server = await redisFor(t, options);
  return Object.assign(server, {
    env: { JAMBONES_REDIS_HOST: at(server), ...(server.tls && trusting(server.tls.ca)) }
  });
}
const tlsWith = async (name) => ({ ca: (await certificates).ca, ...(await certificates)[name] });

/** @returns {Promise<string>} the whole report; `cause` must match its first problem, including the advice */
async function assertDoctorReports(env, cause, cwd) {
  const { stdout, stderr } = await runCommand(['doctor'], { env, cwd });
  assert.match(inOneLine(stdout.split(/^(?:FAILURE|WARNING) +/m)[1] ?? ''), RegExp(cause), stdout + stderr);
  assert.doesNotMatch(stdout + stderr, /\n {4}at /, 'no stack');
  assert.ok(!stdout.includes('\u001b['), 'a pipe gets no colours');
  return inOneLine(stdout);
}

async function assertBothReport(t, env, line, cause = line) {
  const app = startApp(t, env);
  const [, report] = await Promise.all([app.line(RegExp(line)), assertDoctorReports(env, cause)]);
  app.child.kill();
  assert.doesNotMatch(app.output + report, /secret/);
  return report;
}

/** Restarts a server with a dataset that takes a minute to load. */
async function reload(server, master = server) {
  await master.cli('MSET', ...Array.from({ length: 6000 }, () => randomBytes(300).toString('hex')));
  await pollUntil(async () => (await server.cli('DBSIZE')) >= 3000);
  await server.cli('SAVE');
  fs.appendFileSync(server.config, 'key-load-delay 20000\nloading-process-events-interval-bytes 1024\n');
  await server.restart();
}

describe('the log and doctor both name the cause', { concurrency: 2 }, async () => {
  const isRedis6 = await isServerOlderThan('7');
  const slowly = {
    skip: isRedis6 && 'not applicable to Redis 6, which does not reply while it loads slowly'
  };

  it('a firewall drops packets to the master', onLinux, async (t) => {
    // The kernel does the same for a stopped server whose backlog is full, and that needs no root.
    const [{ env, master }, wall] = await Promise.all([group(t), one(t, { args: ['tcp-backlog 0'] })]);
    wall.pause();
    const filler = net.connect(wall.port, wall.host).on('error', () => {});
    await once(filler, 'connect');
    const walled = { ...env, JAMBONES_REDIS_NAT_MAP: `${at(master)}=${at(wall)}` };
    const cause = `firewall .* from 127.0.0.1 .* to its port ${wall.port}.* Open TCP port ${wall.port}`;
    assert.doesNotMatch(
      await assertBothReport(t, walled, /timed out: a firewall drops packets/, cause),
      /announce/
    );
  });

  it('too few replicas for min-replicas-to-write', async (t) => {
    const { env } = await one(t, { args: ['min-replicas-to-write 1'] });
    await assertBothReport(
      t,
      { ...env, JAMBONES_REDIS_COMMAND_DEADLINE: '2000' },
      /NOREPLICAS Not enough good replicas/,
      /NOREPLICAS.*lower min-replicas-to-write/
    );
  });

  it('a standalone Redis is loading its dataset', slowly, async (t) => {
    const server = await one(t, { tls: await tlsWith('server'), password: 'secret' });
    await reload(server);
    await assertBothReport(
      t,
      { ...server.env, JAMBONES_REDIS_PASSWORD: 'secret' },
      /is loading/,
      /is loading its data: \d+ % done, about \d+ s left/
    );
  });

  it('a replica is loading its dataset, which does not affect the apps', {
    skip: slowly.skip || unlessLongRun
  }, async (t) => {
    const { env, master, replicas } = await group(t, WITH_SNAPSHOTS);
    await reload(replicas[0], master);
    const report = await assertBothReport(
      t,
      env,
      `connected to ${at(master)}`,
      `^replica ${at(replicas[0])} is loading .* s left`
    );
    assert.match(report, /^jambonz works(?!.*masterauth)/);
  });

  it('the host is a replica', async (t) => {
    const master = await one(t);
    const { env } = await one(t, { replicaOf: master });
    await assertBothReport(
      t,
      env,
      /^(?=.*REDIS_NODE_IS_REPLICA).*option host.*option sentinels/,
      `is a replica of ${at(master)}`
    );
  });

  it('a Sentinel of an old deployment is in the list', async (t) => {
    const [{ env, sentinels }, old] = await Promise.all([group(t), group(t)]);
    const mixed = { ...env, JAMBONES_REDIS_SENTINELS: [old.sentinels[0], ...sentinels].map(at).join() };
    const cause = `${at(old.sentinels[0])} belongs to another deployment: it monitors ${at(old.master)}`;
    assert.doesNotMatch(
      await assertBothReport(t, mixed, /REDIS_SENTINEL_STRANGER/, cause),
      /odd number|differ/
    );

    // With one Sentinel of each deployment, neither has a majority, so neither is the stranger.
    const tied = [old.sentinels[0], sentinels[0]].map(at).join();
    const { stdout } = await runCommand(['doctor', '--json'], {
      env: { ...env, JAMBONES_REDIS_SENTINELS: tied }
    });
    const ids = JSON.parse(stdout).findings.map(({ id }) => id);
    assert.deepEqual([ids.includes('sentinels-disagree'), ids.includes('sentinel-stranger')], [true, false]);
  });

  it('the name of a variable is misspelt', async (t) => {
    const env = { JAMBONES_REDIS_SENTINAL: 'a,b,c', JAMBONES_REDIS_PORT: `${await freePort()}` };
    await assertBothReport(t, env, /SENTINAL is set.* did you mean JAMBONES_REDIS_SENTINELS/);
  });

  it('a Sentinel variable is wrong', async (t) => {
    const { env, master, sentinels } = await group(t, { sentinelPassword: 'secret', ...WITH_SNAPSHOTS });
    const misspelt = `sentinal.invalid:${sentinels[0].port}`;
    const cases = {
      'a misspelt host': [
        { JAMBONES_REDIS_SENTINELS: [misspelt, ...sentinels.slice(1).map(at)].join() },
        /Sentinel sentinal\.invalid.*(?:ENOTFOUND|EAI_AGAIN)/,
        `^${misspelt} .* is misspelt.* lacks ${at(sentinels[0])}`
      ],
      'a wrong master name': [
        { JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'mymastr' },
        /no Sentinel (?:knows|monitors) .*mymastr.*mymaster/
      ],
      'a data node in the list': [{ JAMBONES_REDIS_SENTINELS: at(master) }, /(?:is no|not a) Sentinel/],
      'a Sentinel as the only Redis': [
        {
          JAMBONES_REDIS_SENTINELS: '',
          JAMBONES_REDIS_HOST: at(sentinels[0]),
          JAMBONES_REDIS_PASSWORD: 'secret'
        },
        /is a Sentinel.*JAMBONES_REDIS_SENTINELS \(or the option sentinels\)/,
        /is a Sentinel.*JAMBONES_REDIS_SENTINELS/
      ],
      "the Sentinels' password in the variable of the nodes": [
        { JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: '', JAMBONES_REDIS_SENTINEL_PASSWORD: 'secret' },
        /NOAUTH.*JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD/
      ],
      'a master whose announced address is unreachable': [
        { JAMBONES_REDIS_NAT_MAP: `${at(master)}=127.0.0.1:${await freePort()}` },
        /ECONNREFUSED.*Sentinels/
      ]
    };
    for (const [title, [more, ...said]] of Object.entries(cases))
      await t.test(title, async (t) =>
        assert.doesNotMatch(await assertBothReport(t, { ...env, ...more }, ...said), /odd number/)
      );
  });

  for (const isSecure of [false, true]) {
    it(`maxclients is reached${isSecure ? ', with TLS' : ''}`, {
      skip: onLinux.skip || (isSecure && unlessLongRun)
    }, async (t) => {
      const server = await one(t, { tls: isSecure ? await tlsWith('server') : undefined });
      const held = await Promise.all([1, 2, 3, 4].map(() => connectResp(server.connection)));
      await held[0].command('CONFIG', 'SET', 'maxclients', 6);
      await assertDoctorReports(server.env, /\d of 6 clients .*\d from 127\.0\.0\.1/);
      await held[0].command('CONFIG', 'SET', 'maxclients', 4);
      const cause = `maxclients .* 4 from process ${process.pid} .* Stop the app`;
      await assertBothReport(t, server.env, /max number of clients|maxclients/, cause);
    });
  }

  it('the clock is years ahead', onLinux, async (t) => {
    const folder = await faketime().catch(() => {});
    if (!folder) return t.skip("needs Debian's libfaketime");
    const LD_PRELOAD = path.join(folder, `usr/lib/${os.machine()}-linux-gnu/faketime/libfaketimeMT.so.1`);
    const { env } = await one(t, { tls: await tlsWith('server') });
    const fast = {
      ...env,
      LD_PRELOAD,
      FAKETIME: '+12y',
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
      NO_FAKE_STAT: '1'
    };
    await assertBothReport(t, fast, /clock is fast/, /^this machine's clock seems wrong.* Set the clock/);
  });

  it('the certificate has expired', async (t) => {
    const { env } = await one(t, { tls: await tlsWith('expired') });
    await assertBothReport(
      t,
      env,
      /certificate expired \d+ days ago/,
      /certificate expired on Jan 1 .* 2020.* Renew the certificate/
    );
  });

  it('the CA is unknown, or TLS is off', async (t) => {
    const { env } = await one(t, { tls: await tlsWith('server') });
    await assertBothReport(
      t,
      { ...env, JAMBONES_REDIS_TLS_CA_FILE: '' },
      /unknown CA/,
      /not trusted.*JAMBONES_REDIS_TLS_CA_FILE/
    );
    await assertBothReport(t, { ...env, ENABLE_JAMBONES_REDIS_TLS: '' }, /(?:expects?|speaks) TLS/);
  });

  it('all Sentinels are down, and the master is up', onLinux, async (t) => {
    const { env, master, sentinels } = await group(t);
    const app = startApp(t, env);
    await app.line(/connected to/);
    for (const sentinel of sentinels) sentinel.kill();
    await app.line(/0 of 3 Sentinels answer: too few/, 'error');
    assert.match(
      await assertDoctorReports(env, `no failover is possible.* master ${at(master)}`),
      /^jambonz works/
    );
  });

  it('the server is in cluster mode, with or without permission for INFO', async (t) => {
    const { env } = await one(t, {
      args: ['cluster-enabled yes'],
      users: ['few on >few ~* +@all -@dangerous']
    });
    await assertBothReport(t, env, /runs in cluster mode/);
    await assertDoctorReports(
      { ...env, JAMBONES_REDIS_USERNAME: 'few', JAMBONES_REDIS_PASSWORD: 'few' },
      /cluster mode/
    );
  });

  it("the apps' user lacks a permission, and doctor runs as the operator", async (t) => {
    const { env, master } = await group(t, {
      users: ['operator on >operator ~* +@all', 'app on >app ~* +@all -set']
    });
    const as = (user) => ({
      ...env,
      JAMBONES_REDIS_SENTINEL_USERNAME: user,
      JAMBONES_REDIS_SENTINEL_PASSWORD: user
    });
    await startApp(t, as('app')).line(/NOPERM.*'set'/);
    const denied = /denies the user app commands that the apps need: SET/;
    // Redis 6 has no ACL DRYRUN. Doctor's warning about that follows the one about a loss of data.
    const report = await assertDoctorReports(as('operator'), isRedis6 ? /has no persistence/ : denied);
    if (isRedis6) assert.match(report, /WARNING +doctor ran with the operator's credentials.* not tested/);
    const lines = Object.entries(as('app')).map((entry) => entry.join('='));
    fs.writeFileSync(path.join(master.dir, 'app.env'), lines.join('\n'));
    await assertDoctorReports(as('operator'), denied, master.dir);
    await master.cli('ACL', 'SETUSER', 'app', 'off');
    await assertDoctorReports(as('operator'), /user app.* is disabled/);
  });

  it('a wrong password, none, or one that ends in a line break', async (t) => {
    const { env } = await one(t, { password: 'secret' });
    await assertBothReport(t, env, /NOAUTH.*JAMBONES_REDIS_PASSWORD/);
    await assertBothReport(
      t,
      { ...env, JAMBONES_REDIS_PASSWORD: 'other-secret' },
      /WRONGPASS.*JAMBONES_REDIS_PASSWORD/
    );
    await assertBothReport(t, { ...env, JAMBONES_REDIS_PASSWORD: 'secret\n' }, /ends in a line break/);
  });

  it('Redis is stopped', async (t) => {
    const address = `127.0.0.1:${await freePort()}`;
    await assertBothReport(
      t,
      { JAMBONES_REDIS_HOST: address },
      `connect ECONNREFUSED ${address}`,
      `^${address} cannot be used: connect ECONNREFUSED -> .*start the server`
    );
  });

  it('the memory is full', async (t) => {
    await assertBothReport(
      t,
      (await one(t, { args: ['maxmemory 1'] })).env,
      /OOM .*maxmemory/,
      /OOM .*Raise maxmemory/
    );
  });

  it('snapshots cannot be written', async (t) => {
    const server = await one(t, { args: ['save 3600 1'] });
    fs.mkdirSync(path.join(server.dir, 'dump.rdb'));
    await server.cli('BGSAVE');
    await pollUntil(async () => (await server.cli('INFO')).includes('rdb_last_bgsave_status:err'));
    await assertBothReport(t, server.env, /MISCONF.*disk/, /MISCONF.*Free space/);
  });

  it('a script does not end', async (t) => {
    const server = await one(t, { args: ['lua-time-limit 10'] });
    server.cli('EVAL', 'while true do end', 0).catch(() => {});
    await pollUntil(() => server.cli('PING').then(() => false, Boolean));
    await assertBothReport(t, server.env, /BUSY.*script/, /BUSY.*-> SCRIPT KILL/);
  });

  it('Kubernetes has set the port', (t) =>
    assertBothReport(
      t,
      { JAMBONES_REDIS_PORT: 'tcp://127.0.0.1:6379' },
      /JAMBONES_REDIS_PORT is .*Kubernetes/
    ));

  it('high latency with TLS and a restricted user is not reported as a failure', LONG, async (t) => {
    const tls = await tlsWith('server');
    const users = ['default on >secret ~* +@all -@dangerous +keys'];
    const { env, nodes, sentinels } = await group(t, { tls, users, sentinelPassword: 'secret' });
    const { natMap, setMode } = await proxiesFor(t, [...nodes, ...sentinels]);
    await setMode('delay', 150);
    const JAMBONES_REDIS_NAT_MAP = Object.entries(natMap)
      .map(([from, to]) => `${from}=${at(to)}`)
      .join();
    const more = {
      ...trusting(tls.ca),
      JAMBONES_REDIS_NAT_MAP,
      JAMBONES_REDIS_SENTINEL_PASSWORD: 'secret'
    };
    const { stdout } = await runCommand(['doctor'], { env: { ...env, ...more } });
    assert.match(
      inOneLine(stdout),
      /^jambonz works with this Redis, and would survive.* round trip takes \d{3} ms/
    );
  });
});
