'use strict';

// Removes the apps' old password from one server for the duration of a test.

const { isErrorReply } = require('../connection/instance');
const { until } = require('../shared/until');
const { CommandLineError } = require('../terminal/command-line-error');
const { say } = require('../terminal/say');
const { deferSignals } = require('../terminal/signals');
const { passwordHashesOf } = require('./servers');

/** @import { Client } from '../connection/types' */
/** @import { Instance } from './old-logins' */

/** Apps may be locked out until the password is back, so the command waits this long for a server that stalls. */
const RESTORE_TIMEOUT_MS = 15_000;
const RETRY_INTERVAL_MS = 100;

/**
 * @param {Instance} instance
 * @param {string[][]} hashes of each user's passwords
 */
async function restorePasswords({ address, client, users, saveCommand, reconnect }, hashes) {
  const commands = users.map((user, i) => ['acl', 'setuser', user, ...hashes[i].map((hash) => `#${hash}`)]);
  const restoreWith = async (/** @type {Client | undefined} */ connection) => {
    if (!connection) return false;
    const results = await Promise.allSettled(
      commands.map(([name, ...args]) => connection.call(name, ...args))
    );
    if (results.some(({ status }) => status === 'rejected')) return false;

    // The server may have saved its configuration during the test.
    try {
      await connection.call(saveCommand[0], ...saveCommand.slice(1));
    } catch (/** @type {any} */ error) {
      if (!isErrorReply(error)) return false;
      say(`${address} has the old password again, but could not save its configuration: ${error.message}`);
    }
    return true;
  };

  // On the same connection, these commands follow a removal that the server has not executed yet.
  if (client.status === 'ready' && (await restoreWith(client))) return;
  if (await until(async () => restoreWith(await reconnect()), RESTORE_TIMEOUT_MS, RETRY_INTERVAL_MS)) return;
  throw new CommandLineError(
    `${address} has not confirmed that it accepts the old password again, so apps may be locked out. ` +
      'When that server replies, run redis-native move passwords --finish again, which first restores the password.'
  );
}

/**
 * Runs an action while the apps' users accept only their new passwords. After a signal, it restores the old ones and rejects.
 * @param {Instance} instance
 * @param {(signal: AbortSignal) => Promise<void>} action
 */
async function withoutOldPasswords(instance, action) {
  const { client, users, password } = instance;
  const hashes = await Promise.all(users.map((user) => passwordHashesOf(client, user)));

  const { signal, end } = deferSignals();
  try {
    for (const user of users) await client.call('acl', 'setuser', user, 'resetpass', `>${password}`);
    if (!signal.aborted) await action(signal);
  } finally {
    await restorePasswords(instance, hashes).finally(end);
  }

  if (signal.aborted) {
    throw new CommandLineError(
      'Interrupted. The old passwords remain valid until you run redis-native move passwords --finish again.'
    );
  }
}

module.exports = { withoutOldPasswords };
