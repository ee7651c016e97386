'use strict';

// If the client finds a conflict itself, it does not send the transaction's commands. The caller still needs their replies.

const { BYTES } = require('../../commands/delivery');

/**
 * @param {import('../../connection/encode').Argument[][]} commands from MULTI to EXEC
 * @param {number} flags
 * @returns {unknown[]} the replies that the server gives to a transaction whose watched key has changed
 */
function conflictReplies(commands, flags) {
  const statuses = ['OK', ...commands.slice(2).map(() => 'QUEUED')];
  return [...statuses.map((status) => (flags & BYTES ? Buffer.from(status) : status)), null];
}

module.exports = { conflictReplies };
