'use strict';

// Checks and changes that several steps have in common.

const { toText } = require('../shared/address');
const { Refusal } = require('../deployment/servers');
const { MASTER_NAME } = require('../deployment/folder');
const { roleOf } = require('../connection/instance');
const {
  addressOf,
  flagsOf,
  instancesIn,
  parseFields,
  parseInfo,
  replicasListedIn,
  roleIn,
  toObject
} = require('../connection/replies');
const { until } = require('../shared/until');
const { say } = require('../terminal/say');

/** @import { Client } from '../connection/types' */
/** @typedef {import('../deployment/servers').Instance} Instance */

/** A Sentinel asks the master for its replicas every ten seconds, and then asks those for their state. */
const DISCOVERY_TIMEOUT_MS = 30_000;
/** A server that was installed a moment ago still has to copy the data. */
const SYNC_TIMEOUT_MS = 20_000;
/** A master drops a silent replica after repl-timeout, which is 60 s by default. */
const DROP_TIMEOUT_MS = 70_000;
/** A running replica acknowledges its offset every second. */
const MAX_LIVE_LAG_SECONDS = 2;
const POLL_INTERVAL_MS = 100;

/**
 * @param {string} reason
 * @param {string[]} cases the step continues if there are none
 */
function refuseIf(reason, cases) {
  if (cases.length > 0) throw new Refusal(reason, cases);
}

/**
 * Sets one parameter at a time, because Redis 6.2 accepts no more.
 * @param {Instance} node
 * @param {Record<string, string | number>} settings
 */
async function configure({ client }, settings) {
  for (const [name, value] of Object.entries(settings)) await client.call('config', 'set', name, value);
}

/**
 * @param {Client} client
 * @param {string} user
 * @returns {Promise<string[]>}
 */
async function passwordHashesOf(client, user) {
  /** @type {any[] | null} */
  const fields = await client.call('acl', 'getuser', user);
  return fields ? fields[fields.indexOf('passwords') + 1] : [];
}

/**
 * @param {Instance} node
 * @returns {Promise<boolean>} rejects if the node does not reply
 */
const isMaster = async ({ client }) => roleIn(await client.call('role')) === 'master';

/**
 * @param {import('../shared/types').Address} node
 * @param {{tlsOffset: number}} folder
 * @returns {string[]} the addresses by which a Sentinel may know it
 */
const addressesOf = ({ host, port }, { tlsOffset }) => [
  toText({ host, port }),
  toText({ host, port: port + tlsOffset })
];

/**
 * A failover may begin while a step waits. The old master keeps its role for some seconds, so a Sentinel is asked too.
 * @param {Instance} sentinel
 * @param {Instance} master
 * @param {import('../deployment/folder').DeploymentFolder} folder
 */
async function checkNoFailover({ address, client }, master, folder) {
  const listed = toObject(await client.call('sentinel', 'master', MASTER_NAME));
  if (
    flagsOf(listed).includes('failover_in_progress') ||
    !addressesOf(master, folder).includes(addressOf(listed))
  )
    throw new Error(`the Sentinel ${address} does not confirm that ${master.address} stays the master`);
  if (!(await isMaster(master))) throw new Error(`${master.address} is no longer the master`);
}

/**
 * @param {Instance[]} nodes
 * @returns {Promise<Instance>}
 */
async function masterOf(nodes) {
  const master = nodes[(await Promise.all(nodes.map(isMaster))).indexOf(true)];
  if (master) return master;
  const addresses = nodes.map(({ address }) => address);
  throw new Refusal('None of these is the master. Run redis-native failover first.', addresses);
}

/**
 * Waits for the replicas to connect to their master.
 * @param {Instance[]} nodes
 * @returns {Promise<string[]>} the replicas that are still not connected
 */
async function waitForReplicas(nodes) {
  const unlinked = async () => {
    const roles = await Promise.all(nodes.map(roleOf));
    return nodes
      .filter((_, i) => roles[i].role !== 'master' && !roles[i].linked)
      .map(({ address }) => address);
  };
  await until(async () => (await unlinked()).length === 0, SYNC_TIMEOUT_MS, POLL_INTERVAL_MS);
  return unlinked();
}

/**
 * @param {Instance[]} nodes
 * @returns {Promise<Instance>} the master; refuses unless all replicas have its data
 */
async function syncedMasterOf(nodes) {
  const master = await masterOf(nodes);
  refuseIf(`These have not copied the data of ${master.address} yet:`, await waitForReplicas(nodes));

  const areMasters = await Promise.all(nodes.map(isMaster));
  const changed = nodes.filter((node, i) => areMasters[i] !== (node === master));
  if (changed.length > 0)
    throw new Refusal(
      `${master.address} is no longer the only master. Repeat this step when the failover has ended.`
    );
  return master;
}

/**
 * Sentinels discover replicas from the master's list. A host that has lost power stays on that list for a while.
 * @param {Instance} master
 */
async function waitUntilLostReplicasAreDropped(master) {
  const silentReplicas = async () =>
    Object.entries(parseInfo(await master.client.call('info', 'replication')))
      .filter(([field]) => /^slave\d+$/.test(field))
      .map(([, text]) => parseFields(text, ','))
      .filter(({ state, lag }) => state === 'online' && Number(lag) > MAX_LIVE_LAG_SECONDS)
      .map(addressOf);

  const silent = await silentReplicas();
  if (silent.length === 0) return;
  say(`Waiting up to a minute for the master to drop ${silent.join(' and ')}.`);
  await until(async () => (await silentReplicas()).length === 0, DROP_TIMEOUT_MS, POLL_INTERVAL_MS);
  refuseIf('The master still lists these replicas, which do not reply:', await silentReplicas());
}

/**
 * Waits until a Sentinel has discovered all other Sentinels and all nodes.
 * @param {Instance} sentinel
 * @param {import('../deployment/folder').DeploymentFolder} folder
 * @param {Instance[]} [neverPromoted] if given, it must see the priority 0 for these replicas, and for no other
 */
async function waitForDiscovery({ address, client }, { servers, tlsOffset }, neverPromoted) {
  const withZero = neverPromoted?.flatMap((node) => addressesOf(node, { tlsOffset }));
  const hasDiscoveredAll = async () => {
    const master = toObject(await client.call('sentinel', 'master', MASTER_NAME));
    const replicas = instancesIn(await client.call('sentinel', 'replicas', MASTER_NAME))
      .filter((replica) => replica['master-link-status'] === 'ok')
      .filter(
        (replica) =>
          !withZero || (replica['slave-priority'] === '0') === withZero.includes(addressOf(replica))
      );
    const known = [master, ...replicas].map(addressOf);
    const isKnown = (/** @type {{host: string, port: number}} */ { host, port }) =>
      known.includes(toText({ host, port })) || known.includes(toText({ host, port: port + tlsOffset }));
    return Number(master['num-other-sentinels']) >= servers.length - 1 && servers.every(isKnown);
  };

  if (await until(hasDiscoveredAll, DISCOVERY_TIMEOUT_MS, POLL_INTERVAL_MS)) return;
  throw new Error(`the Sentinel ${address} does not see all servers; redis-native doctor shows why`);
}

/**
 * @param {Instance} sentinel
 * @param {import('../deployment/folder').DeploymentFolder} folder
 * @returns {Promise<string[]>} the replicas that it knows, and that are not servers of the folder
 */
async function otherReplicasAt({ client }, folder) {
  const own = folder.servers.flatMap((server) => addressesOf(server, folder));
  const known = replicasListedIn(await client.call('sentinel', 'replicas', MASTER_NAME)).map(addressOf);
  return known.filter((address) => !own.includes(address));
}

module.exports = {
  checkNoFailover,
  configure,
  isMaster,
  masterOf,
  otherReplicasAt,
  passwordHashesOf,
  refuseIf,
  syncedMasterOf,
  waitForDiscovery,
  waitForReplicas,
  waitUntilLostReplicasAreDropped
};
