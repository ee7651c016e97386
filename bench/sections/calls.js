'use strict';

const { LIBRARIES, ORIGINAL, OWN } = require('../clients');
const { SETUPS } = require('../deployments');
const { withMasterCpu } = require('../measure/server');
const { decimal, times } = require('../report/format');

/** @import { Run } from '../run' */

const TYPICAL = { perSecond: 200, kilobytes: 60 };
const CASES = [
  { setup: SETUPS.sentinel, ...TYPICAL, when: 'quick' },
  { setup: SETUPS.secure, ...TYPICAL, when: 'full' },
  { setup: SETUPS.standalone, ...TYPICAL, when: 'full' },
  ...[
    { perSecond: 20, kilobytes: 60 },
    ...[0.4, 20, 300].map((kilobytes) => ({ perSecond: 200, kilobytes })),
    { perSecond: 800, kilobytes: 60 }
  ].map((load) => ({ setup: SETUPS.standalone, ...load, when: 'asked' }))
];
/** The workload without any Redis. Its CPU time is subtracted from that of the others. */
const IDLE = { id: 'nothing', label: 'the workload alone' };
const SOCKET = { id: 'socket', label: 'raw socket' };
const SLICES = 4;
/** This is the most important table, so it gets more rounds than the others. */
const EXTRA_ROUNDS = 3;
/** At the lowest rate, a round is extended to this many calls. */
const MIN_CALLS = 60;

/** @param {Run} run @param {string} name @param {typeof CASES[0]} load */
async function measure(run, name, { setup, perSecond, kilobytes }) {
  const { target, env, master } = await run.deploy(setup);
  const contenders = await run.open(
    [...LIBRARIES, SOCKET, IDLE],
    { target, kilobytes },
    'calls/worker.js',
    env
  );
  const ms = Math.max(SLICES * run.flags.slice, (MIN_CALLS * 1000) / perSecond);
  const rounds = run.flags.rounds + (run.flags.quick ? 0 : EXTRA_ROUNDS);
  const seen = await run.compare(
    name,
    contenders,
    ({ id, ask }) =>
      withMasterCpu(master, () => ask('measure', { perSecond, ms: id === IDLE.id ? ms / 2 : ms })),
    { rounds, warmUp: false }
  );
  await run.clear();
  /** @param {string} id @param {string} what */
  return (id, what) => seen.of(id, what) - (what.endsWith('Cpu') ? seen.of(IDLE.id, what) : 0);
}

/** Measures what the Redis requests of one phone call cost the app and the master. @param {Run} run */
async function calls(run) {
  const rows = [];
  for (const load of CASES) {
    const { setup, perSecond, kilobytes, when } = load;
    const name = `call${setup.id && `-${setup.id}`}@${perSecond}-${kilobytes}k`;
    if (!run.wants(name, when)) continue;
    const cost = await measure(run, name, load);
    run.ratios[`${name} process CPU saved`] = cost(ORIGINAL, 'processCpu') / cost(OWN, 'processCpu');
    if (setup === SETUPS.sentinel) {
      run.readme['Main-thread CPU per phone call'] = [OWN, ORIGINAL].map(
        (id) => `${decimal(cost(id, 'mainCpu'))} µs`
      );
    }
    const title = when === 'asked' ? `${setup.label}, ${perSecond} calls/s, ${kilobytes} kB` : setup.label;
    for (const { id, label } of [...LIBRARIES, SOCKET]) {
      const relative = (/** @type {string} */ what) => times(cost(id, what) / cost(ORIGINAL, what));
      // The raw socket sends other commands, so the master's time is not comparable.
      const isClient = id !== SOCKET.id;
      rows.push([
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
      ]);
    }
  }
  const { perSecond, kilobytes } = TYPICAL;
  run.show(
    'Phone calls',
    rows,
    `${perSecond} calls per second, with a prompt of ${kilobytes} kB. CPU is per call, latency per helper. Ratios are relative to realtimedb-helpers.`
  );
}

module.exports = { calls };
