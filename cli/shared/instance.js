'use strict';

const { fromText } = require('./address');
const { addressOf, flagsOf, instancesIn, parseInfo, roleIn } = require('./replies');
const { dial } = require('./dial');

/** Short, because writes wait meanwhile; the question is repeated. */
const ANSWER_MS = 500;

/**
 * A server that takes part in the failover, connected before it begins.
 * @typedef {{address: string, client: any, connectMs?: number}} Instance `connectMs`: a measure of its distance
 */

/** @typedef {{role?: 'master' | 'slave', offset: number, linked: boolean}} Role `role` undefined without an answer */

/** @param {Instance} instance @param {...string} command @returns {Promise<any>} undefined without an answer */
const ask = ({ client, connectMs = 0 }, ...command) =>
  client
    .withOptions({ deadline: ANSWER_MS + Math.round(connectMs), retry: 'never' })
    .call(...command)
    .catch(() => undefined);

/** @param {Instance} node @returns {Promise<Role>} */
async function roleOf(node) {
  const reply = await ask(node, 'role');
  const role = roleIn(reply);
  if (role === 'master') return { role, offset: Number(reply[1]), linked: false };
  if (role === 'slave') return { role, offset: Number(reply[4]), linked: reply[3] === 'connected' };
  return { offset: Number.NaN, linked: false };
}

/** @param {Instance} node */
const replicationOf = async (node) => parseInfo(await ask(node, 'info', 'replication'));

/**
 * The replicas that a Sentinel knows, the preferred one first, and none with priority 0.
 * @param {Instance} sentinel
 * @param {string} name of the master
 */
async function replicasAt(sentinel, name) {
  return instancesIn(await ask(sentinel, 'sentinel', 'replicas', name))
    .map((replica) => ({
      address: addressOf(replica),
      flags: flagsOf(replica),
      priority: Number(replica['slave-priority']),
      // How long ago the Sentinel has read its INFO, ms.
      age: Number(replica['info-refresh'])
    }))
    .filter(({ priority }) => priority > 0)
    .sort((a, b) => a.priority - b.priority);
}

/**
 * Makes a node the replica of another one, and closes its client connections in the same transaction.
 * Otherwise, a blocked BLPOP would get an error, and writes that a pause holds would get READONLY. The
 * clients then ask the Sentinels for the new master.
 * @param {Instance} node
 * @param {Instance} master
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

/**
 * @param {string} address
 * @param {object} access
 * @returns {Promise<Instance>}
 */
async function connect(address, access) {
  const { client, reach } = await dial({ ...fromText(address), ...access });
  if (!client) throw new Error(`${address} cannot be used: ${reach.message}`);
  return { address, client, connectMs: reach.ms };
}

module.exports = { ask, connect, follow, replicasAt, replicationOf, roleOf };
