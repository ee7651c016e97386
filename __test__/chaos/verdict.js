'use strict';

// Decides from the runs of a row which targets it has missed, and whether it needs more runs.

/** @import { Outcome, Target, TimeTarget, Timing } from './types' */

/** One run cannot decide a time, so a row that misses only time targets gets this many. */
const DECIDING_RUNS = 5;

/** @param {Target} target @returns {target is TimeTarget} */
const isAboutTime = (target) => 'took' in target;

/** @param {TimeTarget} target @param {Outcome} outcome @returns {Timing} */
function timingOf({ text, took, limit }, outcome) {
  const timing = { text, took: took(outcome) ?? null, limit: limit(outcome) };
  // A time or a reference that was not measured misses the target.
  return { ...timing, isMet: timing.took !== null && timing.took <= timing.limit };
}

/** @param {Target[]} targets @param {Outcome} outcome */
const timingsOf = (targets, outcome) =>
  targets.filter(isAboutTime).map((target) => timingOf(target, outcome));

/**
 * A time target must hold in the median run, where each run has its own limit. Any other target must hold in every run.
 * @param {Target[]} targets
 * @param {Outcome[]} outcomes
 * @returns {Target[]}
 */
const missedTargets = (targets, outcomes) =>
  targets.filter((target) =>
    isAboutTime(target)
      ? outcomes.filter((outcome) => !timingOf(target, outcome).isMet).length > outcomes.length / 2
      : !outcomes.every((outcome) => target.holds(outcome))
  );

/**
 * Once the repetition has begun, it continues until `DECIDING_RUNS`, unless a run misses a target that is not about time.
 * @param {Target[]} targets
 * @param {Outcome[]} outcomes
 */
function needsAnotherRun(targets, outcomes) {
  const missed = outcomes.flatMap((outcome) => missedTargets(targets, [outcome]));
  return outcomes.length < DECIDING_RUNS && missed.length > 0 && missed.every(isAboutTime);
}

module.exports = { DECIDING_RUNS, missedTargets, needsAnotherRun, timingsOf };
