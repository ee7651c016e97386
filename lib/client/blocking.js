'use strict';

const { BLOCKING, FOR_EVER, STRICT, TAKING } = require('../commands/delivery');
const { streamOption } = require('../commands/key-positions');
const { CommandError } = require('../errors');
const { DEFAULT_BLOCKING_GRACE_MS } = require('../connection/durations');
const { flushAtExit, forgetAtExit } = require('../connection/exit');

/** @typedef {import('../connection/encode').Argument} Argument */
/** @typedef {import('./core').Core} Core */
/** @typedef {import('./handle').ClientHandle} ClientHandle */
/** @typedef {import('../connection/connection').Connection} Connection */

/** Where commands have their timeout in seconds, unless it is the last argument. @type {Record<string, number>} */
const TIMEOUT_POSITION = { blmpop: 1, bzmpop: 1, blmovem: 5, bzmove: 4 };

/**
 * @param {string} name
 * @param {Argument[]} args with the name first
 * @returns {number | undefined} milliseconds, 0 without a limit; undefined if it does not block
 */
function blockingTimeoutOf(name, args) {
  if (!name.startsWith('xread')) return Number(String(args.at(TIMEOUT_POSITION[name] ?? -1))) * 1000;
  const at = streamOption(args, 'block');
  return at === undefined ? undefined : Number(String(args[at]));
}

/**
 * The deadline of a blocking command: its own timeout, plus the time that any command has.
 * `blockingTimeout` is the application's limit, as in ioredis.
 * @param {Core} core
 * @param {ClientHandle} handle
 * @param {number} timeout
 * @param {Pick<import('../types').Options, 'blockingTimeout' | 'blockingTimeoutGrace'>} [limits]
 */
function blockingDeadline(core, handle, timeout, limits = core.options) {
  const { blockingTimeout = 0, blockingTimeoutGrace = DEFAULT_BLOCKING_GRACE_MS } = limits;
  // Not a valid timeout: the server rejects it at once.
  if (Number.isNaN(timeout) || timeout < 0) return handle.deadline;
  if (timeout === 0) return blockingTimeout > 0 ? blockingTimeout : FOR_EVER;
  // Without a connection, there is no server that would end the command after its own timeout.
  if (blockingTimeout > 0 && core.status !== 'ready') return blockingTimeout;
  const grace = blockingTimeout > 0 ? blockingTimeoutGrace : handle.deadline;
  return Math.min(Math.ceil(timeout) + grace, FOR_EVER);
}

/**
 * Takes ordinary commands while the client's own connection waits in a blocking one. The first of them opens another
 * connection. They return when both have answered everything, so that the order of the calls is kept; or when the own
 * one is free before the other has connected.
 */
class BlockingRedirect {
  /**
   * @param {Core} core
   * @param {Promise<unknown> | undefined} earlier settles when commands before the blocking one are answered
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
  requestGroup(name, commands, flags, timeout) {
    return this.connection().requestGroup(name, commands, flags, timeout);
  }

  /** @returns {Connection} that for the next ordinary command */
  connection() {
    if (this.tryEnd()) return this.core.connection;
    if (this.aux === undefined) {
      this.aux = this.core.auxPool.acquire(this.core.database, this.earlier);
      flushAtExit(this.aux);
    }
    return this.aux;
  }

  /** The blocking command is answered. */
  unblock() {
    this.isBlocked = false;
    this.tryEnd();
  }

  /** @returns {boolean} whether ordinary commands use the client's own connection again */
  tryEnd() {
    const { core, aux } = this;
    if (this.isBlocked) return false;
    if (aux !== undefined && !this.canReturnToMain(aux)) return false;
    if (core.redirect === this) {
      core.endRedirect({ hasUsedAux: aux !== undefined && aux.state !== 'new' });
      if (aux !== undefined) {
        if (aux.state === 'new') aux.moveRequestsToMain();
        forgetAtExit(aux);
        core.auxPool.release(aux);
      }
    }
    return true;
  }

  /**
   * During a failover, both connections may have to repeat writes at the next master. If commands had changed from
   * one to the other meanwhile, older values could come last.
   * @param {import('./aux-connection').AuxConnection} aux
   */
  canReturnToMain(aux) {
    const { connection, node, watches } = this.core;
    if (aux.state === 'new' || aux.state === 'failed') return true;
    if (aux.hasPendingRequests || connection.hasPendingRequests || watches.isActive) return false;
    return aux.node === node && !aux.native.remembersWrites() && !connection.native.remembersWrites();
  }
}

/**
 * Sends a command that blocks on the client's own connection, and all others on another one meanwhile.
 * @template T
 * @param {Core} core
 * @param {() => Promise<T>} send
 * @returns {Promise<T>}
 */
function sendBlocking(core, send) {
  const { connection } = core;
  const earlier = connection.hasPendingRequests
    ? connection.waitForPending(FOR_EVER).catch(() => undefined)
    : undefined;
  const reply = send();
  // Not at the end of this turn: what others add to a stream meanwhile would be missed.
  connection.batch.flush();
  const redirect = new BlockingRedirect(core, earlier);
  core.beginRedirect(redirect);
  reply.then(
    () => redirect.unblock(),
    (error) => {
      // Given up: the server would still execute it, and take an element that nobody gets.
      if (error.code === 'ERR_REDIS_DEADLINE') connection.native.reconnect();
      redirect.unblock();
    }
  );
  return reply;
}

/**
 * Whether the own connection can take a command that blocks: not if its state matters to the commands that come next.
 * @param {Core} core
 */
function canBlockMain(core) {
  core.redirect?.tryEnd();
  const hasConnectionState = core.watches.isActive || core.tracking !== undefined || core.subscriber.size > 0;
  return core.redirect === undefined && !hasConnectionState && !core.connection.native.remembersWrites();
}

/** Runs a blocking command so that no other command waits behind it. @type {import('./routes').Handler} */
function runBlocking(core, handle, name, args, flags) {
  const timeout = blockingTimeoutOf(name, args);
  if (timeout === undefined) return core.sink.request(name, args, flags, handle.deadline);
  const deadline = blockingDeadline(core, handle, timeout);
  const isBounded = (core.options.blockingTimeout ?? 0) > 0;
  const blockingFlags = flags | BLOCKING | TAKING | (isBounded ? STRICT : 0);
  const send = (/** @type {Connection} */ connection) =>
    connection.request(name, args, blockingFlags, deadline);
  // With `blockingTimeout`, the connection is closed when the time is up, so it must not be the main one. An idle
  // auxiliary connection is preferred if it is connected, because other commands can then stay where they are.
  const hasIdleAux = () => Boolean(core.auxPool.idle.at(-1)?.node);
  if (!isBounded && canBlockMain(core) && !hasIdleAux())
    return core.reportUnhandled(sendBlocking(core, () => send(core.connection)));
  const reply = core.auxPool.run(send, { limit: isBounded ? deadline : undefined }).catch((error) => {
    if (isBounded && error instanceof CommandError && error.code === 'ERR_REDIS_DEADLINE') return null;
    throw error;
  });
  return core.reportUnhandled(reply);
}

// One by one, because TypeScript 7 exports types of classes only in this form.
exports.BlockingRedirect = BlockingRedirect;
exports.blockingDeadline = blockingDeadline;
exports.canBlockMain = canBlockMain;
exports.sendBlocking = sendBlocking;
exports.runBlocking = runBlocking;
