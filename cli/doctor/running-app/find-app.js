'use strict';

// The process that the user names is often only a launcher, such as npm, pm2-runtime, a shell or an init process.

const fs = require('node:fs');
const path = require('node:path');
const { CommandLineError } = require('../../terminal/command-line-error');
const { describeProcess } = require('../../connection/local-sockets');
const {
  childrenAmong,
  commandLineOf,
  environmentOf,
  processIds,
  readProc,
  readProcLink
} = require('../../shared/processes');
const { connectionVariables, differingNames, settingsOf } = require('./settings');

const RUNTIME = /^(?:node(?:js)?|bun|deno)/;
/** Matches a script name or a process title. */
const LAUNCHER =
  /^(?:npm|npx|yarn|pnpm|pm2|pm2-runtime|pm2-docker|Runtime4Docker|nodemon|forever|cross-env|dotenv|env-cmd|corepack)(?:-cli)?(?:\.[cm]?js)?$/i;

/**
 * @param {string} pid
 * @returns {string} why this user may not read the process's environment, and who may
 */
function deniedText(pid) {
  if (process.getuid?.() !== 0)
    return `only root and the owner of process ${pid} can read its environment. Run this command with sudo.`;

  const ids = readProc(`${pid}/status`).matchAll(/^[UG]id:\s+(\d+)/gm);
  const [user = 'UID', group = 'GID'] = Array.from(ids, ([, id]) => id);
  return (
    `root cannot read the environment of process ${pid} without the capability SYS_PTRACE, which containers lack. ` +
    `Run this command as the process's user, as with docker exec --user ${user}:${group}.`
  );
}

/** @param {string} pid */
function assertReadable(pid) {
  if (process.platform !== 'linux') throw new CommandLineError('--pid works only on Linux.');
  if (!/^[1-9]\d*$/.test(pid)) throw new CommandLineError(`--pid takes a process id, not "${pid}".`);
  try {
    fs.readFileSync(`/proc/${pid}/environ`);
  } catch (error) {
    const { code = '', message } = /** @type {NodeJS.ErrnoException} */ (error);
    /** @type {Record<string, string>} */
    const reasons = {
      ENOENT: `there is no process ${pid}. \`ps -ef | grep node\` lists the apps.`,
      EACCES: deniedText(pid)
    };
    throw new CommandLineError(`--pid: ${reasons[code] ?? message}`);
  }
}

/** @param {string} pid */
const hasAddon = (pid) => /redis-native[^/\n]*\.node\b/.test(readProc(`${pid}/maps`));

/** @param {string} pid */
function isLauncher(pid) {
  const words = commandLineOf(pid).flatMap((arg) => arg.split(' '));
  const programs = words.filter((word) => !word.startsWith('-')).slice(0, 2);
  return programs.some((program) => LAUNCHER.test(path.basename(program)));
}

/** @param {string} pid */
const isNodeApp = (pid) => RUNTIME.test(path.basename(readProcLink(`${pid}/exe`))) && !isLauncher(pid);

/**
 * @param {string} pid
 * @returns {string[]} the topmost apps in the process tree of `pid`, preferring those that have loaded this package
 */
function appsUnder(pid) {
  // An examination of the shell that runs doctor must not find doctor itself.
  const childrenOf = childrenAmong(processIds().filter((id) => !commandLineOf(id).includes('doctor')));
  /** @type {(root: string, isApp: (pid: string) => boolean) => string[]} */
  const search = (root, isApp) =>
    isApp(root) ? [root] : childrenOf(root).flatMap((id) => search(id, isApp));

  const withAddon = search(pid, hasAddon);
  // pm2 modules, such as pm2-logrotate, are Node.js processes too.
  return withAddon.length > 0
    ? withAddon
    : search(pid, (id) => isNodeApp(id) && !environmentOf(id).pmx_module);
}

/**
 * @param {string} pid as given to `--pid`
 * @returns {Promise<string>} the id of the app's process
 */
async function findApp(pid) {
  assertReadable(pid);
  const apps = appsUnder(pid);
  if (apps.length === 0 && isLauncher(pid))
    throw new CommandLineError(
      `--pid: ${describeProcess(pid)} is a launcher, and doctor can see no app that it runs.`
    );
  if (apps.length === 0) return pid;

  // Several apps, such as the instances of one, count as one if their Redis variables are equal.
  for (const app of apps) assertReadable(app);
  if (apps.length === 1) return apps[0];
  const settings = await Promise.all(apps.map(settingsOf));
  const [first, ...rest] = settings.map(({ env }) => connectionVariables(env));
  if (rest.every((variables) => differingNames(first, variables).length === 0)) return apps[0];
  throw new CommandLineError([
    `Process ${pid} runs several apps with different Redis settings. Choose one:`,
    ...apps.map((app, i) => `--pid ${app} for ${settings[i].env.name ?? describeProcess(app)}`)
  ]);
}

module.exports = { findApp, hasAddon, isNodeApp };
