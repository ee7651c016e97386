'use strict';

const { Redis } = require('../../lib/client/redis');
const { ConnectionError } = require('../../lib/errors');
const { toText, translated } = require('./address');
const { connectionOwners, sourceAddressFor } = require('./local-sockets');

/** Enough for the name, TCP, TLS and a login over a line of 300 ms. */
const TIMEOUT_MS = 3000;
const MAX_PINGS = 10;
/** A long line needs fewer. */
const MAX_PING_TIME_MS = 300;

/** How an app is let in by nodes. @param {any} options of the app */
const nodeAccess = ({ username, password, tls, natMap, family }) => ({
  username,
  password,
  tls,
  natMap,
  family
});

/** How it is let in by Sentinels. @param {any} options of the app */
const sentinelAccess = ({ sentinelUsername, sentinelPassword, sentinelTLS, natMap, family }) =>
  nodeAccess({ username: sentinelUsername, password: sentinelPassword, tls: sentinelTLS, natMap, family });

/** As `connect()`, but a node that loads its data is not waited for. @param {any} client */
const connectNow = (client) =>
  new Promise((resolve, reject) => {
    client.on('warning', (/** @type {any} */ { code, message }) => {
      if (code === 'REDIS_NODE_LOADING') reject(new ConnectionError(message, 'ERR_REDIS_HANDSHAKE'));
    });
    client.connect().then(resolve, reject);
  });

/**
 * Connects to a node or a Sentinel, without following a failover.
 * @param {Record<string, any>} options of `Redis`
 * @returns {Promise<{client?: any, reach: import('./types').Reach}>}
 */
async function dial(options) {
  const start = performance.now();
  let client;
  try {
    // Throws if this is no address: a Sentinel may report anything.
    client = new Redis({
      ...options,
      lazyConnect: true,
      connectTimeout: TIMEOUT_MS,
      commandDeadline: TIMEOUT_MS,
      // Reconnecting would hide problems that the doctor looks for.
      reconnectDelay: 60_000,
      reconnectDelayMax: 60_000
    });
    client.on('error', () => {});
    await connectNow(client);
    return {
      client: client.withOptions({ retry: 'never' }),
      reach: { ok: true, ms: performance.now() - start }
    };
  } catch (error) {
    client?.disconnect();
    const { code, message } = /** @type {any} */ (error);
    const reach = { ok: false, ms: performance.now() - start, code, message };
    const server = translated({ host: options.host, port: options.port }, options.natMap);
    return { reach: { ...reach, ...(await diagnose(server, reach)) } };
  }
}

/** @param {string[]} names one for each connection @returns {import('./types').ConnectionCount[]} the largest first */
function tally(names) {
  const counts = new Map();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts].map(([name, count]) => ({ name, count })).sort((a, b) => b.count - a.count);
}

/**
 * @param {import('./types').Address} server
 * @param {import('./types').Reach} reach that failed
 * @returns {Promise<Partial<import('./types').Reach>>}
 */
async function diagnose(server, { code, message = '' }) {
  if (code === 'ETIMEDOUT' && /\bconnecting\b/.test(message))
    return { dropped: { from: await sourceAddressFor(server), to: toText(server) } };
  // With TLS, a full server closes the connection before it could say why.
  if (/max number of clients|TLS handshake.*(?:closed|reset)/i.test(message))
    return { holders: tally(await connectionOwners(server)) };
  return {};
}

/**
 * The shortest of several round trips, because this machine may be busy.
 * @param {any} client
 * @returns {Promise<number>}
 */
async function roundTrip(client) {
  const end = performance.now() + MAX_PING_TIME_MS;
  let fastest = Infinity;
  for (let i = 0; i < MAX_PINGS && performance.now() < end; i++) {
    const start = performance.now();
    // A refusal takes a round trip, too.
    await client.ping().catch((/** @type {Error} */ error) => {
      if (error.name !== 'ReplyError') throw error;
    });
    fastest = Math.min(fastest, performance.now() - start);
  }
  return fastest;
}

/**
 * Asks something that the ACL may deny, or that an old server does not know.
 * @param {any} client
 * @param {string[]} denied takes the name of the command in that case
 * @param {string[]} command
 * @returns {Promise<any>} undefined without an answer
 */
async function ask(client, denied, ...command) {
  try {
    return await client.call(...command);
  } catch (error) {
    if (/** @type {any} */ (error).code === 'NOPERM')
      denied.push(command.slice(0, 2).join(' ').toUpperCase());
    return undefined;
  }
}

module.exports = { TIMEOUT_MS, ask, connectNow, dial, nodeAccess, roundTrip, sentinelAccess, tally };
