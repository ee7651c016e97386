'use strict';

const { UNPAUSED_FAILOVER_COST } = require('../failover/messages');
const { DOCS } = require('../shared/docs');
const { findingsAbout } = require('../shared/finding');
const { rounded } = require('../shared/checks/connection-errors');

const { ok, warning, appFailure, failoverFailure } = findingsAbout('failover');

/** @typedef {import('../shared/types').Finding} Finding */
/** @typedef {import('../shared/types').FailoverFacts} FailoverFacts */

/** SIP repeats a request after half a second, so shorter delays are not noticed. */
const NOTICEABLE_PAUSE_MS = 500;

/** @param {FailoverFacts} facts @returns {Finding[]} */
function checkWrites({ written, acknowledged, lost, repeated, uncertain, failed }) {
  const findings = [];
  if (lost > 0) {
    findings.push(
      warning(
        'writes-lost',
        `${lost} of ${acknowledged} acknowledged writes are not in the new master`,
        'Redis acknowledges writes before it replicates them. min-replicas-to-write limits the loss, the option waitReplicas prevents it.'
      )
    );
  }
  if (repeated > 0) {
    findings.push(
      appFailure(
        'writes-repeated',
        `${repeated} writes were executed twice`,
        'This must not happen: please report it.'
      )
    );
  }
  const others = Object.entries(failed).map(([code, count]) => `${count} ${code}`);
  if (others.length > 0) {
    findings.push(
      warning(
        'writes-failed',
        `of ${written} writes were rejected: ${others.join(', ')} (${uncertain} of them executed all the same)`,
        `What the codes mean: ${DOCS}/troubleshooting.md`
      )
    );
  }
  if (findings.length === 0)
    findings.push(ok('writes-kept', `${written} writes, none lost, none repeated, none failed`));
  return findings;
}

/** @param {FailoverFacts} facts @returns {Finding} what other clients than this one had of it */
function checkMode({ way, waited }) {
  if (way === 'plain') {
    return warning(
      'writes-not-held',
      `writes did not wait: ${UNPAUSED_FAILOVER_COST}`,
      'Run this with credentials of a user who may CLIENT PAUSE, CLIENT KILL and REPLICAOF on the nodes.'
    );
  }
  const lasted = waited === undefined ? '' : ` for ${(waited / 1000).toFixed(1)} s`;
  return ok(
    'writes-held',
    `writes waited at the old master${lasted}, so that no client lost one. With SENTINEL FAILOVER alone, ${UNPAUSED_FAILOVER_COST}`
  );
}

/** @param {FailoverFacts} facts */
function outageAdvice({ early, minReplicas }) {
  if (!early)
    return 'The client went to the new master only when it was announced: let the client subscribe to all Sentinels.';
  if (minReplicas)
    return `min-replicas-to-write ${minReplicas}: the new master refuses writes until a replica follows it.`;
  return 'Look at the load of the machines.';
}

/** @param {FailoverFacts} facts @returns {Finding[]} */
function checkPlannedFailover(facts) {
  const { problem, from, to, outage, notes = [] } = facts;
  if (problem)
    return [
      failoverFailure(
        'failover-failed',
        `the failover did not happen: ${problem}`,
        'The log of the Sentinels says more.'
      )
    ];
  const text = `${from} handed over to ${to}; the longest pause between two acknowledged writes was ${rounded(outage)} ms`;
  const pause =
    outage > NOTICEABLE_PAUSE_MS ? warning('outage', text, outageAdvice(facts)) : ok('outage', text);
  const unfinished = notes.map((note) => warning('failover-unfinished', 'something is left to do', note));
  return [pause, ...checkWrites(facts), checkMode(facts), ...unfinished];
}

module.exports = { checkPlannedFailover };
