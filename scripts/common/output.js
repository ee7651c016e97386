'use strict';

/** @param {string} line */
const say = (line) => process.stdout.write(`${line}\n`);

/** Prints the error and sets exit code 1. @param {Error} error */
function fail(error) {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}

/** @param {number} start from performance.now() */
const since = (start) => `${((performance.now() - start) / 1000).toFixed(1)} s`;

module.exports = { fail, say, since };
