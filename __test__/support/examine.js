'use strict';

const { collect } = require('../../cli/facts');
const { exitCode, runChecks, verdict } = require('../../cli/checks');

/**
 * Runs doctor's checks in this process, which is much faster than starting the command.
 * @param {Record<string, string>} env
 */
async function examine(env) {
  const { facts } = await collect(env);
  const findings = runChecks(facts);
  const report = { ...verdict(facts, findings), findings, facts, exitCode: exitCode(findings) };
  return { ...report, text: JSON.stringify(report, null, 1) };
}

/** Findings that a busy test machine can cause. */
const TIMING = ['round-trip', 'sentinel-slow'];

/**
 * @param {{findings: import('../../cli/checks/types').Finding[]}} report
 * @returns {string[]} the warnings and failures, except those that depend on timing
 */
const complaints = ({ findings }) =>
  findings
    .filter(({ id, level }) => level !== 'ok' && !TIMING.includes(id))
    .map(({ id, text }) => `${id}: ${text}`);

module.exports = { complaints, examine };
