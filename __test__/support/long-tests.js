'use strict';

// `npm test` has one test of each feature. Further variants and rounds run with LONG_TESTS=1, as in `.ci/run`.

const isLongRun = Boolean(process.env.LONG_TESTS);

/** The value of a slow variant's option `skip`. */
const unlessLongRun = !isLongRun && 'a slow variant: set LONG_TESTS=1';

/** The options of a slow variant. */
const LONG = { skip: unlessLongRun };

/** Returns the slow variants of a list of inputs, or none of them. */
const longOnly = (...variants) => (isLongRun ? variants : []);

module.exports = { LONG, isLongRun, longOnly, unlessLongRun };
