'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { binaryName } = require('../../lib/connection/native/find-native');
const { host } = require('../../lib/connection/native/host');
const { ROOT } = require('../../scripts/common/root');
const { packVendor } = require('../../scripts/cross/pack-vendor');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { commandsWith } = require('../support/docs');
const { createProject, onlyRegistry, run, write } = require('../consumers/project');
const { startRegistry } = require('../consumers/registry');
const { COMMITS, unlessInHistory, unpackCommit } = require('../setup/earlier-builds');
const { readersShell } = require('../support/readers-shell');
const { BIN } = require('../support/run-command');
const { version } = require('../../package.json');

const HELPERS = '@jambonz/realtimedb-helpers';
const ADDONS = { [host().abi]: path.join(ROOT, binaryName()) };
const RELEASED = COMMITS.at(-1);
const UPGRADE = commandsWith('docs/swap.md', 'git checkout');
const [, NEW_TAG] = /^tag=(\S+)/.exec(UPGRADE);

const GIT = {
  GIT_CONFIG_GLOBAL: '/dev/null',
  GIT_AUTHOR_NAME: 'Test',
  GIT_AUTHOR_EMAIL: 'test@example.com',
  GIT_COMMITTER_NAME: 'Test',
  GIT_COMMITTER_EMAIL: 'test@example.com'
};

/** Packs this build, and starts a registry that has only realtimedb-helpers. `sh` runs commands that use it. */
async function prepare(t) {
  const home = temporaryFolder('upgrade-');
  const tarball = await packVendor(ADDONS, home);
  const original = createProject(undefined, { name: HELPERS, version: '0.8.21', private: false });
  await run(original, ['npm', 'pack']);
  const registry = await startRegistry([path.join(original, 'jambonz-realtimedb-helpers-0.8.21.tgz')]);
  t.after(registry.stop);

  const env = { ...onlyRegistry(`${registry.url}/`), ...GIT, TMPDIR: home, npm_config_audit: 'false' };
  const sh = (folder, commands, more) => run(folder, readersShell(commands), { ...env, ...more });
  return { home, sh, tarball };
}

it('the commands of docs/swap.md upgrade a swapped app to a new tag, keep the swap, and list the other commits', async (t) => {
  const { home, sh, tarball } = await prepare(t);
  const [upstream, app] = ['upstream', 'app'].map((name) => path.join(home, name));
  const read = (file) => fs.readFileSync(path.join(app, file), 'utf8');

  async function release(tag, range) {
    const manifest = { name: 'app', version: tag.slice(1), dependencies: { [HELPERS]: range } };
    write(upstream, 'package.json', JSON.stringify(manifest, null, 2));
    await sh(upstream, `npm install --package-lock-only; git add .; git commit -m ${tag}; git tag ${tag}`);
  }

  write(upstream, '.gitignore', 'node_modules\n*.tgz\n');
  write(upstream, 'Dockerfile', 'FROM node:24\nCOPY package.json package-lock.json ./\nRUN npm ci\n');
  await sh(upstream, 'git init');
  await release('v0.9.0', '^0.8.15');
  await sh(home, 'git clone --branch v0.9.0 upstream app');
  await run(app, [process.execPath, BIN, 'swap', '--yes', '--vendor', tarball]);
  await sh(app, 'npm install; git add .; git add --force vendor; git commit -m swap');
  write(app, 'exporter.js', '// An addition of the operator.');
  await sh(app, 'git add exporter.js; git commit -m "Serve metrics"');
  // The only copy of the tarball is now in the app's repository.
  fs.rmSync(tarball);

  await release(NEW_TAG, '^0.8.21');
  const output = await sh(app, UPGRADE);

  const listed = [...output.matchAll(/^([\da-f]{7,}) (.*)$/gm)];
  assert.deepEqual(
    listed.map(([, , subject]) => subject),
    ['Serve metrics', 'swap']
  );
  assert.match(output, /^A\s+exporter\.js$/m);
  await sh(app, `git cherry-pick ${listed[0][1]}`);
  assert.match(read('exporter.js'), /operator/);

  assert.equal(await sh(app, 'git status --porcelain'), '');
  assert.equal(JSON.parse(read('package.json')).version, NEW_TAG.slice(1));
  assert.match(read('Dockerfile'), /^COPY vendor /m);
  // A deployment gets this package from the committed files alone.
  await sh(app, 'git clean -dfx; npm ci');
  assert.equal(JSON.parse(read(`node_modules/${HELPERS}/package.json`)).name, '@jambonz/redis-native');
});

it('an app that the last released build has swapped gets this version, and can still undo the swap', {
  skip: unlessInHistory(RELEASED)
}, async (t) => {
  const { home, sh, tarball } = await prepare(t);
  const source = unpackCommit(RELEASED);
  fs.symlinkSync(path.join(ROOT, 'node_modules'), path.join(source, 'node_modules'));
  // The old build creates no client here, so its own addon need not be compiled.
  const oldTarball = await require(path.join(source, 'scripts/cross/pack-vendor')).packVendor(ADDONS, home);
  const { version: oldVersion } = require(path.join(source, 'package.json'));
  assert.notEqual(version, oldVersion, 'the version must rise after a released commit');

  const app = createProject(undefined, { dependencies: { [HELPERS]: '^0.8.21' } });
  const read = (file) => fs.readFileSync(path.join(app, file), 'utf8');
  write(app, '.gitignore', 'node_modules\n');
  write(app, 'Dockerfile', 'FROM node:24\nCOPY package.json package-lock.json ./\nRUN npm ci\n');
  await sh(app, 'npm install; git init; git add .; git commit -m original; git tag original');

  const swap =
    'npx --yes "file:$TARBALL" swap --yes --vendor "$TARBALL"; npm install; git add .; git commit -m swap';
  const installedVersion = async () =>
    (await sh(app, commandsWith('docs/installation.md', '--version'))).trim();
  await sh(app, swap, { TARBALL: oldTarball });
  assert.equal(await installedVersion(), oldVersion);

  await sh(app, `${swap}; npm ci; node_modules/.bin/redis-native swap`, { TARBALL: tarball });
  assert.equal(await installedVersion(), version);
  assert.deepEqual(fs.readdirSync(path.join(app, 'vendor')), [path.basename(tarball)]);

  const undone = await sh(app, commandsWith('MIGRATION.md', '--undo').replace('--undo', '--undo --yes'));
  assert.match(undone, /^Now run: npm install$/m);
  assert.equal(JSON.parse(read(`node_modules/${HELPERS}/package.json`)).name, HELPERS);
  assert.equal(await sh(app, 'git diff original'), '');
});
