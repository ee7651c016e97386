'use strict';

const { randomUUID } = require('node:crypto');

/** The keys are deleted at once; if the doctor is killed, they expire. */
const EXPIRY_SECONDS = 10;
const WRITTEN = '1';

/**
 * One call of each command that the helpers, their scripts, and other packages of jambonz send.
 * @param {string} key the beginning of the names of all keys
 * @returns {string[][]}
 */
function everyCommand(key) {
  const [text, hash, set, sorted, list] = ['s', 'h', 'u', 'z', 'l'].map((kind) => `${key}:${kind}`);
  const keys = [text, hash, set, sorted, list];
  return [
    ['set', text, WRITTEN, 'EX', String(EXPIRY_SECONDS)],
    ...['get', 'incr', 'decr', 'exists', 'ttl'].map((name) => [name, text]),
    ['hset', hash, 'f', '1'],
    ['hmset', hash, 'f', '1'],
    ['hgetall', hash],
    ['hmget', hash, 'f'],
    ['hdel', hash, 'g'],
    ['sadd', set, 'm'],
    ['smembers', set],
    ['sismember', set, 'm'],
    ['srem', set, 'n'],
    ['zadd', sorted, '1', 'm'],
    ['zcard', sorted],
    ['zrange', sorted, '0', '0'],
    ['zrangebyscore', sorted, '0', '0'],
    ['zrank', sorted, 'm'],
    ['zscan', sorted, '0'],
    ['zrem', sorted, 'n'],
    ['zscore', sorted, 'm'],
    ['zremrangebyrank', sorted, '5', '6'],
    ['zremrangebyscore', sorted, '5', '6'],
    ['zpopmin', sorted],
    ['rpush', list, 'i', 'j'],
    ['llen', list],
    ['lrange', list, '0', '-1'],
    ['lrem', list, '0', 'k'],
    ['lpop', list],
    ['eval', 'return 1', '1', text],
    ['scan', '0', 'COUNT', '1', 'MATCH', key],
    // Used by other packages, for example by the TTS cache of speech-utils.
    ['setex', text, String(EXPIRY_SECONDS), WRITTEN],
    ['keys', key],
    ...keys.map((name) => ['expire', name, String(EXPIRY_SECONDS)]),
    ['del', ...keys]
  ];
}

/**
 * What the ACL denies though it allows the command, as Redis and Valkey say it: `... permissions to access one of
 * the keys used as arguments`, `No permissions to access a key`, `No permissions to access database`.
 */
const KEY_DENIED = /permissions to access .*\bkeys?\b/;
const DATABASE_DENIED = /permissions to access database/;

/** @typedef {{name: string, reply?: unknown, error?: any}} Outcome */

/**
 * @param {any} error that of EXEC quotes the denial, or has it in `previousErrors`
 * @returns {boolean}
 */
const isDenied = (error) =>
  [error, ...(error?.previousErrors ?? [])].some((one) => /\bNOPERM\b/.test(one?.message));

/** @param {string} name @param {Promise<unknown>} tried @returns {Promise<Outcome>} */
const outcomeOf = (name, tried) =>
  tried.then(
    (reply) => ({ name, reply }),
    (error) => ({ name, error })
  );

/** Errors for any write. They may begin after the first command: memory may become full in between. */
const REFUSES_WRITES = /^(?:OOM|MISCONF|NOREPLICAS|READONLY)$/;

/**
 * @param {Outcome[]} outcomes that of SET first, that of GET behind it
 * @returns {string} OK, or why what the apps write is not there
 */
function writeResult(outcomes) {
  const [set, get] = outcomes;
  const refused = set.error ? set : outcomes.find(({ error }) => REFUSES_WRITES.test(error?.code));
  if (refused) return refused.error.message;
  if (set.reply !== 'OK') return `SET was answered by ${JSON.stringify(set.reply)} instead of OK`;
  if (get.error || get.reply === WRITTEN) return 'OK';
  return `a key was set to ${WRITTEN} and read as ${JSON.stringify(get.reply)}`;
}

/** @param {Outcome[]} outcomes @returns {string[]} */
const namesIn = (outcomes) => [...new Set(outcomes.map(({ name }) => name.toUpperCase()))];

/**
 * @param {any} client
 * @returns {Promise<Pick<import('../types').NodeFacts, 'databaseDenied' | 'denied' | 'failed' | 'keysDenied' | 'write'>>}
 */
async function tryCommands(client) {
  const commands = everyCommand(`jambonz:doctor:${randomUUID()}`);
  const outcomes = await Promise.all(
    commands.map(([name, ...args]) => outcomeOf(name, client.call(name, ...args)))
  );
  return factsOf([...outcomes, await outcomeOf('multi, exec', client.multi([['ping']]).exec())]);
}

/**
 * Asks what the ACL would say to another user. Needs Redis 7.0, and the right to ACL DRYRUN.
 * @param {any} client
 * @param {string} user
 */
async function tryCommandsOf(client, user) {
  const commands = [...everyCommand('jambonz:doctor:dry'), ['multi'], ['exec']];
  const ask = async (/** @type {string[]} */ [name, ...args]) => {
    const reply = await client.call('acl', 'dryrun', user, name, ...args);
    return reply === 'OK' ? { name } : { name, error: { message: `NOPERM ${reply}` } };
  };
  const { denied, keysDenied, databaseDenied } = factsOf(await Promise.all(commands.map(ask)));
  return { user, denied, keysDenied, databaseDenied };
}

/** @param {Outcome[]} outcomes */
function factsOf(outcomes) {
  const refused = outcomes.filter(({ error }) => isDenied(error));
  const mentions = (/** @type {RegExp} */ what) => refused.some(({ error }) => what.test(error.message));
  const denied = refused.filter(
    ({ error }) => !KEY_DENIED.test(error.message) && !DATABASE_DENIED.test(error.message)
  );
  const failed = outcomes.filter(({ error }) => error && !isDenied(error));
  return {
    denied: namesIn(denied),
    keysDenied: mentions(KEY_DENIED),
    databaseDenied: mentions(DATABASE_DENIED),
    failed: failed.length > 0 ? { names: namesIn(failed), message: failed[0].error.message } : undefined,
    write: writeResult(outcomes)
  };
}

module.exports = { tryCommands, tryCommandsOf };
