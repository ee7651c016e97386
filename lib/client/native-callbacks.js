'use strict';

// Handles requests from the addon that need application code: password functions and a `natMap` function.

const { clearTimeout, setTimeout } = require('../clock');
const { NODE, SENTINEL, loginAs, loginOf, text } = require('../connection/native/login');
const { RedisError } = require('../errors');
const { DEFAULTS } = require('../options');
const { ConfigurationError } = require('../options/configuration-error');
const { watchPassword } = require('./reauthenticate');

/** @typedef {import('./core').Core} Core */
/** @typedef {import('../types').Options} Options */
/** @typedef {import('../connection/native/login').Names} Names */
/**
 * @typedef {{last?: string, error?: string, next?: Promise<string | undefined>}} PasswordState the last result or
 *   error of a password function, and the call that is in progress
 */

/** @type {WeakMap<Core, Map<Names, PasswordState>>} */
const passwordStates = new WeakMap();

/**
 * Calls a password function, only once for connections that ask at the same time. If it fails, the last
 * password stays in use, because it may still be valid.
 * @param {Core} core
 * @param {Names} names
 * @param {boolean} [isPoll] a poll does not repeat the error of the previous call
 */
function currentPassword(core, names, isPoll = false) {
  const states = passwordStates.get(core) ?? new Map();
  passwordStates.set(core, states);
  const state = /** @type {PasswordState} */ (states.get(names) ?? {});
  states.set(names, state);
  if (state.next) return state.next;
  const next = callPasswordFunction(core.options, names)
    .then((password) => {
      state.last = password;
      state.error = undefined;
    })
    .catch((error) => {
      if (!isPoll || state.error !== error.message) core.emitError(error);
      state.error = error.message;
    })
    .then(() => {
      forget();
      return state.last;
    });
  const forget = () => {
    clearTimeout(timer);
    if (state.next === next) state.next = undefined;
  };
  // After `connectTimeout`, the connection that asked has given up, and the next one calls the function
  // again.
  const timer = setTimeout(forget, core.options.connectTimeout || DEFAULTS.connectTimeout);
  timer.unref();
  state.next = next;
  return next;
}

/**
 * @param {Options} options
 * @param {Names} names
 */
async function callPasswordFunction(options, names) {
  const { [names.password]: password } = options;
  try {
    // A plain password may have been assigned in the meantime.
    return text(names.password, (typeof password === 'function' ? await password() : password) ?? undefined);
  } catch (error) {
    if (error instanceof ConfigurationError) throw error;
    const { message } = /** @type {Error} */ (error);
    const failure = new RedisError(
      `option ${names.password}: the password function failed: ${message}`,
      'ERR_REDIS_AUTH'
    );
    throw Object.assign(failure, { cause: error });
  }
}

/**
 * @param {Core} core
 * @param {import('../types').NoticeOf<'login' | 'translate'>} request
 * @param {import('../connection/connection').Connection} [connection] the connection that has asked
 */
async function handleNativeRequest(core, request, connection = core.connection) {
  const { native } = connection;
  if (request.kind === 'translate') return native.translate(request.node, mapAddress(core, request.node));
  const names = request.sentinels ? SENTINEL : NODE;
  const password = await currentPassword(core, names);
  native.setLogin(names === SENTINEL, loginAs(core.options, names, password));
  watchPassword(core, connection, names, password, currentPassword);
}

/**
 * Returns the result of the application's `natMap` function, or the announced address if that result is
 * invalid.
 * @param {Core} core
 * @param {import('../..').Address} announced
 */
function mapAddress(core, announced) {
  const { options } = core;
  // The addon applies a `natMap` object by itself.
  if (typeof options.natMap !== 'function') return announced;
  try {
    const found = options.natMap(`${announced.host}:${announced.port}`);
    return found?.host ? { host: String(found.host), port: Number(found.port) } : announced;
  } catch (error) {
    core.emitError(error);
    return announced;
  }
}

/**
 * Passes newly assigned credentials to all connections.
 * @param {Core} core
 * @param {Names} names
 */
function updateCredentials(core, names) {
  passwordStates.get(core)?.delete(names);
  const login = loginOf(core.options, names);
  for (const { native } of core.connections) native.setLogin(names === SENTINEL, login);
}

module.exports = { handleNativeRequest, updateCredentials };
