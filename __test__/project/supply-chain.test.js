'use strict';

// What can be told without a network; `cargo deny check` and `npm audit` of the nightly workflow know the rest.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');

const ROOT = path.join(__dirname, '../..');
const read = (/** @type {string} */ file) => fs.readFileSync(path.join(ROOT, file), 'utf8');

describe('the supply chain', () => {
  it('takes crates from crates.io only, each with its checksum', () => {
    for (const file of ['Cargo.lock', '__test__/fuzz/Cargo.lock']) {
      const crates = read(file).split('[[package]]').slice(1);
      const foreign = crates.filter((crate) => {
        const [, source] = /^source = "(.*)"/m.exec(crate) ?? [];
        if (source === undefined) return !/^name = "redis-native(?:-fuzz)?"/m.test(crate);
        return (
          source !== 'registry+https://github.com/rust-lang/crates.io-index' || !/^checksum = /m.test(crate)
        );
      });
      assert.deepEqual(foreign, []);
    }
  });

  it('has no page or message that passes an unowned package name to npx', () => {
    const files = execFileSync('git', ['ls-files', '*.md', 'cli', 'lib', '*.d.ts'], {
      cwd: ROOT,
      encoding: 'utf8'
    });
    const named = files
      .trim()
      .split('\n')
      .filter((file) => fs.existsSync(path.join(ROOT, file)))
      .flatMap((file) => [...read(file).matchAll(/\bnpx (?:--yes )?"?([^\s`:]+)/g)].map(([, name]) => name));
    const known = /^(?:file|@jambonz\/redis-native|@vercel\/ncc|esbuild)$/;
    assert.deepEqual(
      named.filter((name) => !known.test(name)),
      []
    );
  });

  it('lists every crate of the addon in THIRD_PARTY.md', () => {
    execFileSync(process.execPath, ['scripts/third-party.js', '--check'], { cwd: ROOT, stdio: 'pipe' });
  });
});
