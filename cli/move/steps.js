'use strict';

// Each step checks before it changes anything, and may be repeated. Its result says what comes next.

const { toText } = require('../shared/address');
const { roleOf } = require('../shared/instance');
const { until } = require('../shared/until');
const { say } = require('../terminal/say');
const { NAME, refuseIf } = require('./deployment');
const {
  KEY,
  TLS_ABOVE,
  USERS,
  connectionsOf,
  hasOldLogin,
  isPlainApp,
  whoIs
} = require('../shared/migration');

/** @typedef {import('./deployment').Instance} Instance */
/** @typedef {(deployment: import('./deployment').Deployment) => Promise<string>} Step */

const LINK_LIMIT_MS = 10_000;

/** One at a time, as Redis 6.2 demands. @param {Instance} node @param {Record<string, string | number>} settings */
async function configure({ client }, settings) {
  for (const [name, value] of Object.entries(settings)) await client.call('config', 'set', name, value);
}

/** The old Redis may have no file, as in a container, or a second one for its users. @param {Instance} old */
async function saveOld({ client, address }) {
  try {
    const [, file] = await client.call('config', 'get', 'aclfile');
    if (file) await client.call('acl', 'save');
    await client.call('config', 'rewrite');
  } catch (error) {
    const { message } = /** @type {Error} */ (error);
    say(`${address} cannot save this step (${message}). If it restarts, repeat the steps of move so far.`);
  }
}

/** @param {Instance[]} nodes @returns {Promise<Instance>} the master; refuses unless all others have their link */
async function masterOf(nodes) {
  const roles = await Promise.all(nodes.map(roleOf));
  const master = nodes[roles.findIndex(({ role }) => role === 'master')];
  if (!master) refuseIf('None of these is the master. Run redis-native failover first.', addressesOf(nodes));
  const unlinked = nodes.filter((node, i) => node !== master && !roles[i].linked);
  refuseIf(`These have not copied the data of ${master.address} yet:`, addressesOf(unlinked));
  return master;
}

/** @param {Instance[]} instances */
const addressesOf = (instances) => instances.map(({ address }) => address);

/** @type {Step} */
async function addUsers(deployment) {
  const old = await deployment.oldAsBefore();
  for (const user of USERS)
    await old.client.call('acl', 'setuser', user, ...deployment.setting(`user ${user}`));
  // For when it becomes a replica.
  await configure(old, {
    masteruser: deployment.setting('masteruser')[0],
    masterauth: deployment.setting('masterauth')[0],
    'replica-announce-ip': old.host,
    'replica-announce-port': old.port
  });
  await saveOld(old);
  if ((await roleOf(old)).role === 'master') await old.client.set(KEY, old.address);
  return `${old.address} has the new users beside its own. Next: ./servers.sh install`;
}

/** @type {Step} */
async function removeUsers(deployment) {
  const old = await deployment.oldAsBefore();
  const moved = (await connectionsOf(old.client)).filter(({ user }) => USERS.includes(user));
  refuseIf(
    'These use the new users. Give apps their old variables, then run ./servers.sh stop.',
    whoIs(moved)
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
  return `${old.address} is on its own, as before.`;
}

/** @param {Instance[]} nodes @param {number} priority */
async function setPriority(nodes, priority) {
  for (const node of nodes) {
    await configure(node, { 'replica-priority': priority });
    await node.client.call('config', 'rewrite');
  }
}

/** @type {Step} */
async function lock(deployment) {
  const [old, ...nodes] = await deployment.join([deployment.old, ...deployment.servers]);
  const sentinels = await deployment.join(deployment.sentinelAddresses);
  await masterOf([old, ...nodes]);
  const left = (await connectionsOf(old.client)).filter(hasOldLogin);
  refuseIf(`These still use ${old.address} with the old variables. Give them app.env.`, whoIs(left));
  for (const user of deployment.old.users) {
    await old.client.call('acl', 'setuser', user, 'off');
    // Whoever has come since the check would stay logged in.
    await old.client.call('client', 'kill', 'user', user);
  }
  await saveOld(old);
  await setPriority(nodes, 100);
  for (const sentinel of sentinels) await deployment.knownTo(sentinel, true);
  return `${old.address} refuses the old variables, and is replaced if it fails. Next: redis-native failover`;
}

/** @type {Step} */
async function unlock(deployment) {
  const [old, ...nodes] = await deployment.join([deployment.old, ...deployment.servers]);
  const sentinels = await deployment.join(deployment.sentinelAddresses);
  if ((await masterOf([old, ...nodes])) !== old) {
    refuseIf('Make the old Redis the master first:', [`redis-native failover --to ${old.address}`]);
  }
  await setPriority(nodes, 0);
  for (const sentinel of sentinels) await deployment.knownTo(sentinel, false);
  for (const user of deployment.old.users) await old.client.call('acl', 'setuser', user, 'on');
  await saveOld(old);
  await old.client.set(KEY, old.address);
  return `${old.address} accepts the old variables again, and stays the master even if it fails.`;
}

/** @type {Step} */
async function forget(deployment) {
  const old = toText(deployment.old);
  const master = await masterOf(await deployment.join(deployment.servers));
  if ((await deployment.dial(deployment.old)).client) refuseIf('Stop the old Redis first:', [old]);
  // One after the other, so that a majority can lead a failover at every moment.
  for (const sentinel of await deployment.join(deployment.sentinelAddresses)) {
    await sentinel.client.call('sentinel', 'reset', NAME);
    await deployment.knownTo(sentinel, true);
    say(`${sentinel.address} has forgotten ${old}.`);
  }
  await master.client.del(KEY);
  return 'The move is complete. TLS and a newer version can follow on any day.';
}

/** @param {boolean} on @returns {Step} */
const switchTls = (on) => async (deployment) => {
  const nodes = await deployment.join(deployment.servers);
  const roles = await Promise.all(nodes.map(roleOf));
  // Replicas without a link must not prevent the way back.
  const master = await masterOf(on ? nodes : nodes.filter((_, i) => roles[i].role === 'master'));
  const connections = await connectionsOf(master.client);
  if (on) {
    if (await master.client.exists(KEY))
      refuseIf('The old Redis has no TLS. First:', ['redis-native move forget']);
    refuseIf(
      'These still use plain text. Give them tls.env.',
      whoIs(connections.filter(isPlainApp(master.port)))
    );
  }
  const sentinels = connections.filter(({ user }) => user === 'sentinel');
  refuseIf('These Sentinels would undo the change. Run ./servers.sh stop-sentinel.', whoIs(sentinels));
  const above = on ? TLS_ABOVE : 0;
  const replicas = nodes.filter((node) => node !== master);
  for (const node of [master, ...replicas]) {
    await configure(node, {
      port: on ? 0 : node.port,
      'tls-replication': on ? 'yes' : 'no',
      'replica-announce-port': node.port + above
    });
    if (node !== master) await node.client.call('replicaof', master.host, master.port + above);
    await node.client.call('config', 'rewrite');
  }
  for (const replica of replicas) {
    if (await until(async () => (await roleOf(replica)).linked, LINK_LIMIT_MS)) continue;
    throw new Error(
      `${replica.host} has no link to ${master.host} yet. Is port ${master.port + above} open for it? Next, in any case: ./servers.sh start-sentinel`
    );
  }
  return `The nodes ${on ? 'speak only TLS' : 'speak plain text again'}. Next: ./servers.sh start-sentinel`;
};

/** @type {Record<string, [forward: Step, back?: Step]>} */
const STEPS = {
  users: [addUsers, removeUsers],
  lock: [lock, unlock],
  forget: [forget],
  tls: [switchTls(true), switchTls(false)]
};

module.exports = { STEPS };
