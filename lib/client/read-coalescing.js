'use strict';

const table = require('../commands/command-table');
const { CURSOR_AT, IDEMPOTENT, wantedAs, withRetry } = require('../commands/delivery');
const { ReplyError, named } = require('../errors');
const { replyTransformer } = require('./callbacks');
const { sendCommand } = require('./routes');

/** All replies of a run are decoded without a turn of the event loop, so it must not be too long. */
const LONGEST_RUN = 128;

/** @typedef {import('./redis').Redis} Redis */
/** @typedef {import('./pipeline').Queued} Queued */

/**
 * Plain reads can share one request and one promise, because it is safe to repeat them together. Not scans,
 * which may have to start again at another server.
 * @param {string} name
 */
const isPlainRead = (name) => table[name] !== undefined && table[name][0] === 'r' && !(name in CURSOR_AT);

/**
 * Whether reads may share a request. Not if an open transaction collects them, and not if the application or an option
 * handles each command or reply.
 * @param {Redis & {sendCommand?: Function}} client
 */
const mayShare = ({ core, sendCommand: own }) =>
  own === sendCommand &&
  core.transaction === undefined &&
  core.options.reconnectOnError === undefined &&
  !core.hasLegacyShapes;

/**
 * The end of the run of equal reads that begins at `start`. Other commands are runs of one.
 * @param {Redis & {sendCommand?: Function}} client
 * @param {Queued[]} queue
 * @param {number} start
 * @param {Set<Queued> | undefined} unsafe
 */
function endOfRun(client, queue, start, unsafe) {
  const { name, asBytes } = queue[start];
  let end = start + 1;
  if (!isPlainRead(name) || !mayShare(client) || replyTransformer(name)) return end;
  const limit = Math.min(queue.length, start + LONGEST_RUN);
  const isUnsafe = unsafe?.has(queue[start]);
  while (
    end < limit &&
    queue[end].name === name &&
    queue[end].asBytes === asBytes &&
    unsafe?.has(queue[end]) === isUnsafe
  )
    end++;
  return end;
}

/**
 * Sends the same read with different arguments.
 * @param {Redis & {sendCommand?: Function}} client
 * @param {Queued[]} run
 * @param {Set<Queued> | undefined} unsafe contains the whole run or none of it
 * @returns {Promise<import('./pipeline').Outcome[]>}
 */
async function sendRun(client, run, unsafe) {
  const [{ name, asBytes }] = run;
  try {
    const { core } = client;
    const flags = withRetry(unsafe?.has(run[0]) ? 0 : IDEMPOTENT, client.retry);
    const replies = await core.way.requestGroup(
      name,
      run.map(({ args }) => args),
      flags | wantedAs(name, asBytes) | client.strict,
      client.deadline
    );
    return replies.map((reply, i) =>
      reply instanceof ReplyError ? [named(reply, /** @type {string} */ (run[i].args[0]))] : [null, reply]
    );
  } catch (error) {
    return run.map(() => [error]);
  }
}

module.exports = { endOfRun, sendRun };
