'use strict';

const { assertThat } = require('./assertion');
const { firstError, isEmpty, isOne } = require('./results');
const { appendStorableFields, isStorable } = require('./storable');
const { catchAndLog } = require('./catch-and-log');
const { CALL_SET, makeCallKey } = require('../utils');

const CALL_STATUSES = new Set([
  'trying',
  'ringing',
  'early-media',
  'in-progress',
  'completed',
  'failed',
  'busy',
  'no-answer',
  'queued'
]);

/** @param {any} callInfo */
function assertIsCallInfo({ callSid, callId, sipStatus, accountSid, callStatus }) {
  assertThat(callSid, 'updateCallStatus: callInfo.callSid is missing');
  assertThat(callId, 'updateCallStatus: callInfo.callId is missing');
  assertThat(sipStatus, 'updateCallStatus: callInfo.sipStatus is missing');
  assertThat(accountSid, 'updateCallStatus: callInfo.accountSid is missing');
  assertThat(CALL_STATUSES.has(callStatus), 'updateCallStatus: callInfo.callStatus is not a call status');
}

/**
 * @param {import('./types').Client} client
 * @param {import('./types').CallLifetimes} lifetimes
 * @param {any} callInfo
 * @param {string} [serviceUrl]
 */
function writeCall(client, lifetimes, callInfo, serviceUrl) {
  const { accountSid, callSid, sipStatus } = callInfo;
  // The comparison is strict, as in realtimedb-helpers: the string '100' does not add the call to the set.
  const isNew = sipStatus === 100;
  const addsUrl = isNew && isStorable(serviceUrl) && !Object.hasOwn(callInfo, 'serviceUrl');
  const fields = appendStorableFields(addsUrl ? ['serviceUrl', serviceUrl] : [], callInfo);

  const key = makeCallKey(accountSid, callSid);
  const transaction = client
    .multi()
    .hmset(key, fields)
    .expire(key, sipStatus >= 200 ? lifetimes.final : lifetimes.ringing);
  if (isNew) transaction.zadd(CALL_SET, Date.now(), key);
  return transaction.exec();
}

/**
 * @param {import('./types').Client} client
 * @param {import('./types').Logger} logger
 * @param {import('./types').CallLifetimes} lifetimes
 * @param {any} callInfo
 * @param {string} [serviceUrl]
 * @returns {Promise<boolean>}
 */
async function updateCallStatus(client, logger, lifetimes, callInfo, serviceUrl) {
  // This is outside `try`, so a missing callInfo rejects, as in realtimedb-helpers. Other errors resolve to
  // false.
  const { callSid } = callInfo;
  try {
    assertIsCallInfo(callInfo);
    const results = await writeCall(client, lifetimes, callInfo, serviceUrl);
    const stored = results?.[0][1] === 'OK';
    if (!stored)
      logger.info({ err: firstError(results) }, `updateCallStatus: call ${callSid} was not stored`);
    return stored;
  } catch (err) {
    logger.error(err, `updateCallStatus: error writing call ${callSid}`);
    return false;
  }
}

const retrieveCall = catchAndLog(
  async (client, logger, /** @type {string} */ accountSid, /** @type {string} */ callSid) => {
    const call = await client.hgetall(makeCallKey(accountSid, callSid));
    const found = !isEmpty(call);
    logger.debug(`retrieveCall: ${callSid} ${found ? 'found' : 'not found'}`);
    return found ? call : null;
  },
  (accountSid, callSid) => `retrieveCall: error reading call ${callSid} of account ${accountSid}`
);

const deleteCall = catchAndLog(
  async (client, logger, /** @type {string} */ accountSid, /** @type {string} */ callSid) => {
    const key = makeCallKey(accountSid, callSid);
    const results = await client.multi().del(key).zrem(CALL_SET, key).exec();
    const error = firstError(results);
    if (error) logger.error(error, `deleteCall: error in the transaction on ${key}`);
    const deleted = isOne(results?.[0][1]);
    logger.info(`deleteCall: ${key} ${deleted ? 'deleted' : 'not found'}`);
    return deleted;
  },
  (accountSid, callSid) => `deleteCall: error deleting call ${callSid} of account ${accountSid}`,
  false
);

module.exports = { deleteCall, retrieveCall, updateCallStatus };
