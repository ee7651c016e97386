'use strict';

const { catchAndLog } = require('./shared/catch-and-log');
const { RECORDED, UNRECORDED } = require('./scripts/recorded-scripts');
const { isEmpty, isOne, unwrap } = require('./shared/results');
const { scriptOrPlain } = require('./scripts/script-refusal');

/**
 * Converts a field value to one argument. An array would otherwise be flattened and shift the following
 * fields.
 * @param {unknown} value
 */
const asArgument = (value) => (Buffer.isBuffer(value) ? value : String(value ?? ''));

/**
 * Resolves to true only for the caller that created the hash. Rejects on errors, and throws without `obj`;
 * callers of this helper handle both.
 *
 * @param {import('./types').Context} context
 * @param {string} key
 * @param {Record<string, any> | string} obj a string becomes one field per character, as some tests of the
 *   apps expect
 * @param {number | string} [expiry] seconds
 * @returns {Promise<boolean>}
 */
function createHash(context, key, obj, expiry = 0) {
  const fields = [];
  for (const field of Object.keys(obj)) {
    const value = /** @type {any} */ (obj)[field];
    if (value !== null) fields.push(field, asArgument(value));
  }
  return createIfMissing(context, key, expiry || '', fields);
}

/**
 * @param {import('./types').Context} context
 * @param {string} key
 * @param {number | string} expiry
 * @param {any[]} fields
 */
async function createIfMissing({ client, logger, state }, key, expiry, fields) {
  if (!fields.length) return false;
  try {
    const args = [expiry, ...fields];
    const plain = (isEvalRefused = false) =>
      scriptOrPlain(client, state.scripts, {
        script: UNRECORDED.createHash,
        keys: [key],
        args,
        plain: () => createInTransaction(client, key, expiry, fields),
        isEvalRefused
      });
    const created = isOne(
      await state.records.runOnce(client, { script: RECORDED.createHash, key, args, plain })
    );
    if (!created) logger.info(`createHash: ${key} already exists`);
    return created;
  } catch (err) {
    logger.error(err, `createHash: error creating hash ${key}`);
    throw err;
  }
}

/**
 * Creates the hash on a server without scripts. Only one writer finds the key missing. As in realtimedb-helpers, a later
 * writer adds the fields that the hash lacks.
 * @param {import('./types').Client} client
 * @param {string} key
 * @param {number | string} expiry
 * @param {any[]} fields
 * @returns {Promise<number>} 1 if the hash was created
 */
async function createInTransaction(client, key, expiry, fields) {
  const transaction = client.multi().exists(key);
  for (let at = 0; at < fields.length; at += 2) transaction.hsetnx(key, fields[at], fields[at + 1]);
  if (expiry !== '') transaction.expire(key, expiry);
  const results = await transaction.exec().catch((error) => {
    // EXECABORT does not name the cause, such as OOM.
    throw error.previousErrors?.[0] ?? error;
  });
  // With `sharedWatch: false`, a WATCH of the app can abort the transaction, which also ends that watch.
  if (results === null) return createInTransaction(client, key, expiry, fields);

  const isCreated = Number(unwrap(results[0])) === 0;
  const expiryError = expiry !== '' && results[results.length - 1][0];
  if (!expiryError) return Number(isCreated);

  // The hash would never expire.
  if (isCreated) await client.del(key);
  throw expiryError;
}

const retrieveHash = catchAndLog(
  async ({ client, logger }, /** @type {string} */ key) => {
    const hash = await client.hgetall(key);
    const found = !isEmpty(hash);
    logger.debug(`retrieveHash: ${key} ${found ? 'found' : 'not found'}`);
    return found ? hash : null;
  },
  (key) => `retrieveHash: error reading hash ${key}`
);

module.exports = { createHash, retrieveHash };
