'use strict';

// Compiles the addons of a plan, and runs the release checks and the smoke test on them.

const { report } = require('../release/check-artifacts');
const { ensureDependencies } = require('../common/npm-packages');
const { say, since } = require('../common/output');
const { findRedis } = require('../servers/redis-binary');
const { startServers } = require('../smoke-test/servers');
const { addonPath, compile, place } = require('./compile');
const { WITH_SYMBOLS, splitSymbols } = require('./debug-symbols');
const { toolchain } = require('./toolchain');
const { projectWith, tryBinary } = require('./try-binary');

/** @typedef {import('../../lib/connection/native/platforms').Platform} Platform */

/** @param {Platform[]} platforms @param {import('./toolchain').Rust} rust @param {boolean} keepsSymbols */
async function compileAll(platforms, rust, keepsSymbols) {
  const env = { ...(await toolchain(platforms, rust)), ...(keepsSymbols && WITH_SYMBOLS) };
  for (const platform of platforms) {
    const start = performance.now();
    say(`\n=== ${platform.abi}`);
    await compile(platform, env, rust);
    const file = place(platform);
    if (keepsSymbols) say(`debug symbols: ${await splitSymbols(platform, file)}`);
    say(`--- ${platform.abi}: ${since(start)}`);
  }
}

/** @param {Platform[]} platforms */
async function checkAll(platforms) {
  for (const platform of platforms)
    if (!(await report(addonPath(platform))))
      throw new Error(`the addon for ${platform.abi} fails the release checks`);
}

/** @param {Platform[]} platforms */
async function tryAll(platforms) {
  const project = await projectWith(platforms.map(addonPath));
  const { options, stop } = await startServers();
  try {
    for (const platform of platforms)
      say(`${platform.abi} works: ${await tryBinary(platform, project, options)}`);
  } finally {
    await stop();
  }
}

/**
 * Leaves each addon at its `addonPath()`.
 * @param {import('./plan').Plan} plan
 * @param {{keepsSymbols?: boolean}} [options]
 */
async function carryOut({ platforms, compiler, tried, untried }, { keepsSymbols = false } = {}) {
  if (tried.length > 0) {
    await ensureDependencies(['esbuild']);
    // A machine without Redis for the smoke test fails now, and not after the long build.
    await findRedis();
  }
  if (compiler) await compileAll(platforms, compiler.rust, keepsSymbols);
  await checkAll(platforms);
  if (tried.length > 0) await tryAll(tried);
  for (const { abi } of untried) say(`${abi} has had no smoke test, because this machine cannot run it`);
}

module.exports = { carryOut };
