'use strict';

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const path = require('node:path');
const { test } = require('node:test');
const { promisify } = require('node:util');
const { redisFor } = require('../support/fixtures');

const ROOT = path.join(__dirname, '../..');

/** Uses up its file descriptors, connects a second client, and then frees them. */
const PROGRAM = `
  const fs = require('node:fs');
  const { Redis } = require('.');
  (async () => {
    const first = new Redis({ host: process.argv[1], port: process.argv[2] });
    await first.ping();
    const files = [];
    try {
      for (;;) files.push(fs.openSync('/dev/null'));
    } catch {}

    const second = first.duplicate().on('error', () => {});
    const { code, message } = await new Promise((resolve) => second.once('error', resolve));
    const late = await second.withOptions({ deadline: 200 }).ping().catch((error) => error.message);

    files.forEach((file) => fs.closeSync(file));
    console.log(JSON.stringify({ code, message, late, reply: await second.ping() }));
    process.exit();
  })();`;

for (const host of ['127.0.0.1', 'localhost']) {
  test(`without a free file descriptor, errors for ${host} say EMFILE, and the client connects later`, async (t) => {
    const { port } = await redisFor(t);
    const command = [
      '-c',
      'ulimit -n 100; exec "$@"',
      'sh',
      process.execPath,
      '-e',
      PROGRAM,
      host,
      `${port}`
    ];
    const { stdout } = await promisify(execFile)('sh', command, { cwd: ROOT, timeout: 60_000 });

    const { code, message, late, reply } = JSON.parse(stdout);
    assert.deepEqual([code, reply], ['EMFILE', 'PONG']);
    assert.match(message, /(?:connect|getaddrinfo) EMFILE/);
    assert.match(late, /too many open files \(EMFILE\)/);
  });
}
