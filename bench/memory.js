'use strict';

const { setTimeout: sleep } = require('node:timers/promises');

const COMMANDS = 100_000;
const BYTES = 100;
const KEYS = 1000;
const REPLIES = 1_000_000;
const LOOPS = 100;
const COLLECTIONS = 2;
/** Allocators give memory back with some delay. */
const SETTLE_MS = 250;
/**
 * V8 keeps about 30 MB for its young generation until the first full collection after five idle seconds.
 */
const IDLE_MS = 6_000;
const MEGABYTE = 1e6;

const rss = () => process.memoryUsage.rss() / MEGABYTE;
/** Node.js counts this in units of 1024 bytes, on every system. */
const peakRss = () => (process.resourceUsage().maxRSS * 1024) / MEGABYTE;

/** After a full collection of garbage. */
async function collectedRss() {
  for (let i = 0; i < COLLECTIONS; i++) {
    globalThis.gc?.();
    await sleep(SETTLE_MS);
  }
  return rss();
}

/**
 * All at once, before the first reply can come.
 * @param {import('./types').Client} client
 */
async function inFlight(client) {
  const value = 'x'.repeat(BYTES);
  const idle = rss();
  const replies = Array.from({ length: COMMANDS }, (_, i) => client.set(`bench:memory:${i % KEYS}`, value));
  const wrong = (await Promise.all(replies)).find((reply) => reply !== 'OK');
  if (wrong !== undefined) throw new Error(`wrong reply: ${wrong}`);
  return { idle, peak: peakRss() };
}

/** @param {import('./types').Operation} hgetall */
async function dropped({ run, check }) {
  check(0, await run(0));
  const idle = await collectedRss();
  let left = REPLIES;
  await Promise.all(
    Array.from({ length: LOOPS }, async () => {
      while (left-- > 0) await run(0);
    })
  );
  const peak = peakRss();
  const atOnce = (await collectedRss()) - idle;
  await sleep(IDLE_MS);
  return { idle, peak, atOnce, growth: (await collectedRss()) - idle };
}

module.exports = { dropped, inFlight };
