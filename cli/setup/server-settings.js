'use strict';

// The settings in server.env that cannot be derived from other files, and so have to outlast an update.

const fs = require('node:fs');
const { readFile, readScript } = require('../deployment/file-access');
const { lineValue } = require('../deployment/lines');
const { Refusal } = require('../deployment/servers');
const { ifReadable } = require('../shared/processes');
const { packagedProgramOf } = require('./generated-files');

/** @typedef {import('./generated-files').Layout} Layout */

/**
 * @param {string} file a shell script
 * @param {string} name
 * @returns {string | undefined} the last value of that variable, if it is one plain word
 */
function variableIn(file, name) {
  // An indented line of server.sh is code, not a setting.
  const indentation = file.endsWith('.env') ? '[ \\t]*' : '';
  const assignments = readScript(file).match(new RegExp(`^${indentation}(?:export +)?${name}=.*`, 'gm'));
  return /^[^=]*=(["']?)([\w./+@-]+)\1(?:\s+#.*|\s*)$/.exec(assignments?.at(-1) ?? '')?.[2];
}

/**
 * @param {string} folder of a server
 * @returns {string | undefined} its PROGRAM, unless that was derived from an ACCOUNT, which may have been mistyped
 */
function ownProgramIn(folder) {
  const program = variableIn(`${folder}/server.env`, 'PROGRAM');
  // The unit still has the account of the last update.
  const lastAccount = ifReadable(() => lineValue(readFile(`${folder}/redis-node.service`), 'User='));
  const derived = ['redis', 'valkey', lastAccount ?? []].flat().map(packagedProgramOf);
  return program?.startsWith('/') && !derived.includes(program) ? program : undefined;
}

/**
 * @param {import('../deployment/folder').Server[]} servers
 * @returns {Pick<Layout, 'flavour' | 'version' | 'programs'>}
 */
function readServerSettings(servers) {
  const files = servers.map(({ folder }) => `${folder}/server.env`);
  // In a folder without server.env, server.sh has the settings.
  const script = `${servers[0].folder}/server.sh`;
  const source = [...files, script].find((file) => variableIn(file, 'ACCOUNT'));
  const damaged = source ? undefined : files.find(fs.existsSync);
  if (damaged) throw new Refusal(`${damaged} needs the line ACCOUNT=redis or ACCOUNT=valkey.`);

  return {
    flavour: variableIn(source ?? script, 'ACCOUNT') ?? 'redis',
    version: variableIn(source ?? script, 'VERSION'),
    programs: Object.fromEntries(servers.map(({ folder }) => [folder, ownProgramIn(folder)]))
  };
}

module.exports = { readServerSettings };
