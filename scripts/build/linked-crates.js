'use strict';

const { execFileSync } = require('node:child_process');
const { ROOT } = require('../common/root');

/** @typedef {{name: string, version: string}} Crate */

/**
 * Lists the crates that are linked into an addon. Those of build scripts, macros and tests are not.
 * @param {string} triple the addon's target
 * @returns {Crate[]} this project's own crate, followed by the others
 */
function linkedCrates(triple) {
  const args = [
    'tree',
    '--locked',
    '--edges',
    'normal,no-proc-macro',
    '--prefix',
    'none',
    '--target',
    triple
  ];
  const tree = execFileSync('cargo', args, {
    cwd: ROOT,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit']
  });
  return Array.from(new Set(tree.match(/^\S+ v\S+/gm)), (line) => {
    const [name, version] = line.split(' v');
    return { name, version };
  });
}

module.exports = { linkedCrates };
