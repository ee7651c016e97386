'use strict';

const { performance } = require('../clock');
const { BLOCKING } = require('../commands/delivery');

/**
 * Returns the counters of a client. Durations are in seconds.
 * @param {Pick<import('../client/core').Core, 'metrics' | 'number' | 'options' | 'router' | 'status'>} client
 */
function statsOf({ metrics, number, options, router, status }) {
  const { all, auxiliary } = router;
  const healths = all.map(({ native }) => native.health());
  const [health] = healths;
  const sum = (/** @type {'inFlight' | 'waiting' | 'waitingBytes'} */ what) =>
    healths.reduce((n, one) => n + one[what], 0);

  // Requests that wait for an auxiliary connection are still in JavaScript, so the addon has not counted them.
  const held = auxiliary.flatMap((aux) => aux.waitingRequests);
  const now = performance.now();
  const ages = held
    .filter(({ group }) => !(group.flags & BLOCKING))
    .map(({ since }) => Math.floor(now - since));
  const oldest = [...ages, ...healths.map((one) => one.oldest)].reduce((a, b) => Math.max(a, b));

  const totals = metrics.totals(healths);
  const { errors, connections, failovers, latency, submitted } = metrics;
  const { answered, retried, refused, maybeExecuted, expired, overflowed } = totals;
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
    inFlight: sum('inFlight'),
    queue: { commands: sum('waiting') + held.length, bytes: sum('waitingBytes'), oldest: oldest / 1000 },
    bytes: { sent: totals.submittedBytes, received: totals.receivedBytes },
    pauses: { count: totals.readPauses, seconds: totals.readPausedMs / 1000 },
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

module.exports = { connected, secondsUntil, statsOf };
