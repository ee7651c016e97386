'use strict';

// Finds out what another user may do, without logging in as that user.

const { createHash } = require('node:crypto');
const { parseFields } = require('../connection/replies');

/** @import { Client } from '../connection/types' */

/**
 * @typedef {object} AclUser
 * @property {boolean} isEnabled false also if the user does not exist
 * @property {boolean} acceptsAnyPassword
 * @property {string[]} passwordHashes
 * @property {string[]} rules the rules for commands, such as `+@all` and `-keys`
 */

/** The name that a Sentinel gives its command connection, with the start of its id. */
const SENTINEL_NAME = /^sentinel-([\da-f]{8})-cmd$/;
/** A Sentinel sends one of these at least every second. */
const SENTINEL_COMMAND = /^(?:ping|info|publish)$/;
const MAX_IDLE_SECONDS = 2;

/**
 * @param {Client} client
 * @param {string} name
 * @returns {Promise<AclUser>} rejects if this connection may not run ACL GETUSER
 */
async function readUser(client, name) {
  /** @type {any[] | null} */
  const fields = await client.call('acl', 'getuser', name);
  const field = (/** @type {string} */ key) => (fields ? fields[fields.indexOf(key) + 1] : []);
  return {
    isEnabled: field('flags').includes('on'),
    acceptsAnyPassword: field('flags').includes('nopass'),
    passwordHashes: field('passwords'),
    rules: String(field('commands')).toLowerCase().split(' ')
  };
}

/**
 * @param {AclUser} user
 * @param {string} password
 */
const hasPassword = ({ passwordHashes }, password) =>
  passwordHashes.includes(createHash('sha256').update(password).digest('hex'));

/**
 * Applies the rules of a user, for servers before Redis 7.0, which lack ACL DRYRUN. The last matching rule counts.
 * @param {Client} client
 * @param {string} user
 * @param {string[]} command
 */
async function rulesAllow(client, user, [name, subcommand]) {
  for (const rule of (await readUser(client, user)).rules.toReversed()) {
    const subject = rule.slice(1);
    const isCategory = subject.startsWith('@') && subject !== '@all';
    // From Redis 7.0 on, a category lists subcommands.
    /** @type {string[]} */
    const covered = isCategory ? await client.call('acl', 'cat', subject.slice(1)) : [subject];
    const matches = ['@all', name, `${name}|${subcommand}`].some((one) => covered.includes(one));
    if (matches) return rule.startsWith('+');
  }
  return false;
}

/**
 * @param {Client} client
 * @param {string} user
 * @param {string[]} command in lower case
 * @returns {Promise<boolean>} rejects if this connection may not read the ACL
 */
async function mayRun(client, user, command) {
  try {
    return (await client.call('acl', 'dryrun', user, ...command)) === 'OK';
  } catch (error) {
    // ACL DRYRUN does not find a renamed command, but the rules have its original name.
    if (!/unknown subcommand|not found|^NOPERM/i.test(/** @type {Error} */ (error).message)) throw error;
    return rulesAllow(client, user, command);
  }
}

/**
 * @param {Client} client of a node or a Sentinel
 * @returns {Promise<{user: string, sentinels?: string[]}[]>} the users as which Sentinels are connected, with the
 *   start of their ids; rejects if they cannot be identified
 */
async function sentinelUsers(client) {
  const lines = String(await client.call('client', 'list', 'type', 'normal')).split('\n');
  const connections = lines.map((line) => parseFields(line, ' ')).filter(({ user }) => user);
  const usersOf = (/** @type {typeof connections} */ some) => [...new Set(some.map(({ user }) => user))];
  const named = connections.filter(({ name }) => SENTINEL_NAME.test(name));
  const idsOf = (/** @type {string} */ user) =>
    named.filter((one) => one.user === user).map(({ name }) => name.replace(SENTINEL_NAME, '$1'));
  if (named.length > 0) return usersOf(named).map((user) => ({ user, sentinels: idsOf(user) }));

  // A Sentinel that may not run CLIENT SETNAME is known only if no other user behaves like it.
  const unnamed = usersOf(
    connections.filter(
      ({ name, cmd, idle }) => !name && SENTINEL_COMMAND.test(cmd) && Number(idle) <= MAX_IDLE_SECONDS
    )
  );
  if (unnamed.length !== 1) throw new Error("the Sentinels' connections cannot be identified");
  return [{ user: unnamed[0] }];
}

module.exports = { hasPassword, mayRun, readUser, sentinelUsers };
