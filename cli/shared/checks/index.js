'use strict';

const { checkAccess } = require('./access');
const { checkAgreement } = require('./agreement');
const { checkAppLibrary } = require('./app-library');
const { checkConfiguration } = require('./configuration');
const { checkFixedAddressClients } = require('./fixed-address-clients');
const { checkPm2, withBlindSpots } = require('./local-apps');
const { checkMemory } = require('./memory');
const { withMigration } = require('./migration');
const { checkNodes } = require('./nodes');
const { checkPromotion } = require('./promotion');
const { checkQuickRestart } = require('./quick-restart');
const { checkSentinels } = require('./sentinels');
const { checkFailoverReadiness } = require('./failover-readiness');
const { checkClient, checkClocks, checkRoundTrips, checkWaitReplicas } = require('./client');
const { checkOtherCertificates, checkTls } = require('./tls');

/** @typedef {import('../types').Facts} Facts */
/** @typedef {import('../types').Finding} Finding */

/**
 * @param {Facts} facts
 * @param {string} [to] the replica that a planned failover promotes
 * @returns {Finding[]} the findings, which depend only on the facts
 */
function runChecks(facts, to) {
  const findings = [
    ...checkConfiguration(facts),
    ...checkAppLibrary(facts),
    ...checkPm2(facts),
    ...checkSentinels(facts),
    ...checkAgreement(facts),
    ...checkFailoverReadiness(facts),
    ...checkPromotion(facts, to),
    ...checkFixedAddressClients(facts),
    ...checkAccess(facts),
    ...checkTls(facts),
    ...checkOtherCertificates(facts),
    ...checkNodes(facts),
    ...checkMemory(facts),
    ...checkQuickRestart(facts)
  ];
  findings.push(
    ...checkClient(facts, findings),
    ...checkWaitReplicas(facts),
    ...checkRoundTrips(facts),
    ...checkClocks(facts)
  );
  return withBlindSpots(facts, withMigration(facts, findings));
}

/**
 * @param {Finding[]} findings
 * @returns {0 | 1 | 2} the exit code for the most severe finding
 */
function exitCode(findings) {
  if (findings.some(({ level }) => level === 'failure')) return 2;
  return findings.some(({ level, advisory }) => level === 'warning' && !advisory) ? 1 : 0;
}

/**
 * Decides whether jambonz works, and whether it would survive a failover.
 * @param {Facts} facts
 * @param {Finding[]} findings
 * @returns {{works: boolean | null, survives: boolean | null}} both are null if doctor could not see the app's
 *   settings, and `survives` is null without Sentinels or if it depends on their `rename-command`
 */
function verdict({ configuration, app }, findings) {
  if (app && app.blindSpots.length > 0) return { works: null, survives: null };
  const works = !findings.some(({ concerns }) => concerns === 'work');
  const survives = works && !findings.some(({ concerns }) => concerns === 'failover');
  const isInDoubt = survives && findings.some(({ id }) => id === 'commands-renamed');
  return { works, survives: configuration.mode === 'sentinel' && !isInDoubt ? survives : null };
}

module.exports = { exitCode, runChecks, verdict };
