'use strict';

// `npm test` has one test of each feature. Further variants and rounds run with LONG_TESTS=1, as in `.ci/run`.

const { it } = require('node:test');

const isLongRun = Boolean(process.env.LONG_TESTS);

/** The value of a slow variant's option `skip`. */
const unlessLongRun = !isLongRun && 'a slow variant: set LONG_TESTS=1';

/** The options of a slow variant. */
const LONG = { skip: unlessLongRun };

/** Returns the slow variants of a list of inputs, or none of them. */
const longOnly = (...variants) => (isLongRun ? variants : []);

/**
 * A repetition runs the steps of another test on another server version, or under the other supervisor. It must not be
 * the only test of a behaviour, because `.ci/run` leaves it out unless REPETITIONS is set.
 */
const runsRepetitions = Boolean(process.env.REPETITIONS);

/** Like `it`, for a repetition. The suffix lets `--name` select all repetitions. */
function itRepeats(name, ...rest) {
  if (runsRepetitions) it(`${name} (repetition)`, ...rest);
}

module.exports = { LONG, isLongRun, itRepeats, longOnly, unlessLongRun };
