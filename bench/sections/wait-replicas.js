'use strict';

const { LIBRARIES, OWN } = require('../clients');
const { SETUPS } = require('../deployments');
const { decimal, rate } = require('../report/format');

/** @import { Run } from '../run' */
/** @typedef {(measure: string) => number} Result */

const WAIT_TIMEOUT_MS = 1000;
const SLICES = 6;

/** `meets` is the target that `--check` enforces. */
const CASES = [
  {
    id: 'wait-near',
    label: 'replicas 2 ms away, 100 in flight',
    lag: 2,
    load: { inFlight: 100 },
    target: 'at least 15,000 writes per second',
    meets: (/** @type {Result} */ of) => of('opsPerSecond') >= 15_000
  },
  {
    id: 'wait-lagging',
    label: 'replicas 50 ms behind, 200 writes/s',
    lag: 50,
    load: { perSecond: 200 },
    target: 'a p99 under 150 ms',
    meets: (/** @type {Result} */ of) => of('p99') < 150
  },
  {
    id: 'wait-no-replica',
    label: 'no replica, 200 writes/s',
    replicas: 0,
    load: { perSecond: 200 },
    // A write may wait for the previous WAIT and then for its own, and the server checks timeouts every 100 ms.
    target: 'a p99 under 2.3 times waitTimeout',
    meets: (/** @type {Result} */ of) => of('p99') < 2.3 * WAIT_TIMEOUT_MS
  }
];

/** Measures what `waitReplicas: 1` costs. @param {Run} run */
async function waitReplicas(run) {
  const rows = [];
  for (const { id, label, lag, replicas, load, target: goal, meets } of CASES) {
    if (!run.wants(id, 'full')) continue;
    const { target, sentinelDeployment } = await run.deploy({ ...SETUPS.sentinel, replicas });
    if (lag) await sentinelDeployment?.delayReplication(lag);
    const options = { waitReplicas: 1, waitTimeout: WAIT_TIMEOUT_MS };
    const clients = await run.open([LIBRARIES[0]], { target, options }, 'wait-replicas.js');
    const seen = await run.compare(id, clients, ({ ask }, ms) =>
      ask('measure', { ...load, ms: SLICES * ms })
    );
    await run.clear();
    const of = (/** @type {string} */ measure) => seen.of(OWN, measure);
    run.hasCheckedTargets = run.flags.check;
    if (run.flags.check && !meets(of)) run.failures.push(`${id} misses its target: ${goal}`);
    rows.push([
      ['case', label],
      ['confirmed writes/s', rate(of('opsPerSecond'))],
      ['rejected %', of('rejected').toFixed(0)],
      ['p50 ms', decimal(of('p50'))],
      ['p99 ms', decimal(of('p99'))]
    ]);
  }
  run.show(
    'waitReplicas',
    rows,
    `The client sends SET through Sentinels, with \`waitReplicas: 1\` and \`waitTimeout: ${WAIT_TIMEOUT_MS}\`. The latencies include the writes that were rejected.`
  );
}

module.exports = { waitReplicas };
