'use strict';

const { nextTick } = require('../clock');
const { closedError } = require('../errors');
const { Encoder, checkArgumentSizes, sizeBound } = require('./encode');
const { encodeInParts } = require('./large-request');

/** Room for the commands of one turn. If there are more, they are sent in several batches. */
const ARENA_BYTES = 64 * 1024;
/** Words of an entry: id, bytes, flags, replies, milliseconds. `src/binding/exchange.rs` reads them. */
const ENTRY_WORDS = 5;
const MAX_ENTRIES = 1024;
/** Words before the entries: how many there are, the number of the batch that the native half will fetch without a call, and whose they are. */
const HEADER_WORDS = 3;
const COUNT_INDEX = 0;
const AUTO_FETCH_INDEX = 1;
const OWNER_INDEX = 2;

/**
 * Commands are collected for one client at a time, so all clients of a thread use the same memory. The native half
 * reads it.
 */
const arena = Buffer.allocUnsafeSlow(ARENA_BYTES);
const entries = new Uint32Array(HEADER_WORDS + MAX_ENTRIES * ENTRY_WORDS);
const encoder = new Encoder(arena);
/** How many batches there were. */
let batchCount = 0;
/** Smaller requests cannot contain an argument that is too large for Redis. */
const SIZE_CHECK_BYTES = 256 * 1024 * 1024;
/** With fewer commands in flight, another write costs more than it gains. */
const MIN_IN_FLIGHT_TO_SPLIT = 48;
/** Longer arguments are passed to the native half directly, without a copy into a buffer. */
const LARGE_ARGUMENT_LENGTH = 16 * 1024;

/**
 * The batch of the client that was called last. When another one is called, it is sent first: commands reach the
 * server in the order of the calls, whichever clients of the process they were called on.
 * @type {Batch | undefined}
 */
let currentBatch;

/**
 * Collects the commands of one turn of the event loop, to pass them to the native half in one call.
 */
class Batch {
  /** @param {(error: Error) => void} onFailure called if the native half does not accept a batch */
  constructor(onFailure) {
    this.onFailure = onFailure;
    /** Not 0, which means none. */
    this.number = ++batchCount;
    /** Set later: the native half is created with the memory above. @type {any} */
    this.native = undefined;
    /** This many collected commands are sent without waiting for the end of the turn. */
    this.flushThreshold = Infinity;
    this.scheduled = false;
    /** Sends each command at once while the process exits. @type {(() => void) | undefined} */
    this.flushAtExit = undefined;
    this.onTick = () => {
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
    if (currentBatch !== this) this.acquireArena();
    if (bound > ARENA_BYTES) return this.addLarge(id, commands, flags, timeout, bound);
    this.reserve(bound);
    let bytes = 0;
    const start = encoder.at;
    try {
      for (const command of commands) bytes += encoder.command(command);
    } catch (error) {
      encoder.at = start;
      throw error;
    }
    this.addEntry(id, bytes, flags, commands.length, timeout);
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
    if (currentBatch !== this) this.acquireArena();
    if (bound > ARENA_BYTES) return this.addLarge(id, [command], flags, timeout, bound, replies);
    this.reserve(bound);
    this.addEntry(id, encoder.command(command), flags, replies, timeout);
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
    if (bound > SIZE_CHECK_BYTES) checkArgumentSizes(commands);
    this.flush();
    const parts = commands.some(hasLargeArgument)
      ? encodeInParts(commands)
      : encodeInOneBuffer(commands, bound);
    this.addEntry(id, parts.bytes, flags, replies, timeout);
    entries[COUNT_INDEX] = 0;
    try {
      this.native.submitLarge(parts.list);
    } catch (error) {
      // After any other error, the native half may have accepted the request.
      if (/** @type {any} */ (error).code === 'InvalidArg') throw error;
      this.onFailure(/** @type {Error} */ (error));
    }
  }

  /** Takes over the shared memory. What another client has collected there was called earlier, and is sent first. */
  acquireArena() {
    currentBatch?.flush();
    currentBatch = this;
    entries[OWNER_INDEX] = this.number;
  }

  /** Drops what its client has not sent, which must not go out with the commands of another one. @returns {number[]} their ids */
  end() {
    const ids = Array.from({ length: this.size }, (_, i) => entries[HEADER_WORDS + i * ENTRY_WORDS]);
    if (currentBatch !== this) return ids;
    entries[COUNT_INDEX] = 0;
    currentBatch = undefined;
    return ids;
  }

  /** @param {number} bytes that the next request may need */
  reserve(bytes) {
    // The native half may also have fetched the entries without a call.
    if (entries[COUNT_INDEX] === 0) encoder.at = 0;
    else if (bytes > ARENA_BYTES - encoder.at || entries[COUNT_INDEX] === MAX_ENTRIES) {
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
  addEntry(id, bytes, flags, replies, timeout) {
    const at = HEADER_WORDS + entries[COUNT_INDEX]++ * ENTRY_WORDS;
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
  onReplies(inFlight) {
    this.flushThreshold = inFlight < MIN_IN_FLIGHT_TO_SPLIT ? Infinity : inFlight / 2;
  }

  schedule() {
    if (this.flushAtExit !== undefined) return this.flushAtExit();
    if (entries[COUNT_INDEX] >= this.flushThreshold) {
      this.flushThreshold = Infinity;
      return this.flush();
    }
    if (this.scheduled || entries[AUTO_FETCH_INDEX] === this.number) return;
    this.scheduled = true;
    // After the microtasks of this turn, whose commands belong to the same batch.
    nextTick(this.onTick);
  }

  /** How many commands are collected. */
  get size() {
    return currentBatch === this ? entries[COUNT_INDEX] : 0;
  }

  /** Passes the collected commands to the native half. */
  flush() {
    const count = entries[COUNT_INDEX];
    if (count === 0 || currentBatch !== this) return;
    entries[COUNT_INDEX] = 0;
    try {
      this.native.submit(count);
    } catch (error) {
      this.onFailure(/** @type {Error} */ (error));
    }
  }
}

/** @param {import('./encode').Argument[]} command */
const hasLargeArgument = (command) => command.some(({ length }) => length > LARGE_ARGUMENT_LENGTH);

/**
 * For many small arguments, one buffer is cheaper.
 * @param {import('./encode').Argument[][]} commands
 * @param {number} bound
 */
function encodeInOneBuffer(commands, bound) {
  const encoder = new Encoder(Buffer.allocUnsafe(bound));
  for (const command of commands) encoder.command(command);
  return { bytes: encoder.at, list: [encoder.buffer.subarray(0, encoder.at)] };
}

const throwClosed = () => {
  throw closedError();
};

/** Replaces the batch after the native half has ended, where commands would wait for ever. @type {any} */
const CLOSED_BATCH = {
  size: 0,
  add: throwClosed,
  addOne: throwClosed,
  onReplies() {},
  flush() {},
  end: () => []
};

exports.Batch = Batch;
exports.CLOSED_BATCH = CLOSED_BATCH;
exports.arena = arena;
exports.entries = entries;
