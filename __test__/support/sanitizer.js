'use strict';

const { ASAN_OPTIONS, LD_PRELOAD } = process.env;

/**
 * A child process with an environment of its own needs these variables to load the addon of
 * `npm run deep-checks -- binding`. In other runs, there are none.
 */
const SANITIZER_ENV = ASAN_OPTIONS ? { ASAN_OPTIONS, LD_PRELOAD } : {};

module.exports = { SANITIZER_ENV };
