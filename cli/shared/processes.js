'use strict';

// Reads the processes of this machine from Linux's /proc. Other systems have none, and only root can read the
// environment and the sockets of other users' processes.

const fs = require('node:fs');

/**
 * @template T
 * @param {() => T} read
 * @returns {T | undefined} undefined if reading fails, usually because the process has exited or is not readable
 */
function ifReadable(read) {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** @param {string} file relative to /proc */
const readProc = (file) => ifReadable(() => fs.readFileSync(`/proc/${file}`, 'utf8')) ?? '';

/** @param {string} link relative to /proc */
const readProcLink = (link) => ifReadable(() => fs.readlinkSync(`/proc/${link}`)) ?? '';

/** @param {string} folder relative to /proc */
const numbersIn = (folder) =>
  (ifReadable(() => fs.readdirSync(`/proc/${folder}`)) ?? []).filter((name) => /^\d+$/.test(name));

const processIds = () => numbersIn('');

/**
 * @param {string} pid
 * @returns {string[]} the targets of its file descriptors, such as `socket:[1234]`
 */
const openFilesOf = (pid) => numbersIn(`${pid}/fd`).map((fd) => readProcLink(`${pid}/fd/${fd}`));

/**
 * @param {string} pid
 * @returns {string} the name of the program or the process title, cut to 15 characters
 */
const commandNameOf = (pid) => readProc(`${pid}/comm`).trim();

/** @param {string} pid */
const commandLineOf = (pid) => readProc(`${pid}/cmdline`).split('\0').filter(Boolean);

/**
 * @param {string} pid
 * @returns {Record<string, string>} the variables that the process was started with
 */
function environmentOf(pid) {
  const entries = readProc(`${pid}/environ`).split('\0');
  return Object.fromEntries(entries.flatMap((entry) => (entry.includes('=') ? [entry.split(/=(.*)/s)] : [])));
}

/**
 * @param {string} pid
 * @returns {string[]} the fields of /proc/PID/stat after the command name, which may contain spaces
 */
const statOf = (pid) =>
  readProc(`${pid}/stat`)
    .replace(/^.*\) /s, '')
    .split(' ');

/** @param {string} pid */
const parentOf = (pid) => statOf(pid)[1];

/**
 * Reads the parent of each process once.
 * @param {string[]} pids
 * @returns {(pid: string) => string[]} returns the children of a process among `pids`
 */
function childrenAmong(pids) {
  const parents = new Map(pids.map((pid) => [pid, parentOf(pid)]));
  return (parent) => pids.filter((pid) => parents.get(pid) === parent);
}

/** Linux reports start times in hundredths of a second since boot. */
const MS_PER_TICK = 10;

/**
 * @param {string} pid
 * @returns {number} milliseconds since the epoch
 */
function startTimeOf(pid) {
  const bootTime = Date.now() - Number.parseFloat(readProc('uptime')) * 1000;
  return bootTime + Number(statOf(pid)[19]) * MS_PER_TICK;
}

/**
 * @param {string} pid
 * @returns {() => boolean} tells whether that process has ended, even if another one has its id by then
 */
function endOf(pid) {
  const startedAt = statOf(pid)[19];
  // A process loses its program as soon as it begins to exit, and long before its parent may collect it.
  return () => readProcLink(`${pid}/exe`) === '' || statOf(pid)[19] !== startedAt;
}

/**
 * @param {string} pid
 * @param {'net' | 'mnt' | 'user'} kind
 * @returns {boolean} whether the process is in the same namespace as this one
 */
const sharesNamespace = (pid, kind) => readProcLink(`${pid}/ns/${kind}`) === readProcLink(`self/ns/${kind}`);

module.exports = {
  childrenAmong,
  commandLineOf,
  commandNameOf,
  endOf,
  environmentOf,
  ifReadable,
  openFilesOf,
  parentOf,
  processIds,
  readProc,
  readProcLink,
  sharesNamespace,
  startTimeOf
};
