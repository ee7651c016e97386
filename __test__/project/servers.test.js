'use strict';

// The servers that the tests can run on.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { SERVERS } = require('../../scripts/servers/conda-forge');

const ROOT = path.join(__dirname, '../..');
const read = (/** @type {string} */ file) => fs.readFileSync(path.join(ROOT, file), 'utf8');

describe('the servers for tests', () => {
  it('are those that README names, and each runs nightly', () => {
    const [, redis, valkey] = /Tested servers: Redis (.+), Valkey (\S+)\.$/m.exec(read('README.md')) ?? [];
    const named = [...redis.split(/, | and /).map((line) => `redis-${line}`), `valkey-${valkey}`];
    assert.deepEqual(SERVERS, named);
    assert.ok(read('.github/workflows/nightly.yml').includes(`server: [${named.join(', ')}]`));
  });
});
