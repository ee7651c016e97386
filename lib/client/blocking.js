'use strict';

const { BLOCKING, FOR_EVER, STRICT, TAKING } = require('../commands/delivery');
const { streamOption } = require('../commands/key-positions');
const { CommandError } = require('../errors');
const { flushAtExit, forgetAtExit } = require('../connection/exit');

/** @typedef {import('../connection/encode').Argument} Argument */
/** @typedef {import('./core').Core} Core */
/** @typedef {import('./handle').Face} Face */
/** @typedef {import('../connection/connection').Connection} Connection */

/** Where commands have their timeout in seconds, unless it is the last argument. @type {Record<string, number>} */
const SECONDS_AT = { blmpop: 1, bzmpop: 1, blmovem: 5, bzmove: 4 };

/**
 * @param {string} name
 * @param {Argument[]} args with the name first
 * @returns {number | undefined} milliseconds, 0 without a limit; undefined if it does not block
 */
function blockingTime(name, args) {
  if (!name.startsWith('xread')) return Number(String(args.at(SECONDS_AT[name] ?? -1))) * 1000;
  const at = streamOption(args, 'block');
  return at === undefined ? undefined : Number(String(args[at]));
}

/**
 * The deadline of a blocking command: its own timeout, plus the time that any command has.
 * `blockingTimeout` is the application's limit, as in ioredis.
 * @param {Core} core
 * @param {Face} face
 * @param {number} time
 * @param {Pick<import('../types').Options, 'blockingTimeout' | 'blockingTimeoutGrace'>} [bounds]
 */
function deadlineFor(core, face, time, bounds = core.options) {
  const { blockingTimeout = 0, blockingTimeoutGrace = 100 } = bounds;
  // Not a valid timeout: the server rejects it at once.
  if (Number.isNaN(time) || time < 0) return face.deadline;
  if (time === 0) return blockingTimeout > 0 ? blockingTimeout : FOR_EVER;
  // Without a connection, there is no server that would end the command after its own timeout.
  if (blockingTimeout > 0 && core.status !== 'ready') return blockingTimeout;
  const grace = blockingTimeout > 0 ? blockingTimeoutGrace : face.deadline;
  return Math.min(Math.ceil(time) + grace, FOR_EVER);
}

/**
 * Takes ordinary commands while the client's own connection waits in a blocking one. The first of them opens another
 * connection. They return when both have answered everything, so that the order of the calls is kept; or when the own
 * one is free before the other has connected.
 */
class Detour {
  /**
   * @param {Core} core
   * @param {Promise<unknown> | undefined} earlier settles when commands before the blocking one are answered
   */
  constructor(core, earlier) {
    this.core = core;
    this.earlier = earlier;
    this.isBlocked = true;
    /** @type {import('./aux-connection').Lane | undefined} */
    this.lane = undefined;
  }

  /** @type {Connection['request']} */
  request(name, args, flags, timeout) {
    return this.connection().request(name, args, flags, timeout);
  }

  /** @type {Connection['requestGroup']} */
  requestGroup(name, commands, flags, timeout) {
    return this.connection().requestGroup(name, commands, flags, timeout);
  }

  /** @returns {Connection} that for the next ordinary command */
  connection() {
    if (this.end()) return this.core.connection;
    if (this.lane === undefined) {
      this.lane = this.core.lanes.acquire(this.core.database, this.earlier);
      flushAtExit(this.lane);
    }
    return this.lane;
  }

  /** The blocking command is answered. */
  free() {
    this.isBlocked = false;
    this.end();
  }

  /** @returns {boolean} whether ordinary commands use the client's own connection again */
  end() {
    const { core, lane } = this;
    if (this.isBlocked || (lane !== undefined && !this.canReturn(lane))) return false;
    if (core.detour === this) {
      core.detour = undefined;
      if (lane !== undefined) {
        if (lane.state === 'new') lane.handOver();
        else core.hasMoved = true;
        forgetAtExit(lane);
        core.lanes.release(lane);
      }
      core.steer();
    }
    return true;
  }

  /**
   * During a failover, both connections may have to repeat writes at the next master. If commands had changed from
   * one to the other meanwhile, older values could come last.
   * @param {import('./aux-connection').Lane} lane
   */
  canReturn(lane) {
    const { connection, node, watches } = this.core;
    if (lane.state === 'new' || lane.state === 'failed') return true;
    if (lane.isAnswering || connection.isAnswering || watches.isActive) return false;
    return lane.node === node && !lane.native.remembersWrites() && !connection.native.remembersWrites();
  }
}

/**
 * Sends a command that blocks on the client's own connection, and all others on another one meanwhile.
 * @template T
 * @param {Core} core
 * @param {() => Promise<T>} send
 * @returns {Promise<T>}
 */
function occupy(core, send) {
  const { connection } = core;
  const earlier = connection.isAnswering ? connection.answered(FOR_EVER).catch(() => undefined) : undefined;
  const reply = send();
  // Not at the end of this turn: what others add to a stream meanwhile would be missed.
  connection.batch.flush();
  const detour = new Detour(core, earlier);
  core.detour = detour;
  core.steer();
  reply.then(
    () => detour.free(),
    (error) => {
      // Given up: the server would still execute it, and take an element that nobody gets.
      if (error.code === 'ERR_REDIS_DEADLINE') connection.native.reconnect();
      detour.free();
    }
  );
  return reply;
}

/**
 * Whether the own connection can take a command that blocks: not if its state matters to the commands that come next.
 * @param {Core} core
 */
function isFree(core) {
  core.detour?.end();
  const isBound = core.watches.isActive || core.tracking !== undefined || core.subscriber.size > 0;
  return core.detour === undefined && !isBound && !core.connection.native.remembersWrites();
}

/** Runs a blocking command so that no other command waits behind it. @type {import('./routes').Run} */
function runBlocking(core, face, name, args, flags) {
  const time = blockingTime(name, args);
  if (time === undefined) return core.way.request(name, args, flags, face.deadline);
  const deadline = deadlineFor(core, face, time);
  const isBounded = (core.options.blockingTimeout ?? 0) > 0;
  const own = flags | BLOCKING | TAKING | (isBounded ? STRICT : 0);
  const send = (/** @type {Connection} */ connection) => connection.request(name, args, own, deadline);
  // With a limit of the application, the connection is closed at its end. If there is another one already, each keeps
  // its part.
  if (!isBounded && isFree(core) && !core.lanes.idle.at(-1)?.node)
    return core.reportUnhandled(occupy(core, () => send(core.connection)));
  const reply = core.lanes.run(send, { limit: isBounded ? deadline : undefined }).catch((error) => {
    if (isBounded && error instanceof CommandError && error.code === 'ERR_REDIS_DEADLINE') return null;
    throw error;
  });
  return core.reportUnhandled(reply);
}

// One by one, because TypeScript 7 exports types of classes only in this form.
exports.Detour = Detour;
exports.deadlineFor = deadlineFor;
exports.isFree = isFree;
exports.occupy = occupy;
exports.runBlocking = runBlocking;
