'use strict';

// Lets a helper's write take effect exactly once, although the client retries it after a lost connection.
//
// Each call has a number, and uses a slot: a field of a hash that belongs to the helpers object. The script of the
// write stores the number and the result in that slot, so they are replicated together with the write. A retry finds
// its number there, and returns the result. A slot is reused only after its call has settled, so calls may reach the
// server in any order, and a higher number in the slot identifies a late copy from an old connection.
//
// Slot 0 is for a call that starts while no other is pending. It deletes the other slots, which a burst may have left,
// and then stands in for them, because every lower number has settled.

const { randomUUID } = require('node:crypto');
const { performance } = require('../clock');
const { IDEMPOTENT, withScriptFlags } = require('../commands/delivery');

/** @typedef {import('./types').Client} Client */
/** @typedef {import('./types').Logger} Logger */
/**
 * @typedef {object} Write
 * @property {string} [script] the result of `recordingScript`; without it, the write is always plain
 * @property {unknown} key
 * @property {unknown[]} args
 * @property {() => Promise<unknown>} plain sends the same write without a record
 */

const RECORDS_PREFIX = 'redis-native:results:';
/** The commands that the records need, besides those of the write. Doctor checks them. */
const RECORD_COMMANDS = ['del', 'eval', 'expire', 'hmget', 'hset'];
/** The records expire this long after the last new slot. A later retry counts as a new call. */
const RECORDS_TTL_SECONDS = 3600;
/** A call takes a new slot this often. Setting the expiry in each call would cost the master more. */
const RENEWAL_INTERVAL_MS = 60_000;
/** If there are more slots at a renewal, they are deleted. */
const MAX_KEPT_SLOTS = 100;

/** An error of the ACL names a user or a key, which may contain any word. */
const ACL_ERROR = /\bNOPERM\b|\bACL\b/;
/** These errors concern the data, the state of the server, or the connection of a proxy to it. */
const OTHER_ERRORS = [
  /\bWRONGTYPE\b|not an integer|overflow|invalid expire/,
  /\b(?:BUSY|CLUSTERDOWN|LOADING|MASTERDOWN|MISCONF|NOAUTH|NOREPLICAS|OOM|READONLY|TRYAGAIN)\b/,
  /\b(?:[Cc]onnection|upstream|timed out|timeout)\b/
];

/**
 * Proxies and managed services each refuse a script with their own text, so every unknown error may be a refusal.
 * @param {string} message of an error reply
 */
const mayRefuseScript = (message) =>
  ACL_ERROR.test(message) || !OTHER_ERRORS.some((pattern) => pattern.test(message));

/**
 * Builds the script of a write. It replies with the result, and with an error if the record could not be stored.
 * After the write, it never fails.
 * @param {string} body Lua code that sets `result`, or returns an error. In a retry, `result` is already set. The
 *   code finds its key in KEYS[1], and its arguments in ARGV
 * @param {number} [flags] `REPLAYABLE`, if the write need not wait for the announcement of a failover
 */
function recordingScript(body, flags = 0) {
  const lua = `
local number, slot = tonumber(table.remove(ARGV)), table.remove(ARGV)
local found = redis.call('HMGET', KEYS[2], slot, '0')
local last, result = cmsgpack.unpack(found[1] or found[2] or '\\0')
if last > number then return {0} elseif last < number then result = nil end${body}
if slot == '0' and last < number then redis.pcall('DEL', KEYS[2]) end
local stored = redis.pcall('HSET', KEYS[2], slot, cmsgpack.pack(number, result))
return {result, stored == 1 and redis.pcall('EXPIRE', KEYS[2], ${RECORDS_TTL_SECONDS}) or stored}`;

  // The server hashes the text in each call. EVALSHA would avoid that, but a retry after NOSCRIPT changes the order.
  return withScriptFlags(lua.replace(/\n +/g, '\n'), IDEMPOTENT | flags);
}

/** The records of one helpers object. */
class Records {
  #client;
  #logger;
  #key = RECORDS_PREFIX + randomUUID();
  #lastNumber = 0;
  #lastSlot = 0;
  #renewedAt = performance.now();
  /** @type {number[]} */
  #freeSlots = [];
  #pendingScripts = 0;
  /** The server refuses the script, so all further writes are plain. */
  #isRefused = false;
  /**
   * The plain writes that must not overtake those of the pending scripts, which the server will refuse too.
   * @type {Array<() => void>}
   */
  #waiting = [];

  /**
   * @param {Client} client
   * @param {Logger} logger
   */
  constructor(client, logger) {
    this.#client = client;
    this.#logger = logger;
  }

  /**
   * @param {Write} write
   * @returns {Promise<unknown>}
   */
  run(write) {
    const { script, key, plain } = write;
    // The client would flatten an array, and so shift the keys of the script.
    if (script !== undefined && !this.#isRefused && !Array.isArray(key))
      return this.#runScript(script, write);
    if (!this.#isRefused || this.#pendingScripts === 0) return plain();
    return new Promise((resolve) => this.#waiting.push(() => resolve(plain())));
  }

  /**
   * @param {string} script
   * @param {Write} write
   */
  async #runScript(script, { key, args, plain }) {
    const [slot, number] = [this.#takeSlot(), ++this.#lastNumber];
    this.#pendingScripts++;
    try {
      return this.#resultOf(await this.#client.eval(script, 2, key, this.#key, args, slot, number));
    } catch (/** @type {any} */ error) {
      if (error?.name === 'ReplyError' && mayRefuseScript(error.message))
        return this.#runPlainInstead(plain, error.message);
      if (error?.reply !== undefined) error.reply = this.#resultOf(error.reply);
      throw error;
    } finally {
      if (slot > 0) this.#freeSlots.push(slot);
      if (--this.#pendingScripts === 0 && this.#isRefused) for (const send of this.#waiting.splice(0)) send();
    }
  }

  #takeSlot() {
    const now = performance.now();
    if (now < this.#renewedAt + RENEWAL_INTERVAL_MS) return this.#freeSlots.pop() ?? ++this.#lastSlot;

    this.#renewedAt = now;
    if (this.#pendingScripts > 0 || this.#lastSlot <= MAX_KEPT_SLOTS) return ++this.#lastSlot;
    this.#freeSlots = [];
    this.#lastSlot = 0;
    return 0;
  }

  /** @param {unknown} reply to the script, which is `QUEUED` after `multi({ pipeline: false })` */
  #resultOf(reply) {
    if (!Array.isArray(reply)) return reply;
    const [result, stored] = reply;
    if (stored instanceof Error && mayRefuseScript(stored.message)) this.#stopRecording(stored.message, true);
    return result;
  }

  /**
   * If the server rejects the plain write too, the cause is the write itself, and later ones still use the script.
   * @param {Write['plain']} plain
   * @param {string} reason why the script has failed
   */
  async #runPlainInstead(plain, reason) {
    try {
      const reply = await plain();
      this.#stopRecording(reason);
      return reply;
    } catch (/** @type {any} */ error) {
      if (error?.executed === 'yes') this.#stopRecording(reason);
      throw error;
    }
  }

  /**
   * @param {string} reason
   * @param {boolean} [isCreated] whether a script may have created the key
   */
  #stopRecording(reason, isCreated = false) {
    if (this.#isRefused) return;
    this.#isRefused = true;
    // If the ACL denies EXPIRE, the key would stay for ever. The scripts that are still pending run before DEL.
    if (isCreated) this.#client.del(this.#key).catch(() => undefined);
    this.#logger.info(
      `redis: the server refuses a script on the key ${RECORDS_PREFIX}* (${reason}). Until the app restarts, ` +
        'the helpers send plain commands, so a lost connection can make a counter count twice'
    );
  }
}

/** @type {WeakMap<Client, Records>} */
const recordsByClient = new WeakMap();

/**
 * @param {Client} client
 * @param {Logger} logger
 * @param {Write} write
 * @returns {Promise<unknown>} the result of the script, or the reply to the plain write
 */
function runOnce(client, logger, write) {
  let records = recordsByClient.get(client);
  if (records === undefined) {
    records = new Records(client, logger);
    recordsByClient.set(client, records);
  }
  return records.run(write);
}

module.exports = { RECORDS_PREFIX, RECORD_COMMANDS, recordingScript, runOnce };
