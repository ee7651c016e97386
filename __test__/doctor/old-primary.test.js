'use strict';

// What doctor says about an app that can stay, or has stayed, on the old primary of a managed service.

const assert = require('node:assert/strict');
const { execFile, spawnSync } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { runChecks } = require('../../cli/checks');
const { readConfiguration } = require('../../cli/connection/configuration');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { standaloneFacts } = require('../support/doctor-facts');
const { redisFor } = require('../support/fixtures');
const { BIN, inOneLine } = require('../support/run-command');
const { start } = require('./local-programs');

const ROOT = JSON.stringify(path.join(__dirname, '../..'));
const UNSHARE = ['--map-root-user', '--mount'];
const noNamespaces = spawnSync('unshare', [...UNSHARE, 'true']).status !== 0 && 'needs user namespaces';

/** An app that has its own /etc/hosts, in which `primary.test` leads to `old` until `move()` is called. */
async function connectedApp(t, variables, options = {}) {
  const old = await redisFor(t, { host: '127.0.0.2' });
  const next = await redisFor(t, { host: '127.0.0.3', port: old.port });
  const folder = temporaryFolder('old-primary-');
  const hosts = path.join(folder, 'hosts');
  const leadTo = ({ host }) => fs.writeFileSync(hosts, `${host} primary.test\n127.0.0.1 localhost\n`);
  leadTo(old);

  const given = options.host ? { ...options, port: old.port } : {};
  fs.writeFileSync(
    path.join(folder, 'app.js'),
    `const { addKey } = require(${ROOT})(${JSON.stringify(given)});
     const write = () => addKey('key', 'value').then(console.log);
     process.stdin.on('data', write);
     write();`
  );
  const script = 'cd "$0" && mount --bind hosts /etc/hosts && exec "$1" app.js';
  const env = { PATH: process.env.PATH, JAMBONES_REDIS_HOST: 'primary.test', JAMBONES_REDIS_PORT: old.port };
  const app = start(t, 'unshare', [...UNSHARE, 'sh', '-c', script, folder, process.execPath], {
    ...env,
    ...variables
  });
  await once(app.stdout, 'data');

  const enter = ['--target', app.pid, '--user', '--preserve-credentials', '--mount'];
  return {
    old,
    next,
    folder,
    move: () => leadTo(next),
    write: () => app.stdin.write('\n') && once(app.stdout, 'data'),
    doctor: () =>
      new Promise((resolve) => {
        const args = [...enter, process.execPath, BIN, 'doctor', '--pid', app.pid];
        execFile('nsenter', args, (_, stdout, stderr) => resolve(inOneLine(stdout + stderr)));
      })
  };
}

describe('doctor --pid after the name has moved', {
  skip: noNamespaces,
  concurrency: 2,
  timeout: 300_000
}, () => {
  const STAYED =
    /^jambonz works.*WARNING the app is still connected to 127\.0\.0\.2:\d+, an address to which primary\.test no longer leads/;

  it('gives a verdict on an idle app on the demoted primary, which then moves with its next write', async (t) => {
    const app = await connectedApp(t);
    await app.old.cli('REPLICAOF', app.next.host, app.next.port);
    app.move();
    const report = await app.doctor();
    assert.match(report, STAYED);
    assert.doesNotMatch(report, /dotenv/);

    await app.write();
    assert.match(await app.doctor(), /^jambonz works(?!.*still connected)/);
  });

  it('gives a verdict on an app that waits for a hung primary', async (t) => {
    const app = await connectedApp(t);
    app.old.pause();
    app.write();
    app.move();
    const report = await app.doctor();
    assert.match(report, STAYED);
    assert.match(report, /restart the app.*JAMBONES_REDIS_SOCKET_TIMEOUT=5000/);
  });

  it('gives no verdict if the app may have loaded other settings', async (t) => {
    const app = await connectedApp(t);
    fs.writeFileSync(path.join(app.folder, '.env'), 'JAMBONES_REDIS_PASSWORD=other\n');
    app.move();
    assert.match(
      await app.doctor(),
      /^doctor cannot tell(?!.*no longer leads).*\.env file sets.*may be the old primary/
    );
  });

  it('gives no verdict if the variables have an address that cannot move', async (t) => {
    const app = await connectedApp(t, { JAMBONES_REDIS_HOST: '127.0.0.3' }, { host: '127.0.0.2' });
    assert.match(await app.doctor(), /^doctor cannot tell(?!.*no longer leads)/);
  });
});

// Nothing here resolves a name or connects to it.
describe('the warning for ElastiCache without JAMBONES_REDIS_SOCKET_TIMEOUT', () => {
  const PRIMARY = 'calls.abc123.ng.0001.use1.cache.amazonaws.com';

  function warns(host, variables, app) {
    const { facts: configuration } = readConfiguration({ JAMBONES_REDIS_HOST: host, ...variables });
    assert.deepEqual(configuration.problems, []);
    const findings = runChecks({ ...standaloneFacts(), configuration, app });
    return findings.some(({ id, level }) => id === 'no-socket-timeout' && level === 'warning');
  }

  it('is given for each endpoint of one primary', () => {
    const hosts = [
      PRIMARY,
      `${PRIMARY.toUpperCase()}.:6380`,
      'master.calls.abc123.euw2.cache.amazonaws.com',
      'master.serverless.abc123.euw2.cache.amazonaws.com',
      'replica.abc123.ng.0001.use1.cache.amazonaws.com',
      'calls-001.abc123.0001.use1.cache.amazonaws.com',
      'calls.abc123.ng.0001.cnn1.cache.amazonaws.com.cn'
    ];
    assert.deepEqual(
      hosts.filter((host) => !warns(host)),
      []
    );
    assert.ok(warns(PRIMARY, { JAMBONES_REDIS_SOCKET_TIMEOUT: '0' }));
  });

  it('is not given for other names', () => {
    const hosts = [
      'calls-ro.abc123.ng.0001.use1.cache.amazonaws.com',
      'replica.calls.abc123.use1.cache.amazonaws.com',
      'calls.abc123.clustercfg.use1.cache.amazonaws.com',
      'clustercfg.calls.abc123.use1.cache.amazonaws.com',
      'calls-abc123.serverless.use1.cache.amazonaws.com',
      'ec2-192-0-2-1.compute-1.amazonaws.com',
      'calls.cache.amazonaws.com.example.test'
    ];
    assert.deepEqual(
      hosts.filter((host) => warns(host)),
      []
    );
  });

  it('is not given if the variable is set, or if the app would ignore it', () => {
    assert.ok(!warns(PRIMARY, { JAMBONES_REDIS_SOCKET_TIMEOUT: '5000' }));
    assert.ok(!warns(PRIMARY, {}, { pid: 7, blindSpots: [], library: { state: 'original', ignored: [] } }));
  });
});
