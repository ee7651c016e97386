'use strict';

// The addon zeroes its own buffers that hold the password of a data node. This does not remove the password from the
// process: `process.env` and V8 keep their copies, and fragments can remain on the stack.
// With a single malloc arena, all Rust allocations are in the [heap] mapping of Linux, and V8's strings are not.

const assert = require('node:assert/strict');
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { host } = require('../../lib/connection/native/host');
const { pollUntilNo } = require('../../scripts/servers/poll');
const { startRedis } = require('../../scripts/servers/redis-server');

const ROOT = path.join(__dirname, '../..');
const SEED = 7;

/**
 * Builds the password character by character. A password from a file or a pipe would also be in a Node.js
 * buffer.
 */
const canary = `(seed) => Array.from({ length: 400 }, () => String.fromCharCode(65 + ((seed = (seed * 48271) % 2147483647) % 26))).join('')`;
/** @type {(seed: number) => string} */
const canaryOf = new Function(`return ${canary}`)();

const SCRIPT = `
const { Redis } = require(${JSON.stringify(ROOT)});
const canaryOf = ${canary};
async function main() {
  const client = new Redis({ port: +process.argv[1], password: canaryOf(+process.argv[2]) });
  await client.set('key', 'value');
  process.stdout.write('connected');
  await new Promise((resolve) => process.stdin.once('data', resolve));
  client.disconnect();
  await new Promise((resolve) => client.once('end', resolve));
}
main().then(() => {
  // Finalizers run in a later event loop iteration.
  gc();
  setTimeout(() => { gc(); setTimeout(() => process.stdout.write('closed'), 50); }, 50);
});
process.stdin.resume();
`;

/**
 * @param {number} pid
 * @param {string} needle
 * @returns {number} the number of occurrences in the native heap
 */
function inHeap(pid, needle) {
  const line = fs
    .readFileSync(`/proc/${pid}/maps`, 'utf8')
    .split('\n')
    .find((entry) => entry.endsWith('[heap]'));
  const [from, to] = /** @type {string} */ (line)
    .split(' ')[0]
    .split('-')
    .map((text) => Number.parseInt(text, 16));
  const bytes = Buffer.alloc(to - from);
  const memory = fs.openSync(`/proc/${pid}/mem`, 'r');
  fs.readSync(memory, bytes, 0, bytes.length, from);
  fs.closeSync(memory);
  let count = 0;
  for (let at = bytes.indexOf(needle); at >= 0; at = bytes.indexOf(needle, at + 1)) count++;
  return count;
}

it('the addon keeps one copy of the password while the client is open, and zeroes every other', {
  skip: host().libc !== 'glibc' && 'not applicable without glibc, whose malloc can be confined to [heap]'
}, async (t) => {
  const password = canaryOf(SEED);
  const redis = await startRedis({ password });
  t.after(() => redis.stop());
  const env = { ...process.env, MALLOC_ARENA_MAX: '1', MALLOC_MMAP_THRESHOLD_: String(2 ** 25) };
  // V8 sometimes maps its compiled code directly after [heap], and malloc then has to use other mappings.
  const flags = ['--expose-gc', '--jitless'];
  const child = spawn(process.execPath, [...flags, '-e', SCRIPT, String(redis.port), String(SEED)], {
    env,
    stdio: ['pipe', 'pipe', 'inherit']
  });
  t.after(() => child.kill('SIGKILL'));
  // The allocator overwrites the start of a freed block, so the test searches for the rest of the password. That is
  // much longer than the fragments that pass through registers and the stack, so only a buffer can match.
  const needle = password.slice(64);
  assert.equal(String((await once(child.stdout, 'data'))[0]), 'connected');
  assert.equal(inHeap(child.pid, needle), 1, 'the addon keeps one copy for later connections');
  child.stdin.write('go on');
  assert.equal(String((await once(child.stdout, 'data'))[0]), 'closed');
  // The addon's thread may drop its copy a moment later.
  await pollUntilNo(async () => (inHeap(child.pid, needle) > 0 ? 'a copy' : undefined), {
    timeout: 30_000,
    what: 'the password is still in the heap'
  });
});
