'use strict';

const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startCluster } = require('../../scripts/servers/sentinel-cluster');
const { watchSentinels } = require('../../scripts/servers/sentinel-events');
const { PromotionWatch } = require('../../scripts/workload/promotion-watch');
const { Workload } = require('./workload');

/** @typedef {import('./types').Stage} Stage */
/** @typedef {import('../../scripts/servers/redis-server').RedisServer} RedisServer */
/**
 * @typedef {Pick<import('./types').Fault, 'cluster' | 'proxied' | 'separateRoutes' | 'options'> &
 *   {login?: Partial<import('./types').Connection>}} Settings `login`: beside what the cluster says
 */
/** @typedef {import('../../scripts/servers/chaos-proxy').ChaosProxy} ChaosProxy */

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
 * @param {import('../../scripts/servers/sentinel-cluster').SentinelCluster} cluster
 * @param {Settings} settings
 */
async function connectionTo(cluster, { proxied, options, login }) {
  const { name, password, sentinelPassword } = cluster;
  const proxies = await proxiesOf(proxied ? cluster.nodes : []);
  const sentinelProxies = await proxiesOf(proxied ? cluster.sentinels : []);
  const entrances = proxied ? [...sentinelProxies.values()] : cluster.sentinels;
  const sentinels = entrances.map(({ host, port }) => ({ host, port }));
  const natMap = proxied ? natMapOf(proxies, sentinelProxies) : undefined;
  const connection = { sentinels, name, password, sentinelPassword, natMap, options, ...login };
  return { proxies, sentinelProxies, connection };
}

/**
 * Starts the servers, the observers and the client processes for a fault.
 * @param {import('./types').ClientName} client
 * @param {Settings} settings
 * @param {{limit?: number, apps?: number}} [bounds]
 * @returns {Promise<Stage>}
 */
async function setStage(client, settings, { limit = 12_000, apps = 1 } = {}) {
  const cluster = await startCluster(settings.cluster);
  const watch = await watchSentinels(cluster);
  const promotions = new PromotionWatch(cluster.nodes);
  const routes = await connectionTo(cluster, settings);
  const peerRoutes = settings.separateRoutes ? await connectionTo(cluster, settings) : routes;
  const peers = Array.from({ length: apps - 1 }, () => new Workload());
  const workload = new Workload();
  return {
    client,
    cluster,
    watch,
    promotions,
    ...routes,
    workload,
    peers,
    peerRoutes,
    newcomers: [],
    faultAt: 0,
    limit
  };
}

/** @param {Stage} stage */
async function clearStage(stage) {
  const { workload, peers, newcomers, watch, promotions, cluster } = stage;
  await Promise.all([workload, ...peers, ...newcomers].map((started) => started.end()));
  watch.close();
  const closing = promotions.close();
  for (const { proxies, sentinelProxies } of [stage, stage.peerRoutes]) {
    await Promise.all([...proxies.values(), ...sentinelProxies.values()].map((proxy) => proxy.stop()));
  }
  await cluster.stop();
  await closing;
}

module.exports = { setStage, clearStage };
