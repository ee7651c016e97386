'use strict';

const { BASELINE, OWN, beside } = require('../clients');
const { EMPTY_PROCESS, pairs, times } = require('../report/format');

const BURST = { operation: { command: 'set', bytes: 64 }, size: 1000 };
const CASES = [
  { id: 'burst', label: 'without TLS', isEncrypted: false, when: 'quick' },
  { id: 'burst-tls', label: 'with TLS', isEncrypted: true, when: 'full' }
];
const EXTRA_ROUNDS = 4;
/** `--check` fails if this package is not this many times as fast as ioredis. */
const MIN_SPEED_UP = 2;

/** Measures many writes in one tick, which an idle client does not keep until the tick ends. @param {import('../run').Run} run */
async function bursts(run) {
  const rounds = run.flags.rounds + (run.flags.quick ? 0 : EXTRA_ROUNDS);
  const rows = [];
  for (const { id, label, isEncrypted, when } of CASES) {
    if (!run.wants(id, when)) continue;
    const clients = await run.open(beside(BASELINE), { target: await run.server(isEncrypted) });
    const seen = await run.compare(id, clients, ({ ask }, ms) => ask('bursts', { ...BURST, ms }), { rounds });
    await run.clear();

    const speedUp = seen.ratio(BASELINE, OWN, 'ms');
    run.ratios[id] = speedUp;
    if (run.flags.check && speedUp < MIN_SPEED_UP)
      run.failures.push(`${id} misses its target: ${MIN_SPEED_UP} times as fast as ioredis 5`);
    rows.push([
      ['connection', label],
      ...pairs(seen, { ms: 'ms' }, BASELINE, 'ioredis 5'),
      ['speed-up', times(speedUp)],
      ['main CPU vs ioredis 5', times(seen.ratio(OWN, BASELINE, 'mainCpu'))]
    ]);
  }
  run.show(
    'A burst of writes',
    rows,
    `An idle client sends ${BURST.size.toLocaleString('en')} SETs of ${BURST.operation.bytes} B in one tick, and waits for all replies. ${EMPTY_PROCESS}`
  );
}

module.exports = { bursts };
