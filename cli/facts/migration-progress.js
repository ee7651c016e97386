'use strict';

// Reads the progress of a migration from the servers, for `move` and `doctor`.

const { fromText } = require('../shared/address');
const { parseFields, toObject } = require('../connection/replies');
const { DOCS } = require('../shared/docs');
const { counted } = require('../terminal/text');

/** @import { Client } from '../connection/types' */

/** @typedef {Record<string, string>} Connection a line of CLIENT LIST */

const PAGE = `${DOCS}/high-availability.md`;
/** The ACL users in redis.conf. A client with any other user has not been migrated. */
const USERS = ['app', 'replication', 'sentinel', 'operator'];
/**
 * Holds the address of the old Redis between `move users` and `move forget`. Only doctor's advice depends on it.
 */
const KEY = 'jambonz:doctor:moving-from';
/** Servers that start in plain text offer TLS this far above each plain-text port. */
const TLS_ABOVE = 100;

/**
 * @param {Client} client
 * @returns {Promise<Connection[]>} the connections of that node, except the one to its master
 */
async function connectionsOf(client) {
  const lines = String(await client.call('client', 'list'))
    .trim()
    .split('\n');
  return lines.map((line) => parseFields(line, ' ')).filter(({ flags = 'M' }) => !flags.includes('M'));
}

/**
 * @param {Client} client
 * @returns {Promise<boolean | undefined>} undefined if the client may not read the ACL
 */
const isDefaultUserOff = (client) =>
  client.call('acl', 'getuser', 'default').then(
    (/** @type {unknown} */ reply) => toObject(reply).flags?.split(',').includes('off'),
    () => undefined
  );

/**
 * Redis lists a connection that has not authenticated with the user `default`. If that user is off, such a
 * connection only receives errors: `move lock` closes those that had logged in.
 * @param {Client} client
 * @returns {Promise<Connection[]>} the connections of that node, except those that it is known to reject
 */
async function acceptedConnectionsOf(client) {
  const [connections, isOff] = await Promise.all([connectionsOf(client), isDefaultUserOff(client)]);
  return connections.filter(({ user }) => !(isOff && user === 'default'));
}

/**
 * A new connection has the user `default` until it authenticates, so those without a command are ignored.
 * @param {Connection} connection
 */
const hasOldLogin = ({ user, cmd }) => !USERS.includes(user) && cmd !== 'NULL';

/**
 * @param {number} port the plain-text port
 * @returns {(connection: Connection) => boolean}
 */
const isPlainApp =
  (port) =>
  ({ user, laddr = '' }) =>
    user !== 'sentinel' && user !== 'replication' && fromText(laddr).port === port;

/**
 * @param {Connection[]} connections
 * @returns {string[]} one description for each host, with the ports that identify its processes
 */
function whoIs(connections) {
  /** @type {Map<string, string[]>} */
  const hosts = new Map();
  for (const { addr, name, cmd } of connections) {
    const { host, port } = fromText(addr);
    hosts.set(host, [...(hosts.get(host) ?? []), `${name ? `${name} at ` : ''}port ${port}, last ${cmd}`]);
  }

  return [...hosts].map(([host, all]) => {
    const examples = `${all.slice(0, 3).join('; ')}${all.length > 3 ? '; ...' : ''}`;
    return `${host} (${counted(all.length, 'connection')}: ${examples})`;
  });
}

module.exports = {
  KEY,
  PAGE,
  TLS_ABOVE,
  USERS,
  acceptedConnectionsOf,
  connectionsOf,
  hasOldLogin,
  isDefaultUserOff,
  isPlainApp,
  whoIs
};
