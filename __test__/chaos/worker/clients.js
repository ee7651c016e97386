'use strict';

const fs = require('node:fs');

/** @typedef {import('../types').Connection} Connection */

/**
 * The interface that the load uses for every client library.
 * @typedef {object} Adapter
 * @property {(name: string, ...args: any[]) => Promise<any>} call one command, lower case
 * @property {(commands: any[][]) => Promise<any>} transaction rejects if one of the commands failed
 * @property {(helper: 'incrKey' | 'decrKey', key: string) => Promise<any>} count rejects if the helper failed
 * @property {(list: string) => Promise<any>} pop waits for an item, on a connection of its own
 * @property {(channel: string, heard: () => void) => Promise<any>} subscribe on a connection of its own
 */

/** @typedef {(name: string, detail?: unknown) => void} Tell */

/** What these helpers of @jambonz/realtimedb-helpers send. */
const COUNTER_COMMANDS = { incrKey: 'incr', decrKey: 'decr' };

const EVENTS = ['connect', 'ready', 'close', 'reconnecting', 'end', 'error', 'warning', 'failover'];

/** @param {any} detail an Error is not a plain thing to send to another process */
const plain = (detail) =>
  detail instanceof Error ? `${/** @type {any} */ (detail).code ?? ''} ${detail.message}`.trim() : detail;

/**
 * @param {any} client
 * @param {Tell} tell
 */
function listen(client, tell) {
  for (const event of EVENTS) {
    client.on(event, (/** @type {unknown} */ detail) => tell(event, plain(detail)));
  }
}

/**
 * @param {any} client with the surface of ioredis
 * @returns {Adapter}
 */
function likeIoredis(client) {
  /** @type {any} */
  let waiting;
  const another = () => client.duplicate().on('error', () => {});
  return {
    pop(list) {
      waiting ??= another();
      return waiting.blpop(list, 0);
    },
    subscribe: (channel, heard) => another().on('message', heard).subscribe(channel),
    call: (name, ...args) => client.call(name, ...args),
    count: (helper, key) => client.call(COUNTER_COMMANDS[helper], key),
    async transaction(commands) {
      const replies = await client.multi(commands).exec();
      const failed = replies?.find((/** @type {any[]} */ [error]) => error);
      if (failed) throw failed[0];
      return replies;
    }
  };
}

/** @param {string} [ca] path @returns {object} options of ioredis */
function withTls(ca) {
  if (ca === undefined) return {};
  const tls = { ca: fs.readFileSync(ca) };
  return { tls, sentinelTLS: tls, enableTLSForSentinelMode: true };
}

/**
 * @param {Connection} connection
 * @param {Tell} tell
 */
function native({ options, ca, ...connection }, tell) {
  const createHelpers = /** @type {any} */ (require('../../..'));
  /** The helpers log an error and resolve to undefined. @type {unknown} */
  let lastError;
  const logger = {
    error(/** @type {unknown} */ error) {
      if (error instanceof Error) lastError = error;
    }
  };
  const helpers = createHelpers({ ...connection, ...withTls(ca), ...options }, logger);
  listen(helpers.client, tell);
  return {
    ...likeIoredis(helpers.client),
    /** @type {Adapter['count']} */
    async count(helper, key) {
      if ((await helpers[helper](key)) === undefined) throw lastError;
    }
  };
}

/**
 * As @jambonz/realtimedb-helpers sets it up: Sentinels, name and passwords, nothing else.
 * @param {Connection} connection
 * @param {Tell} tell
 * @param {{more?: object, version?: string}} [flavour]
 */
function ioredis({ options, ca, ...connection }, tell, { more = {}, version = 'ioredis' } = {}) {
  const { Redis } = require(version);
  const client = new Redis({ ...connection, ...withTls(ca), ...more });
  listen(client, tell);
  return likeIoredis(client);
}

/**
 * @param {Connection} connection
 * @param {Tell} tell
 * @returns {Adapter}
 */
function nodeRedis(connection, tell) {
  const { sentinels, name, username, password, ca, sentinelUsername, sentinelPassword, natMap } = connection;
  const { createSentinel } = require('redis');
  const socket = ca === undefined ? {} : { socket: { tls: true, ca: fs.readFileSync(ca) } };
  const client = /** @type {any} */ (
    createSentinel({
      name,
      sentinelRootNodes: sentinels,
      nodeClientOptions: { username, password, ...socket },
      sentinelClientOptions: { username: sentinelUsername, password: sentinelPassword, ...socket },
      nodeAddressMap: natMap
    })
  );
  for (const event of [...EVENTS, 'topology-change', 'client-error']) {
    client.on(event, (/** @type {unknown} */ detail) => tell(event, plain(detail)));
  }
  const connected = client.connect();
  connected.catch((/** @type {Error} */ error) => tell('error', plain(error)));
  /** @type {Adapter | undefined} */
  let waiting;
  return {
    pop(list) {
      waiting ??= nodeRedis(connection, () => {});
      return waiting.call('blpop', list, 0);
    },
    async subscribe(channel, heard) {
      await connected;
      await client.subscribe(channel, heard);
    },
    async call(command, ...args) {
      await connected;
      return client.sendCommand(false, [command, ...args].map(String));
    },
    count(helper, key) {
      return this.call(COUNTER_COMMANDS[helper], key);
    },
    async transaction(commands) {
      await connected;
      const multi = client.multi();
      for (const [command, ...args] of commands) multi.addCommand(false, [command, ...args].map(String));
      return multi.exec();
    }
  };
}

/** The JavaScript clients. redis-py has its own worker. @type {Record<string, (connection: Connection, tell: Tell) => Adapter>} */
const CLIENTS = {
  native,
  ioredis: (connection, tell) => ioredis(connection, tell),
  'ioredis-failover': (connection, tell) => ioredis(connection, tell, { more: { failoverDetector: true } }),
  'ioredis-6': (connection, tell) => ioredis(connection, tell, { version: 'ioredis-6' }),
  'node-redis': nodeRedis
};

module.exports = { CLIENTS };
