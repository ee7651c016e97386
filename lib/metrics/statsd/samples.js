'use strict';

const { failoverTime } = require('../client-metrics');
const { connected } = require('../stats');

/** @typedef {ReturnType<typeof import('../stats').statsOf>} Stats */
/** @typedef {import('./lines').Sample} Sample */
/** @typedef {NonNullable<Stats['latency']>} Latency */

/**
 * @param {string} name
 * @param {number} value
 * @param {import('./lines').Tags} [tags]
 * @returns {Sample}
 */
const gauge = (name, value, tags) => ({ name, type: 'g', value, tags });

/**
 * @param {string} name
 * @param {number} value
 * @param {import('./lines').Tags} [tags]
 * @returns {Sample}
 */
const counter = (name, value, tags) => ({ name, type: 'c', value, tags });

/**
 * @param {number} now
 * @param {number} [before]
 */
const increase = (now, before = 0) => now - before;

/**
 * @param {string} name
 * @param {string} tag
 * @param {Record<string, number>} now
 * @param {Record<string, number>} [before]
 */
const countersByTag = (name, tag, now, before = {}) =>
  Object.entries(now)
    .map(([key, total]) => counter(name, increase(total, before[key]), { [tag]: key }))
    .filter(({ value }) => value > 0);

/**
 * @param {Latency} now
 * @param {Latency | null} [before]
 * @returns {Sample[]} the median, 95th and 99th percentile since the last report, in milliseconds
 */
function percentiles(now, before) {
  const counts = now.buckets.map(({ count }, i) => count - (before?.buckets[i].count ?? 0));
  const total = now.count - (before?.count ?? 0);
  if (total === 0) return [];

  const bounds = now.buckets.map(({ upTo }) => upTo);
  return [50, 95, 99].map((percent) => {
    const rank = (total * percent) / 100;
    const i = counts.findIndex((count) => count >= rank);
    // If the percentile is above the last bound, that bound is the best estimate.
    if (i < 0) return gauge(`redis.latency.p${percent}`, bounds[bounds.length - 1] * 1000);

    // Interpolate within the bucket.
    const below = i > 0 ? counts[i - 1] : 0;
    const from = i > 0 ? bounds[i - 1] : 0;
    const seconds = from + ((bounds[i] - from) * (rank - below)) / (counts[i] - below);
    return gauge(`redis.latency.p${percent}`, seconds * 1000);
  });
}

/**
 * @param {Stats} now
 * @param {Stats} [before]
 */
const slowCommands = (now, before) =>
  now.slow
    .map(({ command, keys, count }) => {
      const last = before?.slow.find((slow) => slow.command === command && slow.keys === keys);
      return counter('redis.slow.count', increase(count, last?.count), { command, ...(keys && { keys }) });
    })
    .filter(({ value }) => value > 0);

/**
 * Returns the increases since the last report.
 * @param {Stats} now
 * @param {Stats} [before]
 * @returns {Sample[]}
 */
const counterSamples = (now, before) => [
  counter('redis.commands.count', increase(now.commands.submitted, before?.commands.submitted)),
  counter('redis.retries.count', increase(now.commands.retried, before?.commands.retried)),
  counter('redis.reconnects.count', increase(now.connections.again, before?.connections.again)),
  counter('redis.possibly_lost.count', increase(now.possiblyLostWrites, before?.possiblyLostWrites)),
  ...countersByTag('redis.errors.count', 'code', now.errors, before?.errors),
  ...countersByTag('redis.failovers.count', 'outcome', outcomesOf(now), before && outcomesOf(before)),
  ...slowCommands(now, before),
  ...(now.latency ? percentiles(now.latency, before?.latency) : [])
];

/** @param {Stats} stats */
const outcomesOf = ({ failovers: { followed, aborted } }) => ({ followed, aborted });

/**
 * Returns the current state.
 * @param {Stats} now
 * @returns {Sample[]}
 */
function gaugeSamples(now) {
  const { inFlight, queue, sentinels, status, state, node } = now;

  return [
    gauge('redis.commands.in_flight', inFlight),
    gauge('redis.queue.commands', queue.commands),
    gauge('redis.queue.bytes', queue.bytes),
    gauge('redis.queue.oldest', queue.oldest * 1000),
    // A lazy client that has not connected yet must not trigger an alert.
    ...(status === 'wait' ? [] : [gauge('redis.ready', connected(now))]),
    gauge('redis.state', 1, { state }),
    ...(node ? [gauge('redis.master', 1, { node })] : []),
    // An expired certificate is reported as 0, because StatsD reads a negative gauge as a decrement.
    ...Object.entries(now.certificateExpiry).map(([kind, seconds]) =>
      gauge('redis.certificate.expiry', Math.max(0, seconds), { kind })
    ),
    ...(sentinels.known > 0
      ? [gauge('redis.sentinels.known', sentinels.known), gauge('redis.sentinels.reached', sentinels.reached)]
      : [])
  ];
}

/**
 * @param {import('../../..').FailoverReport} report
 * @returns {Sample[]}
 */
function failoverSamples(report) {
  if (report.aborted) return [];
  const { commands } = report;
  const outcomes = /** @type {const} */ ([
    'held',
    'retried',
    'maybeExecuted',
    'expired',
    'refused',
    'abandoned'
  ]);
  return [
    { name: 'redis.failover.duration', type: 'ms', value: failoverTime(report) },
    ...outcomes.map((outcome) => counter('redis.failover.commands', commands[outcome], { outcome }))
  ];
}

module.exports = { failoverSamples, counterSamples, gaugeSamples };
