'use strict';

// The short version of `npm run leaks`. Only the load of small commands is long enough to show a single promise or
// object that is kept for each command. The other loads show larger leaks.

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { LONG } = require('../support/long-tests');
const { findLeaks, findLeakIn } = require('./run');

test('commands, errors and closed connections leak no memory', async () => {
  const findings = await findLeaks({ rounds: 2, count: 1_500 });
  assert.deepEqual(
    findings.filter(({ leaks }) => leaks),
    []
  );
});

for (const [title, family, expected] of [
  ['no promise or object is kept for each command', 'small commands', false],
  ['the check notices a promise that is kept for each command', 'planted leak', true]
]) {
  test(title, async () => {
    const { leaks, ...grown } = await findLeakIn(family, { rounds: 2, total: 120_000 });
    assert.equal(leaks, expected, JSON.stringify(grown));
  });
}

for (const [family, total] of Object.entries({ reconnects: 200, failovers: 2 })) {
  test(`${total} ${family} leak no memory`, family === 'failovers' ? LONG : {}, async () => {
    const { leaks, ...grown } = await findLeakIn(family, { rounds: 2, total });
    assert.equal(leaks, false, JSON.stringify(grown));
  });
}
