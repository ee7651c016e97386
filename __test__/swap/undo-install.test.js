// test: download:node-24 download:npm@10.9.11
'use strict';

// A real swap, commit and undo with each package manager, after newer helpers have been published.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { run, write } = require('../consumers/project');
const { startRegistry } = require('../consumers/registry');
const { packageManager } = require('../consumers/tools');
const { unlessLongRun } = require('../support/long-tests');
const { inOneLine, runCommand } = require('../support/run-command');
const { gitHostFor } = require('./git-host');

const HELPERS = '@jambonz/realtimedb-helpers';
const SPEECH = '@jambonz/speech-utils';
const UNDO_FILE = 'redis-native-undo.json';
const DEPENDENCIES = { [HELPERS]: '^0.8.15', [SPEECH]: '^1.0.0', debug: '^4.1.0' };

function pack(name, version, dependencies) {
  const folder = temporaryFolder('undo-package-');
  write(folder, 'package/package.json', JSON.stringify({ name, version, dependencies }));
  write(folder, 'package/redis-native.linux-x64-gnu.node', '');
  const file = path.join(folder, `${name.replace('@', '').replace('/', '-')}-${version}.tgz`);
  execFileSync('tar', ['-czf', file, '-C', folder, 'package']);
  return file;
}

const NEEDS = { debug: '^4.3.4', ioredis: '^5.3.2' };
const EARLIER = [
  pack(HELPERS, '0.8.21', NEEDS),
  pack(SPEECH, '1.0.0', { [HELPERS]: '^0.8.7' }),
  pack('debug', '4.3.4'),
  pack('ioredis', '5.3.2', { debug: '^4.3.4' })
];
const LATER = [pack(HELPERS, '0.8.26', NEEDS), pack('ioredis', '5.11.1'), pack('added', '1.0.0')];
const OURS = ['0.8.108', '0.8.109'].map((version) => pack('@jambonz/redis-native', version));

/** Prints the helpers of the app and of speech-utils, and the ioredis of the first. */
const VERSIONS = `
const from = (name, ask) => require('node:module').createRequire(ask.resolve(name + '/package.json'));
const [own, theirs] = [require, from('${SPEECH}', require)].map((ask) => from('${HELPERS}', ask));
console.log(own('./package.json').version, theirs('./package.json').version, own('ioredis/package.json').version);`;
const AS_BEFORE = '0.8.21 0.8.21 5.3.2';

const MANAGERS = {
  'npm 10': { lock: 'package-lock.json', frozen: 'npm ci' },
  'npm 12': { lock: 'package-lock.json', frozen: 'npm ci' },
  'pnpm 9': { lock: 'pnpm-lock.yaml', frozen: 'pnpm install --frozen-lockfile' },
  'pnpm 10': { lock: 'pnpm-lock.yaml', frozen: 'pnpm install --frozen-lockfile' },
  'pnpm 12': { lock: 'pnpm-lock.yaml', frozen: 'pnpm install --frozen-lockfile' },
  'yarn 1': { lock: 'yarn.lock', frozen: 'yarn install --frozen-lockfile' },
  'yarn 4': { lock: 'yarn.lock', frozen: 'yarn install --immutable' }
};

/** Installs and commits an app, and then publishes the newer packages. */
async function installedApp(t, manager, { folder = '.', files = {}, flags = '', env = {} } = {}) {
  // pnpm and yarn avoid packages that have just been published.
  const registry = await startRegistry(EARLIER, { published: '2020-01-01T00:00:00Z' });
  t.after(registry.stop);
  const { env: tools } = await packageManager(manager);
  const [program] = manager.split(' ');
  const root = temporaryFolder('undo-app-');
  const dir = path.join(root, folder);
  const settings = [
    'nodeLinker: node-modules',
    'unsafeHttpWhitelist: ["127.0.0.1"]',
    'approvedGitRepositories: ["**"]',
    `npmRegistryServer: "${registry.url}"`
  ];
  const all = {
    [`${folder}/package.json`]: `${JSON.stringify({ name: 'app', version: '1.0.0', dependencies: DEPENDENCIES }, null, 2)}\n`,
    [`${folder}/versions.js`]: VERSIONS,
    '.gitignore': 'node_modules\n.yarn\n',
    '.npmrc': `registry=${registry.url}/\naudit=false\nfund=false\nupdate-notifier=false\nallow-git=all\n`,
    '.yarnrc': `registry "${registry.url}"\n`,
    '.yarnrc.yml': `${settings.join('\n')}\n`,
    ...files
  };
  for (const [name, text] of Object.entries(all)) write(root, name, text);

  /** Each command gets a new home, so that no cache hides the newer packages. */
  function sh(commands, cwd = dir) {
    const HOME = temporaryFolder('undo-home-');
    const places = {
      HOME,
      XDG_CACHE_HOME: HOME,
      npm_config_cache: HOME,
      npm_config_registry: `${registry.url}/`
    };
    // A person runs these commands. In CI, pnpm and yarn would refuse to change the lock file.
    const asPerson = { CI: 'false', YARN_ENABLE_IMMUTABLE_INSTALLS: 'false', YARN_ENABLE_HARDENED_MODE: '0' };
    return run(cwd, ['sh', '-ec', commands], { ...tools, ...places, ...asPerson, ...STORE, ...env });
  }
  const STORE = { XDG_DATA_HOME: temporaryFolder('undo-store-') };
  const commit = () =>
    sh('git add --all; git -c user.name=t -c user.email=t@example.org commit -qm next', root);
  await sh(`git init -q; ${program} install ${flags}`, root);
  await commit();
  for (const tarball of LATER) await registry.add(tarball);

  async function swap(...args) {
    const { code, stdout, stderr } = await runCommand(['swap', '--yes', ...args], { cwd: dir });
    assert.equal(code, 0, stderr);
    return { output: inOneLine(stdout), install: () => sh(/^Now run: (.+)$/m.exec(stdout)[1]) };
  }
  return {
    root,
    sh,
    commit,
    swap,
    swapAndInstall: async (...args) => (await swap(...args)).install(),
    remove: (name) => fs.rmSync(path.join(dir, name), { recursive: true }),
    range: () => JSON.parse(fs.readFileSync(path.join(dir, 'package.json'))).dependencies[HELPERS],
    versions: async () => (await sh('node versions.js')).trim()
  };
}

/** Installs and swaps an app with its own copy of the helpers, whose branch then gets another commit. */
async function swappedFork(t, manager, branch = '') {
  const host = await gitHostFor(t);
  const url = host.url + branch;
  host.publish({ name: HELPERS, version: '0.8.21', description: 'locked', dependencies: NEEDS });
  const manifest = { name: 'app', version: '1.0.0', dependencies: { ...DEPENDENCIES, [HELPERS]: url } };
  const files = { './package.json': `${JSON.stringify(manifest, null, 2)}\n` };
  const app = await installedApp(t, manager, { files, env: host.env });
  host.publish({ name: HELPERS, version: '0.8.21', description: 'head', dependencies: NEEDS });

  await app.swapAndInstall('--vendor', OURS[0]);
  assert.doesNotMatch(await app.sh(`cat ${UNDO_FILE}`), /s3cret/);
  const installed = () => app.sh(`node -p "require('${HELPERS}/package.json').description"`);
  return { ...app, url, installed };
}

for (const [manager, { lock, frozen }] of Object.entries(MANAGERS)) {
  const [program] = manager.split(' ');

  describe(`an undo with ${manager}`, { skip: manager !== 'npm 10' && unlessLongRun, concurrency: 2 }, () => {
    it('restores every committed byte from git, after an update of the tarball', async (t) => {
      const app = await installedApp(t, manager);
      for (const tarball of OURS) {
        await app.swapAndInstall('--vendor', tarball);
        // Version 0.8.107 wrote no such file.
        await app.sh(`rm -f ${UNDO_FILE}`);
        await app.commit();
      }
      await app.swapAndInstall('--undo');

      assert.equal(await app.versions(), AS_BEFORE);
      assert.equal(await app.sh('git add --all; git diff --cached HEAD~2'), '');
    });

    it('needs no git, and keeps a package that was added after the swap', async (t) => {
      const app = await installedApp(t, manager);
      app.remove('.git');
      await app.swapAndInstall('--vendor', OURS[0]);
      await app.sh(`${program} add added`);
      await app.swapAndInstall('--undo');

      await app.sh(`rm -r node_modules; ${frozen}; test -d node_modules/added; ! grep redis-native ${lock}`);
      assert.deepEqual([app.range(), await app.versions()], ['^0.8.15', AS_BEFORE]);
    });

    it('restores speech-utils too after a repeated swap, and an update that was not installed', async (t) => {
      const app = await installedApp(t, manager);
      await app.swapAndInstall('--vendor', OURS[0]);
      await app.sh('git checkout package.json');
      await app.swapAndInstall('--vendor', OURS[0]);
      if (program === 'pnpm')
        assert.match(await app.sh(`cat ${lock}`), /^ {6}'@jambonz\/realtimedb-helpers': .*redis-native/m);
      await app.swap('--vendor', OURS[1]);
      await app.swapAndInstall('--undo');

      assert.equal(await app.versions(), AS_BEFORE);
      assert.equal(await app.sh(`git diff ${lock}`), '');
    });

    for (const source of ['the undo file', 'git'])
      it(`restores the app's own override from ${source}`, async (t) => {
        const manifest = { name: 'app', version: '1.0.0', dependencies: DEPENDENCIES };
        const section = program === 'npm' ? 'overrides' : 'resolutions';
        const files = /pnpm 1/.test(manager)
          ? { 'pnpm-workspace.yaml': `overrides:\n  '${HELPERS}': ~0.8.15 # one copy\n` }
          : {
              './package.json': `${JSON.stringify({ ...manifest, [section]: { [HELPERS]: program === 'npm' ? '^0.8.15' : '~0.8.15' } }, null, 2)}\n`
            };
        const app = await installedApp(t, manager, { files });

        const { install } = await app.swap('--vendor', OURS[0]);
        // swap tells a user of npm to change the override.
        if (program === 'npm')
          await app.sh(`npm pkg set overrides.${HELPERS}=file:vendor/${path.basename(OURS[0])}`);
        await install();
        app.remove(source === 'git' ? UNDO_FILE : '.git');
        await app.swapAndInstall('--undo');

        assert.equal(await app.versions(), AS_BEFORE);
        for (const [name, text] of Object.entries(files)) assert.equal(await app.sh(`cat ${name}`), text);
        await app.sh(frozen);
      });

    it('restores the locked commit of a private repository from git', async (t) => {
      const app = await swappedFork(t, manager);
      await app.commit();
      await app.swapAndInstall('--undo');

      assert.equal(await app.installed(), 'locked\n');
      assert.equal(await app.sh('git add --all; git diff --cached HEAD~'), '');
    });

    it('restores the locked commit of a private branch without git', async (t) => {
      const app = await swappedFork(t, manager, '#main');
      app.remove('.git');
      const { output, install } = await app.swap('--undo', '--spec', app.url);
      assert.doesNotMatch(output, /s3cret/);
      await install();

      await app.sh(`rm -r node_modules; ${frozen}`);
      assert.equal(await app.installed(), 'locked\n');
    });

    it('installs the version that the user names', async (t) => {
      const app = await installedApp(t, manager);
      await app.swapAndInstall('--vendor', OURS[0]);
      for (const name of ['.git', UNDO_FILE]) app.remove(name);
      await app.swapAndInstall('--undo', '--spec', '0.8.21');

      assert.match(await app.versions(), /^0\.8\.21 0\.8\.2\d /);
      await app.sh(`! grep redis-native ${lock}`);
    });

    it('restores an app of a workspace, whose root has the override', async (t) => {
      const isNpm = program === 'npm';
      const manifest = { name: 'root', private: true, ...(program !== 'pnpm' && { workspaces: ['apps/*'] }) };
      const workspace = 'packages: [apps/*]\n';
      const files = {
        'package.json': `${JSON.stringify(manifest, null, 2)}\n`,
        ...(program === 'pnpm' && { 'pnpm-workspace.yaml': workspace })
      };
      const app = await installedApp(t, manager, { folder: 'apps/inbound', files });

      const { install } = await app.swap('--vendor', OURS[0]);
      // As docs/swap.md says, yarn 1 needs the path from the app's folder.
      const prefix = manager === 'yarn 1' ? '' : 'apps/inbound/';
      const entry = { [HELPERS]: `file:${prefix}vendor/${path.basename(OURS[0])}` };
      if (/pnpm 1/.test(manager))
        write(app.root, 'pnpm-workspace.yaml', `${workspace}overrides: ${JSON.stringify(entry)}\n`);
      else
        write(
          app.root,
          'package.json',
          JSON.stringify({ ...manifest, [isNpm ? 'dependencies' : 'resolutions']: entry })
        );
      await install();
      await app.commit();

      const undo = await app.swap('--undo');
      assert.match(undo.output, /WARNING \S+(?:package\.json|workspace\.yaml) also installs this package/);
      for (const [name, text] of Object.entries(files)) write(app.root, name, text);
      await undo.install();

      assert.equal(await app.versions(), AS_BEFORE);
      assert.equal(await app.sh('git add --all; git diff --cached HEAD~', app.root), '');
    });
  });
}

describe('an undo with npm', { concurrency: 2 }, () => {
  for (const manager of ['npm 10', 'npm 12']) {
    const skip = manager !== 'npm 10' && unlessLongRun;
    it(`restores an app that also has npm-shrinkwrap.json, with ${manager}`, { skip }, async (t) => {
      const app = await installedApp(t, manager);
      await app.sh('cp package-lock.json npm-shrinkwrap.json');
      await app.commit();
      await app.swapAndInstall('--vendor', OURS[0]);
      await app.swapAndInstall('--undo');
      assert.equal(await app.versions(), AS_BEFORE);
      assert.equal(await app.sh('git status --porcelain'), '');
    });
  }

  for (const [what, options] of Object.entries({
    'a lock file of version 1': { flags: '--lockfile-version 1' },
    'a lock file of version 2': { flags: '--lockfile-version 2' },
    'no lock file until the swap': { flags: '--no-package-lock' }
  }))
    it(`restores the version of an app with ${what}`, async (t) => {
      const app = await installedApp(t, 'npm 10', options);
      await app.swapAndInstall('--vendor', OURS[0]);
      await app.commit();
      await app.swapAndInstall('--undo');

      await app.sh('npm ci; npm ls --all; ! grep redis-native package-lock.json');
      assert.equal(app.range(), '^0.8.15');
      assert.match(
        await app.versions(),
        what.startsWith('no') ? /^0\.8\.21 0\.8\.21 / : /^0\.8\.21 0\.8\.21 5\.3\.2$/
      );
    });

  it('restores the version of an app that never has a lock file', async (t) => {
    const app = await installedApp(t, 'npm 10', { flags: '--no-package-lock' });
    await app.sh('echo package-lock=false >> .npmrc');
    await app.swapAndInstall('--vendor', OURS[0]);
    await app.swapAndInstall('--undo');

    assert.equal(app.range(), '^0.8.15');
    assert.match(await app.versions(), /^0\.8\.21 0\.8\.21 /);
  });
});
