'use strict';

// What can be told without a network; `cargo deny check` and `npm audit` of the nightly workflow know the rest.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { inflateSync } = require('node:zlib');
const { binaryName } = require('../../lib/connection/native/find-native');
const { builtProfile } = require('../../scripts/build');
const { projectFiles } = require('../../scripts/common/project-files');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

const read = (/** @type {string} */ file) => fs.readFileSync(path.join(ROOT, file), 'utf8');
const output = (program, ...args) =>
  execFileSync(program, args, { cwd: ROOT, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 26 });

describe('the supply chain', () => {
  it('has one Cargo.lock, which is up to date for every crate of the repository', () => {
    const metadata = output('cargo', 'metadata', '--locked', '--format-version', '1');
    const members = JSON.parse(metadata)
      .packages.filter(({ source }) => source === null)
      .map(({ manifest_path: manifest }) => path.relative(ROOT, manifest));
    assert.deepEqual(projectFiles(/Cargo\.toml$/), members.sort());
    assert.deepEqual(projectFiles(/Cargo\.lock$/), ['Cargo.lock']);
  });

  it('takes crates from crates.io only, each with its checksum', () => {
    const crates = read('Cargo.lock').split('[[package]]').slice(1);
    const foreign = crates.filter((crate) => {
      const [, source] = /^source = "(.*)"/m.exec(crate) ?? [];
      if (source === undefined) return !/^name = "redis-native(?:-fuzz)?"/m.test(crate);
      return (
        source !== 'registry+https://github.com/rust-lang/crates.io-index' || !/^checksum = /m.test(crate)
      );
    });
    assert.deepEqual(foreign, []);
  });

  it('has no page or message that passes an unowned package name to npx', () => {
    const named = projectFiles(/^(?:cli|lib)\/|\.(?:md|d\.ts)$/).flatMap((file) =>
      [...read(file).matchAll(/\bnpx (?:--yes )?"?([^\s`:]+)/g)].map(([, name]) => name)
    );
    const known = /^(?:file|@jambonz\/redis-native|@vercel\/ncc|esbuild)$/;
    assert.deepEqual(
      named.filter((name) => !known.test(name)),
      []
    );
  });

  it('lists every crate of the addon in THIRD_PARTY.md', () => {
    execFileSync(process.execPath, ['scripts/generate/third-party.js', '--check'], {
      cwd: ROOT,
      stdio: 'pipe'
    });
  });
});

describe('the addon', () => {
  const notLinux = process.platform !== 'linux' && 'not applicable: not Linux';
  it('lists the crates of THIRD_PARTY.md in the section that scanners read', { skip: notLinux }, () => {
    const section = path.join(temporaryFolder('supply-chain-'), 'section');
    output('objcopy', '--output-target=binary', '--only-section=.dep-v0', binaryName(), section);
    const { packages } = JSON.parse(inflateSync(fs.readFileSync(section)));

    const crates = packages
      .filter(({ root }) => !root)
      .map(({ name, version }) => `| ${name} | ${version} |`);
    const rows = read('docs/THIRD_PARTY.md').match(/^\| \S+ \| \d\S+ \|/gm);
    assert.deepEqual(crates.sort(), rows.sort());
    assert.match(crates.join(), /\| rustls \|/);
    assert.doesNotMatch(crates.join(), /proptest|loom|libfuzzer|napi-derive/);
  });

  const notRelease = builtProfile() !== 'release' && 'not applicable: not a release build';
  it('names no folder of the build machine', { skip: notRelease }, () => {
    const addon = fs.readFileSync(path.join(ROOT, binaryName()), 'latin1');
    assert.ok(addon.includes('/crates/tokio-'));
    for (const folder of ['/registry/src/', '/lib/rustlib/', `${ROOT}/src`, `${ROOT}/target`])
      assert.ok(!addon.includes(folder), folder);
  });
});
