'use strict';

// What programs use to wait and to look at results.

const { pollUntilNo } = require('../../scripts/servers/poll');

/** The time that a busy machine may add to anything. */
const MARGIN_MS = 8000;

/**
 * @param {Promise<any>} promise
 * @returns {Promise<any>} its value, or else the code of its error
 */
const outcome = (promise) =>
  promise.catch((error) =>
    error.name === 'ReplyError' ? error.message.split(' ')[0] : (error.code ?? error)
  );

/**
 * @param {Promise<any>} promise
 * @param {number} [ms] the time that it may take on an idle machine
 * @returns {Promise<any>} its outcome, or 'still pending'
 */
function soon(promise, ms = 0) {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, ms + MARGIN_MS, 'still pending');
    outcome(promise)
      .then(resolve)
      .finally(() => clearTimeout(timer));
  });
}

/**
 * @param {string} what
 * @param {() => unknown} isTrue
 */
const until = (what, isTrue) =>
  pollUntilNo(async () => ((await isTrue()) ? undefined : 'not so'), { timeout: MARGIN_MS, what });

/** @type {<T>(count: number, each: (n: number) => T) => T[]} */
const range = (count, each) => Array.from({ length: count }, (_, n) => each(n));

/** @type {(count: number, each: (n: number) => any) => Promise<any[]>} */
const times = (count, each) => Promise.all(range(count, each));

module.exports = { outcome, range, soon, times, until };
