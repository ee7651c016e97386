'use strict';

// The options `waitReplicas`, `reconnectOnError` and `role` change how every command is sent.

const { performance } = require('../clock');
const { NO_RETRY, TRANSACTION, WAITED, WRITE } = require('../commands/delivery');
const { TAKE_OFFSET } = require('./wait');
const { CommandError, ReplyError, withCommandName } = require('../errors');

/** @typedef {import('./core').Core} Core */
/** @typedef {import('./sinks').CommandSink} CommandSink */

/** `reconnectOnError` returns this to reconnect and send the command again. */
const RECONNECT_AND_RESEND = 2;

/**
 * @param {Core} core
 * @param {CommandSink} sink
 * @returns {CommandSink} the same if no option concerns it
 */
function withMiddleware(core, sink) {
  const { role, waitReplicas, reconnectOnError } = core.options;
  let wrapped = sink;
  if (waitReplicas > 0) wrapped = withReplicaWait(core, wrapped);
  // When reading from a replica, its refusal to write is final: another node would refuse, too.
  if (role !== 'master') wrapped = withoutWriteRetry(wrapped);
  return reconnectOnError ? withReconnectOnError(core, wrapped) : wrapped;
}

/** @param {CommandSink} sink @returns {CommandSink} */
function withoutWriteRetry(sink) {
  const adjustFlags = (/** @type {number} */ flags) => (flags & WRITE ? flags | NO_RETRY : flags);
  return {
    allowedCommands: sink.allowedCommands,
    request: (name, args, flags, timeout) => sink.request(name, args, adjustFlags(flags), timeout),
    requestGroup: (name, commands, flags, timeout) =>
      sink.requestGroup(name, commands, adjustFlags(flags), timeout)
  };
}

/**
 * Sends WAIT after a write on the same connection, and resolves when enough replicas have the write. Other commands of
 * the connection wait meanwhile, for the replication delay or, without replicas, `waitTimeout`.
 * @param {Core} core
 * @param {CommandSink} sink
 * @returns {CommandSink}
 */
function withReplicaWait(core, sink) {
  const { waitReplicas, waitTimeout } = core.options;
  const wait = ['wait', String(waitReplicas), String(waitTimeout)];
  /** @type {CommandSink['requestGroup']} */
  const requestGroup = async (name, commands, flags, timeout) => {
    if (!(flags & WRITE)) return sink.requestGroup(name, commands, flags, timeout);
    const isTransaction = (flags & TRANSACTION) !== 0;
    const all = isTransaction ? flags | WAITED : flags;
    const replies = await sink.requestGroup(name, [...commands, TAKE_OFFSET, wait], all, timeout);
    const [, replicaCount] = replies.splice(-2);
    const last = replies[replies.length - 1];
    // EXEC returns nil if a watched key has changed.
    const wasExecuted = !(last instanceof ReplyError || (isTransaction && last === null));
    if (!wasExecuted || replicaCount >= waitReplicas) return replies;
    const found =
      replicaCount instanceof ReplyError
        ? replicaCount.message
        : `${replicaCount} of ${waitReplicas} replicas have it`;
    throw new CommandError(
      `${name.toUpperCase()} was executed, but ${found} after ${waitTimeout} ms`,
      'ERR_REDIS_NOT_REPLICATED',
      'yes',
      name
    );
  };
  return {
    allowedCommands: sink.allowedCommands,
    requestGroup: (...commands) => core.reportUnhandled(requestGroup(...commands)),
    request(name, args, flags, timeout) {
      if (!(flags & WRITE)) return sink.request(name, args, flags, timeout);
      const spelling = requestGroup(name, [args], flags, timeout).then(([reply]) => {
        if (reply instanceof ReplyError) throw withCommandName(reply, String(args[0]));
        return reply;
      });
      return core.reportUnhandled(spelling);
    }
  };
}

/**
 * @param {Core} core
 * @param {unknown} error
 * @returns {boolean} whether the command is to be sent again
 */
function applyReconnectOnError(core, error) {
  if (!(error instanceof ReplyError)) return false;
  const decision = core.options.reconnectOnError?.(error);
  if (decision !== true && decision !== 1 && decision !== RECONNECT_AND_RESEND) return false;
  core.reconnect();
  return decision === RECONNECT_AND_RESEND;
}

/**
 * Sends a command again until its deadline, as often as the application wants.
 * @param {Core} core
 * @param {CommandSink} sink
 * @returns {CommandSink}
 */
function withReconnectOnError(core, sink) {
  /** @type {CommandSink['request']} */
  const request = async (name, args, flags, timeout) => {
    const { database } = core;
    const end = performance.now() + timeout;
    let send = () => sink.request(name, args, flags, timeout);
    for (;;) {
      try {
        return await send();
      } catch (error) {
        const left = Math.ceil(end - performance.now());
        if (!applyReconnectOnError(core, error) || left < 1) throw error;
        // On another connection, because the database of this one may have changed meanwhile.
        send = () =>
          core.auxPool.run((aux) => aux.request(name, args, flags, left), { limit: left, database });
      }
    }
  };
  return {
    allowedCommands: sink.allowedCommands,
    requestGroup: (...commands) => sink.requestGroup(...commands),
    request: (...command) => core.reportUnhandled(request(...command))
  };
}

module.exports = { withMiddleware, applyReconnectOnError };
