'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { startRedis } = require('../../scripts/servers/redis-server');
const { inOneLine, runCommand } = require('../support/run-command');

/** Neither these ports nor those of their Sentinels are in the range from which the old Redis gets its port. */
const THREE = ['127.0.0.1:13001', '127.0.0.1:13002', '127.0.0.1:13003'];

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
    assert.match(text, /ports .* 127\.0\.0\.1: 13001, 33001 /);
    assert.doesNotMatch(text, /[\da-f]{48}/);
    for (const name of files) assert.equal(fs.statSync(path.join(cwd, name)).mode & 0o077, 0, name);
    const before = read('app.env');
    assert.notEqual((await setup(THREE)).read('app.env'), before);
    assert.match((await setup(THREE, {}, cwd)).text, /nothing is overwritten/);
    assert.equal(read('app.env'), before);
  });

  it('detects the old Redis, and prints the steps with the numbers of the guide', async (t) => {
    const old = await startRedis({ password: 'secret', args: ['maxmemory-policy allkeys-lru'] });
    t.after(() => old.stop());
    const env = { JAMBONES_REDIS_HOST: old.host, JAMBONES_REDIS_PORT: String(old.port) };
    assert.match((await setup(THREE, env)).text, /JAMBONES_REDIS_PASSWORD/);
    const { read, text } = await setup([...THREE, '--compose'], {
      ...env,
      JAMBONES_REDIS_PASSWORD: 'secret'
    });
    assert.match(read('127.0.0.1-13001/redis/redis.conf'), /^maxmemory-policy allkeys-lru$/m);
    const [, flavour, version] = /image: (\w+).*:(.*)/.exec(read('127.0.0.1-13001/compose.yaml'));
    assert.ok((await old.cli('INFO')).includes(`${flavour}_version:${version}.`));
    assert.match(
      text,
      / 1\. .* check 2\. .* move users 3\. .* install 4\. .* proxy .* doctor\) 5\. .* move lock 6\. .* failover\) 7\. .* move forget/
    );
  });

  it('warns if the new nodes would have no memory limit', async (t) => {
    const old = await startRedis({ args: ['maxmemory 0'] });
    t.after(() => old.stop());
    const args = [...THREE, '--from', `${old.host}:${old.port}`];
    const { code, text } = await setup(args);
    assert.match(text, /WARNING maxmemory 0 .* --memory/);
    assert.equal(code, 0);
    assert.doesNotMatch((await setup([...args, '--memory', '1gb'])).text, /WARNING/);
    // An empty value names no old Redis.
    assert.match((await setup(THREE, { JAMBONES_REDIS_HOST: '""' })).text, /doctor --failover/);
  });

  it('rejects bad arguments, and writes nothing', async () => {
    for (const [args, reason, env] of [
      [['a', 'b'], /Name three servers/],
      [['a', 'b', 'c', 'd'], /larger odd number, not 4/],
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
