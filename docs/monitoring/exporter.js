'use strict';

// Serves the metrics of an app to Prometheus without a change in its code. Copy this file into the app's folder:
//   METRICS_HOST=10.0.0.5 METRICS_PORT=9464 node --require ./exporter.js app.js
// Without METRICS_HOST it listens on all interfaces. Under pm2, instance N uses METRICS_PORT + N.

const http = require('node:http');
const { isMainThread } = require('node:worker_threads');

// In cluster mode, pm2 sets the app's variables only after the preloaded modules have run. Until then, they are JSON.
const isClusterMode = process.env.pm2_env !== undefined;
const env = { ...process.env, ...JSON.parse(process.env.pm2_env ?? '{}') };
const instanceVar = env.PM2_PROCESS_INSTANCE_VAR || env.instance_var;
// A restart or reload by name resets `instance_var`, but the number stays in its variable, which in jambonz is INSTANCE_ID.
const instance = instanceVar && [env[instanceVar], env.INSTANCE_ID].find((value) => /^\d{1,3}$/.test(value));

const host = env.METRICS_HOST || undefined;
const ownPort = Number(env.METRICS_PORT || 9464) + Number(instance || 0);
/** In cluster mode, an instance without a number takes any of the app's ports. */
const lastPort = instance === undefined ? ownPort + Number(env.instances ?? Infinity) - 1 : ownPort;
const RETRY_MS = 1000;
/** pm2 usually redirects the output within this time. Another preloaded module may replace `stderr.write` earlier. */
const LOG_DELAY_MS = 1000;
const LOG_POLL_MS = 20;
let isWaiting = false;

/**
 * pm2 6 sends output to its own log until it has opened the app's log, and replaced `stderr.write`.
 * @param {string} line
 */
function logAfterRedirection(line) {
  if (Object.hasOwn(process.stderr, 'write')) console.error(line);
  else setTimeout(logAfterRedirection, LOG_POLL_MS, line).unref();
}

/** @param {string} line */
const log = (line) => (isClusterMode ? setTimeout(logAfterRedirection, LOG_DELAY_MS, line) : console.error(line));

/** The app continues without metrics. @param {any} error @param {string} [hint] */
const fail = ({ message }, hint = 'METRICS_HOST, METRICS_PORT') =>
  log(`no metrics for Prometheus (${hint}): ${message.split('\n')[0]}`);

function loadMetrics() {
  try {
    // The name in a swapped jambonz app. If the app installed the package by its own name: '@jambonz/redis-native/metrics'.
    return require('@jambonz/realtimedb-helpers/metrics');
  } catch (error) {
    if (isMainThread) fail(error, 'the app must be swapped to @jambonz/redis-native');
  }
}

/** `pm2 reload` starts an instance before it stops the old one. Prometheus would not scrape another port. */
function waitForOwnPort() {
  if (!isWaiting) log(`metrics for Prometheus: waiting for port ${ownPort}, which is in use`);
  isWaiting = true;
  setTimeout(serve, RETRY_MS, ownPort).unref();
}

/** @param {number} port */
function serve(port) {
  if (metrics === undefined) return;
  const server = http.createServer((_request, response) => {
    response.setHeader('content-type', metrics.contentType);
    response.end(metrics.metricsText());
  });

  server.on('error', (error) => {
    if (!('code' in error) || error.code !== 'EADDRINUSE') fail(error);
    else if (isClusterMode && port >= lastPort) waitForOwnPort();
    else serve(port + 1);
  });
  server.on('listening', () => {
    if (port !== ownPort) log(`metrics for Prometheus: port ${port}, because ${ownPort} is in use`);
  });

  try {
    // `exclusive`: each worker of a cluster gets a port of its own, too.
    server.listen({ host, port, exclusive: true }).unref();
  } catch (error) {
    fail(error);
  }
}

const metrics = loadMetrics();
// Threads preload this file too. Under pm2, a thread would take the port of the next instance.
if (isMainThread || !instanceVar) serve(ownPort);
