'use strict';

// The calls and the data with which the helpers are compared with realtimedb-helpers under faults.

const { inspect } = require('node:util');
const { helpersOf, rdh } = require('../implementations');
const { CALLS } = require('./every-helper');

/** The tests fix the clock at this time, because timestamps must be equal on both sides. */
const NOW_MS = 1_800_000_000_000;

const GATEWAY_FIELDS = ['carrier', String(NOW_MS / 1000 + 30), 'expired', '1'];

/** Each helper finds data that it changes, and more of it than one call may take. */
const SEEDS = [
  [/^(?:retrieve|delete|incr|decr)Key/, [['SET', 'k', 5]]],
  [/SortedSet($|[A-Z])|^sortedSet/, [['ZADD', 'k', 1, '1:first', 2, '2:second']]],
  [/Set$/, [['SADD', 'k', 'SECRET', 'other']]],
  [/^retrieveHash/, [['HSET', 'k', 'field', 'value']]],
  [/List$|^(?:getListPosition|pushBack|popFront)/, [['RPUSH', 'k', 'SECRET', 'second']]],
  [/^getCallCount/, [['MSET', 'incalls:account:acct', 1, 'outcalls:account:acct', 2]]],
  [/^listQueues/, [['RPUSH', 'queue:acct:q', 'first']]],
  [/^listSortedSets/, [['ZADD', 'queue:acct:q', 1, '1:first']]],
  [/^listConferences/, [['HSET', 'conf:acct:c', 'field', 'value']]],
  [/Gateway/, [['HSET', 'eph-gw-ip:10.0.0.1', ...GATEWAY_FIELDS]]],
  [
    /Call/,
    [
      ['HSET', 'call:acct:sid', 'callSid', 'sid'],
      ['ZADD', 'active-call-sids', 1, 'call:acct:sid', 2, 'call:other:expired']
    ]
  ]
];

/** Returns the commands that store the data for a helper. */
const seedOf = (helper) => SEEDS.find(([names]) => names.test(helper))?.[1] ?? [];

/** Returns the data of `dump` in a comparable form. Expiries only count as present, because time passes. */
const comparableData = (state) =>
  Object.entries(state).map(([key, { value, expires }]) => [
    key,
    // The value of this lock is random in this package, and fixed in realtimedb-helpers.
    key === 'purge-calls-lock' ? 'locked' : value,
    expires !== 'never'
  ]);

const byText = (call) => [inspect(call, { breakLength: Number.POSITIVE_INFINITY }), call];
/** A helper that only this package has cannot be compared. */
const COMPARABLE = new Set(helpersOf(rdh));
/** Each distinct call of a helper, under its text. */
const CASES = new Map(CALLS.filter(([, name]) => COMPARABLE.has(name)).map(([, ...call]) => byText(call)));

module.exports = { CASES, GATEWAY_FIELDS, NOW_MS, comparableData, seedOf };
