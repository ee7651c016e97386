'use strict';

// An SBC awaits `incrKey` before it sets up a phone call. While a demoted master refuses writes, that would take until
// the address has moved. The caller then hangs up, and sbc-inbound never counts down for that call. realtimedb-helpers
// fails at once instead, and its `undefined` ends the SBC.
//
// So the SBC gets an estimate, and the increment still runs once on the next master. Other keys get none, because
// their values may have to be unique.
//
// The estimate must never be too high, or the SBC rejects a phone call within its limit. So it is not read from the
// replica, whose counter still includes the calls that have ended since the demotion. That read could also make the
// increment fail, if the next master lacks replicas.

const { coreOf } = require('../../client/handle');
const { clearInterval, setInterval } = require('../../clock');

/** @import { Client } from '../types' */

const CHECK_INTERVAL_MS = 500;
/** Only the new phone call is known to be in progress. */
const LOWEST_COUNT = 1;

/** @param {unknown} key */
const isCallCounter = (key) => typeof key === 'string' && /^(?:in|out)calls:/.test(key);

/** True while the writes wait for the next master. @param {Client} client */
const isKeepingWrites = (client) => coreOf(client).router.main.native.health().keepsWrites;

/**
 * @template Count
 * @param {Client} client
 * @param {Promise<Count>} counted the result of an increment
 * @returns {Promise<Count | number>} that result, or an estimate if the increment waits for the next master
 */
function orEstimate(client, counted) {
  return new Promise((resolve, reject) => {
    const timer = setInterval(() => {
      if (!isKeepingWrites(client)) return;
      clearInterval(timer);
      resolve(LOWEST_COUNT);
    }, CHECK_INTERVAL_MS).unref();
    counted.then(resolve, reject).finally(() => clearInterval(timer));
  });
}

module.exports = { isCallCounter, isKeepingWrites, orEstimate };
