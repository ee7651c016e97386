'use strict';

// Builds a tarball in two fresh copies of this checkout, and compares the results byte for byte.

const { createHash } = require('node:crypto');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { host } = require('../../lib/connection/native/host');
const { readArguments, refuse } = require('../../scripts/common/flags');
const { fail, say } = require('../../scripts/common/output');
const { copyProjectFiles } = require('../../scripts/common/project-files');
const { run } = require('../../scripts/common/run');
const { unpack } = require('../../scripts/pack');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

const USAGE = `usage: npm run reproduce [-- --alpine | --release]
  Runs npm run pack:vendor twice, with different folders, downloads, umasks and time zones, and compares the hashes.
  --alpine   also build for jambonz's Alpine images
  --release  build this platform's addon as the release workflow does`;

const { abi } = host();

/** The commands of each kind of build. */
const RECIPES = {
  plain: 'npm run pack:vendor',
  alpine: 'npm run pack:vendor -- --alpine',
  release: `npm run build:all -- --only ${abi} --rust installed --no-trial --debug-symbols &&
    npm run pack:vendor -- --binaries npm/${abi}`
};

/** @returns {NodeJS.ProcessEnv} that of a user who has downloaded neither the crates nor the build tools */
function anotherUser() {
  const home = temporaryFolder('another-user-');
  const cargoHome = path.join(home, 'cargo');
  // The configuration may name a mirror of crates.io.
  const config = path.join(process.env.CARGO_HOME ?? path.join(os.homedir(), '.cargo'), 'config.toml');
  if (fs.existsSync(config)) fs.cpSync(config, path.join(cargoHome, 'config.toml'));
  return { CARGO_HOME: cargoHome, XDG_CACHE_HOME: home, USER: 'another', TZ: 'Asia/Tokyo', LC_ALL: 'C' };
}

/** @param {string} file */
const hashOf = (file) => createHash('sha256').update(fs.readFileSync(file)).digest('hex');

/**
 * @param {string} recipe
 * @param {{name: string, umask: string, env?: NodeJS.ProcessEnv}} builder `name`: of the copy's folder
 * @returns {Promise<Record<string, string>>} the hashes of the tarball and of each file in it
 */
async function build(recipe, { name, umask, env }) {
  const cwd = path.join(temporaryFolder('reproduce-'), name);
  copyProjectFiles(cwd);
  const { code } = await run('sh', ['-c', `umask ${umask} && ${recipe}`], {
    cwd,
    env: { ...process.env, ...env, CARGO_TARGET_DIR: path.join(cwd, 'target') }
  });
  if (code !== 0) throw new Error(`the build in ${cwd} failed`);

  const [tarball] = fs.globSync('*.tgz', { cwd }).map((file) => path.join(cwd, file));
  const content = path.join(cwd, 'unpacked');
  await unpack(tarball, content);
  const files = fs
    .globSync('**/*.*', { cwd: content })
    .map((file) => [file, hashOf(path.join(content, file))]);
  return { tarball: hashOf(tarball), ...Object.fromEntries(files) };
}

async function main() {
  const { values } = readArguments(USAGE, {
    options: { alpine: { type: 'boolean' }, release: { type: 'boolean' } }
  });
  if (values.alpine && values.release) return refuse(USAGE, '--alpine cannot be combined with --release');
  const recipe = values.alpine ? RECIPES.alpine : values.release ? RECIPES.release : RECIPES.plain;

  const first = await build(recipe, { name: 'redis-native', umask: '022' });
  const second = await build(recipe, { name: 'in/another folder', umask: '077', env: anotherUser() });
  say(`\nfirst build:  ${first.tarball}\nsecond build: ${second.tarball}`);

  const different = Object.keys(first).filter((name) => first[name] !== second[name]);
  if (different.length > 0) throw new Error(`the builds differ: ${different.join(', ')}`);
  say('The tarballs are the same.');
}

main().catch(fail);
