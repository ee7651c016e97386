'use strict';

const { errorCodeUrl } = require('../shared/docs');
const { about, appFailure, consequenceIf, failoverFailure, ok, warning } = require('./finding');
const { counted } = require('../terminal/text');
const { messageWithCode } = require('../../lib/errors');
const { areAllUnreachable, onlineReplicas } = require('../facts/server-state');
const { requirePasswordAdvice } = require('./password-advice');
const { credentialVariables } = require('./settings');
const { rounded } = require('./connection-errors');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('./types').Finding} Finding */

/** Setting up a phone call takes several consecutive round trips. */
const MAX_ROUND_TRIP_MS = 20;
/** Expiry times are absolute, so a replica with a clock ahead deletes keys too early. */
const MAX_CLOCK_OFFSET_MS = 2000;

/**
 * @param {Facts} facts
 * @param {Finding[]} others the findings about the servers and the configuration
 * @returns {Finding[]}
 */
function checkClient({ client, nodes, sentinels, configuration }, others) {
  if (!client) return [];
  const { error } = client;

  if (error) {
    // The finding `no-sentinel` reports whether running apps still work.
    const hasNoSentinel = areAllUnreachable(sentinels);
    return [
      consequenceIf(
        hasNoSentinel || others.some(({ concerns }) => concerns === 'work'),
        (hasNoSentinel ? failoverFailure : appFailure)(
          'client',
          `a client with these settings does not become ready: ${messageWithCode(error)}`,
          `See ${errorCodeUrl(error.code)}`
        )
      )
    ];
  }

  return [
    ok(
      'client',
      `a client with these settings is ready after ${rounded(client.readyAfter ?? 0)} ms, on ${client.node}`
    ),
    ...(client.needless ?? []).map((message, index) => {
      const named = [...sentinels, ...nodes].filter(({ address }) => address === client.servers?.[index]);
      const isSentinel = sentinels.some((sentinel) => named.includes(sentinel));
      const { password } = credentialVariables(configuration, isSentinel);
      const advice = `Either ${requirePasswordAdvice(configuration, isSentinel, password)}`;
      return about(named, warning('password-not-needed', message, advice));
    })
  ];
}

/**
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkWaitReplicas({ nodes, configuration: { waitReplicas = 0 } }) {
  const master = nodes.find(({ write }) => write === 'OK');
  if (!master) return [];
  const online = onlineReplicas(master);
  if (online === undefined || online >= waitReplicas) return [];
  return [
    about(
      master.address,
      appFailure(
        'wait-replicas-not-met',
        `JAMBONES_REDIS_WAIT_REPLICAS is ${waitReplicas}, ` +
          `and ${master.address} has ${counted(online, 'replica')} online: the apps' writes fail`,
        'Restore the replicas, or lower JAMBONES_REDIS_WAIT_REPLICAS.'
      )
    )
  ];
}

/**
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkRoundTrips({ nodes }) {
  const slow = nodes.filter(({ rtt = 0 }) => rtt > MAX_ROUND_TRIP_MS);
  if (slow.length === 0) return [];
  const list = slow.map(({ address, rtt = 0 }) => `${rounded(rtt)} ms to ${address}`).join(', ');
  return [
    about(
      slow,
      warning(
        'round-trip',
        `slow network: a round trip takes ${list}`,
        'This delays every step of a phone call. Run Redis closer to the apps.'
      )
    )
  ];
}

/** @param {number} ms */
function durationText(ms) {
  const seconds = Math.abs(ms) / 1000;
  const days = Math.round(seconds / 86_400);
  return days > 1 ? `${days} days` : `${seconds.toFixed(1)} s`;
}

/**
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkClocks({ nodes, sentinels }) {
  const clocks = [...nodes, ...sentinels].flatMap(({ address, clockOffset }) =>
    clockOffset === undefined ? [] : [{ address, clockOffset }]
  );
  if (clocks.length === 0) return [];

  const wrong = clocks.filter(({ clockOffset }) => Math.abs(clockOffset) > MAX_CLOCK_OFFSET_MS);
  if (wrong.length === 0) {
    const worst = Math.max(...clocks.map(({ clockOffset }) => Math.abs(clockOffset)));
    return [ok('clock', `the servers' clocks differ from this machine's by at most ${rounded(worst)} ms`)];
  }

  const list = wrong
    .map(
      ({ address, clockOffset }) => `${address} by ${clockOffset < 0 ? '-' : ''}${durationText(clockOffset)}`
    )
    .join(', ');
  const offsets = clocks.map(({ clockOffset }) => clockOffset);
  const isLocalClockWrong =
    clocks.length > 1 && Math.max(...offsets) - Math.min(...offsets) < MAX_CLOCK_OFFSET_MS;
  return [
    about(
      isLocalClockWrong ? [] : wrong,
      warning(
        'clock',
        isLocalClockWrong
          ? `this machine's clock is ${durationText(offsets[0])} ${offsets[0] < 0 ? 'ahead of' : 'behind'} that of all servers`
          : `clocks differ from this machine's: ${list}`,
        'Run NTP on all machines. Otherwise keys expire too early or too late after a failover.'
      )
    )
  ];
}

module.exports = { checkClient, checkClocks, checkRoundTrips, checkWaitReplicas };
