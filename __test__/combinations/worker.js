'use strict';

// A child process that runs one job at a time, and replies with the failure, if any. Tracers and uncaught
// errors affect a whole process, so runs that overlap cannot share one.

const { run } = require('./run');

/** Makes a program that hangs fail. It includes the start of the servers, which is slow on a busy machine. */
const RUN_LIMIT_MS = 120_000;

/** @param {any} error */
function fail(error) {
  const place = /\bcombinations\/((?:programs\/[\w-]+|features)\.js:\d+)/.exec(error?.stack)?.[1];
  process.send?.({ failure: `${error?.message ?? error}${place ? `\nat ${place}` : ''}` }, () =>
    process.exit()
  );
}

process.on('message', (/** @type {import('./run').Job} */ job) => {
  /** @type {string[]} */
  const log = [];
  const onTimeout = () => fail(`no result within ${RUN_LIMIT_MS} ms, after: ${log.slice(-12).join(', ')}`);
  const timer = setTimeout(onTimeout, RUN_LIMIT_MS);
  run(job, log)
    .then(() => process.send?.({}), fail)
    .finally(() => clearTimeout(timer));
});
process.on('uncaughtException', fail);
process.on('disconnect', () => process.exit());
