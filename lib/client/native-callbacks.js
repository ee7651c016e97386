'use strict';

// What the native half asks the application for: passwords, and where an announced address leads.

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
 * @typedef {{last?: string, error?: string, next?: Promise<string | undefined>}} Answer last result of a password function,
 * and a call in progress
 */

/** For each client. @type {WeakMap<Core, Map<Names, Answer>>} */
const answers = new WeakMap();

/**
 * Calls a password function, once for connections that ask at the same time. If it fails, the last password
 * stays in use, because it may still be valid.
 * @param {Core} core
 * @param {Names} names
 * @param {boolean} [isPoll] a poll does not repeat the error of the previous call
 */
function currentPassword(core, names, isPoll = false) {
  const known = answers.get(core) ?? new Map();
  answers.set(core, known);
  const answer = /** @type {Answer} */ (known.get(names) ?? {});
  known.set(names, answer);
  if (answer.next) return answer.next;
  const next = callPasswordFunction(core.options, names)
    .then((password) => {
      answer.last = password;
      answer.error = undefined;
    })
    .catch((error) => {
      if (!isPoll || answer.error !== error.message) core.emitError(error);
      answer.error = error.message;
    })
    .then(() => {
      forget();
      return answer.last;
    });
  const forget = () => {
    clearTimeout(timer);
    if (answer.next === next) answer.next = undefined;
  };
  // By then the connection that asked has given up, and the next one calls again.
  const timer = setTimeout(forget, core.options.connectTimeout || DEFAULTS.connectTimeout);
  timer.unref();
  answer.next = next;
  return next;
}

/** @param {Options} options @param {Names} names */
async function callPasswordFunction(options, names) {
  const { [names.password]: password } = options;
  try {
    // A plain password may have been assigned meanwhile.
    return text(names.password, (typeof password === 'function' ? await password() : password) ?? undefined);
  } catch (error) {
    if (error instanceof ConfigurationError) throw error;
    const { message } = /** @type {Error} */ (error);
    const told = new RedisError(
      `option ${names.password}: the password function failed: ${message}`,
      'ERR_REDIS_AUTH'
    );
    throw Object.assign(told, { cause: error });
  }
}

/**
 * @param {Core} core
 * @param {import('../types').NoticeOf<'login' | 'translate'>} question
 * @param {import('../connection/connection').Connection} [connection] that asks
 */
async function handleNativeRequest(core, question, connection = core.connection) {
  const { native } = connection;
  if (question.kind === 'translate') return native.translate(question.node, mapAddress(core, question.node));
  const names = question.sentinels ? SENTINEL : NODE;
  const password = await currentPassword(core, names);
  native.setLogin(names === SENTINEL, loginAs(core.options, names, password));
  watchPassword(core, connection, names, password, currentPassword);
}

/**
 * The result of the application's `natMap` function, or the announced address if that is no address.
 * @param {Core} core
 * @param {import('../..').Address} announced
 */
function mapAddress(core, announced) {
  const { options } = core;
  // The native half looks up addresses in an object by itself.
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
 * The options have a new login.
 * @param {Core} core
 * @param {Names} names
 */
function updateCredentials(core, names) {
  answers.get(core)?.delete(names);
  const login = loginOf(core.options, names);
  for (const { native } of core.connections) native.setLogin(names === SENTINEL, login);
}

module.exports = { handleNativeRequest, updateCredentials };
