'use strict';

// Sends the commands of a pipeline, and assigns the replies.

const { BYTES, IDEMPOTENT, TRANSACTION, WRITE, deliveryFlags, withRetry } = require('../commands/delivery');
const { changesOfRead, unsafeTogether } = require('../commands/pipeline-safety');
const { ReplyError, named } = require('../errors');
const { reconnectFor } = require('./middleware');
const { flagsWithin, send } = require('./routes');
const { answerCallbacks, replyTransformer } = require('./callbacks');
const { toObject } = require('../connection/replies/hash-object');
const { legacyShape } = require('../connection/replies/legacy-shapes');
const { toText } = require('../connection/replies/to-text');
const { endOfRun, sendRun } = require('./read-coalescing');

/** @typedef {import('./redis').Redis} Redis */
/** @typedef {import('./pipeline').Queued} Queued */
/** @typedef {import('./pipeline').Outcome} Outcome */

/**
 * Sends the commands of `pipeline()` in order, each as a request that is retried by itself. A transaction is
 * one request, and so are equal reads in a row.
 * @param {Redis} client
 * @param {Queued[]} queue
 * @returns {Promise<Outcome[]>}
 */
async function sendQueue(client, queue) {
  /** @type {Array<Promise<Outcome[]>>} */
  const sent = [];
  const unsafe = unsafeTogether(queue);
  const lastExec = queue.findLastIndex(({ name }) => name === 'exec');
  for (let at = 0; at < queue.length; ) {
    const isTransaction = queue[at].name === 'multi' && at < lastExec;
    let end = endOfRun(client, queue, at, unsafe);
    while (isTransaction && queue[end - 1].name !== 'exec') end++;
    if (isTransaction) sent.push(sendInner(client, queue.slice(at, end), unsafe));
    else if (end > at + 1) sent.push(sendRun(client, queue.slice(at, end), unsafe));
    else sent.push(sendOne(client, queue[at], unsafe));
    at = end;
  }
  const [first, ...others] = await Promise.all(sent);
  for (const outcomes of others) for (const one of outcomes) first.push(one);
  return answerCallbacks(queue, first, 0);
}

/**
 * @param {Redis} client
 * @param {Queued} queued
 * @param {Set<Queued> | undefined} unsafe
 * @returns {Promise<Outcome[]>}
 */
function sendOne(client, queued, unsafe) {
  const { name, args, asBytes, script } = queued;
  /** @param {any} error @returns {Outcome[]} */
  const failed = (error) => [[error]];
  try {
    const flags = unsafe?.has(queued)
      ? (script?.flags ?? deliveryFlags(name, args)) & ~IDEMPOTENT
      : undefined;
    const reply = script
      ? client.core.scripts.run(client, script, args, asBytes, flags)
      : send(client, name, args, asBytes, flags);
    return reply.then((/** @type {unknown} */ value) => [[null, value]], failed);
  } catch (error) {
    return Promise.resolve(failed(error));
  }
}

/**
 * Sends a transaction that is a part of a pipeline. The results are those of the server: `QUEUED` for its
 * commands, and an array for EXEC.
 * @param {Redis} client
 * @param {Queued[]} queue
 * @param {Set<Queued> | undefined} unsafe
 * @returns {Promise<Outcome[]>}
 */
async function sendInner(client, queue, unsafe) {
  try {
    const replies = signed(client, queue, await request(client, queue, unsafe));
    const executed = replies.pop();
    const outcomes = replies.map((reply, i) =>
      outcome(Buffer.isBuffer(reply) && !queue[i].asBytes ? String(reply) : reply)
    );
    return [...outcomes, outcome(Array.isArray(executed) ? values(client, queue, executed) : executed)];
  } catch (error) {
    return queue.map(() => [error]);
  }
}

/**
 * Sends the commands of `multi()` as one request, from MULTI to EXEC. No other command of this client gets
 * between them, and after a lost connection either all are sent again or none.
 * @param {Redis} client
 * @param {Queued[]} queue
 * @returns {Promise<Outcome[] | null>} null if a watched key has changed
 */
function sendTransaction(client, queue) {
  // Not `async`, which would create more promises for each transaction.
  return request(client, queue, changesOfRead(queue)).then(
    (replies) => conclude(client, queue, signed(client, queue, replies)),
    (error) => {
      answerCallbacks(queue, Array(queue.length).fill([error]), 0);
      throw error;
    }
  );
}

/**
 * @param {Redis} client
 * @param {Queued[]} queue
 * @param {any[]} replies
 * @returns {Outcome[] | null}
 */
function conclude(client, queue, replies) {
  const executed = replies.pop();
  if (Array.isArray(executed)) {
    const outcomes = values(client, queue, executed);
    for (let i = 0; i < outcomes.length; i++) outcomes[i] = outcome(outcomes[i]);
    return answerCallbacks(queue, outcomes, 1);
  }
  // Not executed: each command has only the reply that it got when it was queued.
  const queued = queue.map((_, i) =>
    replies[i] instanceof Error ? replies[i] : String(replies[i] ?? 'QUEUED')
  );
  answerCallbacks(queue, queued.map(outcome), 0);
  if (executed === null) return null;
  const previousErrors = replies.filter((reply) => reply instanceof ReplyError);
  throw Object.assign(executed, { previousErrors });
}

/** @param {unknown} reply @returns {Outcome} */
const outcome = (reply) => (reply instanceof Error ? [reply] : [null, reply]);

/**
 * @param {Redis} client
 * @param {Queued[]} queue with MULTI in front and EXEC at its end
 * @param {Set<Queued> | undefined} unsafe
 * @returns {Promise<any[]>} the replies, errors among them
 */
function request(client, queue, unsafe) {
  try {
    const { commands, flags, asBytes } = inOnePiece(queue, unsafe);
    const { core } = client;
    const all = withRetry(asBytes ? flags | BYTES : flags, client.retry) | client.strict;
    const execute = () => core.way.requestGroup('exec', commands, all, client.deadline);
    return core.watches.execute(commands, execute, client.isOwn);
  } catch (error) {
    return Promise.reject(error);
  }
}

/**
 * @param {Redis} client
 * @param {Queued[]} queue
 * @param {any[]} replies
 */
function signed(client, queue, replies) {
  for (let i = 0; i < replies.length; i++) sign(replies[i], queue[i]);
  if (client.options.reconnectOnError) replies.flat().some((reply) => reconnectFor(client.core, reply));
  return replies;
}

/** @param {Queued[]} queue */
const wantsBytes = (queue) => queue.some(({ asBytes }) => asBytes);

/**
 * A transaction as one request. It is safe to repeat only if each command is, and if no command changes what an
 * earlier one has read. It is a write if one of its commands is.
 * @param {Queued[]} queue with MULTI in front and EXEC at its end
 * @param {Set<Queued> | undefined} unsafe
 */
function inOnePiece(queue, unsafe) {
  /** @type {import('../connection/encode').Argument[][]} */
  const commands = [];
  let flags = TRANSACTION;
  if (unsafe === undefined || !queue.some((queued) => unsafe.has(queued))) flags |= IDEMPOTENT;
  /** @type {Set<string> | undefined} scripts whose text is sent before */
  let withText;
  const last = queue.length - 1;
  for (let i = 0; i <= last; i++) {
    const { name, args, script } = queue[i];
    let own = args;
    if (i > 0 && i < last) {
      const within = script ? script.flags : flagsWithin(name, args);
      flags = (flags & (within | ~IDEMPOTENT)) | (within & WRITE);
    }
    if (script && !withText?.has(script.sha)) {
      // EVAL, because an unknown script would fail in the middle of the transaction, whose other commands are
      // executed nevertheless.
      withText = (withText ?? new Set()).add(script.sha);
      own = script.eval(args);
    }
    commands.push(own);
  }
  return { commands, flags, asBytes: wantsBytes(queue) };
}

/**
 * Adds the name of the command to an error.
 * @param {unknown} reply
 * @param {Queued} queued
 */
function sign(reply, { args }) {
  if (reply instanceof ReplyError) named(reply, /** @type {string} */ (args[0]));
}

/**
 * Converts the reply to EXEC: each part as its command wants it.
 * @param {Redis} client
 * @param {Queued[]} queue with MULTI in front and EXEC at its end
 * @param {any[]} executed
 */
function values(client, queue, executed) {
  const legacy = client.core.hasLegacyShapes;
  const asBytes = wantsBytes(queue);
  return executed.map((reply, i) => {
    const queued = queue[i + 1];
    if (reply instanceof Error) {
      sign(reply, queued);
      return reply;
    }
    // If one command wants Buffers, the whole reply to EXEC has Buffers.
    const text = asBytes && !queued.asBytes ? toText(reply) : reply;
    const value = legacy ? legacyShape(queued.name, text) : text;
    const transform = replyTransformer(queued.name);
    if (transform === undefined)
      return queued.name === 'hgetall' && Array.isArray(value) ? toObject(value) : value;
    try {
      return transform(value);
    } catch (error) {
      return error instanceof Error ? error : new Error(String(error));
    }
  });
}

module.exports = { sendQueue, sendTransaction };
