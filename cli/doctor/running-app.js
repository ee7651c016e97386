'use strict';

const fs = require('node:fs');
const { CommandLineError } = require('../shared/command-line-error');
const { withEnvFiles } = require('../shared/env-files');

/**
 * @param {string} pid
 * @param {'environ' | 'cmdline'} file
 * @returns {string[]}
 */
function read(pid, file) {
  try {
    return fs.readFileSync(`/proc/${pid}/${file}`, 'utf8').split('\0').filter(Boolean);
  } catch (error) {
    const { code = '', message } = /** @type {NodeJS.ErrnoException} */ (error);
    /** @type {Record<string, string>} */
    const reasons = {
      ENOENT: `there is no process ${pid}. \`ps -ef | grep node\` lists the apps.`,
      EACCES: `only root and the user of process ${pid} may read its environment. Run this with sudo.`
    };
    throw new CommandLineError(`--pid: ${reasons[code] ?? message}`);
  }
}

/**
 * Gives this process the environment of another one, and its folder, from which paths in variables may start.
 * @param {string} pid
 */
function takeItsPlace(pid) {
  if (process.platform !== 'linux') throw new CommandLineError('--pid works on Linux only.');
  if (!/^[1-9]\d*$/.test(pid))
    throw new CommandLineError(`--pid takes the number of a process, not "${pid}".`);
  const variables = read(pid, 'environ').map((entry) => {
    const at = entry.indexOf('=');
    return [entry.slice(0, at), entry.slice(at + 1)];
  });
  // In its cluster mode, pm2 hands over the variables as JSON.
  const { pm2_env: ofCluster = '{}', ...env } = Object.fromEntries(variables);
  for (const [name, value] of Object.entries(JSON.parse(ofCluster))) env[name] = String(value);
  process.chdir(`/proc/${pid}/cwd`);
  // Whoever reads the report has this terminal.
  const { NO_COLOR, TERM } = process.env;
  process.env = { ...withEnvFiles(read(pid, 'cmdline'), env), NO_COLOR, TERM };
}

module.exports = { takeItsPlace };
