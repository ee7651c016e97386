// test: cli
'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { before, describe, it } = require('node:test');
const { PLATFORMS } = require('../../lib/connection/native/platforms');
const { binaryName } = require('../../lib/connection/native/find-native');
const { check } = require('../../scripts/release/check-artifacts');
const { host } = require('../../lib/connection/native/host');
const { platformManifest, publishedManifest } = require('../../scripts/pack/manifest');
const { packPlatform, packRoot, packWithBinary, unpack } = require('../../scripts/pack');
const { gitOutput } = require('../../scripts/common/git');
const { packVendor } = require('../../scripts/cross/pack-vendor');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

const ROOT = path.join(__dirname, '../..');
const text = (file) => fs.readFileSync(path.join(ROOT, file), 'utf8');
const manifest = JSON.parse(text('package.json'));

/** @param {string} folder @returns {string[]} */
function filesIn(folder) {
  const names = fs.readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => fs.statSync(path.join(folder, name)).isFile()).sort();
}

/** What can be seen of a module's exports: names, kinds, and how functions and classes call themselves. */
function outline(exported) {
  const members = Object.entries(exported).map(([name, value]) => [name, typeof value, value?.name]);
  return [typeof exported, exported.name, ...members];
}

/** @param {string} tarball @returns {Promise<object[]>} the checks that it does not pass */
const failures = async (tarball) => (await check(tarball)).filter(({ ok }) => !ok);

/** @param {(folder: string) => Promise<string>} pack makes a tarball there */
async function opened(pack) {
  const folder = temporaryFolder('packages-');
  const [tarball, unpacked] = [await pack(folder), path.join(folder, 'unpacked')];
  await unpack(tarball, unpacked);
  return { tarball, unpacked, fields: require(path.join(unpacked, 'package.json')) };
}

describe('the packages', () => {
  it('have the same version as Cargo.toml and the lock files', () => {
    const cargo = /^\[package\]\nname = "redis-native"\nversion = "(.+)"/.exec(text('Cargo.toml'));
    const locked = /name = "redis-native"\nversion = "(.+)"/.exec(text('Cargo.lock'));
    const { packages } = JSON.parse(text('package-lock.json'));
    assert.deepEqual([cargo[1], locked[1], packages[''].version], Array(3).fill(manifest.version));
  });

  it('exist for each platform, with the right os, cpu and libc', () => {
    assert.deepEqual(fs.readdirSync(path.join(ROOT, 'npm')).sort(), PLATFORMS.map(({ abi }) => abi).sort());
    for (const platform of PLATFORMS) {
      const found = JSON.parse(text(`npm/${platform.abi}/package.json`));
      assert.deepEqual(found, platformManifest(platform, manifest));
    }
    const facts = PLATFORMS.map(({ abi, os, cpu, libc }) => [abi, os, cpu, libc]);
    assert.deepEqual(facts, [
      ['linux-x64-gnu', 'linux', 'x64', 'glibc'],
      ['linux-arm64-gnu', 'linux', 'arm64', 'glibc'],
      ['linux-x64-musl', 'linux', 'x64', 'musl'],
      ['linux-arm64-musl', 'linux', 'arm64', 'musl'],
      ['darwin-arm64', 'darwin', 'arm64', undefined]
    ]);
  });

  it('have no engines in a platform package, which npm would then skip under an older Node.js', () => {
    for (const { abi } of PLATFORMS)
      assert.equal(JSON.parse(text(`npm/${abi}/package.json`)).engines, undefined);
  });

  it('have no install scripts', () => {
    const published = publishedManifest(manifest);
    const all = [published, ...PLATFORMS.map((platform) => platformManifest(platform, manifest))];
    for (const { name, scripts, gypfile } of all)
      assert.deepEqual([scripts, gypfile], [undefined, undefined], name);
    // In a checkout, npm would run these with every install, and `prepare` where it takes the package from there.
    for (const name of ['preinstall', 'install', 'postinstall']) assert.ok(!(name in manifest.scripts));
  });

  it('are not listed in the manifest of the repository, which has no runtime dependencies', () => {
    assert.equal(manifest.dependencies, undefined);
    assert.equal(manifest.optionalDependencies, undefined);
  });
});

describe('the tarball of the main package', () => {
  let unpacked;
  let fields;
  before(async () => {
    ({ unpacked, fields } = await opened(packRoot));
  });

  it('depends on every platform package at the same version', () => {
    const expected = PLATFORMS.map(({ abi }) => [`@jambonz/redis-native-${abi}`, manifest.version]);
    assert.deepEqual(fields.optionalDependencies, Object.fromEntries(expected));
  });

  it('contains only the bundles, the declarations and the templates', () => {
    const declarations = ['index.d.ts', 'lib/utils.d.ts', 'metrics.d.ts', 'telemetry.d.ts'];
    const scripts = [
      'index.js',
      ...['check-node', 'metrics', 'redis-native', 'telemetry', 'utils'].map((name) => `lib/${name}.js`)
    ];
    const built = ['command', 'pipeline'].flatMap((name) => [
      `lib/built/${name}.js`,
      `lib/built/${name}.d.ts`
    ]);
    const command = [
      'cli/main.js',
      'cli/reader.js',
      'cli/redis-native.js',
      ...fs.readdirSync(path.join(ROOT, 'docs/operations')).map((name) => `docs/operations/${name}`)
    ];
    const always = ['LICENSE', 'README.md', 'package.json'];
    assert.deepEqual(
      filesIn(unpacked),
      [...declarations, ...scripts, ...built, ...command, ...always].sort()
    );
  });

  it('has the same classes, functions and names as the sources, and one copy of each', () => {
    fs.copyFileSync(path.join(ROOT, binaryName()), path.join(unpacked, binaryName()));
    for (const name of ['index.js', 'lib/metrics.js', 'lib/telemetry.js', 'lib/utils.js']) {
      const [ours, packed] = [ROOT, unpacked].map((root) => require(path.join(root, name)));
      assert.deepEqual(outline(packed), outline(ours), name);
      assert.notEqual(packed, ours);
    }
    const { Redis } = require(unpacked);
    const client = new Redis({ lazyConnect: true, connectionName: 'packed' });
    const { metricsText } = require(path.join(unpacked, 'lib/metrics.js'));
    assert.match(metricsText(), /^redis_native_ready\{client="\d+",name="packed"\} 0$/m);
    client.disconnect();
  });

  it('has the source path of each module in the library', () => {
    const library = fs.readFileSync(path.join(unpacked, 'lib/redis-native.js'), 'utf8');
    const paths = Array.from(library.matchAll(/= __commonJS\(\{ "?([^":]+)/g), ([, name]) => name);
    assert.ok(paths.includes('lib/client/redis.js'));
    assert.deepEqual(
      paths.filter((name) => !fs.existsSync(path.join(ROOT, name))),
      []
    );
  });

  it('gives a stack trace that points to a line with one statement', () => {
    const { Redis } = require(unpacked);
    assert.throws(
      () => new Redis({ sentinels: 5 }),
      ({ stack }) => {
        const [, file, number] = /at new Redis \((.*lib\/redis-native\.js):(\d+):\d+\)$/m.exec(stack);
        assert.match(fs.readFileSync(file, 'utf8').split('\n')[number - 1], /^ +[^;]{1,110};$/);
        return true;
      }
    );
  });
});

it('a platform tarball contains the addon and the licences of its crates', async () => {
  const { tarball, unpacked } = await opened((folder) => packPlatform(host().abi, folder));
  const expected = ['LICENSE', 'README.md', 'THIRD_PARTY.md', 'package.json', binaryName()];
  assert.deepEqual(filesIn(unpacked), expected.sort());
  assert.deepEqual(await failures(tarball), []);
});

it('the tarball of npm run pack contains the addon, and is restricted to its platform', async () => {
  const { abi } = host();
  const { tarball, unpacked, fields } = await opened((folder) => packWithBinary(abi, folder));
  assert.equal(path.basename(tarball), `jambonz-redis-native-${manifest.version}-${abi}.tgz`);
  assert.deepEqual([fields.os, fields.cpu], [[process.platform], [process.arch]]);
  assert.deepEqual([fields.optionalDependencies, fields.scripts], [undefined, undefined]);
  assert.ok(filesIn(unpacked).includes('docs/THIRD_PARTY.md'));
  const { Redis } = require(unpacked);
  new Redis({ lazyConnect: true }).disconnect();
  assert.deepEqual(await failures(tarball), []);
});

describe('the tarball of npm run pack:vendor', () => {
  const binary = path.join(ROOT, binaryName());
  const binaries = Object.fromEntries(PLATFORMS.map(({ abi }) => [abi, binary]));
  let tarball;
  let unpacked;
  let fields;
  before(async () => {
    ({ tarball, unpacked, fields } = await opened((folder) => packVendor(binaries, folder)));
  });

  it('contains all addons, and has no dependencies, scripts or platform restrictions', () => {
    for (const { abi } of PLATFORMS) assert.ok(filesIn(unpacked).includes(`redis-native.${abi}.node`), abi);
    assert.deepEqual([fields.name, fields.version], [manifest.name, manifest.version]);
    for (const field of [
      'os',
      'cpu',
      'libc',
      'optionalDependencies',
      'dependencies',
      'devDependencies',
      'scripts'
    ])
      assert.ok(!(field in fields), field);
    const { Redis } = require(unpacked);
    new Redis({ lazyConnect: true }).disconnect();
  });

  it('is named after its version, its content and, in a clone, its commit', async () => {
    const [, commit] = /^jambonz-redis-native-[\d.]+(?:-(\w{7}))?-\w{7}\.tgz$/.exec(path.basename(tarball));
    assert.ok(path.basename(tarball).includes(`-${manifest.version}-`));
    assert.equal(commit, gitOutput('rev-parse', 'HEAD')?.slice(0, 7));
    const smaller = await packVendor({ [host().abi]: binary }, path.dirname(tarball));
    assert.notEqual(path.basename(smaller), path.basename(tarball));
  });
});
