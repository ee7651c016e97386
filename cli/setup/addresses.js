'use strict';

const { isIP } = require('node:net');
const { splitAddress } = require('../../lib/options/environment/address');
const { isLoopback, toText } = require('../shared/address');
const { CommandLineError } = require('../shared/command-line-error');
const { TLS_ABOVE } = require('../shared/migration');

/** @typedef {import('../shared/types').Address} Address */
/** @typedef {Address & {sentinelPort: number, folder: string}} Server `port`: of its data node */

const PORT = 6379;
const SENTINEL_ABOVE = 20_000;
/** It becomes part of file names, scripts and certificates. */
const NAME = /^(?![\d.]+$)[a-z\d](?:[a-z\d.-]{0,251}[a-z\d])?$/;

/** @param {string} typed @returns {{host: string, port?: number}} */
function addressOf(typed) {
  const { host = '', port } = splitAddress(typed.toLowerCase()) ?? {};
  const isHost = isIP(host) ? !/^[0.:]+$|%/.test(host) : NAME.test(host);
  if (!isHost || (port !== undefined && !(/^[1-9]\d*$/.test(port) && Number(port) <= 65_535))) {
    throw new CommandLineError(`"${typed}" is no address of a server: expected HOST or HOST:PORT`);
  }
  return { host, port: port === undefined ? undefined : Number(port) };
}

/** @param {string} typed @returns {Address} */
function oldAddressOf(typed) {
  const { host, port = PORT } = addressOf(typed);
  return { host, port };
}

/** @param {Server} server @param {Address} [old] @returns {number[]} all that it listens on */
const portsOf = ({ port, sentinelPort }, old) =>
  old ? [port, sentinelPort, port + TLS_ABOVE, sentinelPort + TLS_ABOVE] : [port, sentinelPort];

/** @param {Server[]} servers @param {Address} [old] */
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

/** @param {string[]} typed @param {Address} [old] the Redis in use @returns {Server[]} */
function serversOf(typed, old) {
  const addresses = typed.map(addressOf);
  // The Redis in use may run on one of the servers, also under another name.
  const usual = old?.port === PORT ? PORT + 1 : PORT;
  const servers = addresses.map(({ host, port }) => ({
    host,
    port: port ?? usual,
    sentinelPort: (port ?? PORT) + SENTINEL_ABOVE,
    folder: addresses.filter((other) => other.host === host).length > 1 ? `${host}-${port ?? usual}` : host
  }));
  check(servers, old);
  return servers;
}

module.exports = { oldAddressOf, portsOf, serversOf };
