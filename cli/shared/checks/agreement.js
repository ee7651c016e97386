'use strict';

const { findingsAbout } = require('../finding');
const { isFailoverNear } = require('../observed');
const { FAILOVER_NEAR } = require('./reach');

const { ok, warning, broken } = findingsAbout('sentinels');

/** @typedef {import('../types').Facts} Facts */
/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../types').SentinelFacts} SentinelFacts */

/** Settings that should be equal on all Sentinels. */
const SETTINGS = /** @type {const} */ ([
  ['quorum', 'quorum'],
  ['downAfter', 'down-after-milliseconds'],
  ['failoverTimeout', 'failover-timeout'],
  ['epoch', 'config-epoch'],
  ['replicas', 'number of replicas'],
  ['otherSentinels', 'number of other Sentinels']
]);

/**
 * @param {SentinelFacts[]} sentinels
 * @param {(sentinel: SentinelFacts) => unknown} value
 * @returns {string} each value with who says so
 */
function voices(sentinels, value) {
  /** @type {Map<unknown, string[]>} */
  const said = new Map();
  for (const sentinel of sentinels) {
    said.set(value(sentinel), [...(said.get(value(sentinel)) ?? []), sentinel.address]);
  }
  return [...said].map(([what, who]) => `${what} (${who.join(', ')})`).join(' against ');
}

/** @param {SentinelFacts[]} sentinels @param {(sentinel: SentinelFacts) => unknown} value */
const agree = (sentinels, value) => new Set(sentinels.map(value)).size <= 1;

/** @param {SentinelFacts[]} informed @returns {Finding} */
function judgeMaster(informed) {
  const named = (/** @type {SentinelFacts} */ { names }) => names;
  if (agree(informed, named))
    return ok('sentinels-agree', `all Sentinels name the master ${informed[0].names}`);
  const text = `the Sentinels name different masters: ${voices(informed, named)}`;
  if (isFailoverNear(informed)) {
    return warning('sentinels-disagree', text, FAILOVER_NEAR);
  }
  return broken(
    'sentinels-disagree',
    text,
    'If one has the IP address and another the host name of the same server, set "sentinel announce-hostnames" alike on all. Otherwise one is cut off, or watches the wrong server: correct its "sentinel monitor" line.'
  );
}

/** @param {SentinelFacts[]} informed @returns {Finding[]} */
function judgeSettings(informed) {
  const told = informed.filter(({ master }) => master);
  return SETTINGS.flatMap(([field, name]) => {
    const value = (/** @type {SentinelFacts} */ { master }) => master?.[field];
    if (agree(told, value)) return [];
    return [
      warning(
        'sentinel-settings-differ',
        `the Sentinels differ in ${name}: ${voices(told, value)}`,
        'Any of them may lead a failover: give all the same settings (SENTINEL SET). If they know different servers, wait a minute and run this again.'
      )
    ];
  });
}

/** @param {Facts} facts @returns {Finding[]} */
function judgeAgreement({ sentinels }) {
  const informed = sentinels.filter(({ names }) => names);
  if (informed.length < 2) return [];
  return [judgeMaster(informed), ...judgeSettings(informed)];
}

module.exports = { judgeAgreement };
