'use strict';

// The servers that the tests can run on.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { CAN_UNPACK, SERVERS } = require('../../scripts/servers/conda-forge');
const { supportsTls } = require('../../scripts/servers/redis-binary');

const ROOT = path.join(__dirname, '../..');
const read = (/** @type {string} */ file) => fs.readFileSync(path.join(ROOT, file), 'utf8');

/** @param {string} argument @returns {string[][]} name and program of each */
const ask = (argument) =>
  execFileSync(process.execPath, ['scripts/servers/redis-binary.js', argument], {
    cwd: ROOT,
    encoding: 'utf8',
    stdio: 'pipe'
  })
    .trim()
    .split('\n')
    .map((line) => line.split(' '));

describe('the servers for tests', () => {
  it('are those that README names, and each runs nightly', () => {
    const [, redis, valkey] = /Tested servers: Redis (.+), Valkey (\S+)\.$/m.exec(read('README.md')) ?? [];
    const named = [...redis.split(/, | and /).map((line) => `redis-${line}`), `valkey-${valkey}`];
    assert.deepEqual(SERVERS, named);
    assert.ok(read('.github/workflows/nightly.yml').includes(`server: [${named.join(', ')}]`));
  });

  it('come from conda-forge, with TLS', { skip: !CAN_UNPACK }, async () => {
    const found = ask('--all');
    assert.equal(found.length, SERVERS.length);
    for (const [i, [name, program]] of found.entries()) {
      assert.ok(name.startsWith(SERVERS[i]), name);
      assert.ok(await supportsTls(program), name);
    }
  });
});
