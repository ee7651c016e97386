'use strict';

const { placeOf } = require('../docs');
const { consequenceIf, findingsAbout } = require('../finding');
const { messageWithCode } = require('../../../lib/errors');
const { areGone, rounded } = require('./reach');

const { ok, warning, broken, fragile } = findingsAbout('time');

/** @typedef {import('../types').Facts} Facts */
/** @typedef {import('../types').Finding} Finding */

/** A call needs a few commands, one after the other. */
const SLOW_MS = 20;
/** Expiry times are absolute, so a replica with a clock ahead deletes keys too early. */
const CLOCK_MS = 2000;

/**
 * @param {Facts} facts
 * @param {Finding[]} others about servers and configuration
 * @returns {Finding[]}
 */
function judgeClient({ client, sentinels }, others) {
  if (!client) return [];
  const { error } = client;
  if (error) {
    // Whether running apps work is said by `no-sentinel`.
    const isAlone = areGone(sentinels);
    return [
      consequenceIf(
        isAlone || others.some(({ concerns }) => concerns === 'work'),
        (isAlone ? fragile : broken)(
          'client',
          `a client with these settings does not become ready: ${messageWithCode(error)}`,
          `What ${error.code} means: ${placeOf(error.code)}`
        )
      )
    ];
  }
  return [
    ok(
      'client',
      `a client with these settings is ready after ${rounded(client.readyAfter ?? 0)} ms, on ${client.node}`
    ),
    ...(client.needless ?? []).map((message) =>
      warning('password-not-needed', message, 'Give it that password (requirepass), or unset the variable.')
    )
  ];
}

/** @param {Facts} facts @returns {Finding[]} */
function judgeRoundTrips({ nodes }) {
  const slow = nodes.filter(({ rtt = 0 }) => rtt > SLOW_MS);
  if (slow.length === 0) return [];
  const list = slow.map(({ address, rtt = 0 }) => `${rounded(rtt)} ms to ${address}`).join(', ');
  return [
    warning(
      'round-trip',
      `slow network: a round trip takes ${list}`,
      'Every step of a call waits for it. Run Redis closer to the apps.'
    )
  ];
}

/** @param {number} ms */
function span(ms) {
  const seconds = Math.abs(ms) / 1000;
  const days = Math.round(seconds / 86_400);
  return days > 1 ? `${days} days` : `${seconds.toFixed(1)} s`;
}

/** @param {Facts} facts @returns {Finding[]} */
function judgeClocks({ nodes, sentinels }) {
  const clocks = [...nodes, ...sentinels].flatMap(({ address, clockOffset }) =>
    clockOffset === undefined ? [] : [{ address, clockOffset }]
  );
  if (clocks.length === 0) return [];
  const wrong = clocks.filter(({ clockOffset }) => Math.abs(clockOffset) > CLOCK_MS);
  if (wrong.length === 0) {
    const worst = Math.max(...clocks.map(({ clockOffset }) => Math.abs(clockOffset)));
    return [ok('clock', `clocks differ from this machine's by ${rounded(worst)} ms at the most`)];
  }
  const list = wrong
    .map(({ address, clockOffset }) => `${address} by ${clockOffset < 0 ? '-' : ''}${span(clockOffset)}`)
    .join(', ');
  const offsets = clocks.map(({ clockOffset }) => clockOffset);
  const isOwn = clocks.length > 1 && Math.max(...offsets) - Math.min(...offsets) < CLOCK_MS;
  return [
    warning(
      'clock',
      isOwn
        ? `this machine's clock is ${span(offsets[0])} ${offsets[0] < 0 ? 'ahead of' : 'behind'} that of all servers`
        : `clocks differ from this machine's: ${list}`,
      'Run NTP on all. After a failover keys would expire that much too early or too late.'
    )
  ];
}

module.exports = { judgeClient, judgeClocks, judgeRoundTrips };
