'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { LIVE_MEGABYTES } = require('../calls/app');
const { LIBRARIES, ORIGINAL, OWN } = require('../clients');
const { SETUPS } = require('../deployments');
const { withMasterCpu } = require('../measure/server');
const { decimal, times } = require('../report/format');

/** @import { Run } from '../run' */

const TYPICAL = { perSecond: 200, kilobytes: 60 };
/** The cases of one group take turns in each round, so that a busy period of the machine affects all of them. */
const GROUPS = [
  [
    { setup: SETUPS.sentinel, ...TYPICAL, when: 'quick' },
    { setup: SETUPS.secure, ...TYPICAL, when: 'full' },
    { setup: SETUPS.standalone, ...TYPICAL, when: 'full' }
  ],
  ...[
    { perSecond: 20, kilobytes: 60 },
    ...[0.4, 20, 300].map((kilobytes) => ({ perSecond: 200, kilobytes })),
    { perSecond: 800, kilobytes: 60 }
  ].map((load) => [{ setup: SETUPS.standalone, ...load, when: 'asked' }])
];
/** The workload without any Redis. Its CPU time is subtracted from that of the others. */
const IDLE = { id: 'nothing', label: 'the workload alone' };
const SOCKET = { id: 'socket', label: 'raw socket' };
/** V8 would shrink the heap of a process that waits for its turn, which a busy app never experiences. */
const KEEP_HEAP = ['--no-memory-reducer'];
const SLICES = 4;
/** A process can go without a full garbage collection for many rounds, so it needs many to pay its usual share. */
const EXTRA_ROUNDS = 21;
/** Full collections are more frequent while V8 adapts the heap to the rate of calls, so that time is not measured. */
const SETTLING_SLICES = 32;
/** With a long `--slice`, a worker that settles would otherwise count as stuck. */
const MAX_SETTLING_MS = 8_000;
/** At the lowest rate, a round is extended to this many calls. */
const MIN_CALLS = 60;

/** @typedef {typeof GROUPS[0][0]} Case */
/** @typedef {(id: string, what: string) => number} Cost */

/** @param {Case} load */
const nameOf = ({ setup, perSecond, kilobytes }) =>
  `call${setup.id && `-${setup.id}`}@${perSecond}-${kilobytes}k`;

/** @param {Run} run @returns {number} the rounds of a case with phone calls */
const roundsOfCalls = ({ flags }) => flags.rounds + (flags.quick ? 0 : EXTRA_ROUNDS);

/**
 * Lets all processes run at their rate before the first round.
 * @param {Run} run
 * @param {import('../types').Contender[]} contenders
 * @param {number} perSecond
 */
async function settle({ flags }, contenders, perSecond) {
  if (flags.quick) return;
  const ms = Math.min(SETTLING_SLICES * flags.slice, MAX_SETTLING_MS);
  // A process that fails is reported in its first round.
  await Promise.allSettled(contenders.map(({ ask }) => ask('measure', { perSecond, ms })));
  // Work that continues in the background would count as the load of other processes.
  await sleep(SLICES * flags.slice);
}

/**
 * The total CPU time of a client for each phone call, without that of the workload. The workload's median has no full
 * garbage collection, so the client pays for all of them.
 * @param {import('../stats').Samples} seen
 * @param {string} group what precedes the client in the ids of the samples
 * @param {string} id
 * @param {string} clock such as `mainCpu`
 */
const cpuOfCall = (seen, group, id, clock) =>
  seen.mean(`${group} ${id}`, clock) - seen.of(`${group} ${IDLE.id}`, clock);

/** Starts the servers and the processes of one case. @param {Run} run @param {Case} load */
async function contendersOf(run, load) {
  const { setup, perSecond, kilobytes } = load;
  const { target, env, master } = await run.deploy(setup);
  const opened = await run.open([...LIBRARIES, SOCKET, IDLE], { target, kilobytes }, 'calls/worker.js', {
    env,
    execArgv: KEEP_HEAP
  });
  await settle(run, opened, perSecond);

  const ms = Math.max(SLICES * run.flags.slice, (MIN_CALLS * 1000) / perSecond);
  return opened.map(({ id, label, ask }) => ({
    id: `${nameOf(load)} ${id}`,
    label: `${nameOf(load)}, ${label}`,
    measure: () =>
      withMasterCpu(master, () => ask('measure', { perSecond, ms: id === IDLE.id ? ms / 2 : ms }))
  }));
}

/** @param {Run} run @param {Case[]} group @returns {Promise<Array<[Case, Cost]>>} */
async function measure(run, group) {
  const contenders = [];
  for (const load of group) contenders.push(...(await contendersOf(run, load)));
  const rounds = roundsOfCalls(run);
  const seen = await run.compare('calls', contenders, (one) => one.measure(), { rounds, warmUp: false });
  await run.clear();
  return group.map((load) => {
    /** @type {Cost} */
    const cost = (id, what) =>
      what.endsWith('Cpu') ? cpuOfCall(seen, nameOf(load), id, what) : seen.of(`${nameOf(load)} ${id}`, what);
    return [load, cost];
  });
}

/** @param {Case} load @param {Cost} cost */
function rowsOf({ setup, perSecond, kilobytes, when }, cost) {
  const title = when === 'asked' ? `${setup.label}, ${perSecond} calls/s, ${kilobytes} kB` : setup.label;
  return [...LIBRARIES, SOCKET].map(({ id, label }) => {
    const relative = (/** @type {string} */ what) => times(cost(id, what) / cost(ORIGINAL, what));
    // The raw socket sends other commands, so the master's time is not comparable.
    const isClient = id !== SOCKET.id;
    return [
      ['setup', id === OWN ? title : ''],
      ['client', label],
      ['main CPU µs', decimal(cost(id, 'mainCpu'))],
      ['main CPU ratio', relative('mainCpu')],
      ['process CPU µs', decimal(cost(id, 'processCpu'))],
      ['master CPU µs', isClient ? decimal(cost(id, 'masterCpu')) : '-'],
      ['master CPU ratio', isClient ? relative('masterCpu') : '-'],
      ['p50 µs', decimal(cost(id, 'p50'))],
      ['p99 µs', decimal(cost(id, 'p99'))],
      ['RSS MB', decimal(cost(id, 'megabytes'))]
    ];
  });
}

/** @param {Cost[]} costs one for each setup @returns {string} the range of the master's CPU time, as a comparison */
function masterRange(costs) {
  const extras = costs.map((cost) =>
    Math.round(100 * (cost(OWN, 'masterCpu') / cost(ORIGINAL, 'masterCpu') - 1))
  );
  const [least, most] = [Math.min(...extras), Math.max(...extras)];
  if (least === 0 && most === 0) return 'as much CPU time as';
  if (least < 0 && most > 0) return `between ${-least} % less and ${most} % more CPU time than`;

  const sizes = new Set(most > 0 ? [least, most] : [Math.abs(most), -least]);
  return `${[...sizes].join(' % to ')} % ${most > 0 ? 'more' : 'less'} CPU time than`;
}

/**
 * @param {Case} load
 * @param {Cost} cost with Sentinels
 * @param {Cost[]} costs with each setup
 * @returns {string} for the README
 */
function summary({ perSecond }, cost, costs) {
  const [own, original] = [OWN, ORIGINAL].map((id) => ((cost(id, 'mainCpu') * perSecond) / 1e4).toFixed(0));
  return (
    `At ${perSecond} simulated phone calls per second, each with nine requests through Sentinels, this package takes ` +
    `${own} % of a core from the main thread of an app like the feature server, and realtimedb-helpers takes ${original} %. ` +
    `Depending on the setup, a phone call costs the Redis master ${masterRange(costs)} with realtimedb-helpers.`
  );
}

/** Measures what the Redis requests of one phone call cost the app and the master. @param {Run} run */
async function calls(run) {
  const rows = [];
  for (const group of GROUPS) {
    const wanted = group.filter((load) => run.wants(nameOf(load), load.when));
    if (wanted.length === 0) continue;
    const measured = [...(await measure(run, wanted))];
    const costs = measured.map(([, cost]) => cost);
    for (const [load, cost] of measured) {
      run.ratios[`${nameOf(load)} process CPU saved`] =
        cost(ORIGINAL, 'processCpu') / cost(OWN, 'processCpu');
      if (load.setup === SETUPS.sentinel) run.readme.push(summary(load, cost, costs));
      rows.push(...rowsOf(load, cost));
    }
  }
  const { perSecond, kilobytes } = TYPICAL;
  run.show(
    'Phone calls',
    rows,
    `Like the feature server, the app has about ${LIVE_MEGABYTES} MB of live objects, and uses an \`AsyncLocalStorage\`. ` +
      `It handles ${perSecond} phone calls per second, and each call reads an audio prompt of ${kilobytes} kB. ` +
      `The CPU times are the mean for one phone call over ${roundsOfCalls(run)} rounds, and the latencies (p50 and p99) are for one call of a helper function.`,
    ['main CPU ratio', 'master CPU ratio']
  );
}

module.exports = { IDLE, KEEP_HEAP, SLICES, TYPICAL, calls, cpuOfCall, roundsOfCalls, settle, summary };
