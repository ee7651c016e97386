// test: quick
'use strict';

// A large text is an external string or a copy, depending on the app's heap: see lib/connection/replies/large-texts.js.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { decide } = require('../../lib/connection/replies/large-texts');
const { runChild } = require('../support/child');
const { withClient } = require('../support/fixtures');

const MIB = 2 ** 20;

describe('the decision to copy large texts', () => {
  for (const [situation, old, large, available, expected] of [
    ['an app like the feature server', 50, 8, 4000, 'copy'],
    ['an empty process', 5, 1, 4000, 'external'],
    ['the smallest heap for which copies pay', 16, 1, 4000, 'copy'],
    ['an app that keeps its replies', 50, 50, 4000, 'external'],
    ['a heap with just enough room', 50, 8, 512, 'copy'],
    ['a heap near its limit', 50, 8, 511, 'always-external'],
    ['an empty process with a low limit', 5, 1, 190, 'always-external']
  ]) {
    it(`is "${expected}" for ${situation}`, () => {
      assert.equal(decide({ old: old * MIB, large: large * MIB, available: available * MIB }), expected);
    });
  }
});

/** Reads prompts for a while, and then prints whether a reply with `count` more of them occupies V8's heap. */
async function app(Redis, options, { objects = 300_000, count = 10, keeps = false }) {
  const assert = require('node:assert/strict');
  const heapBytes = () => {
    globalThis.gc();
    return process.memoryUsage().heapUsed;
  };
  globalThis.alive = Array.from({ length: objects }, (_, i) => ({ id: `call-${i}`, legs: [i] }));
  heapBytes();

  const client = new Redis(options);
  const prompt = require('node:crypto').randomBytes(150_000).toString('base64');
  await client.set('prompt', prompt);
  for (let i = 0; i < 90; i++) assert.ok((await client.get('prompt')) === prompt);

  // These few batches would add over 100 MB to the heap.
  for (let i = 0; keeps && i < 30; i++) {
    globalThis.alive.push(await client.mget(Array(20).fill('prompt')));
    if (i % 5 === 0) globalThis.gc();
  }

  const before = heapBytes();
  const replies = await client.mget(Array(count).fill('prompt'));
  const share = (heapBytes() - before) / (count * prompt.length);
  assert.ok(replies.every((reply) => reply === prompt));
  console.log(share > 0.5 ? 'on the heap' : 'outside the heap');
  await client.quit();
}

describe('large texts', () => {
  let server;
  withClient((own) => {
    ({ server } = own);
  });

  const statistics = (body) => `require('node:v8').getHeapSpaceStatistics = () => { ${body} };`;
  const bun = `process.versions.bun = '1.5.0'; ${statistics("console.error('visited all objects')")}`;
  for (const [place, situation, { heapLimit = 2048, prelude = '', ...load }] of [
    ['on the heap', 'in an app with many objects', {}],
    ['outside the heap', 'in an empty process', { objects: 0 }],
    ['outside the heap', 'if the heap has a low limit', { heapLimit: 200 }],
    ['outside the heap', 'if the app keeps them', { keeps: true }],
    ['outside the heap', 'if many arrive at once', { count: 30 }],
    ['outside the heap', 'if the runtime has no statistics', { prelude: statistics('throw new Error()') }],
    ['outside the heap', "if the runtime lacks V8's spaces", { prelude: statistics('return []') }],
    ['outside the heap', 'on Bun, whose slow statistics are not read', { prelude: bun, objects: 0 }]
  ]) {
    it(`are ${place} ${situation}`, async () => {
      const script = `${prelude} (${app})(Redis, options, ${JSON.stringify(load)});`;
      const flags = ['--expose-gc', `--max-old-space-size=${heapLimit}`];
      const result = await runChild(script, { port: server.port }, { flags });
      assert.deepEqual(result, { code: 0, stdout: `${place}\n`, stderr: '' });
    });
  }
});
