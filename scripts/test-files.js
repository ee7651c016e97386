'use strict';

// Which test files there are, and how they can run.

const fs = require('node:fs');
const { createRequire } = require('node:module');
const path = require('node:path');
const { ROOT } = require('./lib');

/**
 * @param {string} place a file or a folder, relative to the repository
 * @returns {string[]} the file, or all test files below the folder
 */
function testFilesIn(place) {
  const absolute = path.resolve(ROOT, place);
  if (!fs.existsSync(absolute)) throw new Error(`${place} does not exist`);
  const relative = path.relative(ROOT, absolute);
  if (fs.statSync(absolute).isFile()) return [relative];
  return fs
    .readdirSync(absolute, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.js'))
    .map((name) => path.join(relative, name))
    .sort();
}

/** The folders of `__test__` that test the client itself. */
const QUICK_FOLDERS = [
  'client',
  'commands',
  'dispatcher',
  'helpers',
  'options',
  'resp',
  'sentinel',
  'session'
];
/** Code that loads an npm package, as `lib/telemetry` does, or that downloads a program. */
const DOWNLOAD =
  /\brequire(?:\.resolve)?\('(?!node:|\.)|lib\/telemetry|test-downloads|\b(?:cached|condaServer|nodeProgram)\(/;
/** `npm run consumers` has many cases with downloads. The test files choose those that have none. */
const CONSUMER_CASES = path.join(ROOT, '__test__/consumers/cases');

/**
 * @param {string[]} files
 * @returns {string} their text, and that of the other test code that they require
 */
function testCodeOf(files) {
  const found = new Set(files.map((file) => path.resolve(ROOT, file)));
  let code = '';
  for (const file of found) {
    if (!file.startsWith(path.join(ROOT, '__test__')) || file.startsWith(CONSUMER_CASES)) continue;
    const text = fs.readFileSync(file, 'utf8');
    code += text;
    for (const [, name] of text.matchAll(/^const [^=]+= require\('(\.[^']*)'\)/gm))
      found.add(createRequire(file).resolve(name));
  }
  return code;
}

/** @returns {string[]} the files of `npm test -- --quick` */
const quickFiles = () =>
  QUICK_FOLDERS.flatMap((folder) => testFilesIn(`__test__/${folder}`)).filter(
    (file) => !runsAlone(file) && !DOWNLOAD.test(testCodeOf([file]))
  );

/** These files measure time or memory under load, or use all processors. */
const ALONE = /\/(?:combinations|demo|fleet|outage-memory)\.test\.js$/;
/** With LONG_TESTS, each of these files runs several deployments of five hosts at the same time. */
const DEPLOYMENTS =
  /^__test__\/setup\/(?:docs-high-availability|docs-operations|earlier-builds|final-check|install|stop-and-start)\./;
/** The longest file without LONG_TESTS. */
const MIGRATION = '__test__/setup/docs-high-availability.test.js';

/** @param {string} file */
const runsAlone = (file) => ALONE.test(file) || (Boolean(process.env.LONG_TESTS) && DEPLOYMENTS.test(file));

/** @param {string} file */
const isSensitiveToDelays = (file) =>
  file === MIGRATION || runsAlone(file) || /^__test__\/(?:chaos|failover)\//.test(file);

/** A single test of these files may install servers, make a release build or run a whole program. */
const SLOW =
  /^__test__\/(?:chaos|combinations|consumers|leaks|release|setup|swap)\/|\/(?:bench|demo)\.test\.js$/;

/** @param {string} file */
const isSlow = (file) => SLOW.test(file);

/**
 * @param {string} file
 * @returns {number} the seconds for which the file may run without a test that begins or ends
 */
const timeoutOf = (file) => (isSlow(file) ? 600 : 120);

/** These files test what differs between versions of Node.js: Node-API, V8, the event loop, TLS and modules. */
const RUNTIME = [
  /^__test__\/(?:binding|client|connection|leaks|resp)\//,
  /\/(?:arguments|bad-arguments|busy-process|environment-tls|imports|late-loading|observation|telemetry|test-driver)\.test\.js$/
];

/** @param {string} file */
const dependsOnNodeVersion = (file) => RUNTIME.some((pattern) => pattern.test(file));

/** These files test the command-line tool, the release scripts, packages, pages or third-party programs. */
const TOOLS = [
  /^__test__\/(?:consumers|doctor|release|setup|swap|verdicts)\//,
  /^__test__\/project\/(?!examples|test-driver)/,
  /\/(?:alerts|command|command-[\w-]+|delivery-derived|docs-[\w-]+|monitoring|packages|pipeline-safety|points|statsd|types)\.test\.js$/
];

/**
 * Divides the JavaScript tests in two.
 * @param {string} file
 * @returns {'client' | 'cli'}
 */
const partOf = (file) => (TOOLS.some((pattern) => pattern.test(file)) ? 'cli' : 'client');

module.exports = {
  dependsOnNodeVersion,
  isSensitiveToDelays,
  isSlow,
  partOf,
  quickFiles,
  runsAlone,
  testCodeOf,
  testFilesIn,
  timeoutOf
};
