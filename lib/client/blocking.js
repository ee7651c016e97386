'use strict';

const { performance } = require('../clock');
const { BLOCKING, MAX_DEADLINE_MS, USER_TIMEOUT, BLOCKING_POP } = require('../commands/delivery');
const { streamOption } = require('../commands/key-positions');
const { CommandError } = require('../errors');
const { DEFAULT_BLOCKING_GRACE_MS } = require('../connection/durations');
const { flushAtExit, forgetAtExit } = require('../connection/exit');
const { flagsForRole } = require('./middleware');

/** @typedef {import('../connection/encode').Argument} Argument */
/** @typedef {import('./core').Core} Core */
/** @typedef {import('./handle').HandleState} HandleState */
/** @typedef {import('../connection/connection').Connection} Connection */

/**
 * The position of the timeout, for commands that do not have it as their last argument.
 * @type {Record<string, number>}
 */
const TIMEOUT_POSITION = { blmpop: 1, bzmpop: 1, blmovem: 5, bzmove: 4 };

/**
 * @param {string} name
 * @param {Argument[]} args the command name, followed by its arguments
 * @returns {number | undefined} the timeout in milliseconds, 0 for no limit, or undefined if the command does
 *   not block
 */
function blockingTimeoutOf(name, args) {
  if (!name.startsWith('xread')) return Number(String(args.at(TIMEOUT_POSITION[name] ?? -1))) * 1000;
  const at = streamOption(args, 'block');
  return at === undefined ? undefined : Number(String(args[at]));
}

/**
 * The time that `blockingTimeout` allows one command, from its call.
 * @typedef {object} TimeLimit
 * @property {number} start a time of `performance.now()`
 * @property {number} ms
 * @property {() => Argument[]} args returns the command as it is to be sent now
 */

/** A command keeps its own timeout if it has waited less than this before it is sent. */
const MIN_DEDUCTED_MS = 100;
/** Older servers round a shorter timeout down to 0, which means no limit. */
const MIN_SERVER_TIMEOUT_MS = 10;

/**
 * If a command waits before it is sent, the server is asked to block for less. Cutting the wait for the reply
 * instead would lose an element that the server has just popped.
 * @param {string} name
 * @param {Argument[]} args
 * @param {number} timeout the command's own timeout
 * @param {number} ms
 * @returns {TimeLimit}
 */
function startTimeLimit(name, args, timeout, ms) {
  const start = performance.now();
  const currentArgs = () => {
    const waited = performance.now() - start;
    if (waited < MIN_DEDUCTED_MS || !(timeout >= 0)) return args;
    const left = Math.max(Math.ceil(Math.min(timeout || ms, ms) - waited), MIN_SERVER_TIMEOUT_MS);
    const at = name.startsWith('xread') ? streamOption(args, 'block') : undefined;
    return at ? args.with(at, `${left}`) : args.with(TIMEOUT_POSITION[name] ?? -1, `${left / 1000}`);
  };
  return { start, ms, args: currentArgs };
}

/**
 * Returns the deadline of a blocking command, which is its own timeout plus the usual deadline. As in
 * ioredis, the option `blockingTimeout` sets a shorter limit.
 * @param {Core} core
 * @param {HandleState} handle
 * @param {number} timeout
 * @param {Pick<import('../types').Options, 'blockingTimeout' | 'blockingTimeoutGrace'>} [limits]
 */
function blockingDeadline(core, handle, timeout, limits = core.options) {
  const { blockingTimeout = 0, blockingTimeoutGrace = DEFAULT_BLOCKING_GRACE_MS } = limits;
  // The server rejects an invalid timeout at once.
  if (Number.isNaN(timeout) || timeout < 0) return handle.deadline;
  if (timeout === 0) return blockingTimeout > 0 ? blockingTimeout : MAX_DEADLINE_MS;
  // Without a connection, no server ends the command when its timeout expires.
  if (blockingTimeout > 0 && core.status !== 'ready') return blockingTimeout;
  const grace = blockingTimeout > 0 ? blockingTimeoutGrace : handle.deadline;
  return Math.min(Math.ceil(timeout) + grace, MAX_DEADLINE_MS);
}

/**
 * The sink while a blocking command occupies the main connection. The first other command opens an auxiliary
 * connection. Commands return to the main connection when neither has pending replies, which preserves their
 * order. They also return if the main connection is free before the auxiliary one has connected.
 */
class BlockingRedirect {
  /**
   * @param {Core} core
   * @param {Promise<unknown> | undefined} earlier settles when the commands before the blocking one have
   *   their replies
   */
  constructor(core, earlier) {
    this.core = core;
    this.earlier = earlier;
    this.isBlocked = true;
    /** @type {import('./aux-connection').AuxConnection | undefined} */
    this.aux = undefined;
  }

  /** @type {Connection['request']} */
  request(name, args, flags, timeout) {
    return this.connection().request(name, args, flags, timeout);
  }

  /** @type {Connection['requestGroup']} */
  requestGroup(group) {
    return this.connection().requestGroup(group);
  }

  /** @returns {Connection} the connection for the next non-blocking command */
  connection() {
    if (this.tryEnd()) return this.core.connection;
    if (this.aux === undefined) {
      this.aux = this.core.auxPool.acquire(this.core.database, this.earlier);
      flushAtExit(this.aux);
    }
    return this.aux;
  }

  /** Records that the blocking command has ended. */
  unblock() {
    this.isBlocked = false;
    this.tryEnd();
  }

  /** @returns {boolean} whether non-blocking commands use the main connection again */
  tryEnd() {
    const { core, aux } = this;
    if (this.isBlocked) return false;
    if (aux !== undefined && !this.canReturnToMain(aux)) return false;
    if (core.redirect === this) {
      core.endRedirect();
      if (aux !== undefined) {
        if (aux.state === 'new') aux.moveRequestsToMain();
        forgetAtExit(aux);
        core.auxPool.release(aux);
      }
    }
    return true;
  }

  /**
   * After a failover, both connections may retry writes on the new master. If commands had switched
   * connections in between, an older value could be written last.
   * @param {import('./aux-connection').AuxConnection} aux
   */
  canReturnToMain(aux) {
    const { connection, node, watches } = this.core;
    if (aux.state === 'new' || aux.state === 'failed') return true;
    if (aux.hasPendingRequests || connection.hasPendingRequests || watches.isActive) return false;
    return aux.node === node && !aux.native.isFailingOver() && !connection.native.isFailingOver();
  }
}

/**
 * Sends a blocking command on the main connection, and redirects other commands until it has ended.
 * @template T
 * @param {Core} core
 * @param {() => Promise<T>} send
 * @returns {Promise<T>}
 */
function sendBlocking(core, send) {
  const { connection } = core;
  const earlier = connection.hasPendingRequests
    ? connection.waitForPending(MAX_DEADLINE_MS).catch(() => undefined)
    : undefined;
  const reply = send();
  // The command is sent at once, because XREAD would miss entries that are added before the end of the tick.
  connection.batch.flush();
  const redirect = new BlockingRedirect(core, earlier);
  core.beginRedirect(redirect);
  reply.then(
    () => redirect.unblock(),
    (error) => {
      // The server is still running the expired command, and would pop an element that no caller receives.
      if (error.code === 'ERR_REDIS_DEADLINE') connection.native.reconnect();
      redirect.unblock();
    }
  );
  return reply;
}

/**
 * Returns whether a blocking command may use the main connection. It may not if later commands depend on the
 * state of that connection.
 * @param {Core} core
 */
function canBlockMain(core) {
  core.redirect?.tryEnd();
  const hasConnectionState = core.watches.isActive || core.tracking !== undefined || core.subscriber.size > 0;
  return core.redirect === undefined && !hasConnectionState && !core.connection.native.isFailingOver();
}

/**
 * Runs a blocking command so that no other command has to wait for it.
 * @type {import('./routes').Handler}
 */
function runBlocking(core, handle, name, args, flags) {
  const timeout = blockingTimeoutOf(name, args);
  if (timeout === undefined) return core.sink.request(name, args, flags, handle.deadline);
  const deadline = blockingDeadline(core, handle, timeout);
  const isBounded = (core.options.blockingTimeout ?? 0) > 0;
  const blockingFlags = flagsForRole(core, flags) | BLOCKING | BLOCKING_POP | (isBounded ? USER_TIMEOUT : 0);
  const timeLimit = isBounded ? startTimeLimit(name, args, timeout, deadline) : undefined;
  const send = (/** @type {Connection} */ connection) =>
    connection.request(name, timeLimit?.args() ?? args, blockingFlags, deadline);
  // With `blockingTimeout`, the connection is closed when the time is up, so it must not be the main one. An
  // idle auxiliary connection is preferred if it is connected, because other commands can then stay where
  // they are.
  const hasIdleAux = () => Boolean(core.auxPool.idle.at(-1)?.node);
  if (!isBounded && canBlockMain(core) && !hasIdleAux())
    return core.reportUnhandled(sendBlocking(core, () => send(core.connection)));
  const reply = core.auxPool.run(send, { timeLimit }).catch((error) => {
    const hasTimedOut = error instanceof CommandError && error.code === 'ERR_REDIS_DEADLINE';
    // An error with a reply has the popped item.
    if (isBounded && hasTimedOut && !('reply' in error)) return null;
    throw error;
  });
  return core.reportUnhandled(reply);
}

// TypeScript 7 exports the type of a class only from an assignment of this form.
exports.BlockingRedirect = BlockingRedirect;
exports.blockingDeadline = blockingDeadline;
exports.canBlockMain = canBlockMain;
exports.sendBlocking = sendBlocking;
exports.runBlocking = runBlocking;
