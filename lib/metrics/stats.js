'use strict';

/**
 * Returns the counters of a client. Durations are in seconds.
 * @param {import('../client/core').Core} client
 */
function statsOf({ connections: all, metrics, number, options, status }) {
  const healths = all.map(({ native }) => native.health());
  const [health] = healths;
  const sum = (/** @type {'readPauses' | 'readPausedMs'} */ what) =>
    healths.reduce((n, one) => n + one[what], metrics.closedPauses[what]);
  const { errors, connections, failovers, latency } = metrics;
  const { submitted, answered, retried, refused, maybeExecuted, expired, overflowed } = health;
  return {
    client: number,
    name: options.connectionName ?? null,
    status,
    state: health.state,
    node: health.node ?? null,
    sentinels: {
      known: health.sentinels.length,
      reached: health.sentinels.filter(({ reachable }) => reachable).length
    },
    commands: { submitted, answered, retried, refused, maybeExecuted, expired, overflowed },
    possiblyLostWrites: health.possiblyLost,
    errors: Object.fromEntries(errors),
    inFlight: health.inFlight,
    queue: { commands: health.waiting, bytes: health.waitingBytes, oldest: health.oldest / 1000 },
    bytes: { sent: health.submittedBytes, received: health.receivedBytes },
    pauses: { count: sum('readPauses'), seconds: sum('readPausedMs') / 1000 },
    connections: { made: connections, again: Math.max(0, connections - 1) },
    failovers: { ...failovers },
    certificateExpiry: secondsUntil(all[0].native.certificateExpiry()),
    latency: latency?.snapshot() ?? null,
    slow: [...(metrics.slow?.found.values() ?? [])].map((slow) => ({ ...slow }))
  };
}

/** @param {Record<string, number>} dates in seconds since 1970 */
const secondsUntil = (dates) =>
  Object.fromEntries(
    Object.entries(dates).map(([kind, date]) => [kind, Math.floor(date - Date.now() / 1000)])
  );

/**
 * @param {{status: string}} stats
 * @returns {0 | 1} 1 if the client is connected
 */
const connected = ({ status }) => (status === 'ready' || status === 'monitoring' ? 1 : 0);

module.exports = { connected, statsOf };
