'use strict';

// What the rows of nodes and Sentinels have in common.

const { UNREACHABLE_CODE, isLost, isReachedBySentinels, viewsOf } = require('../../../facts/server-state');

/** @typedef {{text: string, colour: 'green' | 'yellow' | 'red'}} State */
/** @typedef {{address: string, role: string, state: State, version: string}} Row */

/** @type {(text: string) => State} */
const healthy = (text) => ({ text, colour: 'green' });
/** @type {(text: string) => State} */
const doubtful = (text) => ({ text, colour: 'yellow' });
/** @type {(text: string) => State} */
const faulty = (text) => ({ text, colour: 'red' });

/** @type {Record<string, string>} */
const REASONS = {
  ENOTFOUND: 'host name not found',
  EAI_AGAIN: 'no reply from DNS',
  ECONNRESET: 'closes connections',
  EPIPE: 'closes connections',
  ERR_REDIS_AUTH: 'refuses the login',
  ERR_REDIS_CONFIGURATION: 'invalid address',
  ERR_REDIS_PROTOCOL: 'not Redis',
  ERR_REDIS_TLS: 'TLS fails'
};

/**
 * @param {{address: string, reach: import('../../../connection/types').Reach}} server that doctor could not use
 * @param {import('../../../facts/types').Facts} facts
 * @returns {State}
 */
function unusableState({ address, reach: { code = '', message = '' } }, { sentinels, speaksTls }) {
  if (speaksTls.includes(address)) return faulty('expects TLS');
  if (/max number of clients/.test(message)) return faulty('maxclients reached');
  if (/\bBUSY\b/.test(message)) return faulty('busy with a script');
  if (/protected mode/.test(message)) return faulty('in protected mode');
  if (Object.hasOwn(REASONS, code)) return faulty(REASONS[code]);
  if (!UNREACHABLE_CODE.test(code)) return faulty('cannot be used');

  if (isReachedBySentinels(sentinels, address)) return faulty('no reply, but Sentinels reach it');
  const views = viewsOf(sentinels, address);
  return faulty(views.length > 0 && views.every(isLost) ? 'down, no reply' : 'no reply');
}

/**
 * @param {{reach: import('../../../connection/types').Reach, version?: string}} server
 * @param {string} [flavour]
 * @returns {string} empty for a server that doctor could not ask
 */
function versionText({ reach, version }, flavour = '') {
  if (!reach.ok) return '';
  return version ? `${flavour} ${version}` : 'unknown';
}

/** @type {(one: {address: string}, other: {address: string}) => number} */
const byAddress = (one, other) => one.address.localeCompare(other.address, 'en', { numeric: true });

module.exports = { byAddress, doubtful, faulty, healthy, unusableState, versionText };
