'use strict';

// An error that nobody handles is reported, and does not end the process: Node.js passes an unhandled rejection to the
// domain in which it happened, if there is one. Nothing that Node.js documents does this for single promises, so this is
// tried when the module is loaded. Where it does not work, Node's default holds.

const { realProcess } = require('../clock');

const supportsDomains = hasDomains();

/** @returns {boolean} whether Node.js looks for a domain when a promise is rejected */
function hasDomains() {
  const own = Object.getOwnPropertyDescriptor(realProcess, 'domain');
  // Without the property there are none. It cannot be replaced if the module `domain` is in use.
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
 * Rejects a promise.
 * @param {(error: unknown) => void} reject
 * @param {unknown} error
 * @param {(error: any) => void} report called if nobody handles the rejection
 */
function rejectOrReport(reject, error, report) {
  if (!supportsDomains) return reject(error);
  const listener = {
    emit(/** @type {string} */ _event, /** @type {unknown} */ unhandled) {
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
 * The same for a promise that already exists.
 * @template T
 * @param {Promise<T>} promise
 * @param {(error: any) => void} report
 * @returns {Promise<T>}
 */
const reportUnhandled = (promise, report) =>
  new Promise((resolve, reject) => {
    promise.then(resolve, (error) => rejectOrReport(reject, error, report));
  });

module.exports = { rejectOrReport, reportUnhandled };
