'use strict';

const { isIP } = require('node:net');
const { splitAddress } = require('../../lib/options/environment/address');
const { isLoopback, toText } = require('../shared/address');
const { CommandLineError } = require('../terminal/command-line-error');
const { TLS_ABOVE } = require('../facts/migration-progress');

/** @typedef {import('../shared/types').Address} Address */
/** @typedef {import('../deployment/folder').Server} Server */

const DEFAULT_PORT = 6379;
const SENTINEL_PORT_OFFSET = 20_000;
/** Strict, because a host name becomes part of file names, scripts and certificates. */
const HOST_NAME = /^(?![\d.]+$)[a-z\d](?:[a-z\d.-]{0,251}[a-z\d])?$/;

/**
 * @param {string} typed
 * @returns {{host: string, port?: number}}
 */
function addressOf(typed) {
  const { host = '', port } = splitAddress(typed.toLowerCase()) ?? {};
  const isHost = isIP(host) ? !/^[0.:]+$|%/.test(host) : HOST_NAME.test(host);
  if (!isHost || (port !== undefined && !(/^[1-9]\d*$/.test(port) && Number(port) <= 65_535))) {
    throw new CommandLineError(`"${typed}" is not a server address: expected HOST or HOST:PORT`);
  }
  return { host, port: port === undefined ? undefined : Number(port) };
}

/**
 * @param {string} typed
 * @returns {Address}
 */
function oldAddressOf(typed) {
  const { host, port = DEFAULT_PORT } = addressOf(typed);
  return { host, port };
}

/**
 * @param {Server} server
 * @param {Address} [old]
 * @returns {number[]} all ports that it listens on
 */
const portsOf = ({ port, sentinelPort }, old) =>
  old ? [port, sentinelPort, port + TLS_ABOVE, sentinelPort + TLS_ABOVE] : [port, sentinelPort];

/**
 * @param {Server[]} servers
 * @param {Address} [old]
 */
function check(servers, old) {
  const all = servers.flatMap((server) => portsOf(server, old).map((port) => ({ host: server.host, port })));
  if (old) all.push(old);

  const high = all.find(({ port }) => port > 65_535);
  if (high) throw new CommandLineError(`A Sentinel would listen on ${toText(high)}: choose a lower port.`);

  const twice = all.map(toText).find((text, i, texts) => texts.indexOf(text) !== i);
  if (twice) throw new CommandLineError(`${twice} would be used twice: name another server or port.`);

  const local = all.find(({ host }) => isLoopback(host));
  if (local && !all.every(({ host }) => isLoopback(host))) {
    throw new CommandLineError(
      `The other servers cannot reach ${local.host}: give ${local === old ? '--from with ' : ''}its address in the network.`
    );
  }
}

/**
 * @param {string[]} typed
 * @param {Address} [old] the Redis to migrate from
 * @returns {Server[]}
 */
function serversOf(typed, old) {
  const addresses = typed.map(addressOf);
  // The old Redis may run on one of the servers, possibly under another name.
  const defaultPort = old?.port === DEFAULT_PORT ? DEFAULT_PORT + 1 : DEFAULT_PORT;
  const servers = addresses.map(({ host, port }) => ({
    host,
    port: port ?? defaultPort,
    sentinelPort: (port ?? DEFAULT_PORT) + SENTINEL_PORT_OFFSET,
    folder:
      addresses.filter((other) => other.host === host).length > 1 ? `${host}-${port ?? defaultPort}` : host
  }));
  check(servers, old);
  return servers;
}

module.exports = { addressOf, oldAddressOf, portsOf, serversOf };
