'use strict';

const { after, before } = require('node:test');
const { Redis } = require('../..');
const { startRedis } = require('../../scripts/servers/redis-server');

/**
 * Starts one Redis for the tests of the calling suite.
 * @param {(own: {server: any, options: {host: string, port: number}}) => any} take receives the server before
 *   the first test
 */
function withServer(take) {
  let server;
  before(async () => {
    server = await startRedis();
    await take({ server, options: { host: server.host, port: server.port } });
  });
  after(() => server.stop());
}

/**
 * Works like `withServer`, and also creates a client.
 * @param {(own: {server: any, client: any}) => any} take
 */
function withClient(take) {
  let client;
  after(() => client.disconnect());
  withServer(({ server, options }) => {
    client = new Redis(options);
    return take({ server, client });
  });
}

module.exports = { withClient, withServer };
