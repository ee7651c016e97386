'use strict';

const { LIBRARIES, ORIGINAL, OWN } = require('../clients');
const { SETUPS } = require('../deployments');
const { withMasterCpu } = require('../measure/server');
const { EMPTY_PROCESS, decimal, rate, times } = require('../report/format');

/** @import { Run } from '../run' */

/** `operation` names an entry of helpers/concurrent.js. */
const CASES = [
  { operation: 'incr', label: 'incrKey', inFlight: 1 },
  { operation: 'incr', label: 'incrKey', inFlight: 50 },
  { operation: 'addKey', label: 'SET EX', inFlight: 1 },
  { operation: 'addKey', label: 'SET EX', inFlight: 50 },
  { operation: 'updateCallStatus', label: 'updateCallStatus', inFlight: 50 }
];
const EXTRA_ROUNDS = 2;

/** Measures writes through Sentinels, where the client also tracks their replication. @param {Run} run */
async function writes(run) {
  for (const setup of [SETUPS.sentinel, SETUPS.secure]) {
    const idOf = (/** @type {typeof CASES[0]} */ { operation, inFlight }) =>
      `write-${setup.id}-${operation}@${inFlight}`;
    const wanted = CASES.filter((one) => run.wants(idOf(one), setup.tls ? 'full' : 'quick'));
    if (wanted.length === 0) continue;
    const { target, env, master } = await run.deploy(setup);
    const libraries = await run.open(LIBRARIES, { target, isLibrary: true }, 'worker.js', { env });
    const rows = [];
    for (const one of wanted) {
      const { operation, label, inFlight } = one;
      const seen = await run.compare(
        idOf(one),
        libraries,
        // Writes need no stored data, and storing it would count as the master's time.
        ({ ask }, ms) =>
          withMasterCpu(master, () => ask('slice', { operation, inFlight, ms, unprepared: true })),
        { rounds: run.flags.rounds + (run.flags.quick ? 0 : EXTRA_ROUNDS) }
      );
      const relative = (/** @type {string} */ what) => times(seen.ratio(OWN, ORIGINAL, what));
      run.ratios[idOf(one)] = seen.ratio(OWN, ORIGINAL, 'opsPerSecond');
      rows.push([
        ['write', `${label}, ${inFlight} in flight`],
        ['ops/s', rate(seen.of(OWN, 'opsPerSecond'))],
        ['ops/s ratio', relative('opsPerSecond')],
        ['main CPU µs', decimal(seen.of(OWN, 'mainCpu'))],
        ['main CPU ratio', relative('mainCpu')],
        ['master CPU µs', decimal(seen.of(OWN, 'masterCpu'))],
        ['master CPU ratio', relative('masterCpu')],
        ['p99 µs', decimal(seen.of(OWN, 'p99'))]
      ]);
    }
    await run.clear();
    run.show(`Writes: ${setup.label}`, rows, EMPTY_PROCESS, ['main CPU µs', 'master CPU µs', 'p99 µs']);
  }
}

module.exports = { writes };
