'use strict';

// Finds the apps that have restarted or reconnected with the old passwords. Redis does not show which password a
// connection has used. So one server accepts only the new password for a moment, and the apps have to log in again.

const { fromText } = require('../shared/address');
const { connectionsOf, whoIs } = require('../shared/migration');
const { instancesIn, parseFields } = require('../shared/replies');
const { until } = require('../shared/until');
const { passwordHashesOf, refuseIf } = require('./servers');

/** @typedef {import('../shared/deployment').Instance} Instance */
/** @typedef {import('../shared/migration').Connection} Connection */

/** The user `default` exists only on the Sentinels of a migration, as an alias of `app`. */
const APP_USERS = ['app', 'default'];
const RECONNECT_TIMEOUT_MS = 3000;
/** In this time every proxy logs in to a Sentinel, and a client that was rejected tries again. */
const SENTINEL_WATCH_MS = 1000;
const PAUSE_TIMEOUT_MS = 1000;
const POLL_INTERVAL_MS = 10;
/** More than the 128 entries that Redis keeps by default. */
const LOG_ENTRIES = 1000;
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'];
/** This package sends such commands on auxiliary connections, in addition to its main one. */
const BLOCKING_OR_SUBSCRIBING = /^b[lrz]|^xread|subscribe$/;

/** @param {Connection} connection */
const hostOf = ({ addr }) => fromText(addr).host;

/** @param {Instance} instance */
const appsAt = async ({ client }) =>
  (await connectionsOf(client)).filter(({ user, cmd }) => APP_USERS.includes(user) && cmd !== 'NULL');

/** @param {Instance} sentinel */
const subscribersAt = async (sentinel) => (await appsAt(sentinel)).filter(({ flags }) => flags.includes('P'));

/**
 * Redis merges similar failures into one entry, which has only the latest client. So callers poll this.
 * @param {Instance} instance
 * @returns {Promise<string[]>} the addresses from which a login as an app has failed
 */
async function failedLogins({ client }) {
  return instancesIn(await client.call('acl', 'log', LOG_ENTRIES))
    .filter(({ reason, username }) => reason === 'auth' && APP_USERS.includes(username))
    .map((entry) => parseFields(entry['client-info'], ' ').addr);
}

/**
 * Runs an action while the apps' users accept only their new passwords.
 * @param {Instance} instance
 * @param {Record<string, string>} passwords the new ones, by user
 * @param {() => Promise<void>} action
 */
async function withoutOldPasswords({ client }, passwords, action) {
  const users = APP_USERS.filter((user) => user in passwords);
  const hashes = await Promise.all(users.map((user) => passwordHashesOf(client, user)));
  // An interruption would leave the old passwords removed.
  const ignore = () => {};
  for (const signal of SIGNALS) process.on(signal, ignore);
  try {
    for (const user of users) await client.call('acl', 'setuser', user, 'resetpass', `>${passwords[user]}`);
    await action();
  } finally {
    for (const [i, user] of users.entries())
      await client.call('acl', 'setuser', user, ...hashes[i].map((hash) => `#${hash}`));
    for (const signal of SIGNALS) process.off(signal, ignore);
  }
}

/**
 * Closes connections, and refuses unless their clients log in again with the new password.
 * @param {Instance} instance
 * @param {object} test
 * @param {Record<string, string>} test.passwords the new ones, by user
 * @param {() => Promise<Connection[]>} test.list the connections to test
 * @param {(connections: Connection[]) => Promise<unknown>} test.close
 * @param {number} [test.watchMs] how long to watch for failed logins at least
 */
async function testLogins(instance, { passwords, list, close, watchMs = 0 }) {
  const earlierFailures = await failedLogins(instance);
  const closed = await list();
  const known = new Set(closed.map(({ id }) => id));
  /** @type {Set<string>} */
  const rejected = new Set();
  let missing = closed;
  await withoutOldPasswords(instance, passwords, async () => {
    await close(closed);
    const end = performance.now() + watchMs;
    const isDecided = async () => {
      for (const addr of await failedLogins(instance)) {
        if (!earlierFailures.includes(addr)) rejected.add(fromText(addr).host);
      }
      const opened = (await list()).filter(({ id }) => !known.has(id));
      missing = withoutCounterparts(closed, opened);
      return performance.now() >= end && (rejected.size > 0 || missing.length === 0);
    };
    await until(isDecided, RECONNECT_TIMEOUT_MS, POLL_INTERVAL_MS);
  });
  refuseIf(
    'An app or a proxy on each of these hosts still has the old password, which remains valid. Give each app the new app.env; "pm2 restart" keeps the old variables.',
    [...rejected]
  );
  refuseIf(
    'These did not log in again with the new password. Check them, and repeat this step.',
    whoIs(missing)
  );
}

/**
 * @param {Connection[]} connections
 * @param {Connection[]} others
 * @returns {Connection[]} the rest, after each of the others has taken the connection from its host with the closest age
 */
function withoutCounterparts(connections, others) {
  let rest = connections;
  for (const other of others) {
    const distance = (/** @type {Connection} */ { age }) => Math.abs(Number(age) - Number(other.age));
    const [closest] = rest
      .filter((one) => hostOf(one) === hostOf(other))
      .sort((a, b) => distance(a) - distance(b));
    rest = rest.filter((one) => one !== closest);
  }
  return rest;
}

/**
 * @param {Instance} instance
 * @param {Connection[]} connections
 */
const kill = ({ client }, connections) =>
  Promise.all(connections.map(({ id }) => client.call('client', 'kill', 'id', id)));

/**
 * Refuses if an app or a proxy cannot log in with the new passwords.
 * @param {import('../shared/deployment-folder').DeploymentFolder} folder
 * @param {Instance} master
 * @param {Instance[]} sentinels
 */
async function refuseOldLogins(folder, master, [sentinel, otherSentinel]) {
  // This package subscribes to every Sentinel, and the proxies poll them. A test at one Sentinel affects no command.
  await testLogins(sentinel, {
    passwords: folder.passwords('sentinel'),
    list: () => subscribersAt(sentinel),
    close: (connections) => kill(sentinel, connections),
    watchMs: SENTINEL_WATCH_MS
  });
  // ioredis keeps no connection to a Sentinel, so it is tested at the master. On a host with both libraries, the
  // connections of this package are those that are as old as a subscription.
  const subscribers = await subscribersAt(otherSentinel);
  const unsubscribed = async () =>
    withoutCounterparts(
      (await appsAt(master)).filter(
        ({ name, cmd }) => name !== 'haproxy' && !BLOCKING_OR_SUBSCRIBING.test(cmd)
      ),
      subscribers
    );
  if ((await unsubscribed()).length === 0) return;
  await testLogins(master, {
    passwords: folder.passwords('redis'),
    list: unsubscribed,
    // ioredis resends commands that had no reply. The pause makes sure that none of those was executed.
    async close(connections) {
      await master.client.call('client', 'pause', PAUSE_TIMEOUT_MS, 'write');
      await Promise.all([kill(master, connections), master.client.call('client', 'unpause')]);
    }
  });
}

module.exports = { refuseOldLogins };
