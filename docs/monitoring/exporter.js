'use strict';

// Serves the metrics of an app to Prometheus without a change in its code. Copy this file into the app's folder:
//   METRICS_HOST=10.0.0.5 METRICS_PORT=9464 node --require ./exporter.js app.js
// Without METRICS_HOST it listens on all interfaces. If another app has the port, it takes the next free one.

const http = require('node:http');
// The name in a migrated jambonz app. If the app installed the package by its own name: '@jambonz/redis-native/metrics'.
const { contentType, metricsText } = require('@jambonz/realtimedb-helpers/metrics');

const host = process.env.METRICS_HOST || undefined;
const first = process.env.METRICS_PORT || 9464;
/** The app continues without metrics. @param {Error} error */
const fail = ({ message }) => console.error(`no metrics for Prometheus (METRICS_HOST, METRICS_PORT): ${message}`);

/** @param {number} port */
function serve(port) {
  const server = http.createServer((_request, response) => {
    response.setHeader('content-type', contentType);
    response.end(metricsText());
  });
  server.on('error', (error) => ('code' in error && error.code === 'EADDRINUSE' ? serve(port + 1) : fail(error)));
  server.on('listening', () => {
    if (port !== Number(first)) console.error(`metrics for Prometheus: port ${port}, because ${first} is in use`);
  });
  try {
    // `exclusive`: each worker of a cluster gets a port of its own, too.
    server.listen({ host, port, exclusive: true }).unref();
  } catch (error) {
    fail(/** @type {Error} */ (error));
  }
}
serve(Number(first));
