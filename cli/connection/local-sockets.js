'use strict';

// Finds out from this machine's TCP connections what no server can report.

const dgram = require('node:dgram');
const dns = require('node:dns/promises');
const { once } = require('node:events');
const { SocketAddress, isIPv6 } = require('node:net');
const os = require('node:os');
const path = require('node:path');
const { commandNameOf, openFilesOf, processIds, readProc, readProcLink } = require('../shared/processes');

/** @typedef {import('../shared/types').Address} Address */
/** @typedef {{local: Address, remote: Address, socket: string}} Connection */

const ESTABLISHED = '01';

/**
 * @param {string} text an address in the format of /proc/net/tcp, such as `0100007F:18EB`
 * @returns {Address}
 */
function fromHex(text) {
  const [hex, port] = text.split(':');
  const bytes = Buffer.from(hex.replace(/^0{16}FFFF0000/, ''), 'hex').swap32();
  const address = bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:');
  const host = bytes.length === 4 ? bytes.join('.') : new SocketAddress({ address, family: 'ipv6' }).address;
  return { host, port: Number.parseInt(port, 16) };
}

/**
 * @param {string} pid
 * @returns {Connection[]} the established TCP connections in the network namespace of that process
 */
const connectionTable = (pid) =>
  `${readProc(`${pid}/net/tcp`)}${readProc(`${pid}/net/tcp6`)}`
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter((row) => row[3] === ESTABLISHED)
    .map((row) => ({ local: fromHex(row[1]), remote: fromHex(row[2]), socket: `socket:[${row[9]}]` }));

/**
 * @param {string} pid
 * @returns {Connection[]}
 */
function connectionsOfProcess(pid) {
  const open = new Set(openFilesOf(pid));
  return connectionTable(pid).filter(({ socket }) => open.has(socket));
}

/** @returns {(Connection & {pid?: string})[]} `pid` is undefined for the sockets of other users */
function allConnections() {
  const owners = new Map(processIds().flatMap((pid) => openFilesOf(pid).map((file) => [file, pid])));
  return connectionTable('self').map((connection) => ({ ...connection, pid: owners.get(connection.socket) }));
}

/**
 * @param {string} host
 * @returns {Promise<string[]>} its IP addresses
 */
const addressesOf = async (host) =>
  (await dns.lookup(host, { all: true }).catch(() => [])).map(({ address }) => address);

/**
 * @param {Address} server
 * @returns {Promise<(address: Address) => boolean>} tests whether an IP address and port belong to that server
 */
async function addressMatcher(server) {
  const hosts = await addressesOf(server.host);
  return ({ host, port }) => port === server.port && hosts.includes(host);
}

/**
 * Describes a process without its command line, which may contain a password.
 * @param {string} [pid]
 */
function describeProcess(pid) {
  if (!pid) return 'other users of this machine';
  const folder = path.basename(readProcLink(`${pid}/cwd`));
  return `process ${pid} (${commandNameOf(pid)}${folder && ` in ${folder}`})`;
}

/**
 * @param {Address} server
 * @returns {Promise<string[]>} for each connection to the server, the local process or, if the server runs on this
 *   machine, the remote host
 */
async function connectionOwners(server) {
  const isServer = await addressMatcher(server);
  const all = allConnections();
  const outgoing = all.filter(({ remote }) => isServer(remote));
  const own = new Set(outgoing.map(({ local }) => local.host));
  const incoming = all.filter(({ local, remote }) => isServer(local) && !own.has(remote.host));
  return [...outgoing.map(({ pid }) => describeProcess(pid)), ...incoming.map(({ remote }) => remote.host)];
}

/** @param {number} port */
const isUsualRedisPort = (port) => port >= 6379 && port < 6390;

/**
 * Apps are also connected to MySQL and drachtio, which doctor must not contact. A server therefore counts as Redis
 * only if it has a usual port, or is a local process with the name of Redis.
 * @param {string} sentinels the value of JAMBONES_REDIS_SENTINELS
 * @param {string} [app] the id of a process that is known to be an app
 * @returns {Address[]} the servers that running apps with these Sentinels are connected to
 */
function nodesInUse(sentinels, app) {
  const all = allConnections();
  const pids = [...new Set(all.flatMap(({ pid }) => pid ?? []))];

  // In cluster mode, pm2 passes the variables as JSON, so both forms are searched for.
  const forms = [`JAMBONES_REDIS_SENTINELS=${sentinels}\0`, `"JAMBONES_REDIS_SENTINELS":"${sentinels}"`];
  const apps = pids.filter(
    (pid) => pid === app || forms.some((form) => readProc(`${pid}/environ`).includes(form))
  );

  const servers = pids.filter((pid) => /^(?:redis|valkey)-server/.test(commandNameOf(pid)));
  const localServers = all.filter(({ pid = '' }) => servers.includes(pid)).map(({ local }) => local);
  const isRedis = (/** @type {Address} */ { host, port }) =>
    isUsualRedisPort(port) || localServers.some((one) => one.host === host && one.port === port);

  return all
    .filter(({ pid = '', remote }) => apps.includes(pid) && isRedis(remote))
    .map(({ remote }) => remote);
}

/**
 * @param {Address} server
 * @returns {Promise<string>} the name of this machine, with the source address of its packets to that server
 */
async function sourceAddressFor({ host, port }) {
  // Connecting a UDP socket selects the route without sending a packet.
  const socket = dgram.createSocket(isIPv6(host) ? 'udp6' : 'udp4');
  try {
    socket.connect(port, host);
    await once(socket, 'connect');
    return `${socket.address().address} (${os.hostname()})`;
  } catch {
    return os.hostname();
  } finally {
    socket.close();
  }
}

module.exports = {
  addressMatcher,
  addressesOf,
  connectionOwners,
  connectionsOfProcess,
  describeProcess,
  isUsualRedisPort,
  nodesInUse,
  sourceAddressFor
};
