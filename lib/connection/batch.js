'use strict';

const { nextTick } = require('../clock');
const { closed } = require('../errors');
const { Encoder, refuseTooLarge, sizeBound } = require('./encode');
const { inParts } = require('./large-request');

/** Room for the commands of one turn. If there are more, they are sent in several batches. */
const ARENA_BYTES = 64 * 1024;
/** Words of an entry: id, bytes, flags, replies, milliseconds. `src/binding/exchange.rs` reads them. */
const ENTRY_WORDS = 5;
const ENTRIES = 1024;
/** Words before the entries: how many there are, the number of the batch that the native half will fetch without a call, and whose they are. */
const HEAD = 3;
const COUNT = 0;
const ATTENDED = 1;
const OWNER = 2;

/**
 * Commands are collected for one client at a time, so all clients of a thread use the same memory. The native half
 * reads it.
 */
const arena = Buffer.allocUnsafeSlow(ARENA_BYTES);
const entries = new Uint32Array(HEAD + ENTRIES * ENTRY_WORDS);
const encoder = new Encoder(arena);
/** How many batches there were. */
let made = 0;
/** Smaller requests cannot contain an argument that is too large for Redis. */
const LARGE_BYTES = 256 * 1024 * 1024;
/** With fewer commands in flight, another write costs more than it gains. */
const BUSY = 48;
/** Longer arguments are passed to the native half directly, without a copy into a buffer. */
const LARGE = 16 * 1024;

/**
 * The batch of the client that was called last. When another one is called, it is sent first: commands reach the
 * server in the order of the calls, whichever clients of the process they were called on.
 * @type {Batch | undefined}
 */
let latest;

/**
 * Collects the commands of one turn of the event loop, to pass them to the native half in one call.
 */
class Batch {
  /** @param {(error: Error) => void} onFailure called if the native half does not accept a batch */
  constructor(onFailure) {
    this.onFailure = onFailure;
    /** Not 0, which means none. */
    this.number = ++made;
    /** Set later: the native half is created with the memory above. @type {any} */
    this.native = undefined;
    /** This many collected commands are sent without waiting for the end of the turn. */
    this.early = Infinity;
    this.scheduled = false;
    this.onTurnEnd = () => {
      this.scheduled = false;
      this.flush();
    };
  }

  /**
   * Adds one request: a command, or several that are settled together.
   * @param {number} id
   * @param {import('./encode').Argument[][]} commands
   * @param {number} flags
   * @param {number} timeout
   */
  add(id, commands, flags, timeout) {
    let bound = 0;
    for (const command of commands) bound += sizeBound(command);
    if (latest !== this) this.follow();
    if (bound > ARENA_BYTES) return this.addLarge(id, commands, flags, timeout, bound);
    this.makeRoom(bound);
    let bytes = 0;
    const start = encoder.at;
    try {
      for (const command of commands) bytes += encoder.command(command);
    } catch (error) {
      encoder.at = start;
      throw error;
    }
    this.entry(id, bytes, flags, commands.length, timeout);
    this.schedule();
  }

  /**
   * As `add`, but faster for a single command.
   * @param {number} id
   * @param {import('./encode').Argument[]} command
   * @param {number} flags
   * @param {number} timeout
   * @param {number} [replies]
   */
  addOne(id, command, flags, timeout, replies = 1) {
    const bound = sizeBound(command);
    if (latest !== this) this.follow();
    if (bound > ARENA_BYTES) return this.addLarge(id, [command], flags, timeout, bound, replies);
    this.makeRoom(bound);
    this.entry(id, encoder.command(command), flags, replies, timeout);
    this.schedule();
  }

  /**
   * Sends a request that does not fit into the arena separately, after those collected so far.
   * @param {number} id
   * @param {import('./encode').Argument[][]} commands
   * @param {number} flags
   * @param {number} timeout
   * @param {number} bound
   * @param {number} [replies]
   */
  addLarge(id, commands, flags, timeout, bound, replies = commands.length) {
    if (bound > LARGE_BYTES) refuseTooLarge(commands);
    this.flush();
    const parts = commands.some(hasLargeArgument) ? inParts(commands) : inOne(commands, bound);
    this.entry(id, parts.bytes, flags, replies, timeout);
    entries[COUNT] = 0;
    try {
      this.native.submitLarge(parts.list);
    } catch (error) {
      // After any other error, the native half may have accepted the request.
      if (/** @type {any} */ (error).code === 'InvalidArg') throw error;
      this.onFailure(/** @type {Error} */ (error));
    }
  }

  /** Takes over the shared memory. What another client has collected there was called earlier, and is sent first. */
  follow() {
    latest?.flush();
    latest = this;
    entries[OWNER] = this.number;
  }

  /** Drops what its client has not sent, which must not go out with the commands of another one. @returns {number[]} their ids */
  end() {
    const ids = Array.from({ length: this.size }, (_, i) => entries[HEAD + i * ENTRY_WORDS]);
    if (latest !== this) return ids;
    entries[COUNT] = 0;
    latest = undefined;
    return ids;
  }

  /** @param {number} bytes that the next request may need */
  makeRoom(bytes) {
    // The native half may also have fetched the entries without a call.
    if (entries[COUNT] === 0) encoder.at = 0;
    else if (bytes > ARENA_BYTES - encoder.at || entries[COUNT] === ENTRIES) {
      this.flush();
      encoder.at = 0;
    }
  }

  /**
   * @param {number} id
   * @param {number} bytes
   * @param {number} flags
   * @param {number} replies
   * @param {number} timeout
   */
  entry(id, bytes, flags, replies, timeout) {
    const at = HEAD + entries[COUNT]++ * ENTRY_WORDS;
    entries[at] = id;
    entries[at + 1] = bytes;
    entries[at + 2] = flags;
    entries[at + 3] = replies;
    entries[at + 4] = timeout;
  }

  /**
   * Replies have arrived, so the application will probably send as many commands now. The first half of them is sent
   * early, so that the server works on it while the others are made.
   * @param {number} inFlight commands, including those that were answered
   */
  answered(inFlight) {
    this.early = inFlight < BUSY ? Infinity : inFlight / 2;
  }

  schedule() {
    if (entries[COUNT] >= this.early) {
      this.early = Infinity;
      return this.flush();
    }
    if (this.scheduled || entries[ATTENDED] === this.number) return;
    this.scheduled = true;
    // After the microtasks of this turn, whose commands belong to the same batch.
    nextTick(this.onTurnEnd);
  }

  /** How many commands are collected. */
  get size() {
    return latest === this ? entries[COUNT] : 0;
  }

  /** Passes the collected commands to the native half. */
  flush() {
    const count = entries[COUNT];
    if (count === 0 || latest !== this) return;
    entries[COUNT] = 0;
    try {
      this.native.submit(count);
    } catch (error) {
      this.onFailure(/** @type {Error} */ (error));
    }
  }
}

/** @param {import('./encode').Argument[]} command */
const hasLargeArgument = (command) => command.some(({ length }) => length > LARGE);

/**
 * For many small arguments, one buffer is cheaper.
 * @param {import('./encode').Argument[][]} commands
 * @param {number} bound
 */
function inOne(commands, bound) {
  const encoder = new Encoder(Buffer.allocUnsafe(bound));
  for (const command of commands) encoder.command(command);
  return { bytes: encoder.at, list: [encoder.buffer.subarray(0, encoder.at)] };
}

const refuse = () => {
  throw closed();
};

/** Replaces the batch after the native half has ended, where commands would wait for ever. @type {any} */
const CLOSED = { size: 0, add: refuse, addOne: refuse, answered() {}, flush() {}, end: () => [] };

exports.Batch = Batch;
exports.CLOSED = CLOSED;
exports.arena = arena;
exports.entries = entries;
