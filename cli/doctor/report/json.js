'use strict';

/** These fields of facts and findings serve only doctor itself. Programs may rely on all others. */
const INTERNAL_FIELDS = new Set([
  'endsOnRejection',
  'failedStep',
  'flaggedFor',
  'hasNeverReplied',
  'instructions',
  'isFirst',
  'isLastSeenDenied',
  'isMasterLost',
  'isOverdue',
  'isWriteUnanswered',
  'lacksBlacklistKey',
  'lastSeen',
  'offsetReadAt',
  'pm2CatchesRejections',
  'readAt',
  'secondsWithoutLink',
  'servers',
  'tlsFault'
]);

/**
 * @param {object} report
 * @returns {unknown} what `--json` prints
 */
const withoutInternalFields = (report) =>
  JSON.parse(JSON.stringify(report, (name, value) => (INTERNAL_FIELDS.has(name) ? undefined : value)));

module.exports = { withoutInternalFields };
