'use strict';

// SELECT, AUTH and CLIENT TRACKING change the state of a connection. The client restores that state after a
// reconnect.

const { BYTES, CHANGES_USER, IDEMPOTENT, SELECT, USER_TIMEOUT } = require('../../commands/delivery');
const { RedisError } = require('../../errors');
const { changeTracking } = require('../subscriptions/tracking');

/** @typedef {import('./routes').Handler} Handler */
/** @typedef {import('../../connection/encode').Argument} Argument */

const CLIENT_REPLY_ADVICE = 'this client needs a reply to every command';

/**
 * Runs SELECT. The addon repeats it after each reconnect, and new auxiliary connections use the database at
 * once.
 * @type {Handler}
 */
async function selectDatabase(core, { deadline }, _, args, flags) {
  const { database: before } = core.router;
  const chosen = Number(String(args[1]));
  const replied = core.router.changeState('select', args, flags | SELECT, deadline);
  if (!Number.isNaN(chosen)) core.router.setDatabase(chosen);

  try {
    const reply = await replied;
    if (chosen !== before) core.events.emit('select', chosen);
    return reply;
  } catch (error) {
    // The failed SELECT is undone, unless a later one has chosen another database.
    if (core.router.database === chosen) core.router.setDatabase(before);
    throw error;
  }
}

/**
 * Runs AUTH, for example with a renewed token. If the server accepts the credentials, later connections use
 * them.
 * @type {Handler}
 */
async function authenticate(core, { deadline }, _, args, flags) {
  const reply = await core.router.changeState(
    'auth',
    args,
    IDEMPOTENT | CHANGES_USER | (flags & (BYTES | USER_TIMEOUT)),
    deadline
  );

  const [username, password] = args.length > 2 ? args.slice(1, 3).map(asText) : [undefined, asText(args[1])];
  core.options.username = username;
  core.options.password = password;
  core.router.retireAuxiliary();
  return reply;
}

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
  unsupportedCommand,
  runClientCommand,
  selectDatabase
};
