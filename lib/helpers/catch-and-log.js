'use strict';

/**
 * Creates a helper that logs errors and resolves to `fallback` instead of rejecting.
 *
 * Callers rely on the difference between null (Redis has no such value) and undefined (an error): api-server
 * refuses a token on null and accepts it on undefined, so that an outage logs nobody out.
 * @template {any[]} A
 * @template R
 * @template [F=undefined]
 * @param {(client: import('./types').Client, logger: import('./types').Logger, ...args: A) => Promise<R>}
 *   work
 * @param {(...args: A) => string} describe names the operation and the key, never a value
 * @param {F} [fallback]
 * @returns {(client: import('./types').Client, logger: import('./types').Logger, ...args: A) => Promise<R |
 *   F>}
 */
function catchAndLog(work, describe, fallback) {
  return async (client, logger, ...args) => {
    try {
      return await work(client, logger, ...args);
    } catch (err) {
      logger.error(err, describe(...args));
      return /** @type {F} */ (fallback);
    }
  };
}

/**
 * Like `catchAndLog`, for a helper that pops. If the command fails after its execution, for example with
 * `waitReplicas`, the helper still returns the item: serving a caller twice is better than dropping the call.
 * @template R
 * @param {(client: import('./types').Client, name: string) => Promise<any>} pop
 * @param {(reply: any) => R} toItem
 * @param {(name: string) => string} describe
 */
const popAndLog = (pop, toItem, describe) =>
  catchAndLog(async (client, logger, /** @type {string} */ name) => {
    try {
      return toItem(await pop(client, name));
    } catch (/** @type {any} */ err) {
      if (err?.reply === undefined) throw err;
      logger.error(err, describe(name));
      return toItem(err.reply);
    }
  }, describe);

module.exports = { catchAndLog, popAndLog };
