'use strict';

// How far a move from one Redis has come, as `move` and `doctor` read it from the servers.

const { fromText } = require('./address');
const { parseFields } = require('./replies');
const { DOCS } = require('./docs');
const { counted } = require('./finding');

/** @typedef {Record<string, string>} Connection a line of CLIENT LIST */

const PAGE = `${DOCS}/high-availability.md`;
/** Those of redis.conf. Whoever logs in as another one has not moved. */
const USERS = ['app', 'replication', 'sentinel', 'operator'];
/** Has the address of the old Redis from `move users` to `move forget`. Only the advice of `doctor` depends on it. */
const KEY = 'jambonz:doctor:moving-from';
/** Servers that start in plain text offer TLS this far above each plain-text port. */
const TLS_ABOVE = 100;

/** @param {any} client @returns {Promise<Connection[]>} those of its node, but for the one to its master */
async function connectionsOf(client) {
  const lines = String(await client.call('client', 'list'))
    .trim()
    .split('\n');
  return lines.map((line) => parseFields(line, ' ')).filter(({ flags = 'M' }) => !flags.includes('M'));
}

/** Each new connection counts as `default` until it has logged in. @param {Connection} connection */
const hasOldLogin = ({ user, cmd }) => !USERS.includes(user) && cmd !== 'NULL';

/** @param {number} port for plain text @returns {(connection: Connection) => boolean} */
const isPlainApp =
  (port) =>
  ({ user, laddr = '' }) =>
    user !== 'sentinel' && user !== 'replication' && fromText(laddr).port === port;

/** @param {Connection[]} connections @returns {string[]} for each host, enough to find the processes */
function whoIs(connections) {
  /** @type {Map<string, string[]>} */
  const hosts = new Map();
  for (const { addr, name, cmd } of connections) {
    const { host, port } = fromText(addr);
    hosts.set(host, [...(hosts.get(host) ?? []), `${name ? `${name} at ` : ''}port ${port}, last ${cmd}`]);
  }
  return [...hosts].map(
    ([host, all]) =>
      `${host} (${counted(all.length, 'connection')}: ${all.slice(0, 3).join('; ')}${all.length > 3 ? '; ...' : ''})`
  );
}

module.exports = { KEY, PAGE, TLS_ABOVE, USERS, connectionsOf, hasOldLogin, isPlainApp, whoIs };
