'use strict';

// Findings about the processes on this machine.

const { warning } = require('./finding');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('./types').Finding} Finding */

/**
 * @param {Facts} facts
 * @returns {Finding[]}
 */
const checkPm2 = ({ outdatedPm2Apps = [] }) =>
  outdatedPm2Apps.map(({ name, file, variables }) =>
    warning(
      'pm2-list-outdated',
      `after a reboot, pm2 would start ${name} with other Redis settings than it has now: ` +
        `its saved process list ${file} differs in ${variables.join(', ')}`,
      'If the running app has the correct settings, run pm2 save as the user who runs pm2. ' +
        'If the warning remains, the app inherits the variable from the pm2 daemon: ' +
        'restart the daemon with pm2 update from a shell without it.'
    )
  );

/**
 * If doctor could not see everything that the app sees, a failure may not apply to the app, and becomes a warning.
 * @param {Facts} facts
 * @param {Finding[]} findings
 * @returns {Finding[]}
 */
function withBlindSpots({ app }, findings) {
  if (!app || app.blindSpots.length === 0) return findings;
  /** @type {(finding: Finding) => Finding} */
  const unconfirmed = ({ concerns, ...finding }) =>
    concerns
      ? { ...finding, level: 'warning', text: `with the settings that doctor can see: ${finding.text}` }
      : finding;
  return [
    ...app.blindSpots.map(({ text, advice }) => warning('app-not-visible', text, advice)),
    ...findings.map(unconfirmed)
  ];
}

module.exports = { checkPm2, withBlindSpots };
