'use strict';

const { toText } = require('../shared/address');
const { CommandLineError } = require('../terminal/command-line-error');
const { readConfiguration } = require('../connection/configuration');
const { isBackup, parseFields, parseInfo, toObject } = require('../connection/replies');
const { dial } = require('../connection/dial');
const { PAGE, USERS } = require('../facts/migration-progress');

/** @import { AppOptions, Client } from '../connection/types' */
/** @typedef {import('../shared/types').Address} Address */
/**
 * The standalone Redis that a deployment replaces.
 * @typedef {object} Old
 * @property {string} host
 * @property {number} port
 * @property {string} flavour `redis` or `valkey`
 * @property {string} version without the patch level
 * @property {Record<string, string>} settings copied to the new nodes
 * @property {string[]} modules copied to the new nodes
 * @property {string[]} users the users that were enabled before the migration
 */

/** With other values, the new master would reject, evict or lose data that the old one keeps. */
const COPIED_SETTINGS = ['maxmemory', 'maxmemory-policy', 'databases', 'appendonly'];

/** @returns {AppOptions & Address} the options of an app that has the variables for a standalone Redis */
function oldOptions() {
  const { facts, options } = readConfiguration({ ...process.env, JAMBONES_REDIS_SENTINELS: '' });
  if (!options) throw new CommandLineError(facts.problems.map(({ message }) => message));
  return /** @type {AppOptions & Address} */ (options);
}

/**
 * @param {Address} address
 * @param {string} reason
 */
const unsuitable = (address, reason) =>
  new CommandLineError(`The old Redis, ${toText(address)}, ${reason}. See ${PAGE}#what-you-need`);

/**
 * @param {Address} address
 * @returns {Promise<Client>} a client that has logged in with the apps' old credentials
 */
async function connectToOld({ host, port }) {
  const { username, password, tls } = oldOptions();
  if (tls) throw unsuitable({ host, port }, 'must use plain text, but ENABLE_JAMBONES_REDIS_TLS is set');
  const { client, reach } = await dial({ host, port, username, password });
  if (client) return client;
  const advice = reach.code === 'ERR_REDIS_AUTH' ? '. Set JAMBONES_REDIS_PASSWORD as for the apps' : '';
  throw unsuitable({ host, port }, `cannot be used: ${reach.message}${advice}`);
}

/**
 * @param {Client} client
 * @returns {Promise<Pick<Old, 'settings' | 'modules'>>}
 */
async function settingsOf(client) {
  /** @type {Record<string, string>} */
  const settings = {};
  for (const name of COPIED_SETTINGS) [, settings[name] = ''] = await client.call('config', 'get', name);

  // Modules, such as those of Redis 8, may add their own data to each snapshot. Built-in ones have no absolute path.
  const loaded = /** @type {unknown[]} */ (await client.call('module', 'list'));
  const modules = loaded.map((one) => toObject(one).path).filter((file) => file?.startsWith('/'));

  // These words are written into configuration files, where other characters could change the meaning.
  const unsafe = [...Object.values(settings), ...modules].find((word) => !/^[\w./-]+$/.test(word));
  if (unsafe !== undefined) throw new Error(`it has a setting that cannot be copied: "${unsafe}"`);
  return { settings, modules };
}

/** @param {string} size such as 4gb */
const bytesOf = (size) => Number.parseInt(size, 10) * 2 ** (/g/i.test(size) ? 30 : 20);

/**
 * @param {Record<string, string>} info
 * @returns {boolean} false if only backups are connected, which the Sentinels cannot promote
 */
function hasReplicas(info) {
  const backups = Object.entries(info).filter(
    ([field, text]) => /^slave\d+$/.test(field) && isBackup(parseFields(text, ','))
  );
  return Number(info.connected_slaves) !== backups.length;
}

/**
 * @param {Client} client
 * @param {string} [memory]
 * @returns {Promise<Omit<Old, keyof Address>>}
 */
async function examine(client, memory) {
  const info = parseInfo(await client.call('info'));
  const [version = 'unknown'] = /^\d+\.\d+/.exec(info.valkey_version ?? info.redis_version) ?? [];
  const mode = info.server_mode ?? info.redis_mode;
  if (mode !== 'standalone') throw new Error(`it runs in ${mode} mode`);
  if (!(Number(version) >= 6.2))
    throw new Error(
      `it has version ${version}. ` +
        'Upgrade it to 6.2 or newer first, for example from https://packages.redis.io'
    );

  if (info.role !== 'master') throw new Error(`it is a replica of ${info.master_host}:${info.master_port}`);
  if (hasReplicas(info)) throw new Error('it has replicas already, which Sentinels would promote');
  if (memory && bytesOf(memory) < Number(info.used_memory)) {
    throw new Error(`it uses ${info.used_memory_human}, more than --memory ${memory}`);
  }

  const rules = /** @type {string[]} */ (await client.call('acl', 'list')).map((rule) => rule.split(' '));
  const taken = rules.find(([, name]) => USERS.includes(name));
  if (taken)
    throw new Error(
      `it has a user "${taken[1]}" already. ` +
        'If move users has created it, continue in the existing folder'
    );

  const users = rules.filter((words) => words.includes('on')).map(([, name]) => name);
  return { flavour: info.valkey_version ? 'valkey' : 'redis', version, users, ...(await settingsOf(client)) };
}

/**
 * Reads the old Redis without changing it.
 * @param {Address} address
 * @param {string} [memory] the new nodes' maxmemory
 * @returns {Promise<Old>}
 */
async function describeOld(address, memory) {
  const client = await connectToOld(address);
  try {
    return { ...address, ...(await examine(client, memory)) };
  } catch (error) {
    throw unsuitable(address, `cannot be migrated: ${/** @type {Error} */ (error).message}`);
  } finally {
    client.disconnect();
  }
}

module.exports = { connectToOld, describeOld, oldOptions };
