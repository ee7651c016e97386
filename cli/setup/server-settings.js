'use strict';

// The settings in server.env that cannot be derived from other files, and so have to outlast an update.

const fs = require('node:fs');
const { readFile } = require('../deployment/file-access');
const { Refusal } = require('../deployment/servers');
const { readSettingsFile } = require('../shared/settings-file');

/** @typedef {import('./generated-files').Layout} Layout */

/** The path in a package, which follows ACCOUNT. */
const PACKAGED_PROGRAM = /^\/usr\/bin\/(?:redis|valkey)-server$/;

/**
 * @param {string} file
 * @returns {string} empty if the file is missing, or if a crash has left no setting in it in any encoding
 */
function readScript(file) {
  if (!fs.existsSync(file)) return '';
  const hasSettings = /[A-Z]{4}=/.test(readSettingsFile(file).toString('latin1').replaceAll('\0', ''));
  return hasSettings ? readFile(file) : '';
}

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

/** @param {string} file */
function ownProgramIn(file) {
  const program = variableIn(file, 'PROGRAM');
  return program?.startsWith('/') && !PACKAGED_PROGRAM.test(program) ? program : undefined;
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
    programs: Object.fromEntries(servers.map(({ folder }, i) => [folder, ownProgramIn(files[i])]))
  };
}

module.exports = { readServerSettings };
