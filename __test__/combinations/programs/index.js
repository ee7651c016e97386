'use strict';

/**
 * A small program with one right result, which follows from the documentation.
 * @typedef {object} Program
 * @property {string} rule
 * @property {(context: import('../run').Context) => Promise<void>} run rejects if the result is wrong
 * @property {Record<string, any>} [options] take precedence over those of the features
 * @property {Record<string, string>} [except] the features that are meant to change the result, with the reason
 * @property {string[]} [needs] the features that its client always has
 * @property {boolean} [isOwn] ioredis does not follow the rule
 * @property {() => Promise<string | false>} [unless] resolves to the reason if the server cannot create its fault
 * @property {boolean} [isSlow] `npm test` runs it only with LONG_TESTS
 */

/** @type {Record<string, Program>} */
exports.PROGRAMS = {
  ...require('./healthy'),
  ...require('./shared-watch'),
  ...require('./plain-watch'),
  ...require('./outage'),
  ...require('./refusal'),
  ...require('./limits'),
  ...require('./settling'),
  ...require('./closing')
};
