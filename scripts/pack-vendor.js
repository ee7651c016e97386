'use strict';

// One tarball with the binaries of several systems, which an app keeps in its folder `vendor`.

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
  Makes one tarball for an app's folder vendor/. It works on systems like this one, or:
  --linux            on all Linux systems, Alpine too; builds what is needed (npm run build:all)
  --binaries FOLDER  on those whose binaries are there`;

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
 * What the name ends with: where it comes from, and a number for its content. npm takes a file with a known name for the one
 * that it has already, so no two may share one.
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
  if (code !== 0) throw new Error('not every binary could be built');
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
  if (systems.length === 0) return refuse(USAGE, `There is no binary in ${values.binaries}.`);
  const destination = path.resolve(positionals[0] ?? ROOT);
  fs.mkdirSync(destination, { recursive: true });
  const tarball = await packVendor(binaries, destination);
  say(`${tarball}\nIt runs on ${systems.join(', ')}.`);
  if (!systems.some((abi) => abi.endsWith('-musl')))
    say('It does not run in an Alpine image, as jambonz has them: for these, add --linux.');
}

if (require.main === module) main().catch(fail);

module.exports = { packVendor };
