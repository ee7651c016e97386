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
  /\brequire(?:\.resolve)?\('(?!node:|\.)|lib\/telemetry|\b(?:cached|condaServer|nodeProgram|unpacked)\(/;

/**
 * @param {string} file an absolute path
 * @param {Set<string>} [seen]
 * @returns {boolean} whether the file, or other test code that it requires, needs a download
 */
function needsDownload(file, seen = new Set()) {
  if (seen.has(file) || !file.startsWith(path.join(ROOT, '__test__'))) return false;
  seen.add(file);
  const text = fs.readFileSync(file, 'utf8');
  const { resolve } = createRequire(file);
  const required = Array.from(text.matchAll(/^const [^=]+= require\('(\.[^']*)'\)/gm), ([, name]) => name);
  return DOWNLOAD.test(text) || required.some((name) => needsDownload(resolve(name), seen));
}

/** @returns {string[]} the files of `npm test -- --quick` */
const quickFiles = () =>
  QUICK_FOLDERS.flatMap((folder) => testFilesIn(`__test__/${folder}`)).filter(
    (file) => concurrencyOf(file) === SIDE_BY_SIDE && !needsDownload(path.join(ROOT, file))
  );

/** These files measure time or memory under load, or use all processors. */
const ALONE = /\/(?:combinations|demo|fleet|outage-memory)\.test\.js$/;
/** With LONG_TESTS, this file runs five deployments at the same time, which would disturb other tests. */
const LONG = '__test__/setup/docs-high-availability.test.js';
/** Failover tests use little CPU, but are sensitive to delays. */
const IN_PAIRS = /\/(?:chaos|failover)\//;
/** All other files mostly wait for servers and child processes. */
const SIDE_BY_SIDE = 4;

/** @param {string} file @returns {number} how many files run at the same time, this one among them */
function concurrencyOf(file) {
  if (ALONE.test(file) || (process.env.LONG_TESTS && file === LONG)) return 1;
  return IN_PAIRS.test(file) ? 2 : SIDE_BY_SIDE;
}

/**
 * These files test servers, packages, pages, Rust or third-party programs, so one version of Node.js is enough.
 */
const SAME_EVERYWHERE = [
  /^__test__\/(?:consumers|swap)\//,
  /^__test__\/setup\/(?:final-check|stop-and-start)\./,
  /^__test__\/project\/(?!examples|test-driver)/,
  /\/(?:alerts|command|delivery-derived|docs-[\w-]+|monitoring|packages|pipeline-safety|points|statsd|types)\.test\.js$/
];

/** @param {string} file */
const dependsOnNodeVersion = (file) => !SAME_EVERYWHERE.some((pattern) => pattern.test(file));

/** The tests of the command-line tool and of the release scripts. */
const TOOLS = /^__test__\/(?:doctor|release|setup|swap)\//;

/**
 * Divides the JavaScript tests in two. `cli` also has the packages and the pages.
 * @param {string} file
 * @returns {'client' | 'cli'}
 */
const partOf = (file) => (dependsOnNodeVersion(file) && !TOOLS.test(file) ? 'client' : 'cli');

module.exports = { concurrencyOf, dependsOnNodeVersion, partOf, quickFiles, testFilesIn };
