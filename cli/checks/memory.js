'use strict';

const { DOCS } = require('../shared/docs');
const { aboutEach, advisory, consequenceIf, ok, warning } = require('./finding');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('./types').Finding} Finding */
/** @typedef {import('../facts/types').NodeFacts} NodeFacts */

const NEARLY_FULL_RATIO = 0.8;
const MEGABYTE = 1024 * 1024;

const EVICTION_ADVICE =
  'Calls, registrations and cached text-to-speech audio share this Redis. ' +
  'Use maxmemory-policy noeviction with enough free memory, ' +
  'and lower JAMBONES_TTS_CACHE_DURATION_MINS if the audio cache is too large.';

/** @param {number} bytes */
const megabytes = (bytes) => `${Math.round(bytes / MEGABYTE)} MB`;

/**
 * @param {NodeFacts} node
 * @returns {Finding[]}
 */
function checkEviction({ address, policy, maxmemory, usedMemory = 0, evicted = 0, write }) {
  // Redis Enterprise, on which Azure runs, may leave its limit and its policy out of INFO.
  const size = maxmemory === 0 ? 'no maxmemory' : `maxmemory ${maxmemory ? megabytes(maxmemory) : 'unknown'}`;
  const limit = `${size}, ${policy ?? 'policy unknown'}`;

  if (evicted > 0) {
    return [
      warning(
        'keys-evicted',
        `${address} has evicted ${evicted} keys since it started (${limit}), which may include active calls`,
        EVICTION_ADVICE
      )
    ];
  }

  if (policy === undefined) return [];

  const keepsKeys = ok(
    'eviction',
    `${address} does not evict keys (${limit}, ${megabytes(usedMemory)} in use)`
  );
  if (maxmemory === 0) {
    return [
      keepsKeys,
      advisory(
        'no-maxmemory',
        `${address} has maxmemory 0: it grows until the kernel kills it (${megabytes(usedMemory)} in use)`,
        "Set maxmemory to at most half of the machine's memory, with maxmemory-policy noeviction: " +
          'CONFIG SET, then CONFIG REWRITE, on every node.'
      )
    ];
  }

  if (policy !== 'noeviction') {
    return [
      warning(
        'eviction',
        `${address} evicts call state together with cached audio when memory is full (${limit})`,
        EVICTION_ADVICE
      )
    ];
  }

  if (maxmemory !== undefined && usedMemory > maxmemory * NEARLY_FULL_RATIO) {
    return [
      consequenceIf(
        Boolean(write?.startsWith('OOM')),
        warning(
          'memory-nearly-full',
          `${address} uses ${megabytes(usedMemory)} of ${megabytes(maxmemory)}, and will reject writes when memory is full`,
          'Raise maxmemory.'
        )
      )
    ];
  }

  return [keepsKeys];
}

/**
 * A master without data on disk is empty after a restart. If Sentinels do not notice the restart, its
 * replicas delete their data, too.
 * @param {NodeFacts} node
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkPersistence({ address, snapshots, appendOnly }, { configuration }) {
  if (snapshots === undefined || appendOnly === undefined) return [];
  if (snapshots || appendOnly) {
    return [
      ok('persistence', `${address} persists its data (${appendOnly ? 'append-only file' : 'snapshots'})`)
    ];
  }

  if (configuration.mode === 'standalone') {
    return [ok('persistence', `${address} has no persistence: a restart loses all call data`)];
  }
  return [
    warning(
      'no-persistence',
      `${address} has no persistence: if it restarts before the Sentinels fail over, ` +
        'it comes back as an empty master, and the replicas delete their data too',
      'Set "save 300 1" on every node, and delay automatic restarts for longer than down-after-milliseconds: ' +
        `${DOCS}/production.md#if-the-master-crashes`
    )
  ];
}

/**
 * @param {NodeFacts} node
 * @param {Facts} facts
 * @returns {Finding[]} the findings about that node, even if the report leaves them to the master
 */
const checkMemoryOf = (node, facts) => [...checkEviction(node), ...checkPersistence(node, facts)];

/**
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkMemory(facts) {
  const seen = facts.nodes.filter(({ reach, role }) => reach.ok && role !== 'sentinel');
  const masters = seen.filter(({ role }) => role === 'master');
  // Replicas are reported if their settings differ, because one of them may be promoted.
  const others = seen.filter(
    (node) => node.role !== 'master' && masters.every((master) => differs(node, master))
  );
  return aboutEach([...masters, ...others], (node) => checkMemoryOf(node, facts));
}

/**
 * @param {NodeFacts} a
 * @param {NodeFacts} b
 */
const differs = (a, b) =>
  a.policy !== b.policy ||
  a.maxmemory !== b.maxmemory ||
  a.snapshots !== b.snapshots ||
  a.appendOnly !== b.appendOnly;

module.exports = { checkMemory, checkMemoryOf };
