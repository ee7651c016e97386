'use strict';

// If Redis rejects writes, a counter resolves to `undefined`. The SBCs pass that on to InfluxDB, and do not handle its
// rejection. This happens with any Redis client.

const fs = require('node:fs');
const path = require('node:path');
const { environmentOf, ifReadable } = require('../../shared/processes');
const { locate } = require('./file-system');
const { foldersOf } = require('./library');
const { startupSettings } = require('./settings');

/** @import { RunningApp } from '.' */

const AFFECTED_APP = /\bsbc-(?:inbound|outbound|sip-sidecar)$/;
const MODE = /--unhandled[-_]rejections[= ]"?([\w-]+)/g;
const SURVIVING_MODES = ['warn', 'warn-with-error-code', 'none'];
const TAKES_MODULE = /^(?:-r|--require|--import|--(?:experimental-)?loader)$/;

/**
 * @param {RunningApp} app
 * @returns {string | undefined} the name of its package, or else its name in pm2
 */
function nameOf(app) {
  const names = foldersOf(app).map((folder) => {
    const manifest = locate(app.pid, path.join(folder, 'package.json'));
    return ifReadable(() => JSON.parse(fs.readFileSync(manifest, 'utf8')).name);
  });
  return names.find((name) => typeof name === 'string') ?? app.settings.env.name;
}

/**
 * @param {RunningApp} app
 * @returns {string} the options with which Node.js has started, in the order in which it applies them
 */
function nodeOptionsOf({ pid, settings }) {
  const { nodeArgs, isClusterWorker } = startupSettings(pid);
  // In cluster mode, pm2 sets the app's variables only after Node.js has read NODE_OPTIONS.
  const { NODE_OPTIONS = '' } = isClusterWorker ? environmentOf(pid) : settings.env;
  const script = nodeArgs.findIndex(
    (arg, i) => /^(?:\.|[^-].*\.[cm]?js)$/.test(arg) && !TAKES_MODULE.test(nodeArgs[i - 1])
  );
  return [NODE_OPTIONS, ...(script < 0 ? nodeArgs : nodeArgs.slice(0, script))].join(' ');
}

/**
 * @param {RunningApp} app
 * @returns {boolean} whether it is an app that a fault of Redis ends with an unhandled rejection
 */
function endsOnRejection(app) {
  if (!AFFECTED_APP.test(nameOf(app) ?? '')) return false;
  const mode = [...nodeOptionsOf(app).matchAll(MODE)].at(-1)?.[1];
  return !SURVIVING_MODES.includes(mode ?? 'throw');
}

module.exports = { endsOnRejection };
