'use strict';

const { say } = require('../../scripts/common/output');
const { BASELINE, CLIENTS, LIMIT, OBSERVED, OWN, versionOf } = require('../clients');
const { REDIS_BENCHMARK, openRedisBenchmark } = require('../clients/redis-benchmark');
const { charts } = require('../report/charts');
const { EMPTY_PROCESS, cells, decimal, rate, terminalTable, times } = require('../report/format');

/** @import { Run } from '../run' */
/** @import { Samples } from '../stats' */

const GET = { command: 'get', bytes: 64 };
/** @type {Array<[id: string, label: string, operation: {command: string, bytes?: number, isAscii?: boolean}, whenByInFlight: Record<number, string>]>} */
const CASES = [
  ['get64', 'GET 64 B', GET, { 1: 'quick', 10: 'asked', 100: 'quick', 1000: 'asked' }],
  [
    'set64',
    'SET 64 B',
    { command: 'set', bytes: 64 },
    { 1: 'asked', 10: 'asked', 100: 'quick', 1000: 'asked' }
  ],
  [
    'hgetall',
    'HGETALL 20 fields',
    { command: 'hgetall' },
    { 1: 'asked', 10: 'asked', 100: 'quick', 1000: 'asked' }
  ],
  ['get200k', 'GET 200 kB', { command: 'get', bytes: 200_000 }, { 1: 'asked', 10: 'quick', 100: 'asked' }],
  ['get-utf8', 'GET 64 B, not ASCII', { ...GET, isAscii: false }, { 100: 'asked' }],
  ['set200k', 'SET 200 kB', { command: 'set', bytes: 200_000 }, { 10: 'full' }],
  ['get1m', 'GET 1 MB', { command: 'get', bytes: 1e6 }, { 10: 'full' }],
  ['set1m', 'SET 1 MB', { command: 'set', bytes: 1e6 }, { 10: 'full' }],
  ['get64-tls', 'GET 64 B over TLS', GET, { 100: 'full' }]
];
/** Long enough to include some garbage collections. */
const BACKGROUND_SLICES = 6;
const EXTRA_ROUNDS = 2;

/** @param {Samples} seen @param {import('../types').Named} client */
const clientRow = (seen, { id, label }) => [
  ['client', label],
  ['ops/s', rate(seen.of(id, 'opsPerSecond'))],
  ['ops/s vs ioredis 5', times(seen.ratio(id, BASELINE, 'opsPerSecond'))],
  ['main CPU µs', decimal(seen.of(id, 'mainCpu'))],
  ['main CPU vs ioredis 5', times(seen.ratio(id, BASELINE, 'mainCpu'))],
  ['process CPU µs', decimal(seen.of(id, 'processCpu'))],
  ['p50 µs', decimal(seen.of(id, 'p50'))],
  ['p99 µs', decimal(seen.of(id, 'p99'))],
  ['min ops/s', rate(seen.of(id, 'opsPerSecond', 0))],
  ['max ops/s', rate(seen.of(id, 'opsPerSecond', 1))]
];

/** @param {Samples} seen @returns {string} the id of the other client with the highest throughput */
function fastestOther(seen) {
  const others = [...seen.byId.keys()].filter((id) => ![OWN, LIMIT, REDIS_BENCHMARK].includes(id));
  return others.sort((a, b) => seen.of(b, 'opsPerSecond') - seen.of(a, 'opsPerSecond'))[0];
}

/** @param {{title: string, seen: Samples}} measured @param {boolean} hasRedisBenchmark */
function ownRow({ title, seen }, hasRedisBenchmark) {
  const fastest = fastestOther(seen);
  const limit = [`ops/s vs ${REDIS_BENCHMARK}`, times(seen.ratio(OWN, REDIS_BENCHMARK, 'opsPerSecond'))];
  return [
    ['case', title],
    ['ops/s', rate(seen.of(OWN, 'opsPerSecond'))],
    ['ops/s vs fastest', times(seen.ratio(OWN, fastest, 'opsPerSecond'))],
    ['fastest other client', CLIENTS.find(({ id }) => id === fastest)?.label ?? '-'],
    ['ops/s vs ioredis 5', times(seen.ratio(OWN, BASELINE, 'opsPerSecond'))],
    ...(hasRedisBenchmark ? [limit] : []),
    ['main CPU vs fastest', times(seen.ratio(OWN, fastest, 'mainCpu'))],
    ...cells(seen, OWN, {
      mainCpu: 'main CPU µs',
      processCpu: 'process CPU µs',
      p50: 'p50 µs',
      p99: 'p99 µs'
    })
  ];
}

/** @param {Array<{title: string, seen: Samples}>} measured @returns {string} the worst and the best case, for the README */
function summary(measured) {
  const cases = measured
    .map(({ title, seen }) => ({ title, ratio: seen.ratio(OWN, fastestOther(seen), 'opsPerSecond') }))
    .sort((a, b) => a.ratio - b.ratio)
    .map(({ title, ratio }) => `${times(ratio)} (${title})`);
  return `In an empty process and on a standalone Redis, this package's throughput is between ${cases[0]} and ${cases.at(-1)} that of the fastest other Node.js client.`;
}

/** @param {Run} run @param {import('../types').Contender[]} clients */
async function background(run, clients) {
  const load = { operation: GET, perSecond: 20_000, ms: BACKGROUND_SLICES * run.flags.slice };
  const seen = await run.compare('background', clients, ({ ask }) => ask('paced', load));
  run.ratios['background delay saved'] = seen.ratio(BASELINE, OWN, 'delayP99');
  const rows = clients.map(({ id, label }) => [
    ['client', label],
    ['commands/s', rate(seen.of(id, 'opsPerSecond'))],
    ['delay p50 µs', decimal(seen.of(id, 'delayP50'))],
    ['delay p99 µs', decimal(seen.of(id, 'delayP99'))],
    ['longest iteration µs', decimal(seen.of(id, 'longestIteration'))]
  ]);
  run.show('Event loop delay at 20,000 GETs per second', rows);
}

/** Runs each case with each client. The terminal shows all clients, the page only this package. @param {Run} run */
async function commands(run) {
  const chosen = CLIENTS.filter(({ id }) => run.flags.clients?.includes(id) ?? true);
  const open = async (isEncrypted = false) => {
    const target = await run.server(isEncrypted);
    return { target, clients: await run.open(chosen, { target }) };
  };
  const rounds = run.flags.rounds + (run.flags.quick ? 0 : EXTRA_ROUNDS);

  let plain;
  const measured = [];
  for (const [name, label, operation, loads] of CASES) {
    for (const [inFlight, when] of Object.entries(loads)) {
      const id = `${name}@${inFlight}`;
      if (!run.wants(id, when)) continue;
      plain ??= await open();
      const { target, clients } = name.endsWith('-tls') ? await open(true) : plain;
      const load = { operation, inFlight: Number(inFlight) };
      const limits = run.flags.clients ? [] : await openRedisBenchmark(target, load);
      const all = [...clients, ...limits];
      const seen = await run.compare(id, all, ({ ask }, ms) => ask('slice', { ...load, ms }), { rounds });

      const title = `${label}, ${inFlight} in flight`;
      const rows = [...chosen, ...limits].map((client) => clientRow(seen, client));
      say(terminalTable(title, rows));
      measured.push({ id, title, seen });
      run.ratios[`${id} throughput`] = seen.ratio(OWN, BASELINE, 'opsPerSecond');
      run.ratios[`${id} main-thread CPU saved`] = seen.ratio(BASELINE, OWN, 'mainCpu');
    }
  }

  const hasRedisBenchmark = measured.some(({ seen }) => seen.byId.has(REDIS_BENCHMARK));
  const ownRows = measured.map((one) => ownRow(one, hasRedisBenchmark));
  run.show('Commands', ownRows, EMPTY_PROCESS, ['main CPU µs', 'process CPU µs', 'p50 µs', 'p99 µs']);
  if (measured.length > 0) run.readme.push(summary(measured));
  // The files of the charts belong to the main tables.
  if (!run.flags.isNewestNode) charts(run, measured);

  const settings = chosen.map(({ id, label, module, settings }) => [
    ['client', label],
    ['version', id === LIMIT ? '' : versionOf(module)],
    ['settings', settings]
  ]);
  if (plain) say(terminalTable('Clients', settings));
  if (run.wants('background', 'asked')) await background(run, (plain ?? (await open())).clients);
}

/** What metrics and traces cost, for docs/monitoring/README.md. @param {Run} run */
async function observers(run) {
  if (!run.wants('observers', 'asked')) return;
  const clients = await run.open(OBSERVED, { target: await run.server() });
  const load = { operation: { ...GET, command: 'hundred' }, inFlight: 1 };
  const seen = await run.compare('observers', clients, ({ ask }, ms) => ask('slice', { ...load, ms }));
  const rows = clients.map(({ id }) => [
    ['observer', id],
    ['main CPU µs', decimal(seen.of(id, 'mainCpu') / 100)],
    ['main CPU ratio', times(seen.ratio(id, clients[0].id, 'mainCpu'))]
  ]);
  run.show('Observers, GET 64 B, 100 in flight', rows);
}

module.exports = { commands, observers };
