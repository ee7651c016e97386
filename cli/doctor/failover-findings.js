'use strict';

const { UNPAUSED_FAILOVER_COST } = require('../failover/messages');
const { DOCS } = require('../shared/docs');
const { appFailure, failoverFailure, ok, warning } = require('../checks/finding');
const { rounded } = require('../checks/connection-errors');

/** @typedef {import('../checks/types').Finding} Finding */
/** @typedef {import('../checks/types').FailoverFacts} FailoverFacts */
/** @typedef {import('../checks/types').WriteFigures} WriteFigures */

/** SIP retransmits a request after half a second, so a shorter pause goes unnoticed. */
const NOTICEABLE_PAUSE_MS = 500;

const LOSS_ADVICE =
  'Redis acknowledges writes before it replicates them. ' +
  'min-replicas-to-write limits the loss, and the option waitReplicas prevents it.';
const CODES_ADVICE = `See ${DOCS}/troubleshooting.md for these codes.`;

/** @param {Record<string, number>} failed */
const listOf = (failed) =>
  Object.entries(failed)
    .map(([code, count]) => `${count} ${code}`)
    .join(', ');

/**
 * @param {WriteFigures} facts
 * @param {string} lossAdvice
 * @returns {Finding[]}
 */
function checkWrites({ written, acknowledged, lost, repeated, uncertain, failed }, lossAdvice) {
  const findings = [];
  if (lost) {
    findings.push(
      warning(
        'writes-lost',
        `${lost} of ${acknowledged} acknowledged writes are missing on the new master`,
        lossAdvice
      )
    );
  }

  if (repeated) {
    findings.push(
      appFailure(
        'writes-repeated',
        `${repeated} writes were executed twice`,
        'This is a bug. Please report it.'
      )
    );
  }

  const rejected = listOf(failed);
  if (rejected) {
    const executed = uncertain === null ? '' : ` (${uncertain} of them were executed anyway)`;
    findings.push(
      warning(
        'writes-failed',
        `some of the ${written} writes were rejected: ${rejected}${executed}`,
        CODES_ADVICE
      )
    );
  }

  if (findings.length === 0 && lost !== null)
    findings.push(ok('writes-kept', `none of ${written} writes was lost, duplicated or rejected`));
  return findings;
}

/**
 * @param {WriteFigures} facts
 * @returns {Finding[]}
 */
function checkReads({ reads, failedReads }) {
  const rejected = listOf(failedReads);
  if (!rejected) return [];
  return [warning('reads-failed', `some of the ${reads} reads were rejected: ${rejected}`, CODES_ADVICE)];
}

/**
 * @param {FailoverFacts} facts
 * @returns {Finding} the effect on other client libraries
 */
function checkMode({ way, waited, loss, lost }) {
  if (way === 'plain') {
    return warning(
      'writes-not-held',
      `writes were not paused: ${UNPAUSED_FAILOVER_COST}`,
      'Run this command as a user who may run CLIENT PAUSE, CLIENT KILL and REPLICAOF on the nodes.'
    );
  }

  if (loss) {
    return warning(
      'writes-not-held',
      'the write pause did not cover the whole failover, so other client libraries may have lost writes',
      `Check the call counters: ${DOCS}/maintenance.md#failover-without-a-lost-write`
    );
  }

  const lasted = waited === undefined ? '' : ` for ${(waited / 1000).toFixed(1)} s`;
  const result = lost ? '' : ', so no client lost one';
  return ok(
    'writes-held',
    `writes were paused on the old master${lasted}${result}. ` +
      `With SENTINEL FAILOVER alone, ${UNPAUSED_FAILOVER_COST}`
  );
}

/** @param {FailoverFacts} facts */
function outageAdvice({ early, minReplicas }) {
  if (!early)
    return (
      'The client switched to the new master only after it was announced. ' +
      'Allow the client to subscribe to all Sentinels.'
    );
  if (minReplicas)
    return `With min-replicas-to-write ${minReplicas}, the new master rejects writes until a replica has connected to it.`;
  return 'Check the load of the machines.';
}

/**
 * @param {FailoverFacts} facts
 * @returns {Finding[]}
 */
function checkPlannedFailover(facts) {
  const { problem, from, to, outage, readWait, notes = [] } = facts;
  if (problem)
    return [
      failoverFailure(
        'failover-failed',
        `no new master was confirmed: ${problem}`,
        'Check the logs of the Sentinels.'
      )
    ];

  const text =
    `the master changed from ${from} to ${to}; ` +
    `the longest pause between two acknowledged writes was ${rounded(outage)} ms, ` +
    `and reads waited up to ${rounded(readWait)} ms`;
  const pause =
    outage > NOTICEABLE_PAUSE_MS ? warning('outage', text, outageAdvice(facts)) : ok('outage', text);

  const unfinished = notes.map((note) => warning('failover-unfinished', 'a manual step remains', note));
  return [pause, ...checkWrites(facts, LOSS_ADVICE), ...checkReads(facts), checkMode(facts), ...unfinished];
}

module.exports = { NOTICEABLE_PAUSE_MS, checkPlannedFailover, checkReads, checkWrites };
