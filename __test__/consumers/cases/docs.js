'use strict';

// The lines of the pages that compile, or take tools from npm. All others: docs.test.js.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { binaryName } = require('../../../lib/connection/native/find-native');
const { host } = require('../../../lib/connection/native/host');
const { packVendor } = require('../../../scripts/cross/pack-vendor');
const { temporaryFolder } = require('../../../scripts/servers/child-registry');
const { commandsWith } = require('../../support/docs');
const { readersShell } = require('../../support/readers-shell');
const { createProject, run, write } = require('../project');
const { gitUrl } = require('../repository');
const { packageManager } = require('../tools');
const { compiling, use } = require('../use');

/** @typedef {import('../index').Context} Context */

const PAGE = 'docs/installation.md';
const HELPERS = '@jambonz/realtimedb-helpers';
const REPOSITORY = 'https://github.com/jambonz/redis-native.git';

/**
 * @param {string} folder
 * @param {string} commands
 * @param {NodeJS.ProcessEnv} [env]
 */
const follow = (folder, commands, env) =>
  run(folder, readersShell(commands), { npm_config_yes: 'true', ...env });

/** @param {Context} context @param {string} block @param {string} manager */
async function fromGit(context, block, manager) {
  const { command, env } = await packageManager(manager);
  const folder = createProject(undefined);
  // This checkout as it is, instead of what is on the other side of the network; and this npm.
  const commands = block.replace(`git+${REPOSITORY}`, await gitUrl()).replace(/^npm/gm, command.join(' '));
  const flag = '--allow-git=root ';
  // Without it, this npm refuses, as the page says.
  if (commands.includes(flag))
    await assert.rejects(follow(folder, commands.replace(flag, ''), env), /EALLOWGIT/);
  await follow(folder, commands, { ...compiling(context.root), ...env });
  await use(folder, context);
}

/** A file for systems like this one, from a fresh clone. @param {Context} context @param {string} block */
async function packed(context, block) {
  const folder = temporaryFolder('consumers-clone-');
  const local = (await gitUrl()).replace('git+', '');
  await follow(folder, block.replace(REPOSITORY, local), compiling(context.root));
  const clone = path.join(folder, 'redis-native');
  const [tarball] = fs.readdirSync(clone).filter((name) => name.endsWith('.tgz'));
  const app = createProject(undefined);
  await run(app, ['npm', 'install', '--offline', path.join(clone, tarball)]);
  await use(app, context);
}

/** @param {Context} context @param {string} block */
async function bundled({ root, servers }, block) {
  const folder = createProject(undefined);
  const tarball = await packVendor({ [host().abi]: path.join(root, binaryName()) }, folder);
  await run(folder, ['npm', 'install', '--offline', `${HELPERS}@file:${path.basename(tarball)}`]);
  write(
    folder,
    'app.js',
    fs.readFileSync(require.resolve('../everyday'), 'utf8').replaceAll('(name)', `('${HELPERS}')`)
  );
  const { host: address, port } = /** @type {{host: string, port: number}} */ (servers.plain);
  await follow(folder, block);
  for (const output of ['dist/app.js', 'dist/index.js']) {
    const args = [process.execPath, output, HELPERS, address, String(port)];
    assert.match(await run(folder, args), /^works$/m, output);
  }
}

/**
 * @param {string} name
 * @param {string} part of the block that the case runs
 * @param {(context: Context, block: string) => Promise<void>} test
 */
function caseOf(name, part, test) {
  const block = commandsWith(PAGE, part);
  return { name, block, try: (/** @type {Context} */ context) => test(context, block) };
}

module.exports = [
  caseOf('a git URL, as the page says, npm 11', 'npm install git+https', (context, block) =>
    fromGit(context, block, 'npm 11')
  ),
  caseOf('a git URL, as the page says, npm 12', '--allow-git=root', (context, block) =>
    fromGit(context, block, 'npm 12')
  ),
  caseOf('npm run pack:vendor, as the page says', 'npm run pack:vendor\n', packed),
  caseOf('esbuild and ncc, as the page says', 'npx esbuild', bundled)
];
