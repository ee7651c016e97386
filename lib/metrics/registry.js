'use strict';

/**
 * The clients of this thread. Weak references, so that unused clients are garbage-collected.
 * @type {Map<number, WeakRef<import('../client/redis').Redis>>}
 */
const clients = new Map();
const collected = new FinalizationRegistry((/** @type {number} */ number) => clients.delete(number));
let clientCount = 0;

/** @param {import('../client/redis').Redis} client @returns {number} its number in this thread */
function register(client) {
  clients.set(++clientCount, new WeakRef(client));
  collected.register(client, clientCount);
  return clientCount;
}

/** @returns {import('../client/redis').Redis[]} those that have not ended */
const openClients = () =>
  [...clients.values()].flatMap((one) => one.deref() ?? []).filter(({ status }) => status !== 'end');

module.exports = { openClients, register };
