'use strict';

// One command at a time with an occasional large value, which is the pattern of an app that plays prompts.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { describe, it } = require('node:test');
const { withClient } = require('../support/one-server');

const TASKS = '/proc/self/task';
const ROUNDS = 30;
const SMALL = 8;

/** Returns the number of times that the addon's I/O thread has woken up. */
function wakeUps() {
  const ofThread = (/** @type {string} */ file, /** @type {string} */ id) =>
    fs.readFileSync(`${TASKS}/${id}/${file}`, 'utf8');
  const id = fs.readdirSync(TASKS).find((task) => ofThread('comm', task).startsWith('jambonz-redis'));
  assert.ok(id, 'there is such a thread');
  return Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(ofThread('status', id))?.[1]);
}

describe('sequential commands', { skip: process.platform !== 'linux' }, () => {
  let client;
  withClient((own) => {
    client = own.client;
  });

  for (const kilobytes of [60, 100, 300])
    it(`do not wake the addon's thread for small replies between replies of ${kilobytes} kB`, async () => {
      const prompt = 'x'.repeat(kilobytes * 1000);
      await client.set('prompt', prompt);
      // Two concurrent commands count as a burst.
      await Promise.all([client.get('prompt'), client.get('prompt')]);
      const before = wakeUps();
      for (let round = 0; round < ROUNDS; round++) {
        assert.ok((await client.get('prompt')) === prompt);
        for (let i = 0; i < SMALL; i++) await client.incr('counter');
      }
      const woken = wakeUps() - before;
      assert.ok(woken < (ROUNDS * SMALL) / 2, `woken ${woken} times for ${ROUNDS * SMALL} small commands`);
    });
});
