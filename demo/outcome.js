'use strict';

// Computes the results of a run, with the field names that --json prints.
//
// The demo exits with the code 1 if any of these happens. In a comparison, only the results of this package count.
//
// - A list item is duplicated, or an acknowledged item is missing, except as described below.
// - A cached prompt or a login token has the wrong value.
// - A command hangs, or an app crashes.
//
// The last writes to a failed master can be lost with any client. The demo counts them as lost, and says why. A
// missing item still fails the demo if a later item was replicated, if the new master acknowledged it, or if the
// failover was planned. An RPUSH that was rejected with ERR_REDIS_MAYBE_EXECUTED does not fail the demo.
//
// The apps do not use the helper `pushBack`. It retries as it does in realtimedb-helpers, so it can add an item
// twice.

const { toShared } = require('../scripts/workload/clock');
const { firstWriteAfter, judge } = require('../scripts/workload/oracle');

/** @import { Entry, Ledger } from '../scripts/workload/types' */
/** @import { Turn } from '../scripts/workload/promotion-watch' */

/** The longest time without an acknowledged write, including a gap that lasts until the end. @param {Ledger} ledger */
function longestGap({ entries, stoppedAt }) {
  const writes = entries.filter(({ kind, code }) => kind !== 'read' && !code);
  const times = writes.map(({ settled = stoppedAt }) => settled).sort((a, b) => a - b);
  return times.slice(1).reduce((longest, at, i) => Math.max(longest, at - times[i]), 0);
}

/** @param {Ledger} ledger */
const longestWait = ({ entries, stoppedAt }) =>
  entries.reduce((longest, { issued, settled = stoppedAt }) => Math.max(longest, settled - issued), 0);

/**
 * Selects the writes that the failed master may have acknowledged without replicating them. It replicates in order, so
 * a write that was acknowledged before a replicated one was issued is not among them.
 * @param {Entry[]} entries of all apps
 * @param {string[]} list of the new master
 * @param {Turn} promotion
 * @returns {(entry: Entry) => boolean}
 */
function lastWritesOfFailedMaster(entries, list, { length, notBefore }) {
  const replicated = new Set(list.slice(0, length));
  const from = entries.reduce(
    (last, { id, issued }) => (replicated.has(id) ? Math.max(last, issued) : last),
    0
  );
  const until = toShared(notBefore);
  return ({ settled }) => Number(settled) > from && Number(settled) < until;
}

/**
 * @param {Array<Ledger & {name: string}>} ledgers of the apps that did not crash
 * @param {string[]} list that they appended to
 * @param {object} fault
 * @param {number} fault.faultAt
 * @param {number} fault.oldUntil no other node than the broken master has answered before
 * @param {Turn} [fault.promotion]
 * @param {boolean} fault.isPlanned the master was replaced although it had not failed
 */
function account(ledgers, list, { faultAt, oldUntil, promotion, isPlanned }) {
  const all = ledgers.flatMap(({ entries }) => entries);
  /** @param {(entry: Entry) => boolean} counts */
  const judged = (counts) =>
    judge({ entries: all.filter(counts), events: [], stoppedAt: 0 }, { list, state: {} }, faultAt);
  /** @param {string} what @param {ReturnType<typeof judge>} counts */
  const rowOf = (what, { acknowledged, lost, twice, unsettled, failed: codes }) => {
    const { ERR_REDIS_MAYBE_EXECUTED: maybe = 0, ...others } = codes;
    const failed = Object.values(others).reduce((sum, count) => sum + count, 0);
    return { what, acknowledged, lost, twice, maybe, failed, unsettled };
  };
  /** @param {(ledger: Ledger) => number} of */
  const byApp = (of) => Object.fromEntries(ledgers.map((ledger) => [ledger.name, Math.round(of(ledger))]));

  const apps = ledgers.map(({ name, ...ledger }) => {
    const counts = judge(ledger, { list: list.filter((line) => line.startsWith(name)), state: {} }, faultAt);
    const first = firstWriteAfter(ledger.entries, list, promotion);
    return { name, ...counts, firstWrite: first === null ? null : Math.round(first - faultAt) };
  });
  const ofKind = (/** @type {string} */ wanted) => judged(({ kind }) => kind === wanted);
  const lines = rowOf('journal lines', ofKind('rpush'));

  const findings = apps.flatMap(({ name, lost, twice }) =>
    Object.entries({ lost, twice }).map(([kind, count]) => ({ kind, what: lines.what, count, detail: name }))
  );
  const writes = judged(({ kind }) => kind !== 'read');
  const { failed, unsettled } = ofKind('read');
  const wasInFlight = (/** @type {Entry} */ { issued, settled }) =>
    issued < oldUntil && Number(settled) > faultAt;
  const isDuplicated = (/** @type {Entry} */ { id }) => list.indexOf(id) !== list.lastIndexOf(id);
  return {
    accounting: {
      ...rowOf('all writes', writes),
      lostAcknowledgedBeforeFault: judged(({ settled }) => Number(settled) < oldUntil).lost,
      lostUnreplicated:
        promotion && !isPlanned ? judged(lastWritesOfFailedMaster(all, list, promotion)).lost : 0,
      twiceInFlightAtFault: all.filter(wasInFlight).filter(isDuplicated).length,
      codes: writes.failed,
      // Only the list items are checked in Redis.
      rows: [lines, { ...rowOf('other writes', ofKind('write')), lost: null, twice: null }],
      findings: findings.filter(({ count }) => count > 0),
      apps
    },
    reads: { failed, unsettled, wrongAnswers: failed.WRONG ?? 0 },
    helperCalls: all.length,
    longestStallMs: byApp(longestGap),
    longestWaitMs: byApp(longestWait)
  };
}

/**
 * No client can save a write that the failed master acknowledged and never replicated, so that loss alone is no failure.
 * @param {ReturnType<typeof account>} results
 */
function hasPassed({ accounting: { lost, lostUnreplicated, twice, unsettled }, reads }) {
  return lost === lostUnreplicated && twice + unsettled + reads.unsettled + reads.wrongAnswers === 0;
}

module.exports = { account, hasPassed };
