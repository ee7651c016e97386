'use strict';

// A URL, because the installed package has no docs folder.
const DOCS = 'https://github.com/jambonz/redis-native/blob/main/docs';

/**
 * @param {string} code of an error
 * @returns {string} the URL of its description
 */
const errorCodeUrl = (code) => `${DOCS}/troubleshooting.md#${code.toLowerCase()}`;

module.exports = { DOCS, errorCodeUrl };
