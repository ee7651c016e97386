'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { faultById } = require('../chaos/faults');
const { runFault } = require('../chaos/run');
const { QUICK } = require('../chaos/test-kit');

/** Runs a fault in which nothing may be lost or fail. @returns {Promise<import('../chaos/types').Outcome>} */
async function unnoticed(id, changes) {
  const outcome = await runFault(faultById(id), 'native', { tail: 300, ...changes });
  const { acknowledged, lost, twice, unsettled, failed } = outcome;
  assert.ok(acknowledged > 0);
  assert.deepEqual({ lost, twice, unsettled, failed }, { lost: 0, twice: 0, unsettled: 0, failed: {} });
  return outcome;
}

describe('a failover with a master that is well', () => {
  const SHORT = { cluster: QUICK, limit: 2_500 };

  it('planned: nothing is lost, nothing fails, and the announcement is not waited for', async () => {
    const { firstWrite } = await unnoticed('planned', SHORT);
    assert.ok(typeof firstWrite === 'number' && firstWrite < 0);
  });

  it('a rolling update that pauses writes first: what the old master kept waiting goes to the new one', () =>
    unnoticed('rolling-update', { ...SHORT, load: { writers: 10, transactions: 5, hashers: 2 } }));

  it('of another group on the same Sentinels: no new connection', async () => {
    assert.equal((await unnoticed('other-group', { cluster: QUICK })).extras.reconnects, 0);
  });

  it('a master that is made a replica in place: refused commands and transactions are sent again', () =>
    unnoticed('in-place', { ...SHORT, load: { writers: 10, transactions: 10, hashers: 2 } }));

  it('the replica hangs before its promotion: writes wait for it, and none is lost', () =>
    unnoticed('replica-stalls', { limit: 2_500 }));

  it('aborted, because the chosen replica hangs: the old master goes on', async () => {
    const { firstWrite } = await unnoticed('aborted-timeout', { cluster: { downAfter: 500 } });
    assert.ok(typeof firstWrite === 'number', 'nothing was written after the abort');
  });
});
