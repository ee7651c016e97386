'use strict';

/**
 * The clients of this thread. Weak references, so that unused clients are garbage-collected.
 * @type {Map<number, WeakRef<import('../client/redis').Redis>>}
 */
const clients = new Map();
let made = 0;

/** @param {import('../client/redis').Redis} client @returns {number} its number in this thread */
function register(client) {
  clients.set(++made, new WeakRef(client));
  return made;
}

/** @returns {import('../client/redis').Redis[]} those that have not ended */
function openClients() {
  const found = [];
  for (const [number, reference] of clients) {
    const client = reference.deref();
    if (client === undefined) clients.delete(number);
    else if (client.status !== 'end') found.push(client);
  }
  return found;
}

module.exports = { openClients, register };
