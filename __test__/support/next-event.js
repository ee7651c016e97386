'use strict';

const { once } = require('node:events');

/**
 * Works like `once` from `node:events`, but does not reject on an `error` event.
 * @param {import('node:events').EventEmitter} emitter
 * @param {string} event
 * @returns {Promise<any>} the first argument of the event
 */
const nextEvent = (emitter, event) => new Promise((resolve) => emitter.once(event, resolve));

/**
 * Waits for an event whose first argument is `wanted`, and returns that argument.
 * @param {any} client
 * @param {string} event
 * @param {(detail: any) => boolean} wanted
 * @param {number} [limit] ms
 */
async function eventually(client, event, wanted, limit = 10_000) {
  const signal = AbortSignal.timeout(limit);
  for (;;) {
    const [detail] = await once(client, event, { signal });
    if (wanted(detail)) return detail;
  }
}

module.exports = { eventually, nextEvent };
