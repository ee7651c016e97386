'use strict';

// Decides what a cross build compiles, downloads and tests on this machine, before it does any of that.

const { PLATFORMS } = require('../../lib/connection/native/platforms');
const { checkRequirements } = require('../build/requirements');
const { runtimeFor } = require('./node');
const { chooseRust, toolchainDownloads } = require('./toolchain');

/** @typedef {import('../../lib/connection/native/platforms').Platform} Platform */
/** @typedef {import('./toolchain').Rust} Rust */

/**
 * @typedef {object} Plan
 * @property {Platform[]} platforms
 * @property {{rust: Rust, advice?: string}} [compiler] none if the addons exist already
 * @property {Platform[]} tried those that get the smoke test
 * @property {Platform[]} untried those that should get it, but that this machine cannot run
 * @property {string[]} downloads in words
 */

const LINUX = PLATFORMS.filter(({ os }) => os === 'linux');

/** @param {Platform[]} platforms @param {Rust} [rust] */
function compilerFor(platforms, rust) {
  const forMac = platforms.find(({ os }) => os === 'darwin');
  if (forMac && process.platform !== 'darwin') throw new Error(`${forMac.abi} can be built only on macOS`);
  checkRequirements();
  return chooseRust(platforms, rust);
}

/**
 * @param {Platform[]} platforms
 * @param {{rust?: Rust, compiles?: boolean, tries?: boolean}} [choice]
 * @returns {Promise<Plan>}
 * @throws {Error} if this machine cannot build the platforms
 */
async function makePlan(platforms, { rust, compiles = true, tries = true } = {}) {
  const compiler = compiles ? await compilerFor(platforms, rust) : undefined;
  const downloads = compiler ? ['crates', ...toolchainDownloads(platforms, compiler.rust)] : [];
  /** @type {Plan} */
  const plan = { platforms, compiler, tried: [], untried: [], downloads };
  for (const platform of tries ? platforms : []) {
    const runtime = await runtimeFor(platform);
    (runtime ? plan.tried : plan.untried).push(platform);
    if (runtime?.download) downloads.push(runtime.download);
  }
  if (plan.tried.length > 0) downloads.push('Redis, from conda-forge');
  if (tries) downloads.push('esbuild and the other development packages, from npm');
  return plan;
}

/** @param {Platform[]} platforms */
const namesOf = (platforms) => platforms.map(({ abi }) => abi).join(', ');

/** @param {string} title @param {string[]} items @returns {string[]} */
const list = (title, items) => (items.length > 0 ? [`${title}:`, ...items.map((item) => `- ${item}`)] : []);

/**
 * @param {Plan} plan
 * @param {string[]} [otherBuilds] what the caller builds afterwards
 * @returns {string}
 */
function describePlan({ platforms, compiler, tried, untried, downloads }, otherBuilds = []) {
  const rust = compiler?.rust === 'debian' ? "Debian's Rust" : "this machine's Rust";
  const builds = compiler ? [`${namesOf(platforms)} with ${rust}; each addon takes some minutes`] : [];
  const checks = [`release checks: ${namesOf(platforms)}`];
  if (tried.length > 0) checks.push(`smoke test: ${namesOf(tried)}`);
  if (untried.length > 0)
    checks.push(`no smoke test, because this machine cannot run it: ${namesOf(untried)}`);
  return [
    ...list('Builds', [...builds, ...otherBuilds]),
    ...list('Downloads, unless they are installed or cached', downloads),
    ...list('Checks', checks),
    ...(compiler?.advice ? [`To use this machine's Rust, which is quicker, run: ${compiler.advice}`] : [])
  ].join('\n');
}

module.exports = { LINUX, describePlan, makePlan };
