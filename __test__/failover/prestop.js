'use strict';

// Runs prestop.sh as the hook of a test deployment's master.

const { execFile } = require('node:child_process');
const path = require('node:path');
const { ROOT } = require('../../scripts/common/root');

const SCRIPT = path.join(ROOT, 'docs/operations/prestop.sh');
const unlessLinux = process.platform !== 'linux' && 'not applicable: the script is for Linux';

/** @typedef {{host: string, port: number}} Address */

/** @param {Address} address */
const at = ({ host, port }) => `${host}:${port}`;

/**
 * @param {{master: Address & {binary: string}, name: string, sentinels: Address[]}} deployment its first Sentinel is the
 *   local one, which the script prefers
 * @param {Record<string, string>} [variables]
 * @returns {Promise<string>} the output
 */
function prestop({ master, name, sentinels: [local, ...others] }, variables) {
  const env = {
    PATH: process.env.PATH,
    CLI: master.binary.replace(/server$/, 'cli'),
    NODE: at(master),
    MASTER_NAME: name,
    LOCAL_SENTINEL: at(local),
    SENTINELS: others.map(at).join(),
    ...variables
  };
  return new Promise((resolve) => {
    execFile('/bin/sh', [SCRIPT], { env }, (_, stdout, stderr) => resolve(stdout + stderr));
  });
}

module.exports = { SCRIPT, prestop, unlessLinux };
