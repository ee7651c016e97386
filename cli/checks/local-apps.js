'use strict';

// Findings about the processes on this machine.

const { DOCS } = require('../shared/docs');
const { OVERSIZED_ADVICE, oversizedText } = require('../shared/settings-file');
const { advisory, warning } = require('./finding');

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
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkRejections({ app }) {
  if (!app?.endsOnRejection && !app?.pm2CatchesRejections) return [];
  const cause = 'if Redis rejects writes or is away for over a minute';
  const text = app.endsOnRejection
    ? `an unhandled rejection ends this app ${cause}`
    : `this app has an unhandled rejection ${cause}, and keeps running only because pm2 catches it`;
  const place = app.endsOnRejection ? 'NODE_OPTIONS' : 'node_args in pm2';
  return [
    advisory(
      'unhandled-rejections',
      text,
      `Add --unhandled-rejections=warn to the app's ${place}, keep the options that it already has, and restart the app. ` +
        'On a command line, the flag must come before the script. ' +
        'The flag applies to every rejection in the app, and the call counters need a check after such a fault. ' +
        `See ${DOCS}/production.md#keep-the-sbcs-running`
    )
  ];
}

/**
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkFormerAddress({ app, configuration: { node, socketTimeout } }) {
  if (!app?.formerAddress) return [];
  const needsNoTimeout = socketTimeout || app.library?.state === 'original';
  const prevention = needsNoTimeout
    ? ''
    : ' To let it leave a hung primary by itself, set JAMBONES_REDIS_SOCKET_TIMEOUT=5000.';
  return [
    warning(
      'app-stayed-behind',
      `the app is still connected to ${app.formerAddress}, an address to which ${node?.host} no longer leads`,
      'After a failover, that is the old primary. If it has become a replica, the app moves with its next write. ' +
        `If it hangs or still accepts writes, restart the app.${prevention} See ${DOCS}/doctor.md#examine-a-running-app`
    )
  ];
}

/**
 * @param {Facts} facts
 * @returns {Finding[]}
 */
const checkFileSizes = ({ oversizedFiles = [] }) =>
  oversizedFiles.map((file) =>
    advisory('file-too-large', `${oversizedText(file)}, so doctor has not read it`, OVERSIZED_ADVICE)
  );

/**
 * @param {Facts} facts
 * @returns {Finding[]}
 */
const checkFileAccess = ({ unreadableFiles = [] }) =>
  unreadableFiles.map(({ file, pid, problem }) =>
    advisory(
      'file-unreadable',
      `doctor cannot read ${file}${pid ? ` with the permissions of process ${pid}` : ''} (${problem})`,
      "Make it a regular file that the process may read. To pass an app's settings directly, " +
        "run doctor without --pid, and with the app's variables in its environment."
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

module.exports = {
  checkFileAccess,
  checkFileSizes,
  checkFormerAddress,
  checkPm2,
  checkRejections,
  withBlindSpots
};
