'use strict';

const { ConnectionError } = require('../../lib/errors');
const { toText, translated } = require('../shared/address');
const { createClient } = require('./create-client');
const { connectionOwners, sourceAddressFor } = require('./local-sockets');

/** @import { AppOptions, Client } from './types' */

/** Long enough for DNS, TCP, TLS and AUTH with a round trip of 300 ms. */
const TIMEOUT_MS = 3000;
const MAX_PINGS = 10;
/** Limits the number of PINGs on a link with high latency. */
const MAX_PING_TIME_MS = 300;

/**
 * The options with which an app connects to data nodes.
 * @param {AppOptions} options of the app
 */
const nodeAccess = ({ username, password, tls, natMap, family }) => ({
  username,
  password,
  tls,
  natMap,
  family
});

/**
 * The options with which an app connects to Sentinels.
 * @param {AppOptions} options of the app
 */
const sentinelAccess = ({ sentinelUsername, sentinelPassword, sentinelTLS, natMap, family }) =>
  nodeAccess({ username: sentinelUsername, password: sentinelPassword, tls: sentinelTLS, natMap, family });

/**
 * Like `connect()`, but rejects instead of waiting for Sentinels, or while the node loads its dataset.
 * @param {Client} client
 */
const connectNow = (client) =>
  new Promise((resolve, reject) => {
    /** @type {Error | undefined} */
    let lastError;
    client.on('warning', ({ code, message }) => {
      if (code === 'REDIS_NODE_LOADING') reject(new ConnectionError(message, 'ERR_REDIS_HANDSHAKE'));
    });
    client.on('error', (/** @type {Error} */ error) => {
      lastError = error;
    });
    client.on('reconnecting', () => lastError && reject(lastError));
    client.connect().then(resolve, reject);
  });

/**
 * Connects to a node or a Sentinel, without following a failover.
 * @param {AppOptions & import('../shared/types').Address} options
 * @returns {Promise<{client?: Client, reach: import('./types').Reach}>}
 */
async function dial(options) {
  const start = performance.now();
  let client;
  try {
    // The constructor throws if a Sentinel has reported an invalid address.
    client = createClient({
      // Reconnecting would hide the problems that doctor looks for.
      reconnectDelay: 60_000,
      reconnectDelayMax: 60_000,
      ...options,
      lazyConnect: true,
      connectTimeout: TIMEOUT_MS,
      commandDeadline: TIMEOUT_MS
    });
    client.on('error', () => {});

    await connectNow(client);
    return {
      client: client.withOptions({ retry: 'never' }),
      reach: { ok: true, ms: performance.now() - start }
    };
  } catch (error) {
    client?.disconnect();

    const { code, message, failedStep, tlsFault } = /** @type {any} */ (error);
    const reach = { ok: false, ms: performance.now() - start, code, message, failedStep, tlsFault };
    const server = translated({ host: options.host, port: options.port }, options.natMap);
    return { reach: { ...reach, ...(await diagnose(server, reach)) } };
  }
}

/**
 * @param {string[]} names one for each connection
 * @returns {import('./types').ConnectionCount[]} sorted by count, in descending order
 */
function tally(names) {
  const counts = new Map();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts].map(([name, count]) => ({ name, count })).sort((a, b) => b.count - a.count);
}

/**
 * @param {import('../shared/types').Address} server
 * @param {import('./types').Reach} reach of the failed connection
 * @returns {Promise<Partial<import('./types').Reach>>}
 */
async function diagnose(server, { message = '', failedStep, tlsFault }) {
  if (failedStep === 'connect')
    return { dropped: { from: await sourceAddressFor(server), to: toText(server) } };
  // With TLS, a server at maxclients closes the connection before it can send the error.
  if (/max number of clients/.test(message) || tlsFault === 'closed')
    return { holders: tally(await connectionOwners(server)) };
  return {};
}

/**
 * Measures the shortest of several round trips, because this machine may be busy.
 * @param {Client} client
 * @returns {Promise<number>}
 */
async function roundTrip(client) {
  const end = performance.now() + MAX_PING_TIME_MS;
  let fastest = Infinity;
  for (let i = 0; i < MAX_PINGS && performance.now() < end; i++) {
    const start = performance.now();
    // An error reply is a valid round trip too.
    await client.ping().catch((/** @type {Error} */ error) => {
      if (error.name !== 'ReplyError') throw error;
    });
    fastest = Math.min(fastest, performance.now() - start);
  }
  return fastest;
}

/**
 * Sends a command that the ACL may deny, or that an old server may not support.
 * @param {Client} client
 * @param {string[]} denied receives the name of the command if the ACL denies it
 * @param {string[]} command
 * @returns {Promise<any>} the reply, or undefined after any error
 */
async function ask(client, denied, ...command) {
  try {
    return await client.call(command[0], ...command.slice(1));
  } catch (error) {
    if (/** @type {any} */ (error).code === 'NOPERM')
      denied.push(command.slice(0, 2).join(' ').toUpperCase());
    return undefined;
  }
}

module.exports = { TIMEOUT_MS, ask, connectNow, dial, nodeAccess, roundTrip, sentinelAccess, tally };
