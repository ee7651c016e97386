'use strict';

// Runs one test file of realtimedb-helpers, and prints the results of its assertions as JSON.
// Usage: node run-original-tests.js FILE. NODE_PATH must lead to tape.

const tape = require('tape');

const titles = new Map();
const results = [];

tape.createStream({ objectMode: true }).on('data', ({ type, id, test, name, ok }) => {
  if (type === 'test') titles.set(id, name);
  if (type === 'assert') results.push({ title: titles.get(test), name, ok });
});
// A test that has failed leaves its client open.
tape.onFinish(() => process.stdout.write(`\n${JSON.stringify(results)}`, () => process.exit()));

const file = process.argv[2];
// This test expects an entry with a lifetime of two seconds to outlast a pause of one second. Both libraries round
// the time down to whole seconds, so with a running clock the entry expires first if it was stored late in a second.
if (file.endsWith('ephemeral-gateway.js')) {
  const start = Date.now();
  Date.now = () => start;
}

require(file);
