'use strict';

const { table } = require('./differences-table');

/**
 * The deliberate differences from realtimedb-helpers. Run this file to print the table for docs/helper-differences.md. Each one is tested, either by the differential case with its id or by the file in `test`.
 */
const DIFFERENCES = [
  {
    id: 'addKeyNx-atomic',
    theirs: '`addKeyNx` sends `SET NX`, then `EXPIRE`',
    ours: 'sends one `SET NX EX`; if Redis rejects the expiry, it logs an error, stores nothing and returns `undefined`',
    why: 'a crash in between left a lock without an expiry'
  },
  {
    id: 'decrKeyIfExists-atomic',
    theirs: '`decrKeyIfExists` sends `EXISTS`, then `DECR`',
    ours: 'does both in one Lua script, [if the server allows scripts](helpers.md#without-scripts)',
    why: 'a counter that expired in between came back as -1 without an expiry',
    test: 'helpers/atomic.test.js'
  },
  {
    id: 'counted-once',
    theirs: 'after a lost reply, `incrKey`, `decrKey` and `decrKeyIfExists` count twice',
    ours: 'they send a script that [counts once](helpers.md#counters). Traces and metrics show them as `EVAL`, and a stub of `client.incr` or `client.decr` is not called',
    why: 'the call counters never expire, so each error stayed',
    test: 'helpers/run-once.test.js'
  },
  {
    id: 'transaction-errors-logged',
    theirs: '`incrKey`, `deleteCall` and `createEphemeralGateway` ignore an error inside their transaction',
    ours: 'they return the same result, but log the error',
    why: 'a key of the wrong type went unnoticed'
  },
  {
    id: 'createHash-claim',
    theirs:
      '`createHash` sets only fields that do not exist yet; with an expiry, it resolves `true` even if nothing was set',
    ours: 'resolves `true` only for the caller that created the hash; an existing hash keeps its fields and gets the new expiry',
    why: 'two writers could both get `true` and mix their fields'
  },
  {
    id: 'createHash-expiry',
    theirs: 'if Redis rejects the expiry, `createHash` resolves `false` and leaves a hash that never expires',
    ours: 'rejects with the Redis error and stores nothing',
    why: 'a call that seemed to fail left a hash behind'
  },
  {
    id: 'retrieveFromSortedSet-atomic',
    theirs: '`retrieveFromSortedSet` sends `ZRANGE`, then `ZREM`',
    ours: 'sends a script with one `ZPOPMIN`',
    why: 'two processes that dequeued at the same time got the same person'
  },
  {
    id: 'retrieveByPatternSortedSet-own',
    theirs: '`retrieveByPatternSortedSet` returns the items that it found',
    ours: 'returns the items that it removed itself',
    why: 'two processes that dequeued at the same time got the same items',
    test: 'helpers/atomic.test.js'
  },
  {
    id: 'queues-newest-call',
    theirs: 'after an outage, all pending calls for a queue get the same person',
    ours: '[only the newest call](helpers.md#queues-in-an-outage) gets that person',
    why: 'two agents could be connected to one person',
    test: 'helpers/pending-pops.test.js'
  },
  {
    id: 'queues-late-people',
    theirs: 'returns a person on hold however late Redis answers',
    ours: 'in the feature server, [keeps that person in the queue](helpers.md#queues) and returns nobody',
    why: 'the verb `dequeue` had often ended, so no agent answered that person',
    test: 'helpers/late-people.test.js'
  },
  {
    id: 'listCalls-expired',
    theirs: '`listCalls` lists an expired call as `{}`',
    ours: 'an expired call is left out, and its entry is removed',
    why: 'the cleanup code in realtimedb-helpers is unreachable'
  },
  {
    id: 'queryEphemeralGateways-reads',
    theirs: '`queryEphemeralGateways` rejects if it cannot remove an expired entry',
    ours: 'logs that, and returns the other entries',
    why: 'a full disk or a read-only server made the lookup fail',
    test: 'helpers/refused-writes.test.js'
  },
  {
    id: 'scan-no-duplicates',
    theirs: 'helpers that scan may list an element twice',
    ours: 'lists it once',
    why: '`SCAN` may return duplicates',
    test: 'helpers/scans.test.js'
  },
  {
    id: 'scan-errors-once',
    theirs: 'a failed `SCAN` is logged twice',
    ours: 'logs it once',
    why: 'the second line was a `TypeError`'
  },
  {
    id: 'purgeCalls-lock',
    theirs: '`purgeCalls` deletes the lock even if another process holds it, and keeps it if `ZCARD` fails',
    ours: 'releases only its own lock, also if `ZCARD` fails',
    why: 'a slow purge released the lock of the next one'
  },
  {
    id: 'monitorSet-survives',
    theirs: 'a failed first read ends `monitorSet`; a later failure is an unhandled rejection',
    ours: 'both are logged, and monitoring continues',
    why: 'a feature-server that started during an outage had no SBCs until its restart',
    test: 'helpers/monitor-set.test.js'
  },
  {
    id: 'monitorSet-stop',
    theirs: '`monitorSet` cannot be stopped',
    ours: 'resolves to a function that stops it',
    why: 'the process could not exit by itself',
    test: 'helpers/monitor-set.test.js'
  },
  {
    id: 'no-values-in-logs',
    theirs: 'logs hashes, sets, call info and list items, and errors with the arguments of their command',
    ours: 'logs keys, not values',
    why: 'tokens, SDP and credentials are stored in Redis'
  },
  {
    id: 'log-texts',
    theirs: "some helpers log errors under another helper's name (`decrKey` as `addKey`)",
    ours: 'each uses its own name; `@jambonz/realtimedb-helpers - redis error` is unchanged',
    why: 'the log should name the helper that failed'
  },
  {
    id: 'log-repeats',
    theirs: 'logs every failed connection attempt, but the recovery only at debug level',
    ours: 'logs the first error, a count every ten seconds, and the recovery',
    why: 'repeated lines hid the cause',
    test: 'metrics/log-lines.test.js'
  },
  {
    id: 'environment-read-late',
    theirs: 'reads the environment when it is loaded',
    ours: 'reads it whenever the helpers are created',
    why: 'a test may set variables after `require`',
    test: 'helpers/factory.test.js'
  },
  {
    id: 'environment-checked',
    theirs: 'with a non-numeric port, connects to port `NaN`',
    ours: 'throws a `ConfigurationError` that names the variable and what to do',
    why: 'typos are found at startup',
    test: 'options/environment.test.js'
  },
  {
    id: 'environment-sentinel-list',
    theirs: 'a space after a comma, or `[::1]:26379`, makes an entry in the list of Sentinels unusable',
    ours: 'accepts both forms',
    why: 'Helm charts and operators write both forms',
    test: 'options/environment.test.js'
  },
  {
    id: 'environment-tls-words',
    theirs: '`ENABLE_JAMBONES_REDIS_TLS=0` (or `false`) enables TLS',
    ours: '0, false, no, off, none, disabled and similar words disable it',
    why: 'operators use these values to turn TLS off',
    test: 'options/environment-tls.test.js'
  },
  {
    id: 'environment-sentinel-tls',
    theirs: 'with Sentinels, uses plain text although TLS is enabled',
    ours: '[uses TLS](../MIGRATION.md#if-tls-is-enabled-with-sentinels)',
    why: 'passwords went over the network in plain text',
    test: 'options/environment-tls.test.js'
  }
];

const toMarkdown = () => table('`@jambonz/realtimedb-helpers`', DIFFERENCES);

module.exports = { DIFFERENCES, toMarkdown };

if (require.main === module) console.log(toMarkdown());
