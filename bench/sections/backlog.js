'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { DEFAULT_DEADLINES_MS } = require('../../lib/options/deadlines');
const { freePort } = require('../../scripts/servers/free-ports');
const { SETUPS } = require('../deployments');
const { decimal, times } = require('../report/format');
const { KEEP_HEAP } = require('./calls');

/** @typedef {import('../types').Deployment['master']} Master */

const [NONE, SMALL, LARGE] = [0, 4000, 40_000].map((writes) => ({
  id: String(writes),
  label: writes.toLocaleString('en')
}));
const SLICES = 4;
/** The writes fail after a minute. */
const MOST_ROUNDS = 3;
/** A write that has outlasted the limit for refusals must cost no more than a new one. */
const AGEING_MS = DEFAULT_DEADLINES_MS.refused + 1000;

/** @type {{id: string, label: string, setup?: import('../types').Setup, options?: object, begin: (master: Master) => unknown}[]} */
const FAULTS = [
  {
    id: 'demoted',
    label: 'The master is demoted',
    begin: async (master) => master.cli('REPLICAOF', '127.0.0.1', String(await freePort()))
  },
  {
    id: 'noreplicas',
    label: 'It lacks replicas',
    options: { commandDeadline: DEFAULT_DEADLINES_MS.connection },
    begin: (master) => master.cli('CONFIG', 'SET', 'min-replicas-to-write', '1')
  },
  { id: 'hung', label: 'It hangs', begin: (master) => master.pause() },
  {
    id: 'sentinel',
    label: 'It is killed, with Sentinels',
    setup: SETUPS.sentinel,
    begin: (master) => master.kill()
  }
];

/** Measures what waiting writes cost an app. @param {import('../run').Run} run */
async function backlog(run) {
  const rows = [];
  for (const fault of FAULTS.filter(({ id }) => run.wants(`backlog-${id}`, 'full'))) {
    const { master, target } = await run.deploy(fault.setup ?? SETUPS.standalone);
    const apps = await run.open(
      [NONE, SMALL, LARGE],
      { target, options: fault.options },
      'calls/backlog-worker.js',
      {
        execArgv: KEEP_HEAP
      }
    );
    await fault.begin(master);
    await Promise.all(apps.map(({ id, ask }) => ask('fill', { writes: Number(id) })));
    await sleep(AGEING_MS);

    const how = { warmUp: false, rounds: Math.min(run.flags.rounds, MOST_ROUNDS) };
    const seen = await run.compare(
      fault.label,
      apps,
      ({ ask }, ms) => ask('measure', { ms: SLICES * ms }),
      how
    );
    await run.clear();

    run.ratios[`backlog-${fault.id}`] = seen.ratio(SMALL.id, LARGE.id, 'corePercent');
    rows.push([
      ['fault', fault.label],
      ...[NONE, SMALL, LARGE].map(({ id, label }) => [
        `% of a core, ${label}`,
        decimal(seen.of(id, 'corePercent'))
      ]),
      [`CPU, ${LARGE.label} vs ${SMALL.label}`, times(seen.ratio(LARGE.id, SMALL.id, 'corePercent'))],
      ...[SMALL, LARGE].map(({ id, label }) => [
        `longest pause ms, ${label}`,
        decimal(seen.of(id, 'pauseMs', 1))
      ])
    ]);
  }
  run.show(
    'Waiting writes',
    rows,
    `In an app like that of the phone calls, ${SMALL.label} or ${LARGE.label} calls of \`updateCallStatus\` wait for Redis, while the app reads another key 100 times a second. The column with 0 shows the cost of those reads alone.`
  );
}

module.exports = { backlog };
