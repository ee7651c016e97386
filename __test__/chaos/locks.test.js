'use strict';

// The check of `npm run chaos` for locks must find each lost one, and accept each legal history.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { writeRate } = require('../../scripts/workload/oracle');
const { checkLocks } = require('./locks');

const attempt = (token, isGiven) => ({ kind: 'lock', id: `lock:1 ${token}`, isGiven });

it('accepts a lock that one app was given, and another was refused', () => {
  assert.equal(checkLocks([attempt('a', true), attempt('b', false)], { 'lock:1': 'a' }).lost, 0);
});

it('finds a lock that is missing, or that a second app was given', () => {
  assert.equal(checkLocks([attempt('a', true)], {}).lost, 1);
  assert.equal(checkLocks([attempt('a', true), attempt('b', true)], { 'lock:1': 'b' }).lost, 1);
});

it('the rate of writes leaves out the refused attempts, because they cannot be lost', () => {
  const entries = [{ kind: 'rpush' }, attempt('a', true), attempt('b', false), { kind: 'read' }];
  assert.equal(writeRate({ entries: entries.map((entry) => ({ ...entry, issued: 0 })), stoppedAt: 1000 }), 2);
});
