'use strict';

const { setTimeout } = require('../clock');
const { ADMIN, WRITE, withRetry } = require('../commands/delivery');
const { CLOSE_TIMEOUT_MS } = require('../connection/durations');

/** @typedef {import('./core').Core} Core */

/**
 * Sends QUIT after all pending commands, and closes the client.
 * @param {Core} core
 * @returns {Promise<'OK'>}
 */
async function quitGracefully(core) {
  const { connection, deadline, router } = core;
  const auxReplies = router.auxiliaryReplies();
  if (core.status === 'ready' || connection.hasPendingRequests || auxReplies.length > 0) {
    const sendQuit = () => connection.request('quit', ['quit'], withRetry(WRITE | ADMIN, 'never'), deadline);
    // QUIT waits for the auxiliary connections, because their commands may fall back to the main one.
    const reply = auxReplies.length > 0 ? Promise.allSettled(auxReplies).then(sendQuit) : sendQuit();
    core.beginClosing();
    await waitWhileProgressing(core, reply);
  }
  // Bull calls `disconnect()` and `connect()` if `quit()` takes long. The new connection must stay open.
  if (core.connection === connection) core.disconnect();
  return 'OK';
}

/**
 * Waits until `reply` has settled, or until the application's commands have made no progress for
 * CLOSE_TIMEOUT_MS. The first connection attempt is always awaited.
 * @param {Core} core
 * @param {Promise<unknown>} reply
 */
async function waitWhileProgressing(core, reply) {
  const yes = () => true;
  const settled = reply.then(yes, yes);
  for (;;) {
    const { node } = core;
    const checks = core.connections.map(watchProgress);
    // The timer must not keep the process alive after the connection has ended.
    const timeout = new Promise((resolve) => setTimeout(resolve, CLOSE_TIMEOUT_MS).unref());
    if (await Promise.race([settled, timeout])) return;
    const isFirstAttempt = core.node === '' && core.lastError === undefined;
    if (!isFirstAttempt && core.node === node && !checks.some((hasProgressed) => hasProgressed())) return;
  }
}

/**
 * Received data is progress only if commands wait for it. An idle connection gets the replies to heartbeats
 * without end, and a blocking command gets refusals, for which it has no deadline.
 * @param {import('../connection/connection').Connection} connection
 * @returns {() => boolean} tells whether the connection has made progress since this call
 */
function watchProgress(connection) {
  const { hasPendingRequests, native } = connection;
  const before = native.health();
  return () => {
    const { receivedBytes, refused, oldest } = native.health();
    const isOnlyRefused = oldest === 0 && refused > before.refused;
    const isAwaited = hasPendingRequests || connection.hasPendingRequests;
    return isAwaited && receivedBytes > before.receivedBytes && !isOnlyRefused;
  };
}

module.exports = { quitGracefully };
