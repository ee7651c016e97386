'use strict';

const { DOCS } = require('../shared/docs');

/**
 * With Sentinels, `requirepass` alone locks out the other servers.
 * @param {import('../connection/types').ConfigurationFacts} configuration
 * @param {boolean} isSentinel whether the server that lacks a password is a Sentinel
 * @param {string} [variable] with a password that the operator may unset instead
 * @returns {string} how to give the server a password, to continue a sentence
 */
function requirePasswordAdvice({ mode }, isSentinel, variable) {
  const end = variable ? `, or unset ${variable}.` : '.';
  if (mode !== 'sentinel') return `set requirepass on the server${end}`;
  const page = `${DOCS}/production.md`;
  return isSentinel
    ? `give all Sentinels the same password${end} See ${page}#a-password-for-the-sentinels`
    : `set sentinel auth-pass, then masterauth, then requirepass${end} See ${page}#a-password-for-the-nodes`;
}

module.exports = { requirePasswordAdvice };
