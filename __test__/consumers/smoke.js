'use strict';

// Installs the package with npm where this runs, and uses it against a Redis: the release workflow does so in
// each system that is supported.
//   node __test__/consumers/smoke.js --packages FOLDER --redis HOST:PORT    the tarballs of scripts/pack/index.js
//   node __test__/consumers/smoke.js --vendor FOLDER --redis HOST:PORT      the file for the folder vendor/ of an app
//   node __test__/consumers/smoke.js --published VERSION --redis HOST:PORT  what the registry has

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { addTrial, createProject, run } = require('./project');
const { startRegistry } = require('./registry');
const { readArguments, refuse } = require('../../scripts/common/flags');
const { fail } = require('../../scripts/common/output');
const { judge } = require('../../scripts/smoke-test/result');

const NAME = '@jambonz/redis-native';
const USAGE =
  'usage: node __test__/consumers/smoke.js (--packages FOLDER | --vendor FOLDER | --published VERSION) --redis HOST:PORT';

/** @param {string} folder @returns {Promise<{url?: string, version: string, stop: () => void}>} */
async function registryOf(folder) {
  const tarballs = fs.readdirSync(folder).filter((file) => file.endsWith('.tgz'));
  const [, version] = tarballs.map((file) => /redis-native-(\d.*)\.tgz$/.exec(file)).find(Boolean) ?? [];
  if (!version) throw new Error(`${folder} has no tarball of ${NAME}`);
  return { ...(await startRegistry(tarballs.map((file) => path.join(folder, file)))), version };
}

/** @param {string} folder with the one file @returns {string} what package.json says instead of a version */
function fileIn(folder) {
  const [tarball] = fs.readdirSync(folder).filter((file) => file.endsWith('.tgz'));
  if (!tarball) throw new Error(`${folder} has no tarball`);
  return `file:${path.resolve(folder, tarball)}`;
}

/** @param {string | undefined} registry @param {string} spec @returns {Promise<string>} a project */
async function install(registry, spec) {
  const folder = createProject(registry, { dependencies: { [NAME]: spec } });
  // Without scripts, as careful people do; and from the lock file, as images are built.
  await run(folder, ['npm', 'install', '--ignore-scripts']);
  await run(folder, ['npm', 'ci', '--ignore-scripts']);
  return folder;
}

/**
 * @param {{packages?: string, vendor?: string, published?: string}} choice
 * @returns {Promise<{url?: string, version: string, stop: () => void}>} `version`: what to depend on
 */
async function sourceOf({ packages, vendor, published }) {
  if (packages) return registryOf(packages);
  return { version: vendor ? fileIn(vendor) : String(published), stop: () => undefined };
}

async function main() {
  const { values } = readArguments(USAGE, {
    options: {
      packages: { type: 'string' },
      vendor: { type: 'string' },
      published: { type: 'string' },
      redis: { type: 'string' }
    }
  });
  const { redis, ...choice } = values;
  if (!redis || Object.keys(choice).length !== 1)
    return refuse(
      USAGE,
      'Name a Redis, and a folder with packages, or with the file for vendor/, or a published version.'
    );
  const [host, port] = redis.split(':');
  const { url, version, stop } = await sourceOf(choice);
  try {
    const folder = await install(url, version);
    addTrial(folder);
    const { version: installed } = JSON.parse(
      fs.readFileSync(path.join(folder, `node_modules/${NAME}/package.json`), 'utf8')
    );
    if (!choice.vendor) assert.equal(installed, version);
    const servers = JSON.stringify({ plain: { host, port: Number(port) } });
    const { where } = judge(await run(folder, [process.execPath, 'smoke-test.js', servers]));
    process.stdout.write(`${NAME}@${installed} works: ${where}\n`);
  } finally {
    stop();
  }
}

main().catch(fail);
