'use strict';

// Runs `npm run chaos` for the faults that need several apps on the same keys.

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const { it } = require('node:test');
const { LONG } = require('../support/long-tests');
const { LOCKS_LOST } = require('./locks');

/** @param {string} id @returns {Promise<import('./types').Summary>} */
async function chaos(id) {
  const args = [
    require.resolve('./index'),
    '--only',
    `^${id}$`,
    '--settings',
    'documented',
    '--json',
    '--runs',
    '1'
  ];
  // The exit code also covers targets about speed, which a busy machine may miss.
  const { stdout, stderr } = await new Promise((resolve) => {
    execFile(process.execPath, args, { maxBuffer: 2 ** 26 }, (_, stdout, stderr) =>
      resolve({ stdout, stderr })
    );
  });
  assert.ok(stdout, stderr);
  const [{ summary, error }] = JSON.parse(stdout);
  assert.equal(error, undefined);
  return summary;
}

it('when a master with lagging replicas is killed, lost writes and locks are reported, and stay lost', async () => {
  const { lost, unreported, outOfOrder, twice, unsettled, extras } = await chaos('lag-kill');
  assert.ok(lost > 0, 'the replicas did not lag');
  assert.ok(extras[LOCKS_LOST] > 0, 'the apps took no locks');
  assert.deepEqual(
    { unreported, outOfOrder, twice, unsettled },
    { unreported: 0, outOfOrder: 0, twice: 0, unsettled: 0 }
  );
});

it('when the master hangs under open-loop load, each incrKey and decrKey counts once', LONG, async () => {
  const { counted, counterError, counterLost, outOfOrder, unreported } = await chaos('stop');
  // The apps count 300 times a second, and the Sentinels need more than a second to replace the master.
  assert.ok(counted >= 300, `only ${counted} calls were counted`);
  assert.ok(counterLost < counted / 10, `${counterLost} counts were lost, although no replica lagged`);
  assert.deepEqual(
    { counterError, outOfOrder, unreported },
    { counterError: counterLost, outOfOrder: 0, unreported: 0 }
  );
});
