'use strict';

// The package managers that apps use, in their newest versions, as commands.

const path = require('node:path');
const { latestOf, nodeProgram } = require('../../scripts/downloads/node-versions');
const { npmTool } = require('../../scripts/downloads/npm-tool');

/** What jambonz' apps run on. */
const node24 = () => nodeProgram(String(latestOf('24')));

/** @type {Record<string, [spec: string, file: string]>} */
const PROGRAMS = {
  'npm 10': ['npm@10.9.11', 'bin/npm-cli.js'],
  'npm 11': ['npm@11.19.1', 'bin/npm-cli.js'],
  'npm 12': ['npm@12.2.3', 'bin/npm-cli.js'],
  'pnpm 9': ['pnpm@9.15.9', 'bin/pnpm.cjs'],
  'pnpm 10': ['pnpm@10.34.10', 'bin/pnpm.cjs'],
  'pnpm 12': ['pnpm@12.30.1', 'bin/pnpm.mjs'],
  'yarn 1': ['yarn@1.22.22', 'bin/yarn.js'],
  'yarn 4': ['@yarnpkg/cli-dist@4.18.1', 'bin/yarn.js']
};

/**
 * @param {string} name
 * @returns {Promise<{command: string[], env: NodeJS.ProcessEnv}>} in that environment, it and its Node.js are also found by name
 */
async function packageManager(name) {
  const node = await node24();
  const [spec, file] = PROGRAMS[name];
  const script = await npmTool(spec, file);
  const commands = path.join(script.slice(0, script.lastIndexOf('node_modules')), 'node_modules/.bin');
  const PATH = [path.dirname(node), commands, process.env.PATH].join(path.delimiter);
  return { command: [node, script], env: { PATH } };
}

module.exports = { packageManager };
