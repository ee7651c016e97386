'use strict';

const { LIBRARIES, ORIGINAL, OWN } = require('../clients');
const { decimal, times } = require('../report/format');

/** Where jambonz apps are: a call now and then, one command at a time, and audio between small ones. */
const LOADS = [
  { perSecond: 20, kilobytes: 60, when: 'full' },
  ...[0.4, 20, 60].map((kilobytes) => ({ perSecond: 200, kilobytes, when: 'quick' })),
  { perSecond: 200, kilobytes: 300, when: 'full' },
  { perSecond: 800, kilobytes: 60, when: 'full' }
];
const LIMITS = [
  { id: 'nothing', label: 'the measuring program' },
  { id: 'socket', label: 'a bare socket' }
];
const SHOWN = { [ORIGINAL]: 'original', [OWN]: 'this package', socket: 'a bare socket' };
const MEASURES = {
  mainCpu: 'main-thread CPU, us',
  processCpu: 'process CPU, us',
  p50: 'p50 of a helper, us',
  p99: 'p99, us',
  megabytes: 'RSS, MB'
};
const SLICES = 4;
/** At the slowest pace a round takes longer. */
const LEAST_CALLS = 60;

/** What a call costs an application. @param {import('../run').Run} run */
async function calls(run) {
  const rows = [];
  for (const { perSecond, kilobytes, when } of LOADS) {
    const name = `call@${perSecond}-${kilobytes}k`;
    if (!run.wants(name, when)) continue;
    const details = { target: await run.server(), kilobytes };
    const contenders = await run.open([...LIBRARIES, ...LIMITS], details, 'calls/worker.js');
    const ms = Math.max(SLICES * run.flags.slice, (LEAST_CALLS * 1000) / perSecond);
    // The table that matters most gets more rounds. What the limits cost varies less: half the time will do.
    const seen = await run.compare(
      name,
      contenders,
      ({ id, ask }) => ask('measure', { perSecond, ms: id === OWN || id === ORIGINAL ? ms : ms / 2 }),
      { rounds: run.flags.rounds + 2, warmUp: false }
    );
    await run.clear();
    /** Without the CPU that the measuring program takes by itself. @param {string} id @param {string} what */
    const cost = (id, what) => seen.of(id, what) - (what.endsWith('Cpu') ? seen.of('nothing', what) : 0);
    run.ratios[`${name} process CPU saved`] = cost(ORIGINAL, 'processCpu') / cost(OWN, 'processCpu');
    for (const [id, label] of Object.entries(SHOWN)) {
      const isFirst = id === ORIGINAL;
      const cell = (/** @type {string} */ what) =>
        isFirst ? decimal(cost(id, what)) : times(cost(id, what) / cost(ORIGINAL, what));
      rows.push([
        ['calls a second', isFirst ? `${perSecond}` : ''],
        ['audio', isFirst ? `${kilobytes} kB` : ''],
        ['', label],
        ...Object.entries(MEASURES).map(([what, heading]) => [heading, cell(what)])
      ]);
    }
  }
  run.show('What a call costs', rows);
}

module.exports = { calls };
