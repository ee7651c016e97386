'use strict';

const { BLOCKING } = require('../commands/delivery');
const { CommandError, ReplyError, withCommandName } = require('../errors');
const { blockingDeadline, canBlockMain, sendBlocking } = require('./blocking');

/** @typedef {import('../connection/connection').Connection} Connection */

/**
 * WAIT waits for the replication offset of the last command on its connection; from Redis 7.2 on, and on
 * Valkey, of the last one that was sent to replicas. Writes that change nothing, and PING, are not. This
 * command always is, and nobody receives it, because patterns do not match sharded channels. Older servers do
 * not need it, and may not know it.
 */
const TAKE_OFFSET = ['spublish', 'redis-native:offset', ''];

/**
 * WAIT and WAITAOF apply to the writes of their own connection, and block it. So they are sent where the writes were.
 * If that is blocked already, they are sent on another connection, which first takes an offset behind all writes.
 * @type {import('./routes').Handler}
 */
async function waitForReplicas(core, handle, name, args, flags) {
  // `blockingTimeout` does not apply: no reply would mean that it has expired.
  const deadline = blockingDeadline(core, handle, Number(String(args[args.length - 1])), {});
  const { node } = core;
  const ask = async (/** @type {Connection} */ connection, /** @type {boolean} */ hasWritten) =>
    hasWritten
      ? [await connection.request(name, args, flags | BLOCKING, deadline)]
      : connection.requestGroup(name, [TAKE_OFFSET, args], flags | BLOCKING, deadline);
  let replies = await (canBlockMain(core)
    ? sendBlocking(core, () => ask(core.connection, !core.lastWriteMayBeOnAux))
    : core.auxPool.run(async (aux) => {
        const answered = await ask(aux, false);
        return aux.node === node || node === '' ? answered : [undefined];
      }));
  // The ACL denies TAKE_OFFSET: only the connection with the writes can tell, and others wait behind it.
  if (replies[0]?.code === 'NOPERM') replies = await ask(core.activeConnection ?? core.connection, true);
  const reply = replies[replies.length - 1];
  if (reply instanceof ReplyError) throw withCommandName(reply, name);
  if (reply !== undefined && (node === '' || core.node === node)) return reply;
  const text = `${name.toUpperCase()} cannot tell: ${node} took the writes and is not the master any more`;
  throw new CommandError(text, 'ERR_REDIS_NOT_REPLICATED', 'maybe', name);
}

module.exports = { waitForReplicas };
