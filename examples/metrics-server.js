'use strict';

// Serves Prometheus metrics at /metrics, a liveness probe at /healthz, and a readiness probe at /readyz.
//   REDIS_URL=redis://localhost:6379 PORT=9464 node examples/metrics-server.js

const http = require('node:http');
const { Redis } = require('@jambonz/redis-native');
const { contentType, measureLatency, metricsText } = require('@jambonz/redis-native/metrics');

const client = new Redis(process.env.REDIS_URL ?? 'redis://localhost:6379', { connectionName: 'example' });
client.on('error', ({ code, message }) => console.error(code, message));
client.on('warning', ({ code, message }) => console.warn(code, message));
// The latency histogram is disabled by default, because it adds overhead to every command.
measureLatency(client);

const PATIENCE_MS = Number(process.env.PATIENCE_MS ?? 60_000);
/** @type {number | undefined} */
let downSince;

// Restarting all apps would prolong a Redis outage. The probe therefore fails only after a minute, when this
// process may be the cause.
/** @param {string} state */
function isAlive(state) {
  if (state === 'ready' || state === 'suspect') downSince = undefined;
  else downSince ??= performance.now();
  return downSince === undefined || performance.now() - downSince < PATIENCE_MS;
}

// During a failover, writes wait for the new master, usually for about a second.
/** @param {string} state */
const isReady = (state) => ['ready', 'suspect', 'failover'].includes(state);

const server = http.createServer((request, response) => {
  if (request.url === '/metrics') {
    response.setHeader('content-type', contentType);
    return response.end(metricsText());
  }
  const { state } = client.health();
  const isWell = request.url === '/readyz' ? isReady : isAlive;
  response.statusCode = isWell(state) ? 200 : 503;
  response.end(state);
});

// The server starts without waiting for Redis, because probes and metrics must also work during an outage.
server.listen(process.env.PORT ?? 9464, () => {
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  console.log(`port ${port}`);
});
client.incr('starts').catch(({ code, message }) => console.error(code, message));
