'use strict';

// The release checks. This script checks the size of a tarball or a Linux addon. It also checks that an addon needs
// no glibc newer than 2.17 and no library except libc, and has no injected panics. `npm test` makes all these checks
// except that of the glibc version.

const fs = require('node:fs');
const path = require('node:path');
const { PLATFORMS } = require('../../lib/connection/native/platforms');
const { readDependencies } = require('./elf');
const { readArguments, refuse } = require('../common/flags');
const { fail, say } = require('../common/output');
const { version } = require('../../package.json');

const USAGE = `usage: node scripts/release/check-artifacts.js FILE.node|PACKAGE.tgz ...
  Runs the release checks: size, glibc version and shared libraries.`;

/**
 * The oldest glibc that zig supports on both architectures. Node.js itself needs 2.28. A plain Debian 12 build needs
 * 2.34, and fails on RHEL 8 or Debian 11.
 */
const GLIBC_FLOOR = '2.17';

/** The limits of size catch files that were included by mistake. */
const BINARY_LIMIT = 4.5e6;
/**
 * The package itself has `lib/` and `cli/` as bundled files, the types, and the templates of `setup`. The limit leaves
 * room for growth, but not for an addon or the unbundled sources.
 */
const TARBALL_LIMIT = 420e3;

/** Parts of every C library; no libssl, no libstdc++: those differ from system to system. */
const NEEDED = {
  glibc: /^(?:lib(?:c|m|pthread|dl|rt|gcc_s)\.so\.\d+|ld-linux-[\w-]+\.so\.\d+)$/,
  musl: /^lib(?:c|c\.musl-\w+)\.so(?:\.1)?$/
};

/**
 * @typedef {object} Finding
 * @property {string} name
 * @property {string} found
 * @property {string} allowed
 * @property {boolean} ok
 */

/** @param {string} file @param {number} limit @returns {Finding} */
function checkSize(file, limit) {
  const { size } = fs.statSync(file);
  return { name: 'bytes', found: String(size), allowed: `<= ${limit}`, ok: size <= limit };
}

/** @param {string} binary @returns {Finding} only the build of `npm run panics` may contain injected panics */
function checkPanics(binary) {
  const ok = !fs.readFileSync(binary).includes('injected panic');
  return { name: 'injected panics', found: ok ? 'none' : 'some', allowed: 'none', ok };
}

/** @param {string} a @param {string} b two versions @returns {number} as a sort wants it */
const compareVersions = (a, b) => a.localeCompare(b, 'en', { numeric: true });

/**
 * @param {string} file
 * @param {'glibc' | 'musl'} libc
 * @returns {Finding[]}
 */
function checkElf(file, libc) {
  const { libraries: needed, versions } = readDependencies(file);
  const unexpected = needed.filter((name) => !NEEDED[libc].test(name));
  const found = { name: 'NEEDED', found: needed.join(' '), allowed: `the parts of ${libc}` };
  const glibcVersions = versions.flatMap((name) => /^GLIBC_([\d.]+)$/.exec(name)?.[1] ?? []);
  const newest = glibcVersions.sort(compareVersions).at(-1);
  const floor = libc === 'glibc' ? GLIBC_FLOOR : undefined;
  return [
    { ...found, ok: unexpected.length === 0 },
    {
      name: 'newest GLIBC symbol',
      found: newest ?? 'none',
      allowed: floor ? `<= ${floor}` : 'none',
      ok: newest === undefined || (floor !== undefined && compareVersions(newest, floor) <= 0)
    }
  ];
}

/** @param {string} tarball */
function limitOf(tarball) {
  if (!/redis-native-\d/.test(tarball)) return BINARY_LIMIT;
  if (tarball.endsWith(`-${version}.tgz`)) return TARBALL_LIMIT;
  const hasOne = PLATFORMS.some(({ abi }) => tarball.endsWith(`-${abi}.tgz`));
  return TARBALL_LIMIT + BINARY_LIMIT * (hasOne ? 1 : PLATFORMS.length);
}

/**
 * @param {string} file a binary or a tarball
 * @returns {Promise<Finding[]>}
 */
async function check(file) {
  if (file.endsWith('.tgz')) return [checkSize(file, limitOf(path.basename(file)))];
  const findings = [checkSize(file, BINARY_LIMIT), checkPanics(file)];
  if (file.includes('.darwin-')) return findings;
  return [...findings, ...checkElf(file, file.includes('-musl.') ? 'musl' : 'glibc')];
}

/** @param {string} file @returns {Promise<boolean>} whether it passes; what was found is printed */
async function report(file) {
  const findings = await check(file);
  say(file);
  for (const { name, found, allowed, ok } of findings) {
    say(`  ${ok ? 'ok    ' : 'FAILED'} ${name}: ${found} (${allowed})`);
  }
  return findings.every(({ ok }) => ok);
}

async function main() {
  const { positionals: files } = readArguments(USAGE, { allowPositionals: true });
  if (files.length === 0) return refuse(USAGE, 'Name the files to check.');
  for (const file of files) if (!(await report(file))) process.exitCode = 1;
}

if (require.main === module) main().catch(fail);

module.exports = { GLIBC_FLOOR, check, report };
