'use strict';

/** @import { Client, Context } from '../types' */

/**
 * Creates a helper that logs errors and resolves to `fallback` instead of rejecting.
 *
 * Callers rely on the difference between null (Redis has no such value) and undefined (an error): api-server
 * refuses a token on null and accepts it on undefined, so that an outage logs nobody out.
 * @template {any[]} A
 * @template R
 * @template [F=undefined]
 * @param {(context: Context, ...args: A) => Promise<R>} work
 * @param {(...args: A) => string} describe names the operation and the key, never a value
 * @param {F} [fallback]
 * @returns {(context: Context, ...args: A) => Promise<R | F>}
 */
function catchAndLog(work, describe, fallback) {
  return async (context, ...args) => {
    try {
      return await work(context, ...args);
    } catch (err) {
      context.logger.error(err, describe(...args));
      return /** @type {F} */ (fallback);
    }
  };
}

/**
 * @param {any} error
 * @returns {unknown} the reply to a command that has failed after its successful execution
 */
const executedReply = (error) => (error?.reply instanceof Error ? undefined : error?.reply);

/**
 * Like `catchAndLog`, for a helper that pops or counts. If the command fails after its execution, for example
 * with `waitReplicas`, the helper logs that and still returns the result. Serving a caller twice is better than
 * dropping the call, and the apps cannot handle a counter that is undefined.
 * @template {any[]} A
 * @template R
 * @param {(context: Context, ...args: A) => Promise<any>} write
 * @param {(reply: any, client: Client) => R} toResult
 * @param {(...args: A) => string} describe
 * @returns {(context: Context, ...args: A) => Promise<R | undefined>}
 */
function returnIfExecuted(write, toResult, describe) {
  return async (context, ...args) => {
    try {
      return toResult(await write(context, ...args), context.client);
    } catch (/** @type {any} */ err) {
      context.logger.error(err, describe(...args));
      const reply = executedReply(err);
      return reply === undefined ? undefined : toResult(reply, context.client);
    }
  };
}

module.exports = { catchAndLog, executedReply, returnIfExecuted };
