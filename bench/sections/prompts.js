'use strict';

const { LIBRARIES, ORIGINAL, OWN } = require('../clients');
const { cells, times } = require('../report/format');
const { IDLE, KEEP_HEAP } = require('./calls');

/** Ten seconds of speech at 8 kHz are stored as 213 kB. A round is long enough to include full garbage collections. */
const PROMPT = { workload: 'prompt', perSecond: 200, kilobytes: 213, slices: 12 };
const PROMPT_ID = `prompt@${PROMPT.perSecond}-${PROMPT.kilobytes}k`;

/** Measures what a cached prompt costs the app, including its own work. @param {import('../run').Run} run */
async function prompts(run) {
  if (!run.wants(PROMPT_ID, 'full')) return;

  const { workload, perSecond, kilobytes, slices } = PROMPT;
  const details = { target: await run.server(), workload, kilobytes };
  const contenders = await run.open([...LIBRARIES, IDLE], details, 'calls/worker.js', {
    execArgv: KEEP_HEAP
  });
  const load = { perSecond, ms: slices * run.flags.slice };
  const seen = await run.compare(PROMPT_ID, contenders, ({ ask }) => ask('measure', load), { warmUp: false });

  const rows = contenders.map(({ id, label }) => [
    ['client', label],
    ...cells(seen, id, { mainCpu: 'main CPU µs', processCpu: 'process CPU µs' }),
    ['process CPU ratio', times(seen.ratio(id, ORIGINAL, 'processCpu'))],
    ...cells(seen, id, { p50: 'p50 µs', p99: 'p99 µs', megabytes: 'RSS MB' })
  ]);
  run.ratios[`${PROMPT_ID} process CPU saved`] = seen.ratio(ORIGINAL, OWN, 'processCpu');
  run.show(
    'Cached prompts',
    rows,
    `An app like that of the phone calls reads, parses and decodes ${perSecond} prompts of ${kilobytes} kB per second. ` +
      'The times are for one prompt, and include the parsing and decoding, which the last row shows without Redis.'
  );
}

module.exports = { PROMPT, PROMPT_ID, prompts };
