'use strict';

const assert = require('node:assert/strict');
const { execSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { serversOf } = require('../../cli/setup/addresses');
const { filesOf } = require('../../cli/setup/files');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { pollUntilNo } = require('../../scripts/servers/poll');
const { startRedis } = require('../../scripts/servers/redis-server');
const { askOnce } = require('../../scripts/servers/resp-client');
const { inOneLine, runCommand } = require('../support/run-command');

const THREE = ['127.0.0.1:7001', '127.0.0.1:7002', '127.0.0.1:7003'];

async function setup(args, env, cwd = temporaryFolder('setup-')) {
  const { code, stdout, stderr } = await runCommand(['setup', ...args], { cwd, env });
  const read = (name) => fs.readFileSync(path.join(cwd, 'redis-deployment', name), 'utf8');
  return {
    code,
    text: inOneLine(stdout + stderr),
    cwd,
    read,
    files: fs.readdirSync(cwd, { recursive: true })
  };
}

describe('redis-native setup', () => {
  it('writes private files with new passwords, prints no password, and overwrites nothing', async () => {
    const { text, cwd, read, files } = await setup(THREE);
    assert.match(text, /ports .* 127\.0\.0\.1: 7001, 27001 /);
    assert.doesNotMatch(text, /[\da-f]{48}/);
    for (const name of files) assert.equal(fs.statSync(path.join(cwd, name)).mode & 0o077, 0, name);
    const before = read('app.env');
    assert.notEqual((await setup(THREE)).read('app.env'), before);
    assert.match((await setup(THREE, {}, cwd)).text, /nothing is overwritten/);
    assert.equal(read('app.env'), before);
  });

  it('detects the old Redis, and prints the steps in the order of the guide', async (t) => {
    const old = await startRedis({ password: 'secret', args: ['maxmemory-policy allkeys-lru'] });
    t.after(() => old.stop());
    const env = { JAMBONES_REDIS_HOST: old.host, JAMBONES_REDIS_PORT: String(old.port) };
    assert.match((await setup(THREE, env)).text, /JAMBONES_REDIS_PASSWORD/);
    const { read, text } = await setup([...THREE, '--compose'], {
      ...env,
      JAMBONES_REDIS_PASSWORD: 'secret'
    });
    assert.match(read('127.0.0.1-7001/redis/redis.conf'), /^maxmemory-policy allkeys-lru$/m);
    const [, flavour, version] = /image: (\w+).*:(.*)/.exec(read('127.0.0.1-7001/compose.yaml'));
    assert.ok((await old.cli('INFO')).includes(`${flavour}_version:${version}.`));
    assert.match(text, /move users .* install .* proxy .* doctor.* move lock .* failover.* move forget/);
  });

  it('rejects bad arguments, and writes nothing', async () => {
    for (const [args, reason, env] of [
      [['a', 'b'], /Name three servers/],
      [['a', 'b', 'A'], /a:6379 would be used twice/],
      [['a', 'b', '..'], /"\.\." is not a server address/],
      [['a', 'b', '10.0.0.256'], /is not a server address/],
      [['a', 'b', 'c:60000'], /lower port/],
      [['a', 'b', 'c', '--from', 'localhost'], /cannot reach localhost: give --from/],
      [[...THREE, '--memory', '4'], /--memory must be/],
      [['--update'], /not a deployment folder/],
      [['--renew', '--compose'], /--renew cannot be combined/],
      [['--replace', 'a'], /--replace takes 2 arguments, not 1/],
      [THREE, /Install openssl/, { PATH: '/nowhere' }]
    ]) {
      const { code, text, files } = await setup(args, env);
      assert.match(text, reason);
      assert.deepEqual([code, files], [2, []]);
    }
  });
});

const skip = !process.env.REAL_IMAGES && 'it needs root and a Docker engine: set REAL_IMAGES=1';

for (const image of ['redis:8.8', 'valkey/valkey:9.1']) {
  it(`the real image ${image} starts again after a failover`, { skip }, async (t) => {
    const cwd = temporaryFolder('images-');
    const files = filesOf({ servers: serversOf(THREE), compose: true });
    for (const [name, text] of Object.entries(files)) {
      fs.mkdirSync(path.join(cwd, name, '..'), { recursive: true });
      fs.writeFileSync(path.join(cwd, name), text.replace(/image: .*/, `image: ${image}`));
    }
    const inEach = (command) => execSync(`set -e; for d in 127*; do (cd $d; ${command}); done`, { cwd });
    const [, password] = /PASSWORD=(.*)/.exec(files['operator.env']);
    const login = { host: '127.0.0.1', username: 'operator', password, tls: { ca: files['ca.crt'] } };
    const until = (port, what, pattern) =>
      pollUntilNo(
        async () => assert.match(String(await askOnce({ ...login, port }, ...what.split(' '))), pattern),
        { timeout: 60_000, what }
      );
    t.after(() => inEach('docker compose down --volumes'));
    inEach('chown -R 999 redis sentinel; docker compose up --detach');
    for (const port of [7002, 7003]) await until(port, 'ROLE', /connected/);
    await until(27001, 'SENTINEL FAILOVER mymaster', /OK/);
    await until(7001, 'ROLE', /connected/);
    inEach('docker compose restart');
    for (const port of [7001, 7002, 7003, 27001, 27002, 27003]) await until(port, 'ROLE', /master|connected/);
  });
}
