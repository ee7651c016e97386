'use strict';

// Changes the passwords that `setup` generated, in two steps. In between, their users have both the old and the new one.

const { randomBytes } = require('node:crypto');
const fs = require('node:fs');
const { Refusal } = require('../deployment/servers');
const { INSTALL_PENDING_FILE, MASTER_NAME, ROTATION_FILE } = require('../deployment/folder');
const { KEY, USERS, connectionsOf, whoIs } = require('../facts/migration-progress');
const { externalPasswords, planPasswordFiles, replaceInFolder } = require('../deployment/password-files');
const { hashRuleOf } = require('../deployment/redis-conf');
const { CommandLineError } = require('../terminal/command-line-error');
const { say } = require('../terminal/say');
const { appUsersIn, refuseOldLogins } = require('./old-logins');
const { afterServerChange } = require('./partly-applied');
const { configure, masterOf, passwordHashesOf, refuseIf } = require('./servers');

/** @typedef {import('../deployment/servers').Deployment} Deployment */
/** @typedef {import('../deployment/servers').Instance} Instance */
/** @typedef {import('../deployment/folder').DeploymentFolder} DeploymentFolder */
/** @typedef {import('../deployment/folder').Rotation} Rotation */
/** @typedef {{nodes: Instance[], sentinels: Instance[]}} Servers */

/** The users that `setup` creates. */
const OWN_USERS = { redis: USERS, sentinel: ['app', 'peer', 'operator'] };
/** The name of this command's connection to the master. */
const CONNECTION_NAME = 'redis-native-move-passwords';

/**
 * Leaves out the users that an operator has added with their own password, because nothing gives their clients a new one.
 * @param {DeploymentFolder} folder
 * @param {'redis' | 'sentinel'} kind
 * @returns {Record<string, string>} the passwords that `setup` generated, by every user that has one of them
 */
function generatedPasswords(folder, kind) {
  const generated = /** @type {const} */ (['redis', 'sentinel']).flatMap((each) =>
    OWN_USERS[each].map((user) => folder.passwords(each)[user])
  );
  const all = Object.entries(folder.passwords(kind));
  return Object.fromEntries(all.filter(([, password]) => generated.includes(password)));
}

/**
 * @param {DeploymentFolder} folder
 * @returns {Rotation}
 */
function startRotation(folder) {
  const current = [generatedPasswords(folder, 'redis'), generatedPasswords(folder, 'sentinel')].flatMap(
    Object.values
  );
  const replacements = Object.fromEntries(current.map((old) => [old, randomBytes(24).toString('hex')]));
  const rotation = { startedAt: Date.now(), replacements };
  // A file whose password cannot be replaced must stop the rotation before it begins.
  planPasswordFiles(folder, rotation);
  folder.addRevision('new passwords');

  // If another run has created the file meanwhile, this fails, so that the two never apply different passwords.
  const file = fs.openSync(ROTATION_FILE, 'wx', 0o600);
  try {
    fs.writeFileSync(file, JSON.stringify(rotation));
  } catch (error) {
    fs.rmSync(ROTATION_FILE);
    throw error;
  } finally {
    fs.closeSync(file);
  }
  return rotation;
}

/**
 * @param {Instance[]} instances
 * @param {Record<string, string>} passwords by user
 * @param {string[]} [rulesBefore] ACL rules to apply before each password is added
 */
async function setPasswords(instances, passwords, rulesBefore = []) {
  for (const { client } of instances) {
    for (const [user, password] of Object.entries(passwords)) {
      await client.call('acl', 'setuser', user, ...rulesBefore, `>${password}`);
    }
  }
}

/**
 * @param {Instance[]} nodes
 * @param {Instance[]} sentinels
 */
async function saveConfiguration(nodes, sentinels) {
  for (const { client } of nodes) await client.call('config', 'rewrite');
  for (const { client } of sentinels) await client.call('sentinel', 'flushconfig');
}

/**
 * One run could restore the passwords that another has removed. The name of a connection serves as the lock, because
 * it ends with its process, and also covers runs in other copies of the folder.
 * @param {Instance} master
 */
async function refuseConcurrentRun({ client }) {
  const [, id, connections] = await Promise.all([
    client.call('client', 'setname', CONNECTION_NAME),
    client.call('client', 'id'),
    connectionsOf(client)
  ]);
  refuseIf(
    'Another run of redis-native move passwords is connected to the master. Repeat this step when it has ended.',
    whoIs(connections.filter((other) => other.name === CONNECTION_NAME && other.id !== String(id)))
  );
}

/** @param {Deployment} deployment */
async function connectToAll(deployment) {
  const { folder } = deployment;
  const warnAndThrow = (/** @type {Error} */ error) => {
    if (folder.rotation()) {
      say(
        "If an earlier --finish was killed, a server may reject the apps' old password " +
          'until you repeat this step with all servers running.'
      );
    }
    throw error;
  };
  const nodes = await deployment.connect(folder.servers).catch(warnAndThrow);
  const sentinels = await deployment.connect(folder.sentinels).catch(warnAndThrow);
  const master = await masterOf(nodes);
  if (await master.client.exists(KEY))
    throw new Refusal('Complete the migration first:', ['redis-native move forget']);
  await refuseConcurrentRun(master);
  return { nodes, sentinels, master };
}

/**
 * Adds the new passwords, makes the servers use them with each other, and writes them into the folder.
 * @param {DeploymentFolder} folder
 * @param {Servers} servers
 * @param {Rotation} rotation
 */
async function applyNewPasswords(folder, { nodes, sentinels }, rotation) {
  const newPasswords = (/** @type {'redis' | 'sentinel'} */ kind) =>
    Object.fromEntries(
      Object.entries(generatedPasswords(folder, kind)).map(([user, old]) => [
        user,
        rotation.replacements[old] ?? old
      ])
    );
  const onNodes = newPasswords('redis');
  const onSentinels = newPasswords('sentinel');

  await setPasswords(nodes, onNodes);
  await setPasswords(sentinels, onSentinels);
  // No server may use a new password before all servers would accept it after a restart.
  await saveConfiguration(nodes, sentinels);

  // Now the servers can log in to each other with the new passwords.
  for (const node of nodes) await configure(node, { masterauth: onNodes.replication });
  for (const { client } of sentinels) {
    await client.call('sentinel', 'set', MASTER_NAME, 'auth-pass', onNodes.sentinel);
    await client.call('sentinel', 'config', 'set', 'sentinel-pass', onSentinels.peer);
  }
  await saveConfiguration(nodes, sentinels);

  await afterServerChange(() => replaceInFolder(folder, rotation));
}

/**
 * A copy of the folder from before `--finish`, such as the one on each server, still has the file of that rotation.
 * So only the servers show whether it is finished.
 * @param {Servers} servers
 * @param {Rotation} rotation
 * @returns {Promise<boolean>} whether any server accepts one of its old passwords
 */
async function isInProgress({ nodes, sentinels }, { replacements }) {
  const oldRules = Object.keys(replacements).map(hashRuleOf);
  const hashes = await Promise.all(
    [...nodes, ...sentinels].flatMap(({ client }) =>
      ['app', 'operator'].map((user) => passwordHashesOf(client, user))
    )
  );
  return hashes.flat().some((hash) => oldRules.includes(`#${hash}`));
}

/**
 * @param {Instance} server
 * @param {Record<string, string>} passwords by user
 */
async function hasPasswords({ client }, passwords) {
  for (const [user, password] of Object.entries(passwords)) {
    const hashes = await passwordHashesOf(client, user);
    if (!hashes.some((hash) => `#${hash}` === hashRuleOf(password))) return false;
  }
  return true;
}

/**
 * Gives the apps their old passwords back, which an interrupted `--finish` may have removed from a server.
 * @param {DeploymentFolder} folder
 * @param {Servers} servers
 * @param {Rotation} rotation
 * @returns {Promise<boolean>} whether one was missing
 */
async function restoreAppPasswords(folder, { nodes, sentinels }, { replacements }) {
  const oldPasswords = (/** @type {'redis' | 'sentinel'} */ kind) => {
    const passwords = generatedPasswords(folder, kind);
    const old = Object.keys(replacements).find((one) => replacements[one] === passwords.app);
    return old ? Object.fromEntries(appUsersIn(passwords).map((user) => [user, old])) : {};
  };

  let wasMissing = false;
  for (const server of [...nodes, ...sentinels]) {
    const passwords = oldPasswords(nodes.includes(server) ? 'redis' : 'sentinel');
    if (await hasPasswords(server, passwords)) continue;
    say(
      `Restoring the apps' old password on ${server.address}, because an interrupted --finish may have removed it.`
    );
    await setPasswords([server], passwords);
    wasMissing = true;
  }

  // A server may have saved its configuration while the password was missing.
  await saveConfiguration(nodes, sentinels);
  return wasMissing;
}

/**
 * @param {Deployment} deployment
 * @returns {Promise<string>}
 */
async function addPasswords(deployment) {
  const { folder } = deployment;
  const servers = await connectToAll(deployment);

  const earlier = folder.rotation();
  if (earlier && (await isInProgress(servers, earlier))) await restoreAppPasswords(folder, servers, earlier);
  else if (earlier) fs.rmSync(ROTATION_FILE);

  await applyNewPasswords(folder, servers, folder.rotation() ?? startRotation(folder));

  const external = externalPasswords();
  const state =
    external.length === 0
      ? 'and this folder has the new ones.'
      : `but these variables read their password from elsewhere: ${external.join(', ')}. ` +
        'Copy the new one there from the "user" line in redis.conf, or in sentinel.conf for a SERVER_PASSWORD.';
  return (
    `The servers accept the old and the new passwords, ${state} ` +
    'Next: ./servers.sh install, restart each app with app.env, then redis-native move passwords --finish'
  );
}

/**
 * @param {Deployment} deployment
 * @param {Servers & {master: Instance}} servers
 * @param {Rotation} rotation
 * @param {boolean} hasOldPasswords whether any server still accepts one
 */
async function finishRotation(deployment, servers, rotation, hasOldPasswords) {
  const { folder } = deployment;
  const { nodes, sentinels, master } = servers;

  // Redis does not show which password a connection has used, but an older connection cannot have used a new one.
  // It reports ages in whole seconds, which can be one too high.
  const maxAgeSeconds = (Date.now() - rotation.startedAt) / 1000 + 1;
  const outdated = (await connectionsOf(master.client)).filter(
    ({ user, age }) => user === 'app' && Number(age) > maxAgeSeconds
  );
  refuseIf('These logged in with the old password. Restart them with app.env.', whoIs(outdated));

  // `move passwords` may have been interrupted, so its changes are applied again.
  await applyNewPasswords(folder, servers, rotation);
  if (fs.existsSync(INSTALL_PENDING_FILE)) {
    throw new Refusal('The proxies and the hand-over scripts need the new passwords first:', [
      './servers.sh install'
    ]);
  }

  const onNodes = generatedPasswords(folder, 'redis');
  const onSentinels = generatedPasswords(folder, 'sentinel');
  if (hasOldPasswords) await refuseOldLogins(deployment, servers, { onNodes, onSentinels });

  await setPasswords(nodes, onNodes, ['resetpass']);
  await setPasswords(sentinels, onSentinels, ['resetpass']);
  await saveConfiguration(nodes, sentinels);
  fs.rmSync(ROTATION_FILE, { force: true });
}

/**
 * @param {Deployment} deployment
 * @returns {Promise<string>}
 */
async function removeOldPasswords(deployment) {
  const { folder } = deployment;
  const rotation = folder.rotation();
  if (!rotation) return 'No password change is in progress, so there is no old password to remove.';
  const servers = await connectToAll(deployment);
  const hasOldPasswords = await isInProgress(servers, rotation);
  const hasRestored = hasOldPasswords && (await restoreAppPasswords(folder, servers, rotation));

  await finishRotation(deployment, servers, rotation, hasOldPasswords).catch((error) => {
    throw hasRestored && error instanceof Refusal ? new CommandLineError(error.explanation) : error;
  });
  return 'The old passwords no longer work.';
}

module.exports = { addPasswords, removeOldPasswords };
