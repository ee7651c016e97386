'use strict';

// Real servers and clients for tests. What `...For(t)` starts ends with the test `t`, and what `with...()`
// starts ends with the calling suite.

const { setMaxListeners } = require('node:events');
const { after, afterEach, before } = require('node:test');
const { Redis } = require('../..');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startRedis } = require('../../scripts/servers/redis-server');
const { SentinelDeployment, startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');

/** A server that stalls on a busy machine must not start a failover. */
const PATIENT_SENTINELS = { downAfter: 10_000, failoverTimeout: 3_000 };
/** For tests that kill or pause a master, and wait for the Sentinels to replace it. */
const QUICK_SENTINELS = { downAfter: 500, failoverTimeout: 3_000 };
/** For tests that would only wait for the Sentinels to refresh their data, or to demote an old master. */
const SHORT_PERIODS = { info: 2_000, publish: 500 };

const addressOf = ({ host, port }) => ({ host, port });

/**
 * Calls `stop` when the test ends. If an `after` hook throws, Node.js skips the later ones, but still aborts the test's
 * signal.
 * @param {import('node:test').TestContext} t
 * @param {() => unknown} stop
 */
function stopAfter(t, stop) {
  const { signal } = t;
  if (signal) setMaxListeners(0, signal);
  signal?.addEventListener('abort', stop);
  t.after(() => {
    signal?.removeEventListener('abort', stop);
    return stop();
  });
}

/** @type {Set<Promise<unknown>>} */
const starting = new Set();

/**
 * Starting a process blocks the event loop, and with it the clients and proxies of concurrent tests. So no test gets
 * its servers before those of the others have started.
 * @template {{stop: () => Promise<void>}} T
 * @param {import('node:test').TestContext} t
 * @param {Promise<T>} start
 * @returns {Promise<T>}
 */
async function startedTogether(t, start) {
  starting.add(start);
  const servers = await start.finally(() => starting.delete(start));
  stopAfter(t, () => servers.stop());

  while (starting.size > 0) await Promise.allSettled(starting);
  return servers;
}

/** Starts one Redis, with the options of `startRedis`. */
const redisFor = (t, options) => startedTogether(t, startRedis(options));

/** Starts a master, replicas and Sentinels, with the options of `startSentinelDeployment`. */
const sentinelsFor = (t, options) =>
  startedTogether(t, startSentinelDeployment({ ...PATIENT_SENTINELS, ...options }));

/** Starts a proxy in front of each server. `natMap` leads a client through them, and `setMode` sets them all. */
async function proxiesFor(t, servers) {
  const proxies = await Promise.all(servers.map((target) => startProxy({ target })));
  stopAfter(t, () => Promise.all(proxies.map((proxy) => proxy.stop())));
  const routes = servers.map(({ host, port }, i) => [`${host}:${port}`, addressOf(proxies[i])]);
  const setMode = (mode, ms) => Promise.all(proxies.map((proxy) => proxy.setMode(mode, ms)));
  return { proxies, natMap: Object.fromEntries(routes), setMode };
}

function optionsOf({ sentinels, name, password, sentinelPassword }) {
  return { sentinels: sentinels.map(addressOf), name, password, sentinelPassword };
}

/**
 * Creates a client, and collects its `error` events in `errors`.
 * @param {import('node:test').TestContext} t
 * @param {SentinelDeployment | object} target a Sentinel deployment, or the options of the client
 * @param {object} [options] further options
 */
function clientFor(t, target, options) {
  const client = new Redis({
    ...(target instanceof SentinelDeployment ? optionsOf(target) : target),
    ...options
  });
  const errors = [];
  client.on('error', (error) => errors.push(error));
  stopAfter(t, () => client.disconnect());
  return { client, errors };
}

/** Creates clients that are closed together and that ignore `error` events unless a test listens. */
function clientGroup(construct = (...args) => new Redis(...args)) {
  const clients = [];
  /** Adds a client that was created elsewhere. */
  const keep = (client) => {
    clients.push(client);
    return client;
  };
  return {
    keep,
    create: (...args) => keep(construct(...args).on('error', () => {})),
    disconnectAll() {
      for (const client of clients.splice(0)) client.disconnect();
    }
  };
}

/**
 * Starts one Redis.
 * @param {(own: {server: any, options: {host: string, port: number}}) => any} take is called before the first test
 */
function withServer(take) {
  let server;
  before(async () => {
    server = await startRedis();
    await take({ server, options: addressOf(server) });
  });
  after(() => server?.stop());
}

/**
 * Starts one Redis, and creates a client for it.
 * @param {(own: {server: any, client: any}) => any} take is called before the first test
 */
function withClient(take) {
  let client;
  after(() => client?.disconnect());
  withServer(({ server, options }) => {
    client = new Redis(options);
    return take({ server, client });
  });
}

/**
 * Starts one Redis behind a proxy. Each test begins with an empty database, an open proxy and no clients.
 * `server` and `proxy` are set when the tests run.
 */
function withProxy() {
  const { create, disconnectAll } = clientGroup();
  const fixture = {
    server: undefined,
    proxy: undefined,
    /** Creates a client for any port. */
    create: (options) => create({ host: '127.0.0.1', ...options }),
    viaProxy: (options) => fixture.create({ port: fixture.proxy.port, ...options })
  };
  after(() => fixture.proxy?.stop());
  withServer(async ({ server }) => {
    fixture.server = server;
    fixture.proxy = await startProxy({ target: server });
  });
  afterEach(async () => {
    disconnectAll();
    await fixture.proxy.setMode('pass');
    await fixture.server.cli('FLUSHALL');
  });
  return fixture;
}

module.exports = {
  PATIENT_SENTINELS,
  QUICK_SENTINELS,
  SHORT_PERIODS,
  clientFor,
  clientGroup,
  proxiesFor,
  redisFor,
  sentinelsFor,
  withClient,
  withProxy,
  withServer
};
