'use strict';

// A Node.js without it is too old, and has to get as far as the LoadError that says so.
const { tracingChannel = () => /** @type {never} */ ({}) } = require('node:diagnostics_channel');
const { performance } = require('../clock');

/** @typedef {import('./client-metrics').ClientMetrics} ClientMetrics */
/** @typedef {(error: unknown, reply?: unknown) => void} OnSettled called with what became of a request */

/** For tracers: `tracing:jambonz:redis-native:command:start` and the others of its kind. */
const commands = tracingChannel('jambonz:redis-native:command');
/** For tracers that know ioredis. */
const ioredisCommands = tracingChannel('ioredis:command');

const ignore = () => undefined;

/** Node 20 has this as a property in its later versions only. @param {typeof commands} channel */
const hasSubscribers = ({ start, end, asyncStart, asyncEnd, error }) =>
  [start, end, asyncStart, asyncEnd, error].some((channel) => channel.hasSubscribers);

/** @param {ClientMetrics} metrics @returns {boolean} whether anybody wants to know of each command */
const isObserved = ({ latency, slow }) =>
  latency !== undefined || slow !== undefined || hasSubscribers(commands) || hasSubscribers(ioredisCommands);

/**
 * Measures and traces one request.
 * @param {ClientMetrics} metrics
 * @param {string} name
 * @param {import('../connection/encode').Argument[][]} group commands that are sent in one piece
 * @param {boolean} isBlocking on purpose: how long it takes says nothing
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
 * Traces a promise of its own, so that subscribers are called in the async context of the caller, and the
 * application's promise stays as it is.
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
    // It was sent by a later connection than the one at the time of the call.
    if (context && target !== metrics.target)
      context.attributes = { ...context.attributes, ...metrics.target };
    settle(error, reply);
  };
}

module.exports = { commands, isObserved, observe };
