'use strict';

// The user and the groups with which a process opens files.

const fs = require('node:fs');
const { readProc, sharesNamespace } = require('../../shared/processes');

/**
 * @typedef {object} Identity
 * @property {number} uid
 * @property {number} gid
 * @property {number[]} groups including `gid`
 * @property {boolean} isRestrictedRoot whether it is root without the capabilities that override file modes
 */

/** CAP_DAC_OVERRIDE and CAP_DAC_READ_SEARCH. */
const OVERRIDES_MODES = 0b110n;
const SET_USER_OR_GROUP_ID = 0o6000;

/**
 * @param {string} pid
 * @returns {Identity} throws if the process has ended, or cannot be inspected
 */
function identityOf(pid) {
  const status = readProc(`${pid}/status`);
  const field = (/** @type {string} */ name) =>
    new RegExp(`\n${name}:(.*)`).exec(status)?.[1].match(/\w+/g) ?? [];
  // The fourth id is the one for the file system.
  const [uid, gid] = ['Uid', 'Gid'].map((name) => Number(field(name)[3]));

  // Such a program has its variables and arguments from a user with fewer permissions.
  if (fs.statSync(`/proc/${pid}/exe`).mode & SET_USER_OR_GROUP_ID)
    throw new Error('the process runs a setuid or setgid program');
  if (Number.isNaN(uid + gid)) throw new Error('the user of the process is unknown');

  const capabilities = sharesNamespace(pid, 'user') ? BigInt(`0x${field('CapEff')[0] ?? 0}`) : 0n;
  const groups = [...new Set([gid, ...field('Groups').map(Number)])];
  return { uid, gid, groups, isRestrictedRoot: uid === 0 && !(capabilities & OVERRIDES_MODES) };
}

/**
 * Gives this process that identity for good, or throws.
 * @param {Identity} identity
 */
function assume({ uid, gid, groups }) {
  const self = /** @type {Required<NodeJS.Process>} */ (process);
  // Only root can change its groups, and a container may forbid even that. `checkRestrictedRoot` applies root's groups.
  if (uid === self.geteuid()) return;

  self.setgroups(groups);
  self.setgid(gid);
  self.setuid(uid);
}

/**
 * The kernel checks the permissions of every other identity. Node.js cannot drop the capabilities of root, so the
 * mode is checked here, on a descriptor, whose file cannot be exchanged.
 * @param {Identity} identity
 * @param {number} descriptor
 * @param {number} access `R_OK`, `W_OK` or `X_OK`
 */
function checkRestrictedRoot({ isRestrictedRoot, groups }, descriptor, access) {
  if (!isRestrictedRoot) return;
  const { uid, gid, mode } = fs.fstatSync(descriptor);
  const ofOthers = groups.includes(gid) ? mode >> 3 : mode;
  if (!((uid === 0 ? mode >> 6 : ofOthers) & access)) throw Object.assign(new Error(), { code: 'EACCES' });
}

module.exports = { assume, checkRestrictedRoot, identityOf };
