'use strict';

const { fromText } = require('../address');

/**
 * Makes a node the replica of another one, and closes its client connections in the same transaction.
 * Otherwise, a blocked BLPOP would get an error, and writes that a pause holds would get READONLY. The
 * clients then ask the Sentinels for the new master.
 * @param {import('./member').Member} node
 * @param {import('./member').Member} master
 * @returns {Promise<boolean>} true; rejects if it did not happen
 */
async function follow({ client }, { address }) {
  const { host, port } = fromText(address);
  await client
    .multi([
      ['client', 'kill', 'type', 'normal', 'skipme', 'yes'],
      ['client', 'kill', 'type', 'pubsub'],
      ['replicaof', host, String(port)],
      // As Sentinels do: otherwise it would be a master again after a restart. Fails without a
      // configuration file.
      ['config', 'rewrite']
    ])
    .exec();
  return true;
}

module.exports = { follow };
