'use strict';

// The servers of a worker: a master, a replica and a Sentinel. Its runs use them one after another.

const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { connectResp } = require('../../scripts/servers/resp-client');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { LOGIN } = require('./features');

/** @typedef {import('../../scripts/servers/server-config').TlsFiles} TlsFiles */
/**
 * The options that lead a client through the proxy to the master, directly or through the Sentinel.
 * @typedef {Record<string, any>} Addresses
 */

/** Also the Sentinel's `down-after-milliseconds`, so that a busy machine causes no failover. */
const PATIENCE_MS = 600_000;

const RESET = [
  ['CONFIG', 'SET', 'min-replicas-to-write', 0],
  ['ACL', 'DELUSER', LOGIN.username, 'reader'],
  ['ACL', 'SETUSER', LOGIN.username, 'on', `>${LOGIN.password}`, '~*', '&*', '+@all'],
  ['ACL', 'SETUSER', 'default', 'allchannels'],
  ['CLIENT', 'KILL', 'USER', 'default'],
  ['SCRIPT', 'FLUSH'],
  ['CONFIG', 'RESETSTAT']
];

/** @type {Map<boolean, import('../../scripts/servers/sentinel-deployment').SentinelDeployment>} by their use of TLS */
const deployments = new Map();

/** @param {TlsFiles | undefined} tls */
async function deploymentWith(tls) {
  const settings = { replicas: 1, sentinels: 1, sentinelPassword: 'secret', downAfter: PATIENCE_MS, tls };
  const deployment = deployments.get(Boolean(tls)) ?? (await startSentinelDeployment(settings));
  deployments.set(Boolean(tls), deployment);
  return deployment;
}

/**
 * Provides an empty master and a Sentinel, each behind a new proxy.
 * @param {TlsFiles | undefined} tls
 */
async function openDeployment(tls) {
  const deployment = await deploymentWith(tls);
  const { master, replicas, clientOptions } = deployment;
  const connect = (/** @type {typeof master} */ node) =>
    connectResp({ ...node.connection, timeout: PATIENCE_MS });
  const [admin, replicaAdmin] = await Promise.all([master, replicas[0]].map(connect));
  await Promise.all([
    ...RESET.flatMap((command) => [admin.command(...command), replicaAdmin.command(...command)]),
    admin.command('FLUSHALL')
  ]);
  const proxy = await startProxy({ target: master });
  const sentinelProxy = await startProxy({ target: deployment.sentinels[0] });
  const { host, port } = proxy;
  /** @type {Addresses} */
  const addresses = {
    ...clientOptions,
    host,
    port,
    sentinels: [{ host, port: sentinelProxy.port }],
    natMap: { [`${host}:${master.port}`]: { host, port } }
  };

  /** Ends with the proxy in front of the new master, for clients without Sentinels. The next run gets new servers. */
  async function failOver() {
    deployments.delete(Boolean(tls));
    await deployment.failover();
    const promoted = await deployment.waitForMasterChange(master.port);
    // The Sentinel would take ten seconds for this.
    await master.cli('REPLICAOF', promoted.host, promoted.port);
    proxy.target = promoted;
    proxy.dropConnections();
  }

  async function close() {
    await Promise.all([admin.close(), replicaAdmin.close(), proxy.stop(), sentinelProxy.stop()]);
    if (deployments.get(Boolean(tls)) !== deployment) await deployment.stop();
  }

  return {
    addresses,
    proxy,
    sentinelProxy,
    /** @type {import('./run').Server} */
    server: (...args) => admin.command(...args),
    /** @type {import('./run').Server} */
    replica: (...args) => replicaAdmin.command(...args),
    replicaAddress: { host, port: replicas[0].port },
    connectToMaster: () => connect(master),
    failOver,
    close
  };
}

module.exports = { openDeployment };
