'use strict';

const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { watchSentinels } = require('../../scripts/servers/sentinel-events');
const { PromotionWatch } = require('../../scripts/workload/promotion-watch');
const { Workload } = require('./workload');

/** @typedef {import('./types').Fault} Fault */
/** @typedef {import('./types').FaultContext} FaultContext */
/** @typedef {import('../../scripts/servers/redis-server').RedisServer} RedisServer */
/** @typedef {import('../../scripts/servers/chaos-proxy').ChaosProxy} ChaosProxy */

/** The default of `FaultContext.limit`. */
const LIMIT_MS = 12_000;

/** The ACL user of the apps, where the settings have none. */
const APP = { username: 'app', password: 'app' };

/**
 * @param {Fault} fault
 * @returns {{options: import('../../scripts/servers/sentinel-deployment').DeploymentOptions, login?: typeof APP}}
 */
function deploymentOf({ deployment = {}, appUser, plainText }) {
  const { settings = 'quick', failoverTimeout, tls } = deployment;
  const options = {
    ...deployment,
    failoverTimeout: settings === 'quick' ? failoverTimeout : undefined,
    tls: plainText ? undefined : tls
  };
  if (!appUser || settings === 'documented') return { options };
  const users = ['default off', `${APP.username} on >${APP.password} ~* &* +@all`];
  return { options: { ...options, users }, login: APP };
}

/**
 * @param {RedisServer[]} servers
 * @returns {Promise<Map<number, ChaosProxy>>} by the port of the server
 */
async function proxiesOf(servers) {
  const pairs = servers.map(
    async (server) => /** @type {const} */ ([server.port, await startProxy({ target: server })])
  );
  return new Map(await Promise.all(pairs));
}

/** @param {Array<Map<number, ChaosProxy>>} maps what Sentinels announce, and where the client finds it */
function natMapOf(...maps) {
  const pairs = maps.flatMap((proxies) => [...proxies]);
  return Object.fromEntries(
    pairs.map(([port, proxy]) => [`127.0.0.1:${port}`, { host: proxy.host, port: proxy.port }])
  );
}

/**
 * @param {import('../../scripts/servers/sentinel-deployment').SentinelDeployment} deployment
 * @param {Fault} fault
 * @param {typeof APP} [login]
 */
async function connectionTo(deployment, { proxied, options }, login) {
  const { name, tls } = deployment;
  const proxies = await proxiesOf(proxied ? deployment.nodes : []);
  const sentinelProxies = await proxiesOf(proxied ? deployment.sentinels : []);
  const entrances = proxied ? [...sentinelProxies.values()] : deployment.sentinels;
  const sentinels = entrances.map(({ host, port }) => ({ host, port }));
  const natMap = proxied ? natMapOf(proxies, sentinelProxies) : undefined;
  const connection = { sentinels, name, ca: tls?.ca, natMap, options, ...deployment.login, ...login };
  return { proxies, sentinelProxies, connection };
}

/**
 * Starts the servers, the observers and the client processes for a fault.
 * @param {import('./types').ClientName} client
 * @param {Fault} fault
 * @param {{limit?: number, apps?: number, brief?: boolean}} [bounds]
 * @returns {Promise<FaultContext>}
 */
async function createContext(client, fault, { limit = LIMIT_MS, apps = 1, brief = false } = {}) {
  const { options, login } = deploymentOf(fault);
  const deployment = await startSentinelDeployment(options);
  const watch = await watchSentinels(deployment);
  const promotions = new PromotionWatch(deployment.nodes);
  const routes = await connectionTo(deployment, fault, login);
  const peerRoutes = fault.separateRoutes ? await connectionTo(deployment, fault, login) : routes;
  const peers = Array.from({ length: apps - 1 }, () => new Workload());
  const workload = new Workload();
  return {
    client,
    deployment,
    watch,
    promotions,
    ...routes,
    workload,
    peers,
    peerRoutes,
    newcomers: [],
    faultAt: 0,
    limit,
    brief
  };
}

/** @param {FaultContext} context */
async function closeContext(context) {
  const { workload, peers, newcomers, watch, promotions, deployment } = context;
  await Promise.all([workload, ...peers, ...newcomers].map((started) => started.end()));
  watch.close();
  const closing = promotions.close();
  for (const { proxies, sentinelProxies } of [context, context.peerRoutes]) {
    await Promise.all([...proxies.values(), ...sentinelProxies.values()].map((proxy) => proxy.stop()));
  }
  await deployment.stop();
  await closing;
}

module.exports = { LIMIT_MS, createContext, closeContext };
