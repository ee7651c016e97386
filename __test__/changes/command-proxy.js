'use strict';

// Proxies between `redis-native` and its servers, which let a test act at a chosen Redis command.

const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const tls = require('node:tls');
const { RespParser } = require('../../scripts/servers/resp-parser');

/**
 * Is called before a command is forwarded. The command and the later ones of its connection wait for the result.
 * @callback OnCommand
 * @param {string} command its words in lower case, separated by spaces
 * @param {import('../../scripts/servers/redis-server').RedisServer} server
 * @returns {unknown} 'request lost' and 'reply lost' reset the connection, and 'silence' drops published messages
 */

/** @param {OnCommand} onCommand */
function relay(client, server, onCommand) {
  const address = { host: server.host, port: server.port };
  const upstream = server.tls
    ? tls.connect({ ...address, ca: fs.readFileSync(server.tls.ca) })
    : net.connect(address);
  const parser = new RespParser();
  let forwarded = Promise.resolve();
  let fault;

  async function forward({ value, bytes }) {
    if (fault === 'request lost') return;
    const result = await onCommand(value.join(' ').toLowerCase(), server);
    if (['request lost', 'reply lost', 'silence'].includes(result)) fault = result;
    if (fault === 'request lost') client.destroy();
    else upstream.write(bytes);
  }

  client.on('data', (chunk) => {
    for (const command of parser.push(chunk)) forwarded = forwarded.then(() => forward(command));
  });
  upstream.on('data', (chunk) => {
    if (fault === 'reply lost') client.destroy();
    else if (fault !== 'silence' || !chunk.includes('pmessage')) client.write(chunk);
  });

  for (const socket of [client, upstream]) socket.setNoDelay().on('error', () => {});
  client.on('close', () => forwarded.then(() => upstream.end()));
  upstream.on('close', () => client.end());
}

/**
 * @param {import('node:test').TestContext} t
 * @param {import('../../scripts/servers/redis-server').RedisServer[]} servers
 * @param {OnCommand} onCommand
 * @returns {Promise<{JAMBONES_REDIS_NAT_MAP: string}>} the variable that leads a command through the proxies
 */
async function commandProxiesFor(t, servers, onCommand) {
  const routes = servers.map(async (server) => {
    const accept = (client) => relay(client, server, onCommand);
    const proxy = server.tls ? tls.createServer(server.connection.tls, accept) : net.createServer(accept);
    await once(proxy.listen(0, server.host), 'listening');
    t.after(() => proxy.close());
    return `${server.host}:${server.port}=${server.host}:${proxy.address().port}`;
  });
  return { JAMBONES_REDIS_NAT_MAP: (await Promise.all(routes)).join() };
}

module.exports = { commandProxiesFor };
