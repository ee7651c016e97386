'use strict';

// The first commands of a developer whose Mac has Rust, but neither Redis nor conda.

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { redisFor } = require('../support/fixtures');

/** This checkout has no addon for the other processor, even on a real Mac. */
const ARCH = process.arch === 'arm64' ? 'x64' : 'arm64';
const FILES = {
  cargo: '#!/bin/sh\n[ "$1" = --version ] && echo cargo 1.999.0 && exit\necho COMPILING >&2\nexit 1\n',
  cc: '#!/bin/sh\necho cc\n',
  'mac.js': `Object.defineProperties(process, { platform: { value: 'darwin' }, arch: { value: '${ARCH}' } });`
};

/**
 * Runs a script on an imitated Mac, whose cargo only reports that it was started.
 * @param {string[]} args of Node.js
 * @param {Record<string, string>} [variables]
 * @returns {{status: number | null, output: string}}
 */
function runOnMac(args, variables) {
  const home = temporaryFolder('mac-');
  for (const [name, text] of Object.entries(FILES))
    fs.writeFileSync(path.join(home, name), text, { mode: 0o755 });
  const env = { PATH: home, XDG_CACHE_HOME: home, NODE_OPTIONS: `--require "${home}/mac.js"`, ...variables };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: ROOT, env, encoding: 'utf8' });
  return { status, output: stdout + stderr };
}

describe('on a Mac without Redis', () => {
  for (const [command, args, code] of [
    ['the demo', ['demo/index.js'], 2],
    ['npm test -- --quick', ['scripts/test-runner/index.js', '--quick'], 1]
  ]) {
    it(`${command} says how to install it, and compiles nothing`, () => {
      const { status, output } = runOnMac(args);
      assert.doesNotMatch(output, /COMPILING/);
      assert.match(output, /brew install redis/);
      assert.equal(status, code);
    });
  }

  it('the demo starts its build if the environment names a server', async (t) => {
    const { host, port } = await redisFor(t);
    const { output } = runOnMac(['demo/index.js'], { JAMBONES_REDIS_HOST: `${host}:${port}` });
    assert.match(output, /COMPILING/);
  });
});
