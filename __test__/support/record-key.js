'use strict';

/**
 * Whether a helpers object keeps the results of its last writes in this key.
 * @param {string} key
 */
const isRecordKey = (key) => /redis-native:results:[\da-f-]{36}$/.test(key);

module.exports = { isRecordKey };
