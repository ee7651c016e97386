'use strict';

/**
 * The references to this thread's clients are weak, so that unused clients can be garbage-collected.
 * @type {Map<number, WeakRef<import('../client/redis').Redis>>}
 */
const clients = new Map();
const collected = new FinalizationRegistry((/** @type {number} */ number) => clients.delete(number));
let clientCount = 0;

/**
 * @param {import('../client/redis').Redis} client
 * @returns {number} the client's number in this thread
 */
function register(client) {
  clients.set(++clientCount, new WeakRef(client));
  collected.register(client, clientCount);
  return clientCount;
}

/** @returns {import('../client/redis').Redis[]} the clients that have not ended */
const openClients = () =>
  [...clients.values()].flatMap((one) => one.deref() ?? []).filter(({ status }) => status !== 'end');

module.exports = { openClients, register };
