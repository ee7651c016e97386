'use strict';

// Each jambonz app has a Dockerfile, also on a server that runs it without a container. That file has no effect there.

const fs = require('node:fs');
const path = require('node:path');
const { parentOf, processIds, readProcLink } = require('../shared/processes');

/** @param {string} [pid] @returns {string[]} that process and its ancestors */
const withAncestors = (pid) => (pid && pid !== '0' ? [pid, ...withAncestors(parentOf(pid))] : []);

/**
 * @param {string} dir of the app
 * @returns {boolean} whether this machine has pm2's file beside the app, as a jambonz server does, or runs Node.js in
 *   the app's folder
 */
function runsWithoutContainer(dir) {
  // This command can run in that folder too, and so can the npm or yarn that has started it.
  const own = withAncestors(String(process.pid));
  const folder = fs.realpathSync(dir);
  const isApp = (/** @type {string} */ pid) =>
    !own.includes(pid) &&
    readProcLink(`${pid}/cwd`) === folder &&
    /\/node[^/]*$/.test(readProcLink(`${pid}/exe`));
  return fs.existsSync(path.join(dir, '../ecosystem.config.js')) || processIds().some(isApp);
}

module.exports = { runsWithoutContainer };
