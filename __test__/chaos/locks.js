'use strict';

// Checks that the final master has every lock that an app was given.

/** @import { Entry, Extras } from './types' */

/** The names of the extras that a run with several apps measures. */
const LOCKS_GIVEN = 'locks given';
const LOCKS_LOST = 'locks lost';

/**
 * A lock is lost if its key is missing, or has the token of another app, which was then given the same lock.
 * @param {Entry[]} entries of all apps
 * @param {Record<string, string>} tokens on the final master, by the key of the lock
 * @returns {{lost: number, extras: Extras}} no extras if no lock was given
 */
function checkLocks(entries, tokens) {
  const given = entries.filter(({ isGiven }) => isGiven);
  const lost = given.filter(({ id }) => {
    const [key, token] = id.split(' ');
    return tokens[key] !== token;
  }).length;
  return { lost, extras: given.length > 0 ? { [LOCKS_GIVEN]: given.length, [LOCKS_LOST]: lost } : {} };
}

/**
 * @param {import('../../scripts/servers/redis-server').RedisServer} node
 * @returns {Promise<Record<string, string>>} the token of each lock, by its key
 */
async function readLocks(node) {
  /** @type {string[]} */
  const keys = await node.cli('KEYS', 'lock:*');
  const tokens = keys.length > 0 ? await node.cli('MGET', ...keys) : [];
  return Object.fromEntries(keys.map((key, i) => [key, tokens[i]]));
}

module.exports = { LOCKS_LOST, checkLocks, readLocks };
