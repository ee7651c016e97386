'use strict';

/** @typedef {import('../types').Result} Result */

/**
 * EXEC succeeds even if one of its commands fails, for example on a key of the wrong type.
 * @param {Result[] | null} results
 * @returns {Error | null | undefined}
 */
const firstError = (results) => results?.find(([err]) => err)?.[0];

/**
 * @param {Result} result
 * @returns {any}
 */
function unwrap([err, value]) {
  if (err) throw err;
  return value;
}

/**
 * HGETALL returns an empty object for a missing key. Only the first property is checked, because this runs
 * for thousands of calls.
 * @param {object} hash
 */
function isEmpty(hash) {
  for (const _field in hash) return false;
  return true;
}

/**
 * The helpers never compare an integer reply directly, because it is a string with `stringNumbers`.
 * @param {unknown} reply
 */
const isOne = (reply) => Number(reply) === 1;

module.exports = { firstError, isEmpty, isOne, unwrap };
