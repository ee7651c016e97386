import type { Redis } from './index.js';

/** The `Content-Type` header value for the output of `metricsText()`. */
export const contentType: string;

/**
 * Returns the `redis_native_*` metrics in the Prometheus text format. docs/monitoring/README.md lists these
 * metrics.
 *
 * @example
 * const { contentType, metricsText } = require('@jambonz/redis-native/metrics');
 * const { createServer } = require('node:http');
 * const server = createServer((_request, response) => {
 *   response.setHeader('Content-Type', contentType).end(metricsText());
 * });
 * server.listen(9121).unref();
 *
 * @param clients The clients to report. By default, these are all clients of this thread that the app has not
 *   closed.
 */
export function metricsText(clients?: readonly Redis[]): string;

/**
 * Makes a client measure how long its commands take, except for blocking commands. The results appear in the
 * histogram `redis_native_command_duration_seconds`, and in `stats().latency`. Measuring is off by default,
 * because it reads the clock twice for each command. Pass `false` as `on` to stop measuring and to discard
 * the measurements.
 */
export function measureLatency(client: Redis, on?: boolean): void;
