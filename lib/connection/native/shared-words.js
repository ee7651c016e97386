'use strict';

const { runInThisContext } = require('node:vm');

/**
 * Creates an array that the addon keeps for the lifetime of a client.
 *
 * Jest loads this package in a new `node:vm` context for each test file. An array from that context would keep
 * the context alive, and with it the client that holds the array, so neither could ever be freed. The array is
 * therefore created in the main context, as a Buffer always is.
 * @param {number} length
 * @returns {Uint32Array}
 */
const createSharedWords = (length) => new (runInThisContext('Uint32Array'))(length);

module.exports = { createSharedWords };
