'use strict';

// The check of `npm run chaos` for locks must find each lost one, and accept each legal history.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { faultById } = require('./faults');
const { checkLocks } = require('./locks');
const { missedTargets } = require('./verdict');

const attempt = (token, isGiven) => ({ kind: 'lock', id: `lock:1 ${token}`, isGiven });

it('accepts a lock that one app was given, and another was refused', () => {
  assert.equal(checkLocks([attempt('a', true), attempt('b', false)], { 'lock:1': 'a' }).lost, 0);
});

it('finds a lock that is missing, or that a second app was given', () => {
  assert.equal(checkLocks([attempt('a', true)], {}).lost, 1);
  assert.equal(checkLocks([attempt('a', true), attempt('b', true)], { 'lock:1': 'b' }).lost, 1);
});

it('a planned failover misses its target if a lock is lost, or if none was given', () => {
  const targets = faultById('planned-locks').targets.filter(({ text }) => text.includes('locks'));
  const missed = (...run) => missedTargets(targets, [checkLocks(...run)]).length;
  assert.equal(missed([attempt('a', true)], { 'lock:1': 'a' }), 0);
  assert.equal(missed([attempt('a', true)], {}), 1);
  assert.equal(missed([attempt('a', false)], {}), 1);
});
