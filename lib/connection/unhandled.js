'use strict';

// Reports an unhandled rejection of a command instead of letting it end the process. Node.js passes an
// unhandled rejection to the domain that was active when the promise was rejected. Using that for single
// promises is undocumented, so it is tested when this module loads. If it does not work, the default of
// Node.js applies.

const { nextTick, realProcess } = require('../clock');

const supportsDomains = hasDomains();

/**
 * An `error` listener may make a call that fails at once, and ignore its promise. Such a chain of reports ends at this
 * length, because the event loop would never run again.
 */
const MAX_CHAIN_LENGTH = 3;
/** A rejection counts as caused by a report if it follows within this many rounds of microtasks and ticks. */
const ROUNDS_AFTER_REPORT = 16;

/** The length of the chain of reports that has caused the code that is running now. */
let chainLength = 0;

/**
 * Attributes the next rejections to a report. Node.js runs all microtasks and ticks before it reports further
 * rejections or returns to the event loop, so no unrelated code runs meanwhile.
 * @param {number} length
 */
async function extendChain(length) {
  const isRunning = chainLength > 0;
  chainLength = Math.max(chainLength, length);
  if (isRunning) return;
  for (let i = 0; i < ROUNDS_AFTER_REPORT; i++) await new Promise((resolve) => nextTick(resolve));
  chainLength = 0;
}

/** @returns {boolean} whether Node.js looks for a domain when a promise is rejected */
function hasDomains() {
  const own = Object.getOwnPropertyDescriptor(realProcess, 'domain');
  // A runtime without the property has no domains. The property is not configurable if the `domain` module is
  // in use.
  if (!own?.configurable) return own !== undefined;

  let isAsked = false;
  const get = () => {
    isAsked = true;
  };
  Object.defineProperty(realProcess, 'domain', { configurable: true, get });
  Promise.reject(isAsked).catch(() => undefined);
  Object.defineProperty(realProcess, 'domain', own);
  return isAsked;
}

/**
 * Rejects a promise, and reports the error if the rejection is not handled.
 * @param {(error: unknown) => void} reject
 * @param {unknown} error
 * @param {(error: any) => void} report called if the rejection is not handled
 */
function rejectOrReport(reject, error, report) {
  if (!supportsDomains) return reject(error);
  const causes = chainLength;
  const listener = {
    emit(/** @type {string} */ _event, /** @type {unknown} */ unhandled) {
      if (causes >= MAX_CHAIN_LENGTH) return true;
      void extendChain(causes + 1);
      report(unhandled);
      return true;
    }
  };
  const { domain } = /** @type {any} */ (realProcess);
  Reflect.set(realProcess, 'domain', listener);
  reject(error);
  Reflect.set(realProcess, 'domain', domain);
}

/**
 * Applies `rejectOrReport` to an existing promise.
 * @template T
 * @param {Promise<T>} promise
 * @param {(error: any) => void} report
 * @returns {Promise<T>}
 */
const reportUnhandled = (promise, report) =>
  new Promise((resolve, reject) => {
    promise.then(resolve, (error) => rejectOrReport(reject, error, report));
  });

/**
 * A handler of `then` returns this instead of throwing. That has the effect of `reportUnhandled` on the handler's
 * promise, without a second promise for the calls that succeed.
 * @param {unknown} error
 * @param {(error: any) => void} report
 * @returns {PromiseLike<never>}
 */
const reportedRejection = (error, report) =>
  /** @type {any} */ ({
    // biome-ignore lint/suspicious/noThenProperty: the promise passes its own `reject` to a thenable
    then: (/** @type {unknown} */ _resolve, /** @type {(error: unknown) => void} */ reject) =>
      rejectOrReport(reject, error, report)
  });

module.exports = { rejectOrReport, reportedRejection, reportUnhandled };
