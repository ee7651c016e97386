'use strict';

// What `npm run pack:vendor` decides and says before it compiles. The job `alpine` of the nightly workflow compiles.

const assert = require('node:assert/strict');
const { execFileSync, spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { binaryName } = require('../../lib/connection/native/find-native');
const { isDebianX64 } = require('../../scripts/downloads/debian');
const { readDependencies } = require('../../scripts/release/elf');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

const X64 = 'x86_64-unknown-linux-musl';
const ARM64 = 'aarch64-unknown-linux-musl';
const AS_MAC = `Object.defineProperties(process, { platform: { value: 'darwin' }, arch: { value: 'arm64' } });`;

/** Runs the script with a Rust that has these targets, an empty cache, and no pip. So it ends before it compiles. */
function packVendor(args, { targets = [], isMac = false } = {}) {
  const home = temporaryFolder('cross-build-');
  const write = (name, text) => {
    fs.mkdirSync(path.dirname(path.join(home, name)), { recursive: true });
    fs.writeFileSync(path.join(home, name), text, { mode: 0o755 });
    return path.join(home, name);
  };
  for (const target of targets) write(`lib/rustlib/${target}/lib/libstd-0.rlib`, '');
  write('bin/python3', '#!/bin/sh\nexit 1\n');
  const env = {
    ...process.env,
    PATH: `${home}/bin:${process.env.PATH}`,
    RUSTC: write('own-rustc', `#!/bin/sh\nexec rustc --sysroot '${home}' "$@"\n`),
    XDG_CACHE_HOME: home
  };
  const preload = isMac ? ['--require', write('as-mac.js', AS_MAC)] : [];
  const script = path.join(ROOT, 'scripts/cross/pack-vendor.js');
  return spawnSync(process.execPath, [...preload, script, ...args, home], { env, encoding: 'utf8' });
}

describe('npm run pack:vendor for other platforms', async () => {
  const notDebian = !(await isDebianX64()) && 'not applicable: not Debian x64';

  it('gives one rustup command for all missing targets', () => {
    const args = ['--alpine', '--platform', 'linux-arm64-musl'];
    const none = packVendor(args, { isMac: true });
    assert.deepEqual([none.status, none.stdout], [1, '']);
    assert.ok(none.stderr.endsWith(`  rustup target add ${X64} ${ARM64}\n`), none.stderr);
    const { stderr } = packVendor(args, { isMac: true, targets: [X64] });
    assert.ok(stderr.endsWith(`  rustup target add ${ARM64}\n`), stderr);
  });

  it('says what it builds, downloads and cannot test before it downloads anything', () => {
    const args = ['--alpine', '--platform', 'linux-x64-musl'];
    const { status, stdout, stderr } = packVendor(args, { isMac: true, targets: [X64] });
    assert.match(
      stdout,
      /^Builds:\n- linux-x64-musl with this machine's Rust.*\n- darwin-arm64 for this machine/
    );
    assert.match(stdout, /zig from PyPI/);
    assert.match(stdout, /release checks: linux-x64-musl\n- no smoke test.*: linux-x64-musl/);
    assert.doesNotMatch(stdout, /Debian|Redis/);
    assert.equal(status, 1);
    assert.match(stderr, /`python3 -m pip` does not run.*python3-pip/);
  });

  it("uses Debian's Rust only if a target is missing", { skip: notDebian }, () => {
    const own = packVendor(['--alpine'], { targets: [X64] }).stdout;
    assert.match(own, /- smoke test: linux-x64-musl$/m);
    assert.doesNotMatch(own, /Debian's Rust|rustup|arm64/);
    const fallback = packVendor(['--alpine']).stdout;
    assert.match(fallback, /- linux-x64-musl with Debian's Rust/);
    assert.match(fallback, new RegExp(`run: rustup target add ${X64}$`, 'm'));
  });

  it('builds and tests the four Linux addons with --linux, and no fifth', { skip: notDebian }, () => {
    const { stdout } = packVendor(['--linux']);
    const all = 'linux-x64-gnu, linux-arm64-gnu, linux-x64-musl, linux-arm64-musl';
    assert.match(stdout, new RegExp(`^Builds:\n- ${all} with Debian's Rust.*\nDownloads`));
    assert.ok(stdout.includes(`- smoke test: ${all}\n`), stdout);
  });

  it('rejects what it cannot build', () => {
    const unknown = packVendor(['--platform', 'alpine']);
    assert.equal(unknown.status, 2);
    assert.match(unknown.stderr, /^--platform: unknown platform "alpine".*linux-arm64-musl/s);
    assert.match(packVendor(['--alpine', '--binaries', ROOT]).stderr, /^--binaries cannot be combined/);
    if (process.platform !== 'darwin')
      assert.match(packVendor(['--platform', 'darwin-arm64']).stderr, /only on macOS/);
  });
});

describe('the release checks', () => {
  const addon = path.join(ROOT, binaryName());

  it('find the same libraries and versions as readelf', {
    skip: process.platform !== 'linux' && 'not applicable: not Linux'
  }, () => {
    for (const file of [addon, '/bin/sh']) {
      const text = execFileSync('readelf', ['-W', '-d', '-V', file], { encoding: 'utf8' });
      const all = (pattern) => Array.from(text.matchAll(pattern), ([, name]) => name);
      assert.deepEqual(readDependencies(file), {
        libraries: all(/\(NEEDED\).*\[(.+)\]/g),
        versions: all(/Name: (\S+) +Flags/g)
      });
    }
  });

  it('reject a truncated addon and a file of another kind', () => {
    const file = path.join(temporaryFolder('cross-build-'), 'redis-native.linux-x64-musl.node');
    for (const content of [fs.readFileSync(addon).subarray(0, 100_000), 'text']) {
      fs.writeFileSync(file, content);
      assert.throws(() => readDependencies(file), /is not a complete shared library/);
    }
  });
});
