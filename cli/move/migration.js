'use strict';

// The steps from a standalone Redis to the new servers. Each step checks before it changes anything, and can
// be repeated. Its result is the message for the operator.

const { toText } = require('../shared/address');
const { Refusal } = require('../deployment/servers');
const { MASTER_NAME } = require('../deployment/folder');
const { isErrorReply, replicationOf } = require('../connection/instance');
const {
  KEY,
  USERS,
  acceptedConnectionsOf,
  connectionsOf,
  hasOldLogin,
  isPlainApp,
  whoIs
} = require('../facts/migration-progress');
const { oldRedisAdvice } = require('../checks/missing-master');
const { SWAP_FIRST } = require('../checks/swap-first');
const { until } = require('../shared/until');
const { say } = require('../terminal/say');
const { afterServerChange } = require('./partly-applied');
const {
  checkNoFailover,
  configure,
  isMaster,
  masterOf,
  otherReplicasAt,
  refuseIf,
  syncedMasterOf,
  waitForDiscovery,
  waitForReplicas,
  waitUntilLostReplicasAreDropped
} = require('./servers');

/** @typedef {import('../deployment/servers').Deployment} Deployment */
/** @typedef {import('../deployment/servers').Instance} Instance */
/** @typedef {(deployment: Deployment) => Promise<string>} Step */

/** After a failover, a client may still be asking the old master about its last commands. */
const LEAVE_TIMEOUT_MS = 1000;

/** @param {Deployment} deployment */
function oldRedisOf({ folder }) {
  if (!folder.old)
    throw new Refusal('This step belongs to a migration, and this folder was written without setup --from.');
  return folder.old;
}

/** @param {Deployment} deployment */
async function recordState(deployment) {
  const problem = await afterServerChange(() => deployment.updateFolder());
  if (problem) throw new Error(`this folder was not updated: ${problem}`);
}

/**
 * Saves the configuration of the old Redis. It may have no file, as in a container, or an ACL file too.
 * @param {Instance} old
 */
async function saveOld({ client, address }) {
  try {
    /** @type {string[]} */
    const [, file] = await client.call('config', 'get', 'aclfile');
    if (file) await client.call('acl', 'save');
    await client.call('config', 'rewrite');
  } catch (error) {
    if (!isErrorReply(error)) throw error;
    const { message } = /** @type {Error} */ (error);
    say(`${address} cannot save this step (${message}). If it restarts, repeat the steps of move so far.`);
  }
}

/** @type {Step} */
async function addUsers(deployment) {
  const { folder } = deployment;
  const address = oldRedisOf(deployment);
  // When this step is repeated after `move lock`, the old credentials no longer work.
  const { instance } = await deployment.tryConnect(address);
  const old = instance ?? (await deployment.connectWithOldCredentials(address));

  for (const user of USERS) {
    await old.client.call('acl', 'setuser', user, ...folder.setting('redis', `user ${user}`).split(/\s+/));
  }

  // The failover will make the old Redis a replica, which must log in to the new master and announce its address.
  await configure(old, {
    masteruser: folder.setting('redis', 'masteruser'),
    masterauth: folder.setting('redis', 'masterauth'),
    'replica-announce-ip': old.host,
    'replica-announce-port': old.port
  });
  await saveOld(old);

  // The key tells doctor and the later steps that a migration is in progress.
  if (await isMaster(old)) await old.client.set(KEY, old.address);
  return `${old.address} has the new users in addition to its own. Next: ./servers.sh install`;
}

/** @type {Step} */
async function removeUsers(deployment) {
  const old = await deployment.connectWithOldCredentials(oldRedisOf(deployment));
  const migrated = (await connectionsOf(old.client)).filter(({ user }) => USERS.includes(user));
  refuseIf(
    'These use the new users. Give all clients their old variables, then run ./servers.sh stop.',
    whoIs(migrated)
  );

  await old.client.del(KEY);
  await old.client.call('acl', 'deluser', ...USERS);
  await configure(old, {
    masteruser: '',
    masterauth: '',
    'replica-announce-ip': '',
    'replica-announce-port': 0
  });

  await saveOld(old);
  return `${old.address} is a standalone Redis again.`;
}

/**
 * @param {Instance[]} nodes
 * @param {number} priority
 */
async function setPriority(nodes, priority) {
  for (const node of nodes) {
    await configure(node, { 'replica-priority': priority });
    await node.client.call('config', 'rewrite');
  }
}

/**
 * @param {Instance} node
 * @returns {Promise<[name: string, priority: string]>}
 */
const askPriority = ({ client }) => client.call('config', 'get', 'replica-priority');

/**
 * Gives each node with the priority 0 the priority in its file, which is 0 only if the operator has chosen that.
 * @param {Instance[]} nodes
 * @param {number[]} priorities in their files
 * @returns {Promise<Instance[]>} the nodes that keep the priority 0
 */
async function raisePriorities(nodes, priorities) {
  const neverPromoted = [];
  for (const [i, node] of nodes.entries()) {
    const [, current] = await askPriority(node);
    // An interrupted run may have set the priority without saving it.
    await setPriority([node], Number(current) || priorities[i]);
    if (current !== '0') continue;

    if (priorities[i] === 0) neverPromoted.push(node);
    else say(`${node.address} now has replica-priority ${priorities[i]} instead of 0.`);
  }
  for (const { address } of neverPromoted) sayNeverPromoted(address);
  return neverPromoted;
}

/** @param {string} address */
const sayNeverPromoted = (address) =>
  say(`${address} has replica-priority 0, so the Sentinels never promote it.`);

/**
 * @param {Instance} old
 * @param {string[]} users the old ones
 * @param {Instance[]} nodes
 * @returns {Promise<boolean>} whether no run of `lock` has enabled failovers yet, so that no priority 0 is deliberate
 */
async function precedesLock(old, users, nodes) {
  /** @type {string[]} */
  const rules = await old.client.call('acl', 'list');
  if (users.some((user) => rules.some((rule) => rule.startsWith(`user ${user} on `)))) return true;

  const replies = await Promise.all(nodes.map(askPriority));
  return replies.every(([, priority]) => priority === '0');
}

/** @type {Step} */
async function lock(deployment) {
  const { folder } = deployment;
  const oldRedis = oldRedisOf(deployment);
  const [old, ...nodes] = await deployment.connect([oldRedis, ...folder.servers]);
  const sentinels = await deployment.connect(folder.sentinels);

  await syncedMasterOf([old, ...nodes]);
  refuseIf(
    `These still use ${old.address} with the old variables. ` +
      'Give apps app.env. ' +
      'Point clients without Sentinel support, such as drachtio and mediajam, to the proxy (./servers.sh proxy HOST).',
    whoIs((await acceptedConnectionsOf(old.client)).filter(hasOldLogin))
  );

  const isFirstRun = await precedesLock(old, oldRedis.users, nodes);
  for (const user of oldRedis.users) {
    await old.client.call('acl', 'setuser', user, 'off');
    // A client that has connected since the check would stay logged in.
    await old.client.call('client', 'kill', 'user', user);
  }
  await saveOld(old);

  // Enable failovers. Until now, the priority 0 has kept the Sentinels from promoting a new server.
  if (isFirstRun || folder.priorities().every((priority) => priority === 0))
    await afterServerChange(() => folder.enableFailovers());
  const neverPromoted = await raisePriorities(nodes, folder.priorities());
  await recordState(deployment);
  for (const sentinel of sentinels) await waitForDiscovery(sentinel, folder, neverPromoted);
  return (
    `${old.address} rejects the old credentials, and failovers are enabled. ` +
    `${SWAP_FIRST} Next: redis-native failover`
  );
}

/** @type {Step} */
async function unlock(deployment) {
  const { folder } = deployment;
  const oldRedis = oldRedisOf(deployment);
  const [old, ...nodes] = await deployment.connect([oldRedis, ...folder.servers]);
  const sentinels = await deployment.connect(folder.sentinels);
  if ((await syncedMasterOf([old, ...nodes])) !== old) {
    throw new Refusal('Make the old Redis the master first:', [`redis-native failover --to ${old.address}`]);
  }

  // Disable failovers first, because clients with the old variables would not follow one.
  await setPriority(nodes, 0);
  await recordState(deployment);
  for (const sentinel of sentinels) await waitForDiscovery(sentinel, folder, nodes);

  for (const sentinel of sentinels) await checkNoFailover(sentinel, old, folder);
  for (const user of oldRedis.users) await old.client.call('acl', 'setuser', user, 'on');
  await saveOld(old);
  await old.client.set(KEY, old.address);
  return `${old.address} accepts the old credentials again, and failovers are disabled.`;
}

/**
 * Refuses unless one of the folder's servers is the master, and the others have its data.
 * @param {Deployment} deployment
 * @returns {Promise<Instance>} that master
 */
async function newMasterOf(deployment) {
  const { old, servers } = deployment.folder;
  const nodes = await deployment.connect(servers);
  const infos = await Promise.all(nodes.map(replicationOf));
  const followed = infos.map(({ master_host: host, master_port: port }) => toText({ host, port }));
  if (old && followed.every((address) => address === toText(old))) {
    const { instance } = await deployment.tryConnect(old);
    throw new Refusal(
      instance
        ? `The old Redis ${toText(old)} is still the master. Run redis-native move lock and redis-native failover first.`
        : `The old Redis ${toText(old)} is still the master, but does not reply. ${oldRedisAdvice(nodes[0].address).advice}`
    );
  }
  return syncedMasterOf(nodes);
}

/**
 * Checks that the old Redis is a replica without clients, or has stopped.
 * @type {Step}
 */
async function checkOldIsUnused(deployment) {
  const address = oldRedisOf(deployment);
  const master = await newMasterOf(deployment);

  const { instance: old, problem, rejectsLogin } = await deployment.tryConnect(address);
  if (rejectsLogin)
    throw new Refusal('The old Redis cannot be checked. Run redis-native move users.', [problem]);
  if (!old) return `${toText(address)} does not reply, and ${master.address} is the master.`;

  const clients = async () =>
    (await acceptedConnectionsOf(old.client)).filter(
      ({ user, cmd }) => user !== 'sentinel' && user !== 'operator' && cmd !== 'NULL'
    );
  await until(async () => (await clients()).length === 0, LEAVE_TIMEOUT_MS);
  if (await isMaster(old)) {
    throw new Refusal(`The old Redis ${old.address} is not a replica. redis-native doctor shows why.`);
  }
  refuseIf(
    `These still use ${old.address}. Give apps app.env, and point other clients to the proxy.`,
    whoIs(await clients())
  );
  return `${old.address} is a replica without clients, so it may be stopped.`;
}

/**
 * Refuses unless a replica can be promoted, and names the nodes that cannot.
 * @param {Instance[]} nodes
 * @param {Instance} master
 */
async function checkPriorities(nodes, master) {
  const replies = await Promise.all(nodes.map(askPriority));
  const addresses = nodes.map(({ address }) => address);
  const neverPromoted = addresses.filter((_, i) => replies[i][1] === '0');

  const replicas = addresses.filter((address) => address !== master.address);
  if (replicas.every((address) => neverPromoted.includes(address))) {
    throw new Refusal(
      'No failover is possible, because every replica has replica-priority 0. ' +
        'Run CONFIG SET replica-priority 100 and CONFIG REWRITE on at least one of these:',
      replicas
    );
  }
  for (const address of neverPromoted) sayNeverPromoted(address);
}

/**
 * Makes the Sentinels forget the servers that have left: the old Redis, or a server that was replaced.
 * @type {Step}
 */
async function forget(deployment) {
  const { folder } = deployment;
  const master = await newMasterOf(deployment);
  if (folder.old && (await deployment.tryConnect(folder.old)).instance) {
    throw new Refusal('Stop the old Redis first:', [toText(folder.old)]);
  }
  await waitUntilLostReplicasAreDropped(master);
  await checkPriorities(await deployment.connect(folder.servers), master);

  // The Sentinels are reset one at a time, so that a majority can always lead a failover.
  for (const sentinel of await deployment.connect(folder.sentinels)) {
    // A reset cancels a failover, and the Sentinel can discover the other servers only through the master.
    await checkNoFailover(sentinel, master, folder);
    await sentinel.client.call('sentinel', 'reset', MASTER_NAME);
    await waitForDiscovery(sentinel, folder);

    const others = await otherReplicasAt(sentinel, folder);
    if (folder.old && others.includes(toText(folder.old)))
      throw new Error(`the old Redis ${toText(folder.old)} is still connected to the master`);
    const rest = others.length > 0 ? `, and ${others.join(' and ')}, which the master still lists` : '';
    say(`The Sentinel on ${sentinel.host} now knows only the current servers${rest}.`);
  }

  const wasMigrating = (await master.client.del(KEY)) === 1;
  await recordState(deployment);
  return wasMigrating
    ? 'The migration is complete. TLS and an upgrade can follow at any time.'
    : 'The Sentinels have forgotten all removed servers.';
}

/**
 * @param {Deployment} deployment
 * @param {boolean} isTlsOnly
 * @returns {Promise<string>}
 */
async function setTlsOnly(deployment, isTlsOnly) {
  const { folder } = deployment;
  oldRedisOf(deployment);
  const nodes = await deployment.connect(folder.servers);
  let master = await masterOf(nodes);

  if (isTlsOnly) {
    if (await master.client.exists(KEY)) {
      throw new Refusal('The old Redis has no TLS. First run:', ['redis-native move forget']);
    }
    // If an interrupted attempt has closed the plain-text port, the replicas may be unable to connect until this
    // step is complete. So they are checked only while that port is open.
    /** @type {string[]} */
    const [, plainPort] = await master.client.call('config', 'get', 'port');
    if (plainPort !== '0') master = await syncedMasterOf(nodes);
  }

  const connections = await acceptedConnectionsOf(master.client);
  const plainApps = isTlsOnly ? connections.filter(isPlainApp(master.port)) : [];
  refuseIf('These still use plain text. Give them tls.env.', whoIs(plainApps));
  const sentinels = connections.filter(({ user }) => user === 'sentinel');
  refuseIf('These Sentinels would undo the change. Run ./servers.sh stop-sentinel.', whoIs(sentinels));

  const offset = isTlsOnly ? folder.tlsOffset : 0;
  const replicas = nodes.filter((node) => node !== master);
  for (const node of [master, ...replicas]) {
    await configure(node, {
      port: isTlsOnly ? 0 : node.port,
      'tls-replication': isTlsOnly ? 'yes' : 'no',
      'replica-announce-port': node.port + offset
    });
    if (node !== master) await node.client.call('replicaof', master.host, master.port + offset);
    await node.client.call('config', 'rewrite');
  }
  await recordState(deployment);

  const unlinked = await waitForReplicas(replicas);
  if (unlinked.length > 0) {
    throw new Error(
      `${unlinked.join(' and ')} cannot connect to ${master.host}; ` +
        `check that port ${master.port + offset} is open, and run ./servers.sh start-sentinel in any case`
    );
  }

  const result = isTlsOnly ? 'accept only TLS' : 'accept plain text again';
  return `The nodes ${result}, and app.env has the matching variables. Next: ./servers.sh start-sentinel`;
}

module.exports = { addUsers, checkOldIsUnused, forget, lock, removeUsers, setTlsOnly, unlock };
