'use strict';

// Runs commands on a server once normally, and once with a lost connection followed by the allowed retries.
// Both runs must have the same result.

const { IDEMPOTENT, deliveryFlags } = require('../../lib/commands/delivery');
const { unsafeToRetry } = require('../../lib/commands/pipeline-safety');

/** @typedef {{name: string, args: string[]}} Command `args` begins with the name */

/**
 * The initial data for each command group.
 * @type {Record<string, string[][]>}
 */
const STATES = {
  string: [[], ['SET a 5 EX 500'], ['SET a 5', 'SET b w'], ['SET b 7 EX 1500']],
  hash: [
    [],
    ['HSET a x 1 y 2', 'HEXPIRE a 1500 FIELDS 1 x'],
    ['HSET a x 1', 'EXPIRE a 500', 'HSET b f 1 g 2']
  ],
  array: [[], ['ARSET a 0 x y', 'ARINSERT b f g'], ['ARMSET a 1 x 100 y', 'EXPIRE a 500']],
  list: [[], ['RPUSH a x y x', 'RPUSH b y'], ['RPUSH b x', 'EXPIRE b 500']],
  set: [[], ['SADD a x 1', 'SADD b x y'], ['SADD a y', 'EXPIRE a 500'], ['SADD b x', 'EXPIRE b 1500']],
  'sorted-set': [[], ['ZADD a 2 x 5 y'], ['ZADD a 1 f', 'EXPIRE a 500', 'ZADD b 1 x 4 y']],
  geo: [[], ['GEOADD a 2 5 x 1 3 y'], ['GEOADD b 2 2 x', 'EXPIRE b 500']],
  hyperloglog: [[], ['PFADD a x y', 'PFADD b f'], ['PFADD b x', 'EXPIRE b 500']],
  stream: [
    [],
    ['XADD a 1-1 x y', 'XADD a 2-1 f g', 'XGROUP CREATE a x 0', 'XREADGROUP GROUP x y COUNT 1 STREAMS a >'],
    ['XADD b 3-1 f g', 'EXPIRE b 500']
  ]
};
STATES.bitmap = STATES.string;

/**
 * These commands read the full state of two keys. Those for another type fail with the same error each time.
 */
const LOOK = ['a', 'b'].flatMap((key) => [
  ['ttl', key],
  ['get', key],
  ['lrange', key, '0', '-1'],
  ['argetrange', key, '0', '6'],
  ['arlen', key],
  ['smembers', key],
  ['zrange', key, '0', '-1', 'WITHSCORES'],
  ['hgetall', key],
  ['httl', key, 'FIELDS', '6', 'x', 'y', 'f', 'g', '1', '2'],
  ['xrange', key, '-', '+'],
  ['xinfo', 'stream', key],
  ['xpending', key, 'x']
]);

/** These commands return a number of changes, which may be lower on a retry. */
const COUNTS = new Set(
  `ardel ardelrange armset arset del hdel hset pfadd sadd srem unlink xack xdel zadd zrem zremrangebylex
  zremrangebyscore geoadd`.split(/\s+/)
);

/**
 * Normalizes a reply so that it does not depend on the time or on the order of set members and hash fields.
 * @param {any} reply
 * @returns {any}
 */
function comparable(reply) {
  if (reply instanceof Error) return reply.message;
  if (Array.isArray(reply)) return reply.map((one) => JSON.stringify(comparable(one))).sort();
  if (reply instanceof Object) return comparable(Object.entries(reply));
  // Large numbers are rounded, because they are TTLs or timestamps.
  return typeof reply === 'number' && reply > 300 ? reply.toPrecision(2) : reply;
}

/** @param {string} line */
const split = (line) => line.split(' ');

/** @param {string[]} args @returns {Command} */
const commandOf = (args) => ({ name: args[0], args });

/**
 * @param {any} client
 * @param {string[]} before
 * @param {Command[]} commands
 * @returns {Promise<{replies: any[], data: any[]}>}
 */
async function play(client, before, commands) {
  const replies = await run(client, [
    ['flushall'],
    ...before.map(split),
    ...commands.map(({ args }) => args),
    ...LOOK
  ]);
  const own = replies.slice(1 + before.length);
  return { replies: own.slice(0, commands.length), data: own.slice(commands.length) };
}

/** @param {any} client @param {string[][]} all @returns {Promise<any[]>} */
async function run(client, all) {
  const outcomes = await client.pipeline(all.map(([name, ...args]) => ['call', name, ...args])).exec();
  return outcomes.map(([error, reply]) => comparable(error ?? reply));
}

/** @param {Command} repeated @param {any} reply @param {any} again */
const isSameReply = ({ name }, reply, again) =>
  JSON.stringify(reply) === JSON.stringify(again) || (COUNTS.has(name) && typeof again === 'number');

/**
 * Simulates a lost connection after the server has executed `executed` commands. Retry-safe commands are
 * retried, and the others are rejected as maybe executed. The result must equal that of running each command
 * once, with any subset of the rejected commands left out.
 * @param {any} client
 * @param {string[]} before
 * @param {Command[]} commands
 * @param {number} executed
 * @returns {Promise<{repeated: Command[], wrong?: string}>}
 */
async function compare(client, before, commands, executed) {
  const unsafe = unsafeToRetry(commands);
  const isRepeated = (/** @type {Command} */ one) =>
    Boolean(deliveryFlags(one.name, one.args) & IDEMPOTENT) && !unsafe?.has(one);
  const repeated = commands.filter(isRepeated);
  if (repeated.length === 0) return { repeated };
  const rejected = commands.filter((one) => !isRepeated(one));
  const found = await play(client, before, [...commands.slice(0, executed), ...repeated]);
  const again = found.replies.slice(executed);
  for (let leftOut = 0; leftOut < 2 ** rejected.length; leftOut++) {
    const once = commands.filter((one) => !(leftOut & (1 << rejected.indexOf(one))) || isRepeated(one));
    const { replies, data } = await play(client, before, once);
    const own = replies.filter((_, at) => isRepeated(once[at]));
    const isSame = repeated.every((one, at) => isSameReply(one, own[at], again[at]));
    if (isSame && JSON.stringify(data) === JSON.stringify(found.data)) return { repeated };
  }
  const text = commands.map(({ args }) => args.join(' ')).join(', ');
  const replies = JSON.stringify(again);
  return {
    repeated,
    wrong: `${text} (on ${before.join(', ') || 'nothing'}, lost behind ${executed}): ${replies}`
  };
}

/**
 * Drops the reply to an executed command. The result must equal that of running the command once, unless the
 * client reports that the outcome is unknown.
 * @param {any} client
 * @param {any} victim a client that connects through the proxy
 * @param {any} proxy
 * @param {string[]} before
 * @param {Command} command
 * @returns {Promise<string | undefined>} a description of the mismatch
 */
async function loseReply(client, victim, proxy, before, command) {
  const once = await play(client, before, [command]);
  await play(client, before, []);
  await victim.ping();
  proxy.cutAfterRequests(0);
  const reply = await victim.call(...command.args).catch((/** @type {any} */ error) => error);
  const data = await run(client, LOOK);
  const isRight =
    reply?.code === 'ERR_REDIS_MAYBE_EXECUTED' || isSameReply(command, once.replies[0], comparable(reply));
  if (isRight && JSON.stringify(data) === JSON.stringify(once.data)) return undefined;
  return `${command.args.join(' ')} (on ${before.join(', ') || 'nothing'}): ${JSON.stringify(comparable(reply))}`;
}

module.exports = { STATES, commandOf, compare, loseReply };
