'use strict';

// What an app does with the package on an ordinary day, copied into a project: `node everyday.js PACKAGE HOST PORT`.

const assert = require('node:assert/strict');

async function main() {
  const [name, host, port] = process.argv.slice(2);
  const { client, addKey, deleteKey, retrieveKey } = require(name)({ host, port: Number(port) }, console);
  const { Redis } = require(name);
  assert.ok(client instanceof Redis);
  const key = `everyday:${process.pid}`;
  const start = Date.now();
  await addKey(key, 'Grüße ☎', 60);
  assert.equal(await retrieveKey(key), 'Grüße ☎');
  const elapsedMs = 60_000 - (await client.pttl(key));
  // Both clocks are rounded to milliseconds.
  assert.ok(elapsedMs >= 0 && elapsedMs <= Date.now() - start + 1, `${elapsedMs} ms of 60 s have elapsed`);
  await deleteKey(key);
  await client.quit();
  process.stdout.write('works\n');
}

main();
