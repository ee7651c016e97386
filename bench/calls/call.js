'use strict';

const assert = require('node:assert/strict');
const { MEMBERS, SERVICE_URL, ascii, callFields } = require('../data');

const SET = 'bench:calls:set';
/** Only a counter with such a name can get an estimate. */
const COUNTER = 'incalls:account:bench';
const AUDIO = 'bench:calls:audio';
const STATES = ['trying', 'early-media', 'in-progress', 'completed'];
/** Concurrent calls use different keys. */
const CALLS = Array.from({ length: 500 }, (_, index) => callFields(index));

/** Helpers that resolve at once, to measure the workload without Redis. */
const answered = (/** @type {unknown} */ value) => () => Promise.resolve(value);
const NO_HELPERS = {
  updateCallStatus: answered(true),
  incrKey: answered(1),
  decrKey: answered(0),
  retrieveSet: answered(MEMBERS),
  retrieveKey: answered(''),
  retrieveCall: answered({})
};

/**
 * Prepares the Redis requests of one phone call.
 * @param {any} helpers
 * @param {number} kilobytes of the prompt that is played
 */
async function prepareCalls(helpers, kilobytes) {
  const audio = ascii(kilobytes * 1000, 7);
  if (helpers.addKey !== undefined) {
    await helpers.addToSet(SET, MEMBERS);
    await helpers.addKey(AUDIO, audio);
    assert.equal(await helpers.retrieveKey(AUDIO), audio);
    assert.equal((await helpers.retrieveSet(SET)).length, MEMBERS.length);
  }
  /**
   * @param {number} serial
   * @param {(ms: number) => void} timed told of each helper
   */
  return async function call(serial, timed) {
    const fields = CALLS[serial % CALLS.length];
    const time = async (/** @type {() => Promise<unknown>} */ run) => {
      const begin = performance.now();
      const reply = await run();
      timed(performance.now() - begin);
      return reply;
    };
    const become = (/** @type {string} */ callStatus) =>
      time(() => helpers.updateCallStatus({ ...fields, callStatus }, SERVICE_URL));
    await become(STATES[0]);
    await time(() => helpers.incrKey(COUNTER));
    await time(() => helpers.retrieveSet(SET));
    await become(STATES[1]);
    await time(() => helpers.retrieveKey(AUDIO));
    await become(STATES[2]);
    await time(() => helpers.retrieveCall(fields.accountSid, fields.callSid));
    await become(STATES[3]);
    await time(() => helpers.decrKey(COUNTER));
  };
}

module.exports = { NO_HELPERS, prepareCalls };
