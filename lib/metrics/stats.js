'use strict';

/**
 * The counters of a client. Durations are in seconds.
 * @param {import('../types').Client} client
 */
function statsOf({ connection, connections: all, observation, number, options, status }) {
  const health = connection.native.health();
  const { errors, connections, failovers, latency } = observation;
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
    errors: Object.fromEntries(errors),
    inFlight: health.inFlight,
    queue: { commands: health.waiting, bytes: health.waitingBytes, oldest: health.oldest / 1000 },
    bytes: { sent: health.submittedBytes, received: health.receivedBytes },
    pauses: pausesOf(all.map(({ native }) => native.health())),
    connections: { made: connections, again: Math.max(0, connections - 1) },
    failovers: { ...failovers },
    latency: latency?.snapshot() ?? null,
    slow: [...(observation.slow?.found.values() ?? [])].map((slow) => ({ ...slow }))
  };
}

/** @param {{status: string}} stats @returns {0 | 1} whether a client has a connection, as a gauge */
const connected = ({ status }) => (status === 'ready' || status === 'monitoring' ? 1 : 0);

/**
 * Times in which nothing was read, because JavaScript had not taken the earlier replies.
 * @param {{readPauses: number, readPausedMs: number}[]} connections
 */
function pausesOf(connections) {
  const sum = (/** @type {'readPauses' | 'readPausedMs'} */ what) =>
    connections.reduce((all, health) => all + health[what], 0);
  return { count: sum('readPauses'), seconds: sum('readPausedMs') / 1000 };
}

module.exports = { connected, statsOf };
