'use strict';

// Judges the calls of an app through a demotion. A replica executes no write, so a failed write has never run.

const { inspect, isDeepStrictEqual } = require('node:util');
const { SHARED_QUEUE, peopleIn, perform, readOrderedData } = require('./calls');

/** @import { Step } from './app' */
/**
 * The moments between which the app may have been connected to a replica.
 * @typedef {{from: number, to: number}} Refusal
 */

/** @param {unknown} value */
const show = (value) => inspect(value, { depth: 4, breakLength: Infinity });

/** @param {Step} step */
const describe = ({ helper, args, called }) => `${helper}(${args.map(show).join(', ')}) at ${called}`;

/** @param {Step} step */
const isRead = ({ kind }) => kind === 'read' || kind === 'steps';

/** @param {Step} step */
const countsPhoneCall = ({ helper, args }) => helper === 'incrKey' && /^(?:in|out)calls:/.test(args[0]);

/** @type {(step: Step, refusal: Refusal) => boolean} */
const meets = ({ called, settled }, { from, to }) => called < to && Number(settled) > from;

/** @type {(step: Step, refusal: Refusal) => boolean} */
const mayBeEstimate = (step, refusal) => countsPhoneCall(step) && step.result === 1 && meets(step, refusal);

/**
 * A read sees the writes that were called before it. In the refusal, it may miss those that had no reply yet.
 * @param {Step} read
 * @param {Step[]} writes
 * @param {Refusal} refusal
 * @returns {{fewest: number, most: number}} how many of the writes the read may have seen
 */
function visibleWrites(read, writes, refusal) {
  const most = writes.filter(({ called }) => called < read.called).length;
  const isAcknowledged = (/** @type {Step} */ write) =>
    Number(write.settled) < read.called && !mayBeEstimate(write, refusal);
  return { fewest: meets(read, refusal) ? writes.findLastIndex(isAcknowledged) + 1 : most, most };
}

/**
 * Repeats the successful writes one by one on a healthy server, and each read wherever it may have run.
 * @param {Step[]} steps
 * @param {Refusal} refusal
 * @param {any} reference helpers on an empty server
 * @returns {Promise<string[]>}
 */
async function findWrongResults(steps, refusal, reference) {
  const succeeded = (/** @type {string} */ kind) => steps.filter((it) => it.kind === kind && !it.error);
  const writes = succeeded('write');
  const unexplained = new Map(succeeded('read').map((read) => [read, visibleWrites(read, writes, refusal)]));
  const faults = [];

  for (let seen = 0; seen <= writes.length; seen++) {
    for (const [read, { fewest, most }] of unexplained) {
      if (fewest <= seen && seen <= most && isDeepStrictEqual(await perform(reference, read), read.result))
        unexplained.delete(read);
    }

    const write = writes[seen];
    const right = write && (await perform(reference, write));
    if (write && !isDeepStrictEqual(right, write.result) && !mayBeEstimate(write, refusal))
      faults.push(`${describe(write)} gave ${show(write.result)} instead of ${show(right)}`);
  }
  for (const read of unexplained.keys()) faults.push(`${describe(read)} cannot give ${show(read.result)}`);
  return faults;
}

/**
 * Each person who has entered the shared queue was served once, or is still there.
 * @param {Step[]} steps
 * @param {any} actual helpers on the new primary
 * @returns {Promise<string[]>}
 */
async function findWrongPeople(steps, actual) {
  const own = steps.filter(({ kind, args }) => kind === 'loose' && args[0] === SHARED_QUEUE);
  const isEntry = (/** @type {Step} */ { helper }) => helper === 'addToSortedSet';
  const entered = own.filter((step) => isEntry(step) && !step.error).map(({ args }) => args[1]);
  const served = own.filter((step) => !isEntry(step)).flatMap(({ result }) => result ?? []);
  const found = [...served, ...(await peopleIn(actual, SHARED_QUEUE))].sort();
  return isDeepStrictEqual(found, entered) ? [] : [`${entered} have entered, but ${found} were found`];
}

/**
 * @param {object} round
 * @param {Step[]} round.steps
 * @param {Refusal} round.refusal
 * @param {boolean} round.mayFail whether the writes in the refusal may fail, because the address never moves
 * @param {number} round.limit how many ms a call may take
 * @param {any} round.actual helpers on the new primary
 * @param {any} round.reference helpers on an empty server
 * @returns {Promise<string[]>}
 */
async function findFaults({ steps, refusal, mayFail, limit, actual, reference }) {
  const late = steps.filter(({ ms = Infinity }) => ms > limit);
  if (late.length > 0) return late.map((step) => `${describe(step)} has not settled within ${limit} ms`);

  // A purge keeps no write for the next master, because the next purge does the same work.
  const isExcused = (/** @type {Step} */ step) =>
    (mayFail ? !isRead(step) : step.helper === 'purgeCalls') && meets(step, refusal);
  const faults = [
    ...steps.filter((it) => it.error && !isExcused(it)).map((it) => `${describe(it)} failed: ${it.error}`),
    ...(await findWrongResults(steps, refusal, reference)),
    ...(await findWrongPeople(steps, actual))
  ];

  const [stored, right] = await Promise.all([actual, reference].map(readOrderedData));
  if (!isDeepStrictEqual(stored, right))
    faults.push(`the data are ${show(stored)} instead of ${show(right)}`);
  return faults;
}

/**
 * @param {Step[]} steps
 * @returns {number} how many reads had their result before an earlier write had its own
 */
const countOvertakingReads = (steps) =>
  steps.filter(
    (read) =>
      isRead(read) &&
      steps.some(
        (it) => it.kind === 'write' && it.called < read.called && Number(it.ms) > Number(read.ms) + 1000
      )
  ).length;

module.exports = { countOvertakingReads, countsPhoneCall, findFaults, isRead };
