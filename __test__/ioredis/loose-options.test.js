'use strict';

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const path = require('node:path');
const { it } = require('node:test');
const { promisify } = require('node:util');
const { startRedis } = require('../../scripts/servers/redis-server');

/**
 * The options for which this client throws, while ioredis continues with an unintended value.
 * @type {Record<string, RegExp>}
 */
const REFUSED = {
  // ioredis emits an error and writes to database 0.
  db: /an integer from 0 to/,
  // ioredis sends "[object Object]".
  password: /of type (?:object|symbol), but a string/,
  preferredSlaves: /is not supported/,
  himportFieldsets: /is not supported/
};

it('every option value that ioredis 5 and 6 accept is accepted', async (t) => {
  const server = await startRedis();
  t.after(() => server.stop());
  const script = path.join(__dirname, '../support/loose-options.js');
  const { stdout } = await promisify(execFile)(process.execPath, [
    '--no-warnings',
    script,
    server.host,
    String(server.port)
  ]);
  const unexpected = JSON.parse(stdout).filter((difference) => {
    const [option] = difference.split(':');
    return !REFUSED[option]?.test(difference);
  });
  assert.deepEqual(unexpected, []);
});
