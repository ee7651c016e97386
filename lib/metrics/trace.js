'use strict';

// The fallback lets an unsupported Node.js version get as far as the LoadError that explains the problem.
const { tracingChannel = () => /** @type {never} */ ({}) } = require('node:diagnostics_channel');
const { performance } = require('../clock');

/** @typedef {import('./client-metrics').ClientMetrics} ClientMetrics */
/** @typedef {(error: unknown, reply?: unknown) => void} OnSettled receives the outcome of a request */

/** Publishes `tracing:jambonz:redis-native:command:start` and the related events. */
const commands = tracingChannel('jambonz:redis-native:command');
/** Publishes the same events as ioredis, for tracers that support it. */
const ioredisCommands = tracingChannel('ioredis:command');

const ignore = () => undefined;

/**
 * `TracingChannel.hasSubscribers` is missing in early releases of Node.js 20.
 * @param {typeof commands} channel
 */
const hasSubscribers = ({ start, end, asyncStart, asyncEnd, error }) =>
  [start, end, asyncStart, asyncEnd, error].some((channel) => channel.hasSubscribers);

/**
 * @param {ClientMetrics} metrics
 * @returns {boolean} whether commands have to be measured or traced
 */
const isObserved = ({ latency, slow }) =>
  latency !== undefined || slow !== undefined || hasSubscribers(commands) || hasSubscribers(ioredisCommands);

/**
 * Measures and traces one request.
 * @param {ClientMetrics} metrics
 * @param {string} name
 * @param {import('../connection/encode').Argument[][]} group the commands of the request
 * @param {boolean} isBlocking blocking commands are not timed, because they wait on purpose
 * @returns {OnSettled}
 */
function observe(metrics, name, group, isBlocking) {
  const { latency, slow } = isBlocking ? { latency: undefined, slow: undefined } : metrics;
  const endTraces = trace(metrics, name, group);
  const start = performance.now();
  return (error, reply) => {
    const elapsedMs = performance.now() - start;
    latency?.record(elapsedMs / 1000);
    slow?.note(name, group.length > 1 ? [] : group[0], elapsedMs);
    endTraces(error, reply);
  };
}

/**
 * Traces a separate promise, so that subscribers run in the caller's async context and the application's
 * promise is unchanged.
 * @param {ClientMetrics} metrics
 * @param {string} name
 * @param {import('../connection/encode').Argument[][]} group
 * @returns {OnSettled}
 */
function trace(metrics, name, group) {
  const [isTraced, isTracedAsIoredis] = [hasSubscribers(commands), hasSubscribers(ioredisCommands)];
  if (!isTraced && !isTracedAsIoredis) return ignore;
  /** @type {OnSettled} */
  let settle = ignore;
  const outcome = new Promise((resolve, reject) => {
    settle = (error, reply) => (error === undefined ? resolve(reply) : reject(error));
  });
  const begin = (/** @type {typeof commands} */ channel, /** @type {object} */ context) =>
    channel.tracePromise(() => outcome, context).catch(ignore);
  const { target } = metrics;
  const context = isTraced ? metrics.contextOf(name, group) : undefined;
  if (context) begin(commands, context);
  // As in ioredis, each command of a transaction has its own trace.
  if (isTracedAsIoredis) for (const args of group) begin(ioredisCommands, metrics.ioredisContextOf(args));
  return (error, reply) => {
    // The client has reconnected since the call, possibly to another node.
    if (context && target !== metrics.target)
      context.attributes = { ...context.attributes, ...metrics.target };
    settle(error, reply);
  };
}

module.exports = { commands, isObserved, observe };
