'use strict';

const { execFile } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { promisify } = require('node:util');
const { vendoredManifest } = require('../pack/manifest');
const { stageRoot } = require('../pack');
const { temporaryFolder } = require('../servers/child-registry');
const { judge } = require('../smoke-test/result');
const { runtimeFor } = require('./node');

/** An emulated processor needs some seconds to start Node; a hang must not need an operator. */
const TRIAL_LIMIT_MS = 3 * 60_000;

/**
 * @param {string[]} binaries
 * @returns {Promise<string>} the folder of a project that has the package with all of them, as from a file in vendor/
 */
async function projectWith(binaries) {
  const project = temporaryFolder('smoke-test-');
  const target = path.join(project, 'node_modules/@jambonz/redis-native');
  await stageRoot(target, vendoredManifest);
  for (const binary of binaries) fs.copyFileSync(binary, path.join(target, path.basename(binary)));
  fs.copyFileSync(require.resolve('../smoke-test/smoke-test'), path.join(project, 'smoke-test.js'));
  return project;
}

/**
 * Uses the package in the Node.js of a platform, against a real Redis.
 * @param {import('../../lib/connection/native/platforms').Platform} platform
 * @param {string} project
 * @param {import('../smoke-test/servers').Options} servers
 * @returns {Promise<string>} where it ran
 */
async function tryBinary(platform, project, servers) {
  const runtime = await runtimeFor(platform);
  if (!runtime) throw new Error(`this machine cannot run Node.js for ${platform.abi}`);
  const [program, ...args] = await runtime.command();
  const { stdout } = await promisify(execFile)(program, [...args, 'smoke-test.js', JSON.stringify(servers)], {
    cwd: project,
    timeout: TRIAL_LIMIT_MS
  });
  const { arch, libc, where } = judge(stdout);
  if (arch !== platform.cpu || !libc.startsWith(platform.libc ?? platform.os))
    throw new Error(`the smoke test ran on the wrong platform: ${where}`);
  return where;
}

module.exports = { projectWith, tryBinary };
