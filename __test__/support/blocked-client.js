'use strict';

const { pollUntil } = require('./poll-until');

/**
 * Waits until the server has a connection that is blocked in this command.
 * @param {{cli: (...args: string[]) => Promise<string>}} server
 * @param {string} command in lower case
 * @returns {Promise<string>} the ID of that connection
 */
async function untilBlockedIn(server, command) {
  const line = new RegExp(`^id=(\\d+) .* flags=\\w*b.*cmd=${command}`, 'm');
  let id;
  await pollUntil(async () => {
    id = line.exec(await server.cli('CLIENT', 'LIST'))?.[1];
    return id;
  });
  return id;
}

module.exports = { untilBlockedIn };
