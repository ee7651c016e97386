'use strict';

// A helper whose call has ended leaves nothing behind, neither on the server nor in the app.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const createHelpers = require('../..');
const { runChild } = require('../support/child');
const { redisFor } = require('../support/fixtures');

/** @returns {Promise<number>} the bytes that all keys of the server take */
async function sizeOfData(server) {
  const keys = await server.cli('KEYS', '*');
  const sizes = await Promise.all(keys.map((key) => server.cli('MEMORY', 'USAGE', key, 'SAMPLES', 0)));
  return sizes.reduce((sum, size) => sum + Number(size), 0);
}

it("the server's data does not grow with the number of counts and pops", async (t) => {
  const server = await redisFor(t);
  const { client, ...helpers } = createHelpers({ host: server.host, port: server.port });
  t.after(() => client.disconnect());

  async function sizeAfter(rounds) {
    for (let round = 0; round < rounds; round++) {
      const queue = `queue:${round}`;
      await helpers.addToSortedSet(queue, 'caller');
      const calls = [
        helpers.incrKey('calls'),
        helpers.decrKey('calls'),
        helpers.retrieveFromSortedSet(queue)
      ];
      assert.deepEqual(await Promise.all(calls), [1, 0, 'caller']);
    }
    return sizeOfData(server);
  }

  const before = await sizeAfter(10);
  const growth = (await sizeAfter(300)) - before;
  assert.ok(growth < 1_000, `the data has grown by ${growth} bytes in 900 calls`);
});

it("the app's heap does not grow with the number of keys", async (t) => {
  const { host, port } = await redisFor(t);
  // The 500 keys of each load take 5 MB, which is far more than the heap varies without a leak.
  const script = `
    const { client, addKey, deleteKey, incrKey, retrieveFromSortedSet } = createHelpers(options);
    const loads = {
      addKey: (key) => addKey(key, '1'),
      deleteKey,
      incrKey,
      'incrKey behind addKey': (key) => Promise.all([addKey(key, '1'), incrKey(key)]),
      retrieveFromSortedSet
    };

    async function heapAfter(load, count) {
      for (let i = 0; i < count; i++) await load(require('node:crypto').randomBytes(5_000).toString('hex'));
      await client.flushall();
      gc();
      return process.memoryUsage().heapUsed;
    }

    (async () => {
      const growth = {};
      for (const [name, load] of Object.entries(loads)) {
        const before = await heapAfter(load, 10);
        growth[name] = (await heapAfter(load, 500)) - before;
      }
      console.log(JSON.stringify(growth));
      client.disconnect();
    })();`;

  const { code, stdout, stderr } = await runChild(script, { host, port }, { flags: ['--expose-gc'] });
  assert.equal(code, 0, stderr);
  const grown = Object.entries(JSON.parse(stdout)).filter(([, bytes]) => bytes > 2_000_000);
  assert.deepEqual(grown, []);
});
