'use strict';

// What this machine knows when no server can be asked. Processes and connections are read from Linux's /proc: on
// other systems there are none, and without root only the user's own processes.

const dgram = require('node:dgram');
const dns = require('node:dns/promises');
const { once } = require('node:events');
const fs = require('node:fs');
const { SocketAddress, isIPv6 } = require('node:net');
const os = require('node:os');
const path = require('node:path');

/** @typedef {import('./types').Address} Address */

/**
 * @template T
 * @param {() => T} read
 * @returns {T | undefined} undefined if it is gone, or somebody else's
 */
function ifReadable(read) {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** @param {string} file */
const readProc = (file) => ifReadable(() => fs.readFileSync(`/proc/${file}`, 'utf8')) ?? '';

/** @param {string} folder */
const numbersIn = (folder) =>
  (ifReadable(() => fs.readdirSync(`/proc/${folder}`)) ?? []).filter((name) => /^\d+$/.test(name));

/**
 * @param {string} text `0100007F:18EB`
 * @returns {Address}
 */
function fromHex(text) {
  const [hex, port] = text.split(':');
  const bytes = Buffer.from(hex.replace(/^0{16}FFFF0000/, ''), 'hex').swap32();
  const address = bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:');
  const host = bytes.length === 4 ? bytes.join('.') : new SocketAddress({ address, family: 'ipv6' }).address;
  return { host, port: Number.parseInt(port, 16) };
}

const ESTABLISHED = '01';

/** @returns {{local: Address, remote: Address, pid?: string}[]} the open TCP connections */
function connections() {
  const owners = new Map();
  for (const pid of numbersIn('')) {
    for (const fd of numbersIn(`${pid}/fd`)) {
      const target = ifReadable(() => fs.readlinkSync(`/proc/${pid}/fd/${fd}`));
      owners.set(target, pid);
    }
  }
  return `${readProc('net/tcp')}${readProc('net/tcp6')}`
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter((row) => row[3] === ESTABLISHED)
    .map((row) => ({
      local: fromHex(row[1]),
      remote: fromHex(row[2]),
      pid: owners.get(`socket:[${row[9]}]`)
    }));
}

/**
 * @param {string} host
 * @returns {Promise<string[]>} its IP addresses
 */
const addressesOf = async (host) =>
  (await dns.lookup(host, { all: true }).catch(() => [])).map(({ address }) => address);

/**
 * Without its command line, which may hold a password.
 * @param {string} [pid]
 */
function processName(pid) {
  if (!pid) return 'other users of this machine';
  const folder = path.basename(ifReadable(() => fs.readlinkSync(`/proc/${pid}/cwd`)) ?? '');
  return `process ${pid} (${readProc(`${pid}/comm`).trim()}${folder && ` in ${folder}`})`;
}

/**
 * @param {Address} server
 * @returns {Promise<string[]>} a name for each connection to it: a process of this machine or, if the server runs
 *   here, another machine
 */
async function connectionOwners(server) {
  const hosts = await addressesOf(server.host);
  const isServer = (/** @type {Address} */ { host, port }) => port === server.port && hosts.includes(host);
  const all = connections();
  const outgoing = all.filter(({ remote }) => isServer(remote));
  const own = new Set(outgoing.map(({ local }) => local.host));
  const incoming = all.filter(({ local, remote }) => isServer(local) && !own.has(remote.host));
  return [...outgoing.map(({ pid }) => processName(pid)), ...incoming.map(({ remote }) => remote.host)];
}

/**
 * Apps also talk to MySQL and drachtio, which must not be disturbed: a Redis is known by a usual port, or by the
 * name of its process.
 * @param {string} sentinels the value of JAMBONES_REDIS_SENTINELS
 * @param {string} [app] the id of a process that is known to be an app
 * @returns {Address[]} the servers that running apps with these Sentinels are connected to
 */
function nodesInUse(sentinels, app) {
  const all = connections();
  const pids = [...new Set(all.map(({ pid }) => pid))].filter(Boolean);
  // The second form is that of pm2's cluster mode.
  const forms = [`JAMBONES_REDIS_SENTINELS=${sentinels}\0`, `"JAMBONES_REDIS_SENTINELS":"${sentinels}"`];
  const apps = pids.filter(
    (pid) => pid === app || forms.some((form) => readProc(`${pid}/environ`).includes(form))
  );
  const servers = pids.filter((pid) => /^(?:redis|valkey)-server/.test(readProc(`${pid}/comm`)));
  const here = all.filter(({ pid }) => servers.includes(pid)).map(({ local }) => local);
  const isRedis = (/** @type {Address} */ { host, port }) =>
    (port >= 6379 && port < 6390) || here.some((one) => one.host === host && one.port === port);
  return all.filter(({ pid, remote }) => apps.includes(pid) && isRedis(remote)).map(({ remote }) => remote);
}

/**
 * @param {Address} server
 * @returns {Promise<string>} this machine, with the address that a firewall on the way sees
 */
async function sourceAddressFor({ host, port }) {
  // Connecting a UDP socket chooses the route, and sends nothing.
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

module.exports = { addressesOf, connectionOwners, nodesInUse, sourceAddressFor };
