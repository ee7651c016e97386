'use strict';

const { describe } = require('node:test');
const { compareAll } = require('../support/side-by-side');

/** Collects the elements of a stream in any order, and its events in order. */
function collect(stream) {
  const pages = [];
  return new Promise((resolve, reject) => {
    stream.on('data', (page) => pages.push(page));
    stream.on('error', reject);
    stream.on('end', () => resolve(pages));
  });
}

const sorted = (pages) => pages.flat().map(String).sort();

/** Sorts field-value pairs without separating them. */
function sortedPairs(pages) {
  const flat = pages.flat();
  return flat.flatMap((item, i) => (i % 2 === 0 ? [`${item}=${flat[i + 1]}`] : [])).sort();
}

async function fill(c, count = 500) {
  const batch = c.pipeline();
  for (let i = 0; i < count; i++) {
    batch.set(`key:${i}`, i).sadd('set', `m${i}`).hset('hash', `f${i}`, i).zadd('zset', i, `m${i}`);
  }
  await batch.exec();
}

describe('scan streams', () => {
  compareAll({
    'return every key': async (c) => {
      await fill(c);
      return sorted(await collect(c.scanStream()));
    },
    'support match, count and type': async (c) => {
      await fill(c);
      return [
        sorted(await collect(c.scanStream({ match: 'key:1*', count: 100 }))),
        sorted(await collect(c.scanStream({ type: 'zset' })))
      ];
    },
    'exist for SSCAN, HSCAN and ZSCAN': async (c) => {
      await fill(c);
      return [
        sorted(await collect(c.sscanStream('set', { match: '*9' }))),
        sortedPairs(await collect(c.hscanStream('hash', { match: 'f1*', count: 7 }))),
        sortedPairs(await collect(c.zscanStream('zset', { match: '*0' })))
      ];
    },
    Buffers: async (c) => {
      await c.set('k', 1);
      await c.hset('h', 'f', Buffer.from([255]));
      await c.sadd('s', 'a');
      await c.zadd('z', 1, 'a');
      return [
        await collect(c.scanBufferStream({ match: 'k' })),
        await collect(c.hscanBufferStream('h')),
        await collect(c.sscanBufferStream('s')),
        await collect(c.zscanBufferStream('z'))
      ];
    },
    'end if there are no elements': async (c) => [
      await collect(c.scanStream()),
      await collect(c.sscanStream('no'))
    ],
    'emit errors': async (c) => {
      await c.set('k', 'text');
      return collect(c.sscanStream('k'));
    },
    'are Readables in object mode': (c) => {
      const stream = c.scanStream();
      const { readableObjectMode, readable } = stream;
      stream.close();
      return { readableObjectMode, readable };
    },
    'can be paused and resumed': async (c) => {
      await fill(c, 300);
      const stream = c.scanStream({ match: 'key:*', count: 10 });
      const found = [];
      stream.on('data', (page) => {
        found.push(...page);
        stream.pause();
        c.ping().then(() => stream.resume());
      });
      await new Promise((resolve) => stream.on('end', resolve));
      return found.sort();
    },
    'end early at close()': async (c) => {
      await fill(c);
      const stream = c.scanStream({ count: 10 });
      const pages = await new Promise((resolve) => {
        const seen = [];
        stream.on('data', (page) => {
          seen.push(page);
          stream.close();
        });
        stream.on('end', () => resolve(seen.length));
      });
      return pages;
    }
  });
  compareAll(
    {
      'work with keyPrefix': async (c) => {
        await c.set('k', 1);
        await c.hset('h', { f: 1 });
        return [await collect(c.scanStream({ match: 'p:*' })), await collect(c.hscanStream('h'))];
      }
    },
    { keyPrefix: 'p:' }
  );
});
