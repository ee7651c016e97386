'use strict';

// Which commands are safe to repeat after their connection was lost. `__test__/commands/delivery.test.js`
// compares this with the COMMAND reply of real servers.

const { FLAGS } = require('../connection/native/shared');
const table = require('./command-table');
const { UNSAFE_WITH } = require('./unsafe-arguments');
const { readerOf } = require('./read-only');

/** The longest deadline of a request, in milliseconds: 49 days. */
const FOR_EVER = 2 ** 32 - 1;

const { BYTES, SCRIPT, IDEMPOTENT, ADMIN, NO_DATA, NO_RETRY, OBJECT, REPLAYABLE, UNWATCH, WATCH, WRITE } =
  FLAGS;

/**
 * Writes that have the same result and the same reply if they run twice in a row. Only the number of changes
 * may differ (SADD, HSET, DEL: 0 instead of 1), which is better than a failure. `unsafe-arguments.js` has arguments
 * that make them unsafe, `pipeline-safety.js` combinations of several commands. SORT and similar ones only read
 * unless they store, but replicas refuse them, so they count as writes.
 *
 * Left out on purpose, because the second run would change data again or have a wrong reply: commands that
 * remove and return something (LPOP, SPOP, GETDEL), count (INCR), append (RPUSH, APPEND, XADD), move (RENAME,
 * SMOVE), store into a key that may be one of their sources (ZUNIONSTORE, SDIFFSTORE, BITOP), run code (EVAL,
 * FCALL), set only what does not exist (SETNX, HSETNX, MSETNX), or return the previous state (SETBIT,
 * PERSIST). Also FLUSHALL, ARSEEK and XNACK, which would undo what others have done meanwhile.
 */
const IDEMPOTENT_WRITES = new Set(
  `ardel ardelrange armset arset bitfield del expire expireat geoadd georadius georadiusbymember getex hdel hexpire hexpireat
  hgetex hmset hpexpire hpexpireat hset hsetex lset mset pexpire pexpireat pfadd pfmerge psetex sadd set setex setrange
  sinterstore sort srem sunionstore unlink xack xdel xsetid zadd zrem zremrangebylex zremrangebyscore`.split(
    /\s+/
  )
);

/**
 * Writes that are not idempotent, but have the same effect whatever they find. Like the idempotent ones, they are sent
 * to a promoted replica before the Sentinels confirm it, because they can be replayed if the promotion is abandoned.
 */
const UNCONDITIONAL_WRITES = new Set(
  'append decr decrby hincrby hincrbyfloat incr incrby incrbyfloat lpush ltrim rpush xtrim zincrby'.split(' ')
);

/** Held during a failover like writes, but they change no data that the failover could lose. */
const WITHOUT_DATA = new Set('publish spublish wait waitaof'.split(' '));

/** The server calls them neither reads nor writes; safe to repeat. */
const HARMLESS = new Set('echo info lastsave ping role select time'.split(' '));

/** Scripts and functions may fail with any error, also after they have written. */
const RUNS_CODE = /^(?:eval|evalsha|fcall)(?:_ro)?$/;

/** About one server or its clients, not about data: never sent to another master. */
const ABOUT_SERVER = new Set(
  `acl asking auth bgrewriteaof bgsave client cluster commandlog config debug failover hotkeys latency memory module monitor
  psync quit readonly readwrite replconf replicaof reset save sentinel shutdown slaveof slowlog sync`.split(
    /\s+/
  )
);

/** Position of a scan's cursor. @type {Record<string, number>} */
const CURSOR_AT = { scan: 1, hscan: 2, sscan: 2, zscan: 2 };

/**
 * Everything that is known about a command by its name, so that one lookup is enough.
 * @typedef {object} Contract
 * @property {number} flags
 * @property {((args: Arguments) => boolean) | undefined} unsafeWith whether these arguments make it unsafe to
 *   repeat
 * @property {((args: Arguments) => boolean) | undefined} reads whether it only reads, if that depends on the
 *   arguments
 */

/** @typedef {import('../connection/encode').Argument[]} Arguments with the name of the command first */

/** @param {string} name lower case @returns {Contract} */
function contractOf(name) {
  const unsafeWith = Object.hasOwn(UNSAFE_WITH, name) ? UNSAFE_WITH[name] : undefined;
  return { flags: classify(name), unsafeWith, reads: readerOf(name) };
}

/** @param {string} name */
function classify(name) {
  const kind = table[name]?.[0];
  if (name === 'watch') return WATCH;
  if (name === 'unwatch') return IDEMPOTENT | UNWATCH;
  if (kind === 'r' || HARMLESS.has(name)) return IDEMPOTENT | (RUNS_CODE.test(name) ? SCRIPT : 0);
  if (ABOUT_SERVER.has(name)) return WRITE | ADMIN;
  // An unknown command may write: it waits during a failover, and is never repeated.
  if (kind === undefined || RUNS_CODE.test(name)) return WRITE | SCRIPT;
  if (WITHOUT_DATA.has(name)) return WRITE | NO_DATA;
  if (IDEMPOTENT_WRITES.has(name)) return WRITE | IDEMPOTENT | REPLAYABLE;
  return UNCONDITIONAL_WRITES.has(name) ? WRITE | REPLAYABLE : WRITE;
}

/** @param {string} name lower case @param {Arguments} args */
const deliveryFlags = (name, args) => flagsUnder(contractOf(name), args);

/**
 * @param {Contract} contract
 * @param {Arguments} args
 */
function flagsUnder({ flags, unsafeWith, reads }, args) {
  if (reads?.(args)) return IDEMPOTENT;
  return unsafeWith?.(args) ? flags & ~(IDEMPOTENT | REPLAYABLE) : flags;
}

/**
 * Flags for the reply of a single command, outside of a transaction.
 * @param {string} name lower case
 * @param {boolean} asBytes
 */
const wantedAs = (name, asBytes) => (asBytes ? BYTES : 0) | (name === 'hgetall' ? OBJECT : 0);

/**
 * Applies the option `retry`.
 * @param {number} flags
 * @param {'idempotent' | 'always' | 'never'} retry
 */
function withRetry(flags, retry) {
  if (retry === 'always') return flags | IDEMPOTENT;
  return retry === 'never' ? (flags & ~IDEMPOTENT) | NO_RETRY : flags;
}

module.exports = {
  ...FLAGS,
  CURSOR_AT,
  FOR_EVER,
  IDEMPOTENT_WRITES,
  HARMLESS,
  contractOf,
  deliveryFlags,
  flagsUnder,
  wantedAs,
  withRetry
};
