'use strict';

// Serves the metrics of an app to Prometheus without a change in its code. Copy this file into the app's folder:
//   METRICS_HOST=10.0.0.5 METRICS_PORT=9464 node --require ./exporter.js app.js
// Without METRICS_HOST it listens on all interfaces. Under pm2, instance N uses METRICS_PORT + N.

const http = require('node:http');
const { isMainThread } = require('node:worker_threads');
// The name in a migrated jambonz app. If the app installed the package by its own name: '@jambonz/redis-native/metrics'.
const { contentType, metricsText } = require('@jambonz/realtimedb-helpers/metrics');

// In cluster mode, pm2 sets the app's variables only after the preloaded modules have run. Until then, they are JSON.
const isClusterMode = process.env.pm2_env !== undefined;
const env = { ...process.env, ...JSON.parse(process.env.pm2_env ?? '{}') };
const instance = env[env.PM2_PROCESS_INSTANCE_VAR || env.instance_var];

const host = env.METRICS_HOST || undefined;
const ownPort = Number(env.METRICS_PORT || 9464) + Number(instance ?? 0);
const RETRY_MS = 1000;
let isWaiting = false;

/** The app continues without metrics. @param {Error} error */
const fail = ({ message }) => console.error(`no metrics for Prometheus (METRICS_HOST, METRICS_PORT): ${message}`);

/** `pm2 reload` starts an instance before it stops the old one. Prometheus would not scrape another port. */
function waitForOwnPort() {
  if (!isWaiting) console.error(`metrics for Prometheus: waiting for port ${ownPort}, which is in use`);
  isWaiting = true;
  setTimeout(serve, RETRY_MS, ownPort).unref();
}

/** @param {number} port */
function serve(port) {
  const server = http.createServer((_request, response) => {
    response.setHeader('content-type', contentType);
    response.end(metricsText());
  });

  server.on('error', (error) => {
    if (!('code' in error) || error.code !== 'EADDRINUSE') fail(error);
    else if (isClusterMode) waitForOwnPort();
    else serve(port + 1);
  });
  server.on('listening', () => {
    if (port !== ownPort) console.error(`metrics for Prometheus: port ${port}, because ${ownPort} is in use`);
  });

  try {
    // `exclusive`: each worker of a cluster gets a port of its own, too.
    server.listen({ host, port, exclusive: true }).unref();
  } catch (error) {
    fail(/** @type {Error} */ (error));
  }
}

// Threads preload this file too. Under pm2, a thread would take the port of the next instance.
if (isMainThread || instance === undefined) serve(ownPort);
