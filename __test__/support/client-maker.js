'use strict';

const { Redis } = require('../..');

/** Creates clients that are closed together and that ignore `error` events unless a test listens. */
function clientMaker() {
  const clients = [];
  const keep = (client) => {
    clients.push(client);
    return client;
  };
  return {
    /** Registers a client that was created elsewhere. */
    keep,
    create(...args) {
      return keep(new Redis(...args).on('error', () => {}));
    },
    disconnectAll() {
      for (const client of clients.splice(0)) client.disconnect();
    }
  };
}

module.exports = { clientMaker };
