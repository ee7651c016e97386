'use strict';

const { catchAndLog } = require('./catch-and-log');
const { isEmpty, isOne } = require('./results');
const { recordingScript, runOnce } = require('./run-once');

// The script is atomic, so two writers cannot mix their fields. A later writer only renews the expiry, which
// lets sbc-outbound find the Call-ID of its first attempt. EXPIRE runs first, so that an invalid expiry fails
// before anything is written. Each HSET sets up to 500 fields, which fit on the Lua stack.
const CREATE_HASH = `
local key, expiry = KEYS[1], ARGV[1]
if expiry ~= '' and redis.call('EXPIRE', key, expiry) == 1 or redis.call('EXISTS', key) == 1 then return 0 end
for i = 2, #ARGV, 1000 do redis.call('HSET', key, unpack(ARGV, i, math.min(i + 999, #ARGV))) end
if expiry ~= '' then redis.call('EXPIRE', key, expiry) end
return 1`;

// A retry finds the hash that its first attempt has created, so it must remember that result.
const CREATE_HASH_ONCE = recordingScript(`
local function create()${CREATE_HASH}
end
result = math.max(create(), result or 0)`);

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
 * @param {import('./types').Client} client
 * @param {import('./types').Logger} logger
 * @param {string} key
 * @param {Record<string, any> | string} obj a string becomes one field per character, as some tests of the
 *   apps expect
 * @param {number | string} [expiry] seconds
 * @returns {Promise<boolean>}
 */
function createHash(client, logger, key, obj, expiry = 0) {
  const fields = [];
  for (const field of Object.keys(obj)) {
    const value = /** @type {any} */ (obj)[field];
    if (value !== null) fields.push(field, asArgument(value));
  }
  return createIfMissing(client, logger, key, expiry || '', fields);
}

/**
 * @param {import('./types').Client} client
 * @param {import('./types').Logger} logger
 * @param {string} key
 * @param {number | string} expiry
 * @param {any[]} fields
 */
async function createIfMissing(client, logger, key, expiry, fields) {
  if (!fields.length) return false;
  try {
    const args = [expiry, ...fields];
    const plain = () => client.eval(CREATE_HASH, 1, key, args);
    const created = isOne(await runOnce(client, logger, { script: CREATE_HASH_ONCE, key, args, plain }));
    if (!created) logger.info(`createHash: ${key} already exists`);
    return created;
  } catch (err) {
    logger.error(err, `createHash: error creating hash ${key}`);
    throw err;
  }
}

const retrieveHash = catchAndLog(
  async (client, logger, /** @type {string} */ key) => {
    const hash = await client.hgetall(key);
    const found = !isEmpty(hash);
    logger.debug(`retrieveHash: ${key} ${found ? 'found' : 'not found'}`);
    return found ? hash : null;
  },
  (key) => `retrieveHash: error reading hash ${key}`
);

module.exports = { createHash, retrieveHash };
