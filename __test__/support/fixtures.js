'use strict';

// Real servers and clients for tests. What `...For(t)` starts ends with the test `t`, and what `with...()`
// starts ends with the calling suite.

const { after, afterEach, before } = require('node:test');
const { Redis } = require('../..');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startRedis } = require('../../scripts/servers/redis-server');
const { SentinelDeployment, startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');

/** Short Sentinel timeouts, for tests that do not measure time. */
const QUICK_SENTINELS = { downAfter: 500, failoverTimeout: 3_000 };

const addressOf = ({ host, port }) => ({ host, port });

/** Starts one Redis, with the options of `startRedis`. */
async function redisFor(t, options) {
  const redis = await startRedis(options);
  t.after(() => redis.stop());
  return redis;
}

/** Starts a master, replicas and Sentinels, with the options of `startSentinelDeployment`. */
async function sentinelsFor(t, options) {
  const deployment = await startSentinelDeployment({ ...QUICK_SENTINELS, ...options });
  t.after(() => deployment.stop());
  return deployment;
}

/** Starts a proxy in front of each server. `natMap` leads a client through them, and `setMode` sets them all. */
async function proxiesFor(t, servers) {
  const proxies = await Promise.all(servers.map((target) => startProxy({ target })));
  t.after(() => Promise.all(proxies.map((proxy) => proxy.stop())));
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
  t.after(() => client.disconnect());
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
  after(() => server.stop());
}

/**
 * Starts one Redis, and creates a client for it.
 * @param {(own: {server: any, client: any}) => any} take is called before the first test
 */
function withClient(take) {
  let client;
  after(() => client.disconnect());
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
  after(() => fixture.proxy.stop());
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
  QUICK_SENTINELS,
  clientFor,
  clientGroup,
  proxiesFor,
  redisFor,
  sentinelsFor,
  withClient,
  withProxy,
  withServer
};
