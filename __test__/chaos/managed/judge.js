'use strict';

// Compares the replies that an app has received with the data of the new primary.

/** @import { Entry, Ledger } from '../../../scripts/workload/types' */
/** @import { AppName, Fault, Outcome, Stored } from './types' */

/**
 * @param {Ledger & {log: string[]}} ledger of `makePhoneCall`
 * @param {Stored} stored
 * @param {{promotedAt: number, movedAt: number}} times on the shared clock
 * @returns {Outcome}
 */
function judge({ entries, log }, { items, counter }, { promotedAt, movedAt }) {
  /** @param {Entry['kind']} kind */
  const longestWait = (kind) =>
    Math.max(
      0,
      ...entries.filter((it) => it.kind === kind).map((it) => (it.settled ?? Infinity) - it.issued)
    );
  const added = entries.filter(({ id }) => id);
  const missing = added.filter(({ id }) => !items.get(id));
  const lost = missing.filter(({ code }) => code === '');
  const failed = entries.filter(({ code }) => code);
  const failedReads = failed.filter(({ kind }) => kind === 'read').length;

  return {
    longestWrite: longestWait('write'),
    longestRead: longestWait('read'),
    longestCount: longestWait('counter'),
    unsettled: entries.filter(({ settled }) => settled === undefined).length,
    failedWrites: failed.length - failedReads,
    failedReads,
    hasResumed: added.some(({ id, issued, code }) => code === '' && issued > movedAt && items.get(id)),
    missing: missing.length,
    lost: lost.length,
    lostAfterPromotion: lost.filter(({ issued }) => issued > promotedAt).length,
    twice: added.filter(({ id }) => Number(items.get(id)) > 1).length,
    counter,
    log
  };
}

/**
 * A target must hold in every run. realtimedb-helpers is measured only for comparison.
 * @param {Fault} fault
 * @param {AppName} app
 * @param {Outcome[]} outcomes
 * @returns {string[]}
 */
const missedTargets = ({ targets }, app, outcomes) =>
  targets
    .filter(({ only = app, holds }) => app !== 'original' && only === app && !outcomes.every(holds))
    .map(({ text }) => text);

module.exports = { judge, missedTargets };
