// test: quick
'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { account, hasPassed } = require('../../demo/outcome');
const { comparison } = require('../../demo/view/comparison');
const { summary } = require('../../demo/view/summary');
const { toShared } = require('../../scripts/workload/clock');

/** When each item was issued, in ms. The master fails at 1000, and a replica is promoted at 1500. */
const ISSUED = { 'sbc-1': 100, 'sbc-2': 900, 'sbc-3': 990, 'sbc-4': 1600, 'sbc-5': 1700 };

/** The results if the new master got `replicated` as a replica, and `written` as the master. */
function resultsOf(replicated, written, { isPlanned = false, rejected } = {}) {
  const entries = Object.entries(ISSUED).map(([id, at]) => ({
    ...{ kind: 'rpush', id, issued: toShared(at), settled: toShared(at + 1) },
    code: id === rejected ? 'ERR_REDIS_MAYBE_EXECUTED' : ''
  }));
  const ledger = { name: 'sbc', entries, events: [], stoppedAt: toShared(2000) };
  const promotion = { notBefore: 1490, at: 1500, length: replicated.length };
  const fault = { faultAt: toShared(1000), promotion, isPlanned };
  return account([ledger], [...replicated, ...written], fault);
}

/** What the plain demo and the comparison print. */
function outputsOf(results) {
  const outcome = {
    ...{ ...results, ok: hasPassed(results), client: 'native', fault: 'kill', counterError: 0, crashed: [] },
    failover: { masterAfter: '127.0.0.1:6379', masterChanged: true }
  };
  const printed = [];
  const stream = { write: (text) => printed.push(text) };
  summary(outcome, stream);
  comparison([outcome, { ...outcome, client: 'rdh' }], stream);
  return printed;
}

test('the demo shows and explains the loss of writes that were never replicated, and passes', () => {
  const results = resultsOf(['sbc-1'], ['sbc-4', 'sbc-5']);
  assert.ok(hasPassed(results));

  const [plain, compared] = outputsOf(results);
  assert.match(plain, /^all +5 +2 +0 /m);
  assert.doesNotMatch(plain, /None\s+was\s+lost/);
  assert.match(compared, /^acknowledged writes lost +2 +2$/m);
  for (const output of [plain, compared]) {
    assert.match(output, /^The failed master acknowledged 2 writes before its replicas had a copy\.$/m);
    assert.doesNotMatch(output, /^.{81}/m);
  }
});

test('the demo shows the writes that were rejected because they may have run, and passes', () => {
  const results = resultsOf(['sbc-1', 'sbc-2'], ['sbc-4', 'sbc-5'], { rejected: 'sbc-3' });
  assert.ok(hasPassed(results));

  const [plain, compared] = outputsOf(results);
  assert.match(plain, /^SBC +4 +0 +0 +1 +0 /m);
  assert.match(compared, /^rejected, but may have run +1 +1$/m);
});

for (const [harm, ...data] of [
  ['a loss before a replicated write', ['sbc-1', 'sbc-3'], ['sbc-4', 'sbc-5']],
  ['a loss on the new master', ['sbc-1', 'sbc-2', 'sbc-3'], ['sbc-5']],
  ['a loss on the new master besides an unreplicated write', ['sbc-1', 'sbc-2'], ['sbc-4']],
  ['a loss in a planned failover', ['sbc-1', 'sbc-2'], ['sbc-4', 'sbc-5'], { isPlanned: true }],
  ['a duplicate of the last write before the fault', ['sbc-1', 'sbc-2', 'sbc-3'], ['sbc-3', 'sbc-4', 'sbc-5']]
]) {
  test(`the demo fails for ${harm}`, () => assert.equal(hasPassed(resultsOf(...data)), false));
}
