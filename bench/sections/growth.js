'use strict';

const { BASELINE, beside } = require('../clients');
const { decimal, pairs } = require('../report/format');

/** @import { Run } from '../run' */

/** A trend needs fewer rounds than a ratio. */
const MOST_ROUNDS = 3;
const GET = { command: 'get', bytes: 64 };
const MEASURES = {
  opsPerSecond: 'ops/s',
  mainCpu: 'main CPU µs',
  processCpu: 'process CPU µs',
  megabytes: 'RSS MB'
};

/** @type {{id: string, title: string, axis: string, points: {at: string, operation: object, inFlight: number, count?: number}[]}[]} */
const DIMENSIONS = [
  {
    id: 'in-flight',
    title: 'Commands in flight (GET of 64 B)',
    axis: 'in flight',
    points: [{ at: '10,000', operation: GET, inFlight: 10_000 }]
  },
  ...['get', 'set'].map((command) => ({
    id: `values-${command}`,
    title: `Size of the value (${command.toUpperCase()}, 10 in flight)`,
    axis: 'bytes',
    points: ['10 B', '100 B', '1 kB', '10 kB', '100 kB', '1 MB', '10 MB'].map((at, i) => ({
      at,
      operation: { command, bytes: 10 ** (i + 1), count: 1 },
      inFlight: 10
    }))
  })),
  {
    id: 'clients',
    title: 'Clients in one process (GET of 64 B, 200 in flight spread over them)',
    axis: 'clients',
    points: [1, 5, 20, 50, 100, 200].map((count) => ({
      at: `${count}`,
      operation: GET,
      inFlight: 200,
      count
    }))
  }
];

const EXTREMES = {
  clients: 'One of 1,000 clients in a process, kB',
  waiting: '1,000 pending BLPOPs on one client, RSS of the process, MB',
  subscribe: 'Subscribing to 10,000 channels at once, ms',
  hgetall: 'HGETALL of 100,000 fields, ms',
  // Counted in /proc.
  ...(process.platform === 'linux' && {
    idle: 'Wake-ups per second of an idle process',
    prompts: 'Wake-ups per 100 sequential commands, if every ninth reply has 100 kB'
  })
};

/** Each point in new processes, so that the memory is that of this point alone. @param {Run} run */
async function growth(run) {
  const how = { rounds: Math.min(run.flags.rounds, MOST_ROUNDS) };
  for (const { title, axis, points } of DIMENSIONS.filter(({ id }) => run.wants(`growth-${id}`))) {
    const rows = [];
    for (const { at, count, ...load } of points) {
      const clients = await run.open(beside(BASELINE), { target: await run.server(), count });
      const seen = await run.compare(title, clients, ({ ask }, ms) => ask('slice', { ...load, ms }), how);
      await run.clear();
      rows.push([[axis, at], ...pairs(seen, MEASURES, BASELINE, 'ioredis 5')]);
    }
    run.show(title, rows);
  }
}

/** Measures unusual loads. @param {Run} run */
async function extremes(run) {
  const rows = [];
  const clients = beside(BASELINE);
  for (const [name, what] of Object.entries(EXTREMES).filter(([name]) => run.wants(`extreme-${name}`))) {
    const seen = await run.compareFresh(name, clients, 'extremes.js');
    rows.push([['case', what], ...clients.map(({ id, label }) => [label, decimal(seen.of(id, 'value'))])]);
  }
  run.show('Extremes', rows);
}

module.exports = { extremes, growth };
