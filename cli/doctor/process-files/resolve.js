'use strict';

// Resolves a path of a process that may run in a container. The kernel would resolve an absolute link against the root
// of the host. So each part is opened relative to the one before it, and the kernel follows no link, not even one that
// appears in the meantime.

const fs = require('node:fs');
const { checkRestrictedRoot } = require('./identity');

/** @import { Identity } from './identity' */
/** @typedef {{root: number, cwd: number, identity: Identity}} View */

/** Refers to a file without opening it, so it has no effect on a pipe or a device. Node.js lacks this constant. */
const O_PATH = 0o10000000;
/** The limit of Linux. */
const MAX_SYMBOLIC_LINKS = 40;

/** @param {number} descriptor */
const pathOf = (descriptor) => `/proc/self/fd/${descriptor}`;

/**
 * @param {string} pid
 * @param {Identity} identity
 * @returns {View}
 */
function openView(pid, identity) {
  const [root, cwd] = ['root', 'cwd'].map((name) => fs.openSync(`/proc/${pid}/${name}`, O_PATH));
  return { root, cwd, identity };
}

/** @param {number} descriptor */
function inodeOf(descriptor) {
  const { dev, ino } = fs.fstatSync(descriptor, { bigint: true });
  return `${dev}:${ino}`;
}

/**
 * @template T
 * @param {View} view
 * @param {string} file a path as the process uses it
 * @param {number} access `R_OK` or `W_OK`
 * @param {(path: string) => T | Promise<T>} use receives a path that keeps leading to the same file
 * @returns {Promise<T>}
 */
async function withResolved({ root, cwd, identity }, file, access, use) {
  const opened = [];
  const remaining = file.split('/');
  let current = file.startsWith('/') ? root : cwd;
  let links = 0;

  try {
    while (remaining.length > 0) {
      const name = remaining.shift();
      if (name === '' || (name === '..' && inodeOf(current) === inodeOf(root))) continue;

      checkRestrictedRoot(identity, current, fs.constants.X_OK);
      const entry = `${pathOf(current)}/${name}`;
      const next = fs.openSync(entry, O_PATH | fs.constants.O_NOFOLLOW);
      opened.push(next);
      if (!fs.fstatSync(next).isSymbolicLink()) {
        current = next;
        continue;
      }

      // Continue with the parts of the link's target.
      if (++links > MAX_SYMBOLIC_LINKS) throw new Error('it has too many symbolic links');
      const target = fs.readlinkSync(entry);
      remaining.unshift(...target.split('/'));
      if (target.startsWith('/')) current = root;
    }

    checkRestrictedRoot(identity, current, access);
    return await use(pathOf(current));
  } finally {
    for (const descriptor of opened) fs.closeSync(descriptor);
  }
}

module.exports = { openView, withResolved };
