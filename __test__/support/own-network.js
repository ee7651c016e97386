'use strict';

// Runs a test file in a network namespace of its own, in which it may drop packets and replace the resolver.

const assert = require('node:assert/strict');
const { spawn, spawnSync } = require('node:child_process');
const { once } = require('node:events');
const { test } = require('node:test');
const { findRedis } = require('../../scripts/servers/redis-binary');

const INSIDE = 'REDIS_NATIVE_TEST_NETWORK';
const NAMESPACES = ['--net', '--mount'];

/**
 * Defines one test, which runs `file` again in the namespace. There, this function calls `defineTests`.
 * @param {{name: string, file: string, setUp: () => string[], needs?: string}} network `setUp` returns shell commands;
 *   `needs` is a further program
 * @param {() => void} defineTests
 */
function inOwnNetwork({ name, file, setUp, needs = 'ip' }, defineTests) {
  if (process.env[INSIDE]) return defineTests();

  test(name, async (t) => {
    const check = `ip link set lo up && command -v ${needs}`;
    if (spawnSync('unshare', [...NAMESPACES, 'sh', '-c', check]).status !== 0)
      return t.skip(`needs root, unshare and ${needs}, for a network of its own`);

    const steps = [
      'ip link set lo up',
      ...setUp(),
      `exec '${process.execPath}' --test-reporter=tap '${file}'`
    ];
    const { server } = await findRedis();
    const { NODE_TEST_CONTEXT: _, ...rest } = process.env;
    const child = spawn('unshare', [...NAMESPACES, 'sh', '-c', steps.join(' && ')], {
      env: { ...rest, [INSIDE]: '1', REDIS_SERVER_BIN: server },
      stdio: ['ignore', 'pipe', 'inherit']
    });
    t.after(() => child.kill('SIGKILL'));

    let output = '';
    child.stdout.on('data', (text) => {
      output += text;
    });
    const [code] = await once(child, 'close');
    assert.equal(code, 0, output);
    assert.match(output, /# pass [1-9]/);
  });
}

module.exports = { inOwnNetwork };
