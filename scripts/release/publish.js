'use strict';

const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
const { readArguments, refuse } = require('../common/flags');
const { fail, say } = require('../common/output');
const { name, version } = require('../../package.json');
const { PLATFORMS } = require('../../lib/connection/native/platforms');

const USAGE = `usage: node scripts/release/publish.js FOLDER [--dry-run | --by-hand]
  Publishes the tarballs in FOLDER that the registry does not have yet.
  --by-hand  publish from a terminal, so that npm can ask for the second factor`;

/** The registry scans a version before it shows it: usually for five minutes, at times for more than 15. */
const VISIBLE_WITHIN_MS = 30 * 60_000;
const ASK_AGAIN_MS = 10_000;

/** An install while a platform package is missing silently writes a lock file without that package. */
const STAGES = [PLATFORMS.map(({ abi }) => `${name}-${abi}`), [name]];

/** @param {string} one of the packages */
function isPublished(one) {
  const { status, stdout } = spawnSync('npm', ['view', `${one}@${version}`, 'version', '--prefer-online']);
  return status === 0 && String(stdout).trim() !== '';
}

/** @param {string[]} packages */
async function untilVisible(packages) {
  const end = Date.now() + VISIBLE_WITHIN_MS;
  for (const one of packages) {
    say(`waiting until the registry shows ${one}@${version}`);
    while (!isPublished(one)) {
      if (Date.now() > end)
        throw new Error(
          `The registry accepted ${one}@${version} but does not list it yet. Run this command again later.`
        );
      await sleep(ASK_AGAIN_MS);
    }
  }
}

async function main() {
  const { values, positionals } = readArguments(USAGE, {
    options: { 'dry-run': { type: 'boolean' }, 'by-hand': { type: 'boolean' } },
    allowPositionals: true
  });
  const [folder] = positionals;
  if (!folder) return refuse(USAGE, 'Name the folder with the tarballs.');
  const fileOf = (/** @type {string} */ one) => `${one.slice(1).replace('/', '-')}-${version}.tgz`;
  const missing = STAGES.flat().filter((one) => !fs.existsSync(path.join(folder, fileOf(one))));
  if (missing.length > 0) throw new Error(`${folder} lacks ${missing.map(fileOf).join(', ')}`);
  // npm adds provenance by itself for a trusted publisher.
  const flags = ['--access', 'public', ...(values['dry-run'] ? ['--dry-run'] : [])];
  for (const stage of STAGES) {
    const done = stage.filter(isPublished);
    for (const one of done) say(`${one}@${version} is published already`);
    const rest = stage.filter((one) => !done.includes(one));
    for (const one of rest) {
      const { status } = spawnSync('npm', ['publish', path.resolve(folder, fileOf(one)), ...flags], {
        stdio: [values['by-hand'] ? 'inherit' : 'ignore', 'inherit', 'inherit']
      });
      if (status !== 0)
        throw new Error(`${one}@${version} could not be published: docs/building.md#if-the-registry-refuses`);
    }
    if (!values['dry-run']) await untilVisible(rest);
  }
}

main().catch(fail);
