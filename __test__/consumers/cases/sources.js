'use strict';

// Without a registry: from a git URL, a folder and a file. Each of them compiles, most in a folder that they share, and
// with little optimization.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { host } = require('../../../lib/connection/native/host');
const { npmTool } = require('../../../scripts/downloads/npm-tool');
const { createProject, run, write } = require('../project');
const { copyCheckout, gitUrl, serveRepository } = require('../repository');
const { packageManager } = require('../tools');
const { compiling, use } = require('../use');

/** @typedef {import('../index').Context} Context */

const NAME = '@jambonz/redis-native';
const HELPERS = '@jambonz/realtimedb-helpers';
const NODE = process.execPath;

/** @param {Context} context */
async function npmGit(context) {
  const folder = createProject(undefined);
  // As it is released. What it depends on has been compiled for the repository itself.
  const env = { CARGO_TARGET_DIR: path.join(context.root, 'target') };
  await run(folder, ['npm', 'install', await gitUrl()], env);
  await use(folder, context);
}

/** The library asks for the helpers itself, as `@jambonz/speech-utils` does. @param {Context} context */
async function npmGitAlias(context) {
  const dependencies = { [HELPERS]: await gitUrl(), library: 'file:library' };
  const folder = createProject(undefined, { dependencies });
  const library = { name: 'library', version: '1.0.0', dependencies: { [HELPERS]: '^0.8.7' } };
  write(folder, 'library/package.json', JSON.stringify(library));
  await run(folder, ['npm', 'install'], compiling(context.root));
  await run(folder, ['npm', 'ci'], compiling(context.root));
  assert.ok(!fs.existsSync(path.join(folder, 'node_modules/ioredis')), 'the original was installed, too');
  await use(folder, context, { name: HELPERS });
}

/** @param {Context} context */
async function npmFolder(context) {
  const folder = createProject(undefined);
  await run(folder, ['npm', 'install', copyCheckout()], compiling(context.root));
  await use(folder, context);
}

/** @param {Context} context */
async function npmPack(context) {
  const checkout = copyCheckout();
  await run(checkout, ['npm', 'pack'], compiling(context.root));
  const [tarball] = fs.readdirSync(checkout).filter((name) => name.endsWith('.tgz'));
  const folder = createProject(undefined);
  await run(folder, ['npm', 'install', '--offline', path.join(checkout, tarball)]);
  await use(folder, context);
}

/** @param {Context} context npm 12 answers `npm pack --json` in its own way */
async function oneFile(context) {
  const folder = createProject(undefined);
  const { env } = await packageManager('npm 12');
  assert.match(await run(folder, ['npm', '--version'], env), /^12\./);
  await run(context.root, ['npm', 'run', 'pack', '--', folder], env);
  const tarball = `./jambonz-redis-native-${context.version}-${host().abi}.tgz`;
  await run(folder, ['npm', 'install', '--offline', '--ignore-scripts', tarball]);
  await use(folder, context);
}

/** @param {Context} context */
async function pnpmGit(context) {
  const { command, env } = await packageManager('pnpm 12');
  const folder = createProject(undefined);
  const install = [...command, 'add', await gitUrl()];
  const all = { ...compiling(context.root), ...env };
  // pnpm asks for a line with the very commit, and says which.
  const refusal = await run(folder, install, all).catch(({ message }) => message);
  const [, line] = /^\s*(".*redis-native@git.*": true)$/m.exec(refusal) ?? [];
  write(folder, 'pnpm-workspace.yaml', `allowBuilds:\n  ${line}\n`);
  await run(folder, install, all);
  await use(folder, context);
}

/** @param {Context} context */
async function yarnClassicGit(context) {
  const tool = await npmTool('yarn@1.22.22', 'bin/yarn.js');
  const folder = createProject(undefined);
  const flags = ['--non-interactive', '--cache-folder', path.join(folder, '.cache')];
  await run(folder, [NODE, tool, 'add', ...flags, await gitUrl()], compiling(context.root));
  await use(folder, context);
}

/** @param {Context} context */
async function yarnBerryGit(context) {
  const tool = await npmTool('@yarnpkg/cli-dist@4.18.1', 'bin/yarn.js');
  const folder = createProject(undefined);
  const { url, stop } = await serveRepository();
  const settings = [
    'nodeLinker: node-modules',
    'enableTelemetry: false',
    'globalFolder: .yarn-global',
    // yarn 4 takes packages from repositories that the project names.
    `approvedGitRepositories: ["${url}"]`,
    'unsafeHttpWhitelist: ["127.0.0.1"]'
  ];
  write(folder, '.yarnrc.yml', `${settings.join('\n')}\n`);
  write(folder, 'yarn.lock', '');
  await run(folder, [NODE, tool, 'add', `${NAME}@${url}`], compiling(context.root)).finally(stop);
  await use(folder, context);
}

/** @param {Context} context the command without an app */
async function npxGit({ root, version }) {
  const folder = createProject(undefined, { dependencies: { [HELPERS]: '^0.8.21' } });
  const url = await gitUrl();
  assert.equal((await run(folder, ['npx', '--yes', url, '--version'], compiling(root))).trim(), version);
  await run(folder, ['npx', '--yes', url, 'swap', '--yes', '--spec', url], compiling(root));
  const { dependencies } = JSON.parse(fs.readFileSync(path.join(folder, 'package.json'), 'utf8'));
  assert.deepEqual(dependencies, { [HELPERS]: url });
}

/** @param {Context} context cargo calls the library of one fresh after the other has written over it */
async function sharedBuildFolder({ root }) {
  const checkouts = [copyCheckout(), copyCheckout()];
  const [text, changed] = ['no Sentinel can be reached', 'no Sentinel of the second checkout can be reached'];
  const names = fs.readdirSync(path.join(checkouts[1], 'src'), { recursive: true, encoding: 'utf8' });
  for (const file of names
    .filter((name) => name.endsWith('.rs'))
    .map((name) => path.join(checkouts[1], 'src', name)))
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replaceAll(text, changed));
  const binary = (/** @type {string} */ checkout) =>
    fs.readFileSync(path.join(checkout, `redis-native.${host().abi}.node`));
  for (const checkout of [...checkouts, checkouts[0]])
    await run(checkout, [NODE, 'scripts/build/index.js', '--force'], compiling(root));
  const marked = checkouts.map((checkout) => binary(checkout).includes(changed));
  assert.deepEqual(marked, [false, true]);
}

/** @param {Context} context */
async function withoutCompilers(context) {
  const url = await gitUrl();
  const folder = createProject(undefined);
  const tools = path.join(folder, 'tools');
  fs.mkdirSync(tools);
  for (const place of String(process.env.PATH).split(path.delimiter).filter(fs.existsSync)) {
    for (const name of fs.readdirSync(place)) {
      if (/^(?:cargo|rust|cc$|c\d\d|gcc|clang)/.test(name) || fs.existsSync(path.join(tools, name))) continue;
      fs.rmSync(path.join(tools, name), { force: true });
      fs.symlinkSync(path.join(place, name), path.join(tools, name));
    }
  }
  const before = fs.readFileSync(path.join(folder, 'package.json'), 'utf8');
  await assert.rejects(
    run(folder, ['npm', 'install', url], { ...compiling(context.root), PATH: tools }),
    ({ message }) => {
      assert.match(
        message,
        /this machine lacks\n.*Rust [\d.]+ or newer .*https:\/\/rustup\.rs.*\n.*a C compiler .*apt install/
      );
      return true;
    }
  );
  assert.equal(fs.readFileSync(path.join(folder, 'package.json'), 'utf8'), before);
  assert.ok(!fs.existsSync(path.join(folder, 'node_modules', NAME)));
}

module.exports = [
  { name: 'npm, from a git URL', try: npmGit },
  { name: 'npm, from a git URL in the place of @jambonz/realtimedb-helpers', try: npmGitAlias },
  { name: 'npm, from a folder', try: npmFolder },
  { name: 'npm, from what npm pack makes', try: npmPack },
  { name: 'npm, from what npm run pack makes with npm 12, without a registry', try: oneFile },
  { name: 'pnpm, from a git URL', try: pnpmGit },
  { name: 'yarn 1, from a git URL', try: yarnClassicGit },
  { name: 'yarn 4, from a git URL', try: yarnBerryGit },
  { name: 'npx, from a git URL', try: npxGit },
  { name: 'two checkouts with one build folder', try: sharedBuildFolder },
  { name: 'a git URL, without Rust and a C compiler', try: withoutCompilers }
];
