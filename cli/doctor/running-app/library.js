'use strict';

// Doctor connects with this package. An app that is not swapped has realtimedb-helpers, which may fail with the same
// variables.

const fs = require('node:fs');
const path = require('node:path');
const { commandLineOf, ifReadable, readProc } = require('../../shared/processes');
const { locate, workingDirectoryOf } = require('./file-system');
const { hasAddon, isNodeApp } = require('./find-app');
const { parseNodeCommand } = require('./node-command');

/** @typedef {import('../../facts/types').AppLibrary} AppLibrary */
/** @typedef {{pid: string, settings: import('./settings').Settings}} Process */

const HELPERS = '@jambonz/realtimedb-helpers';
const OURS = require('../../../package.json').name;

/**
 * @param {Process} app
 * @returns {string[]} the folders from which the app may load its packages, the most likely first
 */
function foldersOf({ pid, settings }) {
  const cwd = workingDirectoryOf(pid);
  const args = commandLineOf(pid).slice(1);
  // pm2 overwrites the command line, but keeps the script in a variable.
  const { script = settings.env.pm_exec_path ?? '.' } = parseNodeCommand(args);
  // The app may also be an argument of the script, as in `bun run app.js`.
  const scripts = [...args.filter((arg) => /^[^-].*\.[cm]?js$/.test(arg)), script];

  const folders = scripts.map((name) => {
    const file = path.resolve(cwd, name);
    return ifReadable(() => fs.statSync(locate(pid, file)).isDirectory()) ? file : path.dirname(file);
  });
  return [...folders, cwd];
}

/**
 * Searches upwards, as Node.js does.
 * @param {string} pid
 * @param {string} folder as that process sees it
 * @returns {string | undefined} the name of the package that is installed as the helpers
 */
function helpersFrom(pid, folder) {
  const manifest = locate(pid, path.join(folder, 'node_modules', HELPERS, 'package.json'));
  const name = ifReadable(() => JSON.parse(fs.readFileSync(manifest, 'utf8')).name);
  return name ?? (folder === '/' ? undefined : helpersFrom(pid, path.dirname(folder)));
}

/**
 * @param {Process} app
 * @returns {AppLibrary['state'] | undefined} undefined if the app runs this package and keeps it after a restart, or
 *   if the process is not an app, such as a shell
 */
function findOtherLibrary(app) {
  const { pid } = app;
  const name = foldersOf(app)
    .map((folder) => helpersFrom(pid, folder))
    .find(Boolean);

  if (hasAddon(pid)) {
    // An app may have both packages under their own names. The addon is deleted only if one has replaced the other.
    const isReplaced =
      name === HELPERS && /redis-native[^/\n]*\.node \(deleted\)/.test(readProc(`${pid}/maps`));
    return isReplaced ? 'original-after-restart' : undefined;
  }

  if (!isNodeApp(pid)) return undefined;
  if (name === HELPERS) return 'original';
  return name === OURS ? 'not-loaded' : 'unknown';
}

module.exports = { findOtherLibrary, foldersOf };
