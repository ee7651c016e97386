'use strict';

const { Redis } = require('../../lib/client/redis');

/**
 * The class gets its command methods at run time, so only the package's declarations have their types.
 * @param {import('./types').AppOptions} options
 */
const createClient = (options) =>
  /** @type {import('./types').Client} */ (/** @type {unknown} */ (new Redis(options)));

module.exports = { createClient };
