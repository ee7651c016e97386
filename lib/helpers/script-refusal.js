'use strict';

// Decides whether plain commands may replace a script that has failed. They may only if the script is known not to
// have run, because a proxy that loses its server also replies with an error.

const { coreOf } = require('../client/handle');

/** @import { Client } from './types' */

/** Redis' own refusals of a script, of its keys or of one of its commands. They may name any user or key. */
const REFUSAL =
  /\b(?:NOPERM|ACL|CROSSSLOT)\b|^ERR unknown command|user executing the script|command called from/;
/** Redis' refusals of every script: the ACL denies EVAL, or the command is renamed. */
const REFUSAL_OF_EVAL = /^(?:NOPERM .* run the|ERR unknown command) ['`]eval['`]/i;
/** A plain command would get these errors too, because they concern the data or the state of the server. */
const OTHER_ERRORS = [
  /\bWRONGTYPE\b|not an integer|overflow|invalid expire/,
  /\b(?:BUSY|CLUSTERDOWN|LOADING|MASTERDOWN|MISCONF|NOAUTH|NOREPLICAS|OOM|READONLY|TRYAGAIN)\b/
];
/** A proxy reports the loss of its server in such words, unless the error is about scripts. */
const LOST_SERVER = /^(?!.*(?:script|eval|lua|command)).*\b(?:connection|upstream|timed out|timeout)\b/i;
/** The server has stopped the script, which the helpers' scripts allow only before their write. */
const LUA_ERROR = /\buser_script\b/;

/** Stands for all scripts in the set of the refused ones. */
const EVERY_SCRIPT = '*';

/**
 * The scripts that the server of each client has refused.
 * @type {WeakMap<object, Set<string>>}
 */
const refusedByCore = new WeakMap();

/**
 * @param {Client} client
 * @param {string} script
 */
function isKnownRefused(client, script) {
  const refused = refusedByCore.get(coreOf(client));
  return refused !== undefined && (refused.has(script) || refused.has(EVERY_SCRIPT));
}

/**
 * @param {Client} client
 * @param {string} script
 */
function rememberRefused(client, script) {
  const core = coreOf(client);
  refusedByCore.set(core, (refusedByCore.get(core) ?? new Set()).add(script));
}

/** @param {any} error */
const mayBeRefusal = (error) =>
  error?.name === 'ReplyError' &&
  (REFUSAL.test(error.message) || !OTHER_ERRORS.some((pattern) => pattern.test(error.message)));

/**
 * @param {Client} client
 * @param {any} error of a script
 * @returns {boolean} true if Redis itself has refused the script, which therefore has not run
 */
function isRedisRefusal(client, error) {
  if (!mayBeRefusal(error)) return false;
  if (REFUSAL_OF_EVAL.test(error.message)) rememberRefused(client, EVERY_SCRIPT);
  return REFUSAL.test(error.message) || LUA_ERROR.test(error.message);
}

/**
 * Proxies and managed services each refuse a script in their own words. So an unknown error counts as a refusal if a
 * script without an effect fails too, both before and after a plain command has reached the server.
 * @param {Client} client
 * @param {any} error of a script
 * @param {unknown} key of that script
 * @param {() => Promise<unknown>} probe sends a script without an effect
 * @returns {Promise<boolean>}
 */
async function isProxyRefusal(client, error, key, probe) {
  if (!mayBeRefusal(error) || LOST_SERVER.test(error.message)) return false;
  if (!mayBeRefusal(await errorOf(probe))) return false;

  const plainError = await errorOf(() => client.exists(key));
  const hasReachedServer = plainError === undefined || plainError.code === 'NOPERM';
  return hasReachedServer && mayBeRefusal(await errorOf(probe));
}

/**
 * @param {() => Promise<unknown>} send
 * @returns {Promise<any>} undefined if the command succeeds
 */
async function errorOf(send) {
  try {
    await send();
  } catch (error) {
    return error;
  }
}

/**
 * Sends the plain commands after a refusal. If the server rejects them too, the cause is the write itself, and later
 * calls still use the script.
 * @param {() => Promise<unknown>} plain
 * @param {() => void} onAccepted
 */
async function runPlainInstead(plain, onAccepted) {
  try {
    const reply = await plain();
    onAccepted();
    return reply;
  } catch (/** @type {any} */ error) {
    if (error?.executed === 'yes') onAccepted();
    throw error;
  }
}

/**
 * Sends a script that has no record, or its plain commands if the server refuses it.
 * @param {Client} client
 * @param {{script: string, keys: unknown[], args: unknown[], plain: () => Promise<unknown>}} write
 * @returns {Promise<unknown>}
 */
async function scriptOrPlain(client, { script, keys, args, plain }) {
  if (isKnownRefused(client, script)) return plain();
  try {
    return await client.eval(script, keys.length, ...keys, args);
  } catch (error) {
    const probe = () => client.eval('return 0', keys.length, ...keys);
    if (!isRedisRefusal(client, error) && !(await isProxyRefusal(client, error, keys[0], probe))) throw error;
    return runPlainInstead(plain, () => rememberRefused(client, script));
  }
}

module.exports = {
  isKnownRefused,
  isProxyRefusal,
  isRedisRefusal,
  mayBeRefusal,
  runPlainInstead,
  scriptOrPlain
};
