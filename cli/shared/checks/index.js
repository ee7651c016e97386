'use strict';

const { checkAccess } = require('./access');
const { checkAgreement } = require('./agreement');
const { checkConfiguration } = require('./configuration');
const { checkMemory } = require('./memory');
const { withMigration } = require('./migration');
const { checkNodes } = require('./nodes');
const { checkSentinels } = require('./sentinels');
const { checkFailoverReadiness } = require('./failover-readiness');
const { checkClient, checkClocks, checkRoundTrips } = require('./client');
const { checkTls } = require('./tls');

/** @typedef {import('../types').Facts} Facts */
/** @typedef {import('../types').Finding} Finding */

/**
 * @param {Facts} facts
 * @returns {Finding[]} pure: the same facts always get the same findings
 */
function runChecks(facts) {
  const findings = [
    ...checkConfiguration(facts),
    ...checkSentinels(facts),
    ...checkAgreement(facts),
    ...checkFailoverReadiness(facts),
    ...checkAccess(facts),
    ...checkTls(facts),
    ...checkNodes(facts),
    ...checkMemory(facts)
  ];
  findings.push(...checkClient(facts, findings), ...checkRoundTrips(facts), ...checkClocks(facts));
  return withMigration(facts, findings);
}

/** @param {Finding[]} findings @returns {0 | 1 | 2} the worst of them */
function exitCode(findings) {
  if (findings.some(({ level }) => level === 'failure')) return 2;
  return findings.some(({ level }) => level === 'warning') ? 1 : 0;
}

/**
 * The answers to the two main questions: does it work, and does it survive a failure?
 * @param {Facts} facts
 * @param {Finding[]} findings
 * @returns {{works: boolean, survives: boolean | null}} null: there is nothing to fail over to, by configuration
 */
function verdict({ configuration }, findings) {
  const works = !findings.some(({ concerns }) => concerns === 'work');
  const survives = works && !findings.some(({ concerns }) => concerns === 'failover');
  return { works, survives: configuration.mode === 'sentinel' ? survives : null };
}

module.exports = { exitCode, runChecks, verdict };
