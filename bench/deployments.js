'use strict';

// The servers that the benchmark measures against.

const dgram = require('node:dgram');
const { once } = require('node:events');
const fs = require('node:fs');
const { temporaryFolder } = require('../scripts/servers/child-registry');
const { startSentinelDeployment } = require('../scripts/servers/sentinel-deployment');
const { startRedis } = require('../scripts/servers/redis-server');
const { makeCertificates } = require('../scripts/servers/tls-certificates');

/** @import { Deployment, Setup } from './types' */

/** @type {Record<'standalone' | 'sentinel' | 'secure', Setup>} */
const SETUPS = {
  sentinel: { id: 'sentinel', label: 'Sentinels', sentinels: true },
  secure: { id: 'sentinel-tls', label: 'Sentinels, TLS, metrics', sentinels: true, tls: true, metrics: true },
  standalone: { id: '', label: 'standalone' }
};

/** The Sentinels must neither fail over a busy master nor undo a delay of the replicas. */
const SENTINEL_TIMEOUTS = { downAfter: 60_000, failoverTimeout: 600_000 };

/** Receives and discards StatsD packets. */
async function startCollector() {
  const socket = dgram.createSocket('udp4');
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  const port = String(socket.address().port);
  const env = { ENABLE_METRICS: '1', STATS_HOST: '127.0.0.1', STATS_PORT: port, STATS_PROTOCOL: 'udp' };
  return { env, stop: () => socket.close() };
}

/** @param {Setup} setup @returns {Promise<Deployment>} with empty servers */
async function startDeployment({ sentinels, tls: isEncrypted, metrics, replicas }) {
  const files = isEncrypted ? await makeCertificates(temporaryFolder('bench-tls-')) : undefined;
  const tls = files && { ca: files.ca, ...files.server };
  const sentinelDeployment = sentinels
    ? await startSentinelDeployment({ ...SENTINEL_TIMEOUTS, tls, replicas })
    : undefined;
  const master = sentinelDeployment?.master ?? (await startRedis({ tls }));
  const collector = metrics ? await startCollector() : undefined;
  return {
    master,
    sentinelDeployment,
    env: { ...process.env, ENABLE_METRICS: '0', ...collector?.env },
    target: {
      host: files ? 'localhost' : master.host,
      port: master.port,
      ca: files && fs.readFileSync(files.ca, 'utf8'),
      sentinels: sentinelDeployment?.sentinels.map(({ host, port }) => ({ host, port })),
      name: sentinelDeployment?.name
    },
    async stop() {
      collector?.stop();
      await (sentinelDeployment ?? master).stop();
    }
  };
}

module.exports = { SETUPS, startDeployment };
