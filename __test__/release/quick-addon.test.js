'use strict';

// The demo and the quick tests leave an unoptimized addon in the folder. No tarball or benchmark may use it.

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { before, describe, it } = require('node:test');
const { binaryName } = require('../../lib/connection/native/find-native');
const { copyProjectFiles } = require('../../scripts/common/project-files');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

describe('after a quick build, the release build is needed by', () => {
  let cwd;
  before(() => {
    cwd = temporaryFolder('quick-addon-');
    copyProjectFiles(cwd);
    fs.symlinkSync(path.join(ROOT, 'node_modules'), path.join(cwd, 'node_modules'));
    fs.copyFileSync(path.join(ROOT, binaryName()), path.join(cwd, binaryName()));
    fs.writeFileSync(path.join(cwd, '.native-stamp'), 'quick ');
    // Every build fails at once, and leaves the quick addon for the next command.
    fs.appendFileSync(path.join(cwd, 'Cargo.toml'), 'a syntax error');
  });

  for (const command of [
    'scripts/cross/pack-vendor.js',
    'scripts/cross/pack-vendor.js --binaries .',
    'scripts/pack/index.js .',
    'scripts/pack/index.js --with-binary',
    'bench/index.js --quick'
  ]) {
    it(command, () => {
      const { status, stderr } = spawnSync(process.execPath, command.split(' '), { cwd, encoding: 'utf8' });
      assert.match(stderr, /building the native addon \(release\)/);
      assert.deepEqual([status, fs.readdirSync(cwd).filter((name) => name.endsWith('.tgz'))], [1, []]);
    });
  }
});
