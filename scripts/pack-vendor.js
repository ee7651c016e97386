'use strict';

// Builds one tarball with the addons of one or more platforms, for an app's `vendor` folder.

const { execFileSync } = require('node:child_process');
const { createHash } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { PLATFORMS } = require('../lib/connection/native/platforms');
const { binaryName } = require('../lib/connection/native/find-native');
const { host } = require('../lib/connection/native/host');
const { ensureBuilt } = require('./build');
const { vendoredManifest } = require('./manifest');
const { packTogether } = require('./pack');
const { ensureDependencies, fail, readArguments, refuse, ROOT, run, say } = require('./lib');

const USAGE = `usage: npm run pack:vendor [-- options] [DESTINATION]
  Builds a tarball with the addon for this platform, and prints how to install it in an app.
  --linux            include all Linux platforms, also Alpine (runs npm run build:all)
  --binaries FOLDER  include the prebuilt addons in FOLDER`;

/** @typedef {Record<string, string>} Binaries files by platform */

/** @returns {string} the commit, or nothing where there is no repository */
function commit() {
  try {
    const args = ['rev-parse', '--short=7', 'HEAD'];
    const options = {
      cwd: ROOT,
      encoding: /** @type {const} */ ('utf8'),
      stdio: /** @type {const} */ ('pipe')
    };
    return `${execFileSync('git', args, options).trim()}-`;
  } catch {
    return '';
  }
}

/**
 * The end of the file name: the commit and a hash of the content. npm does not reinstall a tarball whose name it
 * already knows, so each build needs its own name.
 * @param {string} tarball
 */
const identity = (tarball) =>
  `${commit()}${createHash('sha256').update(fs.readFileSync(tarball)).digest('hex').slice(0, 7)}`;

/**
 * @param {Binaries} binaries
 * @param {string} destination
 * @returns {Promise<string>} the path of the tarball
 */
const packVendor = (binaries, destination) => packTogether(binaries, destination, vendoredManifest, identity);

/** @param {string} folder @returns {Binaries} */
function binariesIn(folder) {
  const files = PLATFORMS.map(({ abi }) => [abi, path.join(folder, `redis-native.${abi}.node`)]);
  return Object.fromEntries(files.filter(([, file]) => fs.existsSync(file)));
}

/** @returns {Promise<Binaries>} */
async function builtForLinux() {
  const { code } = await run(process.execPath, [path.join(__dirname, 'build-all.js')]);
  if (code !== 0) throw new Error('npm run build:all failed');
  const linux = PLATFORMS.filter(({ os }) => os === 'linux');
  return Object.fromEntries(
    linux.map(({ abi }) => [abi, path.join(ROOT, 'npm', abi, `redis-native.${abi}.node`)])
  );
}

/** @returns {Promise<Binaries>} */
async function builtHere() {
  await ensureBuilt();
  return { [host().abi]: path.join(ROOT, binaryName()) };
}

/** Quotes a word for a POSIX shell, if necessary. @param {string} word */
const quote = (word) => (/^[\w@:./+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** @param {string} tarball an absolute path */
function installCommands(tarball) {
  const file = quote(tarball);
  return {
    install: `mkdir -p vendor && cp ${file} vendor && npm install ./vendor/${path.basename(tarball)}`,
    swap: `npx --yes ${quote(`file:${tarball}`)} swap --vendor ${file} && npm install`
  };
}

async function main() {
  const { values, positionals } = readArguments(USAGE, {
    options: { linux: { type: 'boolean' }, binaries: { type: 'string' } },
    allowPositionals: true
  });
  await ensureDependencies(['esbuild']);
  const binaries = values.binaries
    ? binariesIn(values.binaries)
    : await (values.linux ? builtForLinux : builtHere)();
  const systems = Object.keys(binaries);
  if (systems.length === 0)
    return refuse(USAGE, `${values.binaries} contains no redis-native.PLATFORM.node file.`);
  const destination = path.resolve(positionals[0] ?? ROOT);
  fs.mkdirSync(destination, { recursive: true });
  const tarball = await packVendor(binaries, destination);
  say(`${tarball}\nIt runs on ${systems.join(', ')}.`);
  if (!systems.some((abi) => abi.endsWith('-musl')))
    say("For Alpine images, which jambonz's Dockerfiles use, run: npm run pack:vendor -- --linux");
  const { install, swap } = installCommands(tarball);
  say(`\nTo add it to an app as @jambonz/redis-native, run this in the app's folder:\n\n  ${install}`);
  say(
    `\nTo replace @jambonz/realtimedb-helpers in a jambonz app, run this in the app's folder:\n\n  ${swap}`
  );
}

if (require.main === module) main().catch(fail);

module.exports = { packVendor };
