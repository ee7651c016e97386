'use strict';

// Other versions of Node.js, from the npm registry, to test with.

const path = require('node:path');
const { npm } = require('../common/npm-packages');
const { cached } = require('../servers/cache');

/** The latest release of each major version. */
const VERSIONS = ['24.24.0', '25.9.0', '26.15.1'];

/** @param {string} line such as 24 @returns {string | undefined} */
const latestOf = (line) => VERSIONS.find((version) => version.startsWith(`${line}.`));

/**
 * @param {string} version a whole one
 * @returns {Promise<string>} its program, installed into the cache the first time
 */
async function nodeProgram(version) {
  const name = `node-${process.platform}-${process.arch}`;
  const home = await cached(`${name}-${version}`, (staging) =>
    npm('install', '--prefix', staging, `${name}@${version}`)
  );
  return path.join(home, 'node_modules', name, 'bin', 'node');
}

module.exports = { VERSIONS, latestOf, nodeProgram };
