'use strict';

const { harmOf, kindOf } = require('./finding');

/** @typedef {import('./types').Finding} Finding */
/** @typedef {import('./types').Level | 'advisory'} Severity */

/** @type {Severity[]} */
const SEVERITIES = ['failure', 'warning', 'advisory', 'ok'];
/** @type {import('./finding-table').Harm[]} */
const HARMS = ['data', 'access', 'outage', 'tuning'];

/**
 * @param {Finding} finding
 * @returns {Severity} what its label says
 */
const severityOf = ({ level, advisory }) => (advisory ? 'advisory' : level);

/**
 * @param {Finding} finding
 * @returns {number} 0 if it is likely to be the cause of a current problem, and 1 otherwise
 */
const remoteness = (finding) =>
  Number(finding.level === 'failure' ? finding.concerns !== 'work' : kindOf(finding) === 'design');

/**
 * @param {Finding[]} findings
 * @returns {Finding[]} sorted by severity, and then by harm, after a finding that must come first
 */
const worstFirst = (findings) =>
  findings.toSorted(
    (a, b) =>
      Number(b.isFirst ?? false) - Number(a.isFirst ?? false) ||
      SEVERITIES.indexOf(severityOf(a)) - SEVERITIES.indexOf(severityOf(b)) ||
      HARMS.indexOf(harmOf(a)) - HARMS.indexOf(harmOf(b)) ||
      remoteness(a) - remoteness(b)
  );

module.exports = { severityOf, worstFirst };
