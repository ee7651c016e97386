'use strict';

// The process that runs one extreme case. It loads no other client.

const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { serve } = require('../scripts/workload/client-process');

const CLIENTS = 1000;
const WAITING = 1000;
const CHANNELS = 10_000;
const FIELDS = 100_000;
/** Fields per HSET. */
const AT_ONCE = 1000;
const SETTLE_MS = 1000;
const IDLE_MS = 5000;
const PROMPT_BYTES = 100_000;
const PROMPTS = 100;
/** Small commands after each prompt. */
const SMALL = 8;
const HASH = 'bench:extreme:hash';
const PROMPT = 'bench:extreme:prompt';

/** A new client; those of both packages have the same methods. @type {() => any} */
let connect;

/** @param {number} length @param {(i: number) => any} each */
const times = (length, each) => Array.from({ length }, (_, i) => each(i));

/** @param {() => Promise<unknown>} work */
async function milliseconds(work) {
  const begin = performance.now();
  await work();
  return performance.now() - begin;
}

async function settledRss() {
  await sleep(SETTLE_MS);
  globalThis.gc?.();
  return process.memoryUsage.rss();
}

/** Memory per client, in kB. */
async function clients() {
  await connect().ping();
  const before = await settledRss();
  await Promise.all(times(CLIENTS, connect).map((client) => client.ping()));
  return { value: ((await settledRss()) - before) / CLIENTS / 1e3 };
}

/** Memory of the process while the commands wait, in MB. */
async function waiting() {
  const [client, other] = [connect(), connect()];
  const keys = times(WAITING, (i) => `bench:extreme:${process.pid}:${i}`);
  const replies = keys.map((key) => client.blpop(key, 0));
  const rss = await settledRss();
  for (const key of keys) await other.rpush(key, 'x');
  for (const [i, [key]] of (await Promise.all(replies)).entries())
    if (key !== keys[i]) throw new Error(`reply ${i} belongs to ${key}`);
  return { value: rss / 1e6 };
}

async function subscribe() {
  const client = connect();
  await client.ping();
  return {
    value: await milliseconds(() => client.subscribe(...times(CHANNELS, (i) => `bench:extreme:${i}`)))
  };
}

async function hgetall() {
  const client = connect();
  for (let first = 0; first < FIELDS; first += AT_ONCE)
    await client.hset(HASH, ...times(AT_ONCE, (i) => [`field:${first + i}`, `value:${first + i}`]).flat());
  let hash = {};
  const taken = await milliseconds(async () => {
    hash = await client.hgetall(HASH);
  });
  if (Object.keys(hash).length !== FIELDS) throw new Error(`${HASH} does not have ${FIELDS} fields`);
  return { value: taken };
}

/** How often the kernel has woken a thread of this process until now. */
const wakeUps = () =>
  fs.readdirSync('/proc/self/task').reduce((sum, thread) => {
    const status = fs.readFileSync(`/proc/self/task/${thread}/status`, 'utf8');
    return sum + Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(status)?.[1]);
  }, 0);

/** Wake-ups a second. */
async function idle() {
  await connect().ping();
  await sleep(SETTLE_MS);
  const before = wakeUps();
  await sleep(IDLE_MS);
  return { value: (wakeUps() - before) / (IDLE_MS / 1000) };
}

/** Wake-ups per 100 commands of an app that plays prompts: one command at a time, and some large replies. */
async function prompts() {
  const client = connect();
  await client.set(PROMPT, 'x'.repeat(PROMPT_BYTES));
  const before = wakeUps();
  for (let round = 0; round < PROMPTS; round++) {
    await client.get(PROMPT);
    for (let i = 0; i < SMALL; i++) await client.strlen(PROMPT);
  }
  return { value: (100 * (wakeUps() - before)) / (PROMPTS * (1 + SMALL)) };
}

/** @param {{id: string, target: import('./types').Target}} request */
function open({ id, target }) {
  const { Redis } = require(id === 'ioredis' ? id : '..');
  connect = () => new Redis(target);
}

serve({ open, clients, waiting, subscribe, hgetall, idle, prompts });
