'use strict';

const { once } = require('node:events');
const { afterEach, beforeEach } = require('node:test');
const { clientGroup, withServer } = require('./fixtures');

/**
 * Gives the tests of a suite one server, which is emptied before each test.
 * @param {(own: {server: any, options: object}) => void} take receives the server, as with `withServer`
 * @returns {(options?: object) => Promise<any>} creates a ready client, which is closed after its test
 */
function withConnectedClients(take) {
  const { create, disconnectAll } = clientGroup();
  let site;
  withServer((own) => {
    site = own;
    take(own);
  });
  beforeEach(() => site.server.cli('FLUSHALL'));
  afterEach(disconnectAll);

  return async (options) => {
    const client = create({ ...site.options, ...options });
    await once(client, 'ready');
    return client;
  };
}

module.exports = { withConnectedClients };
