'use strict';

// Checks that this package can replace the version of the helpers that the app uses.

const fs = require('node:fs');
const { CommandLineError } = require('../terminal/command-line-error');
const { installedHelpers } = require('./installed');
const { HELPERS, LAST_RANGE } = require('./names');
const { packageManager } = require('./package-manager');
const { isSwapped } = require('./vendor');

/** Version 0.7 moved the speech functions to @jambonz/speech-utils. */
const FIRST_MINOR_WITHOUT_SPEECH = 7;
/** Version 0.8 replaced node-redis with ioredis. */
const FIRST_MINOR_WITH_IOREDIS = 8;

/** The version in package-lock.json and yarn.lock, or in pnpm-lock.yaml. */
const LOCKED_VERSION = [
  new RegExp(`"node_modules/${HELPERS}": \\{[^}]*?"version": "([^"]+)"`),
  new RegExp(`"${HELPERS}": \\{\\s*"version": "([^"]+)"`),
  new RegExp(`^"?${HELPERS}@.*\\r?\\n +version:? "?([\\d.]+)`, 'm'),
  new RegExp(`'${HELPERS}':\\s+specifier: .*\\s+version: ([\\d.]+)`)
];

/**
 * @param {string} version
 * @returns {number} the minor version of a 0.x version, and Infinity for any other
 */
const minorOf = (version) => Number(/^0\.(\d+)/.exec(version)?.[1] ?? Infinity);

/**
 * @param {string} version
 * @returns {boolean} whether that version of the helpers has functions that this package lacks
 */
const hasSpeechFunctions = (version) => minorOf(version) < FIRST_MINOR_WITHOUT_SPEECH;

/**
 * @param {string} spec a range, an alias, a git tag or a tarball
 * @returns {string | undefined} the newest 0.x that it allows; undefined if it does not limit the minor version
 */
function newestAllowed(spec) {
  const minors = spec.split('||').map((range) => {
    const [, inclusive, minor, patch = '0'] = /<(=?)\s*v?0\.(\d+)(?:\.(\d+))?/.exec(range) ?? [];
    if (minor) return inclusive || patch !== '0' ? Number(minor) : Number(minor) - 1;
    if (range.includes('>')) return Infinity;
    const versions = range.match(/(?<![\d.])0\.\d+/g) ?? [];
    return minorOf(versions.at(-1) ?? '');
  });
  const newest = Math.max(...minors);
  return Number.isFinite(newest) ? `0.${newest}` : undefined;
}

/**
 * @param {string} dir of the app
 * @returns {string | undefined}
 */
function lockedVersion(dir) {
  const { lockFile } = packageManager(dir);
  const text = lockFile ? fs.readFileSync(lockFile, 'utf8') : '';
  return LOCKED_VERSION.map((pattern) => pattern.exec(text)?.[1]).find(Boolean);
}

/**
 * Throws if the app uses a version whose functions this package does not have.
 * @param {string} dir of the app
 * @param {string} spec of the helpers in its package.json
 * @returns {string[]} warnings
 */
function checkHelpersVersion(dir, spec) {
  if (isSwapped(dir, spec)) return [];

  const allowed = newestAllowed(spec);
  const resolved = lockedVersion(dir) ?? installedHelpers(dir)?.version;
  // If the range allows only one minor version, a lock file that differs is out of date.
  const isOpenRange = allowed === undefined || /[<|]| - /.test(spec);
  const version = (isOpenRange ? resolved : undefined) ?? allowed ?? '';

  if (hasSpeechFunctions(version)) {
    throw new CommandLineError(
      `This app uses ${HELPERS} ${version}, which is too old to be replaced. ` +
        'Versions before 0.7 include speech functions such as synthAudio, which this package does not have. ' +
        `Upgrade the app to ${HELPERS} ${LAST_RANGE} and @jambonz/speech-utils first. ` +
        'Nothing was changed.'
    );
  }

  if (minorOf(version) >= FIRST_MINOR_WITH_IOREDIS) return [];
  return [
    `This app uses ${HELPERS} ${version}, whose client is node-redis. ` +
      'After the swap, client has the API of ioredis: replace calls such as client.getAsync() with client.get(). ' +
      'If the app passes options to the helpers, they must include the username and password.'
  ];
}

module.exports = { checkHelpersVersion, hasSpeechFunctions };
