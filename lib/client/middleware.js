'use strict';

// The options `waitReplicas`, `reconnectOnError` and `role` change how every command is sent.

const { performance } = require('../clock');
const { NO_RETRY, TRANSACTION, WAITED, WRITE } = require('../commands/delivery');
const { TAKE_OFFSET } = require('./wait');
const { CommandError, ReplyError, named } = require('../errors');

/** @typedef {import('./core').Core} Core */
/** @typedef {import('./sinks').Way} Way */

/** `reconnectOnError` returns this to reconnect and send the command again. */
const AGAIN = 2;

/**
 * @param {Core} core
 * @param {Way} way
 * @returns {Way} the same if no option concerns it
 */
function guarded(core, way) {
  const { role, waitReplicas, reconnectOnError } = core.options;
  let guard = way;
  if (waitReplicas > 0) guard = durable(core, guard);
  // When reading from a replica, its refusal to write is final: another node would refuse, too.
  if (role !== 'master') guard = readOnly(guard);
  return reconnectOnError ? reconnecting(core, guard) : guard;
}

/** @param {Way} way @returns {Way} */
function readOnly(way) {
  const final = (/** @type {number} */ flags) => (flags & WRITE ? flags | NO_RETRY : flags);
  return {
    passes: way.passes,
    request: (name, args, flags, timeout) => way.request(name, args, final(flags), timeout),
    requestGroup: (name, commands, flags, timeout) => way.requestGroup(name, commands, final(flags), timeout)
  };
}

/**
 * Sends WAIT after a write on the same connection, and resolves when enough replicas have the write. Other commands of
 * the connection wait meanwhile, for the replication delay or, without replicas, `waitTimeout`.
 * @param {Core} core
 * @param {Way} way
 * @returns {Way}
 */
function durable(core, way) {
  const { waitReplicas, waitTimeout } = core.options;
  const wait = ['wait', String(waitReplicas), String(waitTimeout)];
  /** @type {Way['requestGroup']} */
  const requestGroup = async (name, commands, flags, timeout) => {
    if (!(flags & WRITE)) return way.requestGroup(name, commands, flags, timeout);
    const isTransaction = (flags & TRANSACTION) !== 0;
    const all = isTransaction ? flags | WAITED : flags;
    const replies = await way.requestGroup(name, [...commands, TAKE_OFFSET, wait], all, timeout);
    const [, reached] = replies.splice(-2);
    const last = replies[replies.length - 1];
    // EXEC returns nil if a watched key has changed.
    const wasExecuted = !(last instanceof ReplyError || (isTransaction && last === null));
    if (!wasExecuted || reached >= waitReplicas) return replies;
    const found =
      reached instanceof ReplyError ? reached.message : `${reached} of ${waitReplicas} replicas have it`;
    throw new CommandError(
      `${name.toUpperCase()} was executed, but ${found} after ${waitTimeout} ms`,
      'ERR_REDIS_NOT_REPLICATED',
      'yes',
      name
    );
  };
  return {
    passes: way.passes,
    requestGroup: (...commands) => core.reportUnhandled(requestGroup(...commands)),
    request(name, args, flags, timeout) {
      if (!(flags & WRITE)) return way.request(name, args, flags, timeout);
      const written = requestGroup(name, [args], flags, timeout).then(([reply]) => {
        if (reply instanceof ReplyError) throw named(reply, String(args[0]));
        return reply;
      });
      return core.reportUnhandled(written);
    }
  };
}

/**
 * @param {Core} core
 * @param {unknown} error
 * @returns {boolean} whether the command is to be sent again
 */
function reconnectFor(core, error) {
  if (!(error instanceof ReplyError)) return false;
  const verdict = core.options.reconnectOnError?.(error);
  if (verdict !== true && verdict !== 1 && verdict !== AGAIN) return false;
  core.reconnect();
  return verdict === AGAIN;
}

/**
 * Sends a command again until its deadline, as often as the application wants.
 * @param {Core} core
 * @param {Way} way
 * @returns {Way}
 */
function reconnecting(core, way) {
  /** @type {Way['request']} */
  const request = async (name, args, flags, timeout) => {
    const { database } = core;
    const end = performance.now() + timeout;
    let send = () => way.request(name, args, flags, timeout);
    for (;;) {
      try {
        return await send();
      } catch (error) {
        const left = Math.ceil(end - performance.now());
        if (!reconnectFor(core, error) || left < 1) throw error;
        // On another connection, because the database of this one may have changed meanwhile.
        send = () =>
          core.lanes.run((lane) => lane.request(name, args, flags, left), { limit: left, database });
      }
    }
  };
  return {
    passes: way.passes,
    requestGroup: (...commands) => way.requestGroup(...commands),
    request: (...command) => core.reportUnhandled(request(...command))
  };
}

module.exports = { guarded, reconnectFor };
