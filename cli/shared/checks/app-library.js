'use strict';

// Findings about an app that does not run this package.

const { DOCS } = require('../docs');
const { advisory, appFailure, warning } = require('../finding');

const HELPERS = '@jambonz/realtimedb-helpers';
const GUIDE = new URL('MIGRATION.md#upgrade-jambonz', DOCS);
const SWAP = `Swap the app and restart it. An upgrade of jambonz undoes the swap: see ${GUIDE}`;

/**
 * @param {import('../types').Facts} facts
 * @returns {import('../types').Finding[]}
 */
function checkAppLibrary({ app }) {
  if (!app?.library) return [];
  const { state, ignored, unusable = [], enablesTls, cannotConnect } = app.library;
  const differences = [
    ignored.length > 0 && `ignores ${ignored.join(', ')}`,
    unusable.length > 0 && `cannot use ${unusable.join(', ')} as it is written`,
    enablesTls && 'takes any value of ENABLE_JAMBONES_REDIS_TLS for yes'
  ].filter(Boolean);
  const reading = differences.length > 0 ? `; that library ${differences.join(', and ')}` : '';

  if (state === 'original-after-restart') {
    const text = `after a restart, the app will run ${HELPERS}, which has replaced this package${reading}`;
    return [warning('app-not-swapped', text, SWAP)];
  }

  if (state === 'not-loaded') {
    const advice = 'Restart the app if it was swapped after its start.';
    return [advisory('app-not-swapped', 'this package is installed, but the app has not loaded it', advice)];
  }

  if (state === 'unknown') return [advisory('app-not-swapped', 'the app has not loaded this package', SWAP)];

  const text = `the app runs ${HELPERS}, not this package${reading}`;
  return cannotConnect
    ? [appFailure('app-not-swapped', `${text}, and has no connection to the master`, SWAP)]
    : [advisory('app-not-swapped', text, SWAP)];
}

module.exports = { checkAppLibrary };
