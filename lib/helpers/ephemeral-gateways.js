'use strict';

const { cleanUp } = require('./multi-step/clean-up');
const { firstError } = require('./shared/results');

/** The whole entry of a gateway expires after this time, whatever TTL its carriers have requested. */
const ENTRY_TTL_SECONDS = 7200;

/** @param {string} ipAddress */
const keyOf = (ipAddress) => `eph-gw-ip:${ipAddress}`;

const nowInSeconds = () => Math.floor(Date.now() / 1000);

/**
 * These helpers reject, because sbc-inbound and sbc-sip-sidecar catch errors and have a fallback.
 * @template T
 * @param {import('./types').Logger} logger
 * @param {string} message
 * @param {() => Promise<T>} work
 */
async function logAndRethrow(logger, message, work) {
  try {
    return await work();
  } catch (err) {
    logger.error(err, message);
    throw err;
  }
}

/**
 * @param {import('./types').Context} context
 * @param {string} ipAddress
 * @param {string} voipCarrierSid
 * @param {number} ttlSeconds
 * @returns {Promise<boolean>}
 */
async function createEphemeralGateway({ client, logger }, ipAddress, voipCarrierSid, ttlSeconds) {
  const key = keyOf(ipAddress);
  const message = `createEphemeralGateway: error writing ${key}`;
  return logAndRethrow(logger, message, async () => {
    const results = await client
      .multi()
      .hset(key, voipCarrierSid, nowInSeconds() + ttlSeconds)
      .expire(key, ENTRY_TTL_SECONDS)
      .exec();
    const error = firstError(results);
    if (error) logger.error(error, message);
    return true;
  });
}

/**
 * Redis removes the hash together with its last field.
 * @param {import('./types').Context} context
 * @param {string} ipAddress
 * @param {string} voipCarrierSid
 * @returns {Promise<boolean>}
 */
async function deleteEphemeralGateway({ client, logger }, ipAddress, voipCarrierSid) {
  const key = keyOf(ipAddress);
  return logAndRethrow(logger, `deleteEphemeralGateway: error deleting from ${key}`, async () => {
    return Number(await client.hdel(key, voipCarrierSid)) > 0;
  });
}

/**
 * @param {import('./types').Context} context
 * @param {string} ipAddress
 * @returns {Promise<string[]>} sids of the carriers whose entry has not expired
 */
async function queryEphemeralGateways({ client, logger }, ipAddress) {
  const key = keyOf(ipAddress);
  return logAndRethrow(logger, `queryEphemeralGateways: error reading ${key}`, async () => {
    const carriers = await client.hgetall(key);
    const now = nowInSeconds();
    /** @type {string[]} */
    const active = [];
    /** @type {string[]} */
    const expired = [];
    for (const [sid, expiresAt] of Object.entries(carriers)) {
      if (Number.parseInt(expiresAt, 10) > now) active.push(sid);
      else expired.push(sid);
    }
    if (expired.length)
      await cleanUp(client, logger, 'queryEphemeralGateways', (it) => it.hdel(key, ...expired));
    return active;
  });
}

module.exports = { createEphemeralGateway, deleteEphemeralGateway, queryEphemeralGateways };
