'use strict';

/** Reduces each result of a pipeline's `exec()` to its value, or to the code of its error. */
const outcomes = async (results) => (await results).map(([error, value]) => error?.code ?? value);

module.exports = { outcomes };
