'use strict';

// SELECT, AUTH and CLIENT TRACKING change the state of a connection. The client restores that state after a
// reconnect.

const { BYTES, CHANGES_USER, IDEMPOTENT, SELECT, USER_TIMEOUT } = require('../../commands/delivery');
const { RedisError } = require('../../errors');
const { CODES_THAT_END_ONLY_THE_WAIT } = require('../../connection/replies/failures');
const { ConnectionSetting } = require('../handshake/connection-setting');
const { changeTracking } = require('../subscriptions/tracking');

/** @import { Core } from '../core' */
/** @typedef {import('./routes').Handler} Handler */
/** @typedef {import('../../connection/encode').Argument} Argument */

const CLIENT_REPLY_ADVICE = 'this client needs a reply to every command';

/**
 * The addon selects the confirmed database after each reconnect. New auxiliary connections use the wanted one at once.
 * @param {Core} core
 * @returns {ConnectionSetting<number>}
 */
const createDatabaseSetting = (core) =>
  new ConnectionSetting(core, {
    name: 'select',
    flags: SELECT,
    isRestoredByAddon: true,
    staysQueuedAfter: CODES_THAT_END_ONLY_THE_WAIT,
    argumentsOf: (database) => [String(database)],
    current: () => core.router.database,
    onWanted: (database) => core.router.setDatabase(database),
    onConfirmed(database, before) {
      if (database !== before) core.events.emit('select', database);
    }
  });

/**
 * Later connections use the credentials of AUTH only once the server has accepted them.
 * @param {Core} core
 * @returns {ConnectionSetting<string[]>} its value is the arguments of AUTH
 */
const createLoginSetting = (core) =>
  new ConnectionSetting(core, {
    name: 'auth',
    flags: CHANGES_USER,
    isRestoredByAddon: false,
    staysQueuedAfter: [],
    argumentsOf: (login) => login,
    current: () => /** @type {string[]} */ ([]),
    onConfirmed(login) {
      core.options.username = login.at(-2);
      core.options.password = login.at(-1);
      core.router.retireAuxiliary();
    }
  });

/** @type {Handler} */
function selectDatabase(core, { deadline }, _, args, flags) {
  // The server rejects anything but one number.
  if (args.length !== 2 || !/^\d+$/.test(asText(args[1])))
    return core.router.changeState('select', args, flags | SELECT, deadline);
  return core.database.change(Number(asText(args[1])), args, flags, deadline);
}

/** @type {Handler} */
const authenticate = (core, { deadline }, _, args, flags) =>
  core.login.change(args.slice(1).map(asText), args, IDEMPOTENT | (flags & (BYTES | USER_TIMEOUT)), deadline);

/** @param {Argument} arg */
const asText = (arg) => (typeof arg === 'string' ? arg : Buffer.from(arg).toString());

/** @type {Handler} */
function runClientCommand(core, { deadline }, _, args, flags) {
  const subcommand = String(args[1]).toLowerCase();
  if (subcommand === 'reply')
    return core.reportUnhandled(Promise.reject(unsupportedCommand('CLIENT REPLY', CLIENT_REPLY_ADVICE)));
  if (subcommand !== 'tracking') return core.sink.request('client', args, flags, deadline);
  return changeTracking(core, args, () => core.router.changeState('client', args, flags, deadline));
}

/**
 * @param {string} command
 * @param {string} advice
 */
const unsupportedCommand = (command, advice) =>
  new RedisError(
    `${command} would break the connection that all commands of this client share: ${advice}`,
    'ERR_REDIS_NOT_SUPPORTED'
  );

module.exports = {
  CLIENT_REPLY_ADVICE,
  authenticate,
  createDatabaseSetting,
  createLoginSetting,
  unsupportedCommand,
  runClientCommand,
  selectDatabase
};
