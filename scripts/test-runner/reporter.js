'use strict';

// A reporter for `node:test` that writes one line of JSON when a test begins, ends or has a result. The summary of
// Node.js leaves out skipped suites and the reasons for skips.

const { writeSync } = require('node:fs');
const path = require('node:path');

/**
 * @typedef {object} Report has one of these properties
 * @property {string} [began] the test's title, after those of its suites
 * @property {string} [ended]
 * @property {import('./results').Counts} [counts]
 */

/** The lines go to this file descriptor, so that they do not mix with what the tests print. */
const REPORT_FD = 3;
/** The summary has this many characters from each end of a long message. */
const EXCERPT_LENGTH = 300;

/**
 * Removes the middle of a long message, because the output of a failed command usually ends with the cause.
 * @param {string} message
 */
function shorten(message) {
  if (message.length <= 2 * EXCERPT_LENGTH) return message;
  return `${message.slice(0, EXCERPT_LENGTH)} ... ${message.slice(-EXCERPT_LENGTH)}`;
}

/**
 * @param {{file?: string, line?: number, details: {error: Error & {signal?: string}}}} test
 * @param {string} title
 */
function describeFailure({ file = '', line, details: { error } }, title) {
  const message = String(/** @type {Error | undefined} */ (error.cause)?.message ?? error.message);
  const oneLine = shorten(message.replaceAll(/\s+/g, ' '));
  return `${path.relative('', file)}:${line}: ${title}: ${oneLine}${error.signal ? ` (${error.signal})` : ''}`;
}

/**
 * @param {{type: string, data: any}} event `test:pass` or `test:fail`
 * @param {string} title
 * @returns {import('./results').Counts | undefined}
 */
function countsOf({ type, data }, title) {
  const { skip, todo, details } = data;
  const reason = skip ?? todo;
  const none = { passed: 0, failed: 0, skips: [] };

  if (type === 'test:fail' && !todo) {
    if (details.error?.failureType === 'subtestsFailed') return undefined;
    return { ...none, failed: 1, failures: [describeFailure(data, title)] };
  }
  if (reason) return { ...none, skips: [reason === true ? 'no reason given' : reason] };
  return details.type === 'suite' ? undefined : { ...none, passed: 1 };
}

/**
 * @param {string[]} suites the latest name at each level of nesting
 * @param {{name: string, nesting: number}} test
 */
const titleOf = (suites, { name, nesting }) => [...suites.slice(0, nesting), name].join(' > ');

/** @param {AsyncIterable<{type: string, data: any}>} events */
async function report(events) {
  const send = (/** @type {Report} */ content) => writeSync(REPORT_FD, `${JSON.stringify(content)}\n`);
  // Tests begin and end in any order, but `test:start` and the results come in the order of their definition.
  /** @type {string[]} */
  const running = [];
  /** @type {string[]} */
  const reported = [];

  for await (const event of events) {
    const { type, data } = event;
    if (type === 'test:start') reported[data.nesting] = data.name;
    if (type === 'test:pass' || type === 'test:fail')
      send({ counts: countsOf(event, titleOf(reported, data)) });

    if (type === 'test:dequeue') {
      running[data.nesting] = data.name;
      send({ began: titleOf(running, data) });
    }
    if (type === 'test:complete') send({ ended: titleOf(running, data) });
  }
}

module.exports = Object.assign(report, { REPORT_FD });
