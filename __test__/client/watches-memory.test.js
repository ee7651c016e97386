'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { runChild } = require('../support/child');
const { redisFor } = require('../support/fixtures');

it('a watched transaction that conflicts leaves no memory behind', async (t) => {
  const { host, port } = await redisFor(t);
  const script = `
    const { settledHeap } = require(${JSON.stringify(require.resolve('../support/settled-heap'))});
    const CONFLICTS = 3000;
    const client = new Redis(options);
    async function heapAfterConflicts() {
      for (let n = 0; n < CONFLICTS; n++) {
        await Promise.all([client.watch('k'), client.incr('k')]);
        require('node:assert').equal(await client.multi().incr('k').exec(), null);
      }
      return settledHeap();
    }
    heapAfterConflicts().then(async (before) => {
      console.log(String(((await heapAfterConflicts()) - before) / CONFLICTS));
      client.disconnect();
    });`;

  const { code, stdout, stderr } = await runChild(script, { host, port }, { flags: ['--expose-gc'] });
  assert.equal(code, 0, stderr);
  assert.ok(Number.parseFloat(stdout) < 200, `${stdout.trim()} bytes for each conflict`);
});
