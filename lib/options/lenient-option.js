'use strict';

const { escapeControlChars } = require('../escape-control-chars');
const { ConfigurationError } = require('./configuration-error');

/** Warnings that were already given. @type {Set<string>} */
const emitted = new Set();

/**
 * A warning of the process, which Node.js prints.
 * @param {string} message
 * @param {string} code
 */
function warnOnce(message, code) {
  if (emitted.has(message)) return;
  emitted.add(message);
  process.emitWarning(escapeControlChars(message), { type: 'RedisOptionWarning', code });
}

/**
 * Reads a value, and ignores invalid ones with a warning, because an app that works with ioredis must start
 * here, too. Values from variables are for this client only, so a mistake there stops the app.
 * @template T
 * @param {any} options
 * @param {string} option
 * @param {(option: string, value: any) => T} read throws for an invalid value
 * @returns {T | undefined}
 */
function readOrIgnore(options, option, read) {
  if (options[option] === undefined) return undefined;
  try {
    return read(option, options[option]);
  } catch (error) {
    if (options.origins || !(error instanceof ConfigurationError)) throw error;
    warnOnce(`${error.message}; it has no effect`, 'REDIS_OPTION_IGNORED');
    return undefined;
  }
}

module.exports = { readOrIgnore, warnOnce };
