'use strict';

// The checks of `npm run chaos` must find each anomaly, and accept each legal history.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { checkSharedKeys } = require('./shared-keys');

const write = (kind, id, issued, settled, code = '') => ({ kind, id, issued, settled, code });
const check = (entries, final) => checkSharedKeys(entries, { list: [], hash: {}, counters: {}, ...final });

it('finds an acknowledged RPUSH that was executed after a later one', () => {
  const entries = [write('rpush', 'a', 0, 10), write('rpush', 'b', 100, 110)];
  assert.equal(check(entries, { list: ['a', 'b'] }).outOfOrder, 0);
  assert.equal(check(entries, { list: ['b', 'a'] }).outOfOrder, 1);
});

it('accepts any order while the earlier caller is still waiting', () => {
  const entries = [write('rpush', 'a', 0, 2000), write('rpush', 'b', 100, 110)];
  assert.equal(check(entries, { list: ['b', 'a'] }).outOfOrder, 0);
});

it('distinguishes an overwritten HSET from a lost one', () => {
  const entries = [write('overwrite', '7:a', 0, 10), write('overwrite', '7:b', 100, 110)];
  const findings = (hash) => {
    const { outOfOrder, lost } = check(entries, { hash });
    return { outOfOrder, lost };
  };
  assert.deepEqual(findings({ 7: '7:b', '7:a': '1', '7:b': '1' }), { outOfOrder: 0, lost: 0 });
  assert.deepEqual(findings({ 7: '7:a', '7:a': '1', '7:b': '1' }), { outOfOrder: 1, lost: 0 });
  assert.deepEqual(findings({ 7: '7:a', '7:a': '1' }), { outOfOrder: 0, lost: 1 });
});

it('counts failed and repeated helper calls as errors, and only acknowledged ones as lost', () => {
  const entries = [
    write('counter', 'incrKey', 0, 1),
    write('counter', 'incrKey', 2, 3, 'ERR_REDIS_DEADLINE')
  ];
  const findings = (incrKey) => {
    const { counterError, counterLost } = check(entries, { counters: { incrKey } });
    return [counterError, counterLost];
  };
  assert.deepEqual([0, 1, 2, 3].map(findings), [
    [2, 1],
    [1, 0],
    [0, 0],
    [1, 0]
  ]);
});
