'use strict';

// Checks that this package can replace the version of the helpers that the app uses.

const { TESTED_HELPERS, isNewerThanTested } = require('../shared/tested-helpers');
const { CommandLineError } = require('../terminal/command-line-error');
const { HELPERS, OURS } = require('./names');
const { version: OUR_VERSION } = require('../../package.json');

/** Version 0.7 moved the speech functions to @jambonz/speech-utils. */
const FIRST_MINOR_WITHOUT_SPEECH = 7;
/** Version 0.8 replaced node-redis with ioredis. */
const FIRST_MINOR_WITH_IOREDIS = 8;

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

/** A branch, a commit, an owner or a host can begin with a number too, so a git tag must be nothing but a version. */
const VERSION_IN_SPEC =
  /(?:^(?!.*\/)|^npm:.+@|#semver:|#(?=v?\d+\.\d+\.\d+$))[\^~>=v\s]*(\d+)(?:\.(\d+))?(?:\.(\d+))?(?![\da-z])/i;

/**
 * @param {string} spec a range, an alias, a git tag or a tarball
 * @returns {string[]} the oldest version that each of its alternatives allows
 */
const oldestAllowed = (spec) =>
  spec.split('||').map((range) => {
    const [, major = 0, minor = 0, patch = 0] = VERSION_IN_SPEC.exec(range) ?? [];
    return `${major}.${minor}.${patch}`;
  });

/** @param {string} a @param {string} b */
const compareVersions = (a, b) => a.localeCompare(b, 'en', { numeric: true });

/**
 * @param {string} version
 * @param {string} spec
 * @returns {boolean} whether it is too old for that range, as in a lock file that is out of date
 */
const isBelow = (version, spec) =>
  oldestAllowed(spec).every((oldest) => compareVersions(version, oldest) < 0);

/**
 * @param {string} spec of the helpers in the app's package.json
 * @param {string} [resolved] the version that is locked or installed
 * @returns {string[]} a warning if that version may have functions or stored data which this package does not know
 */
function checkNewVersion(spec, resolved = '') {
  // A lock file may be older than the range.
  const version = isNewerThanTested(resolved)
    ? resolved
    : oldestAllowed(spec).every(isNewerThanTested) && spec;
  if (!version) return [];
  return [
    `Without the swap, this app uses ${HELPERS} ${version}, but ${OURS} ${OUR_VERSION} was tested only up to ` +
      `${TESTED_HELPERS}. A newer version can have other functions, or store other data. ` +
      'Update this package. If you have compared the two versions yourself, add --allow-newer.'
  ];
}

/**
 * Throws if the app uses a version whose functions this package does not have.
 * @param {string} spec of the helpers in the app's package.json
 * @param {string} [resolved] the version that is locked or installed
 * @returns {string[]} warnings
 */
function checkOldVersion(spec, resolved) {
  const allowed = newestAllowed(spec);
  // If the range allows only one minor version, a lock file that differs is out of date.
  const isOpenRange = allowed === undefined || /[<|]| - /.test(spec);
  const version = (isOpenRange ? resolved : undefined) ?? allowed ?? '';

  if (hasSpeechFunctions(version)) {
    throw new CommandLineError(
      `This app uses ${HELPERS} ${version}, which is too old to be replaced. ` +
        'Versions before 0.7 include speech functions such as synthAudio, which this package does not have. ' +
        `Upgrade the app to ${HELPERS} ${TESTED_HELPERS} and @jambonz/speech-utils first. ` +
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

module.exports = { checkNewVersion, checkOldVersion, compareVersions, hasSpeechFunctions, isBelow };
