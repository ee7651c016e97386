'use strict';

const { toText } = require('./address');
const { CommandLineError } = require('./command-line-error');
const { readConfiguration } = require('./configuration');
const { parseInfo, toObject } = require('./replies');
const { dial } = require('./dial');
const { PAGE, USERS } = require('./migration');

/** @typedef {import('./types').Address} Address */
/**
 * The Redis in use. `version`: without the patch level; `settings`, `modules`: for the new nodes; `users`: who
 * can log in today.
 * @typedef {Address & {flavour: string, version: string, settings: Record<string, string>, modules: string[], users: string[]}} Old
 */

/** With other values, the new master would refuse, evict or lose what the old one keeps. */
const KEPT = ['maxmemory', 'maxmemory-policy', 'databases', 'appendonly'];

/** @returns {any} the options of an app that has the variables for one Redis */
function oldOptions() {
  const { facts, options } = readConfiguration({ ...process.env, JAMBONES_REDIS_SENTINELS: '' });
  if (!options) throw new CommandLineError(facts.problems.map(({ message }) => message));
  return options;
}

/** @param {Address} address @param {string} reason */
const unfit = (address, reason) =>
  new CommandLineError(`The Redis in use, ${toText(address)}, ${reason}. See ${PAGE}#what-you-need`);

/** @param {Address} address @returns {Promise<any>} a client that has logged in as the apps do today */
async function connectToOld({ host, port }) {
  const { username, password, tls } = oldOptions();
  if (tls) throw unfit({ host, port }, 'must speak plain text, but ENABLE_JAMBONES_REDIS_TLS is set');
  const { client, reach } = await dial({ host, port, username, password });
  if (client) return client;
  const advice = reach.code === 'ERR_REDIS_AUTH' ? '. Set JAMBONES_REDIS_PASSWORD as for the apps' : '';
  throw unfit({ host, port }, `cannot be used: ${reach.message}${advice}`);
}

/** @param {any} client @returns {Promise<Pick<Old, 'settings' | 'modules'>>} */
async function settingsOf(client) {
  /** @type {Record<string, string>} */
  const settings = {};
  for (const name of KEPT) [, settings[name] = ''] = await client.call('config', 'get', name);
  // Modules, which Redis 8 comes with, may put data of their own into each snapshot.
  // Those that are built in have no absolute path.
  const loaded = /** @type {unknown[]} */ (await client.call('module', 'list'));
  const modules = loaded.map((one) => toObject(one).path).filter((file) => file?.startsWith('/'));
  const odd = [...Object.values(settings), ...modules].find((word) => !/^[\w./-]+$/.test(word));
  if (odd !== undefined) throw new Error(`it has a setting that cannot be copied: "${odd}"`);
  return { settings, modules };
}

/** @param {string} size such as 4gb */
const bytesOf = (size) => Number.parseInt(size, 10) * 2 ** (/g/i.test(size) ? 30 : 20);

/** @param {any} client @param {string} [memory] @returns {Promise<Omit<Old, keyof Address>>} */
async function examine(client, memory) {
  const info = parseInfo(await client.call('info'));
  const [version = 'unknown'] = /^\d+\.\d+/.exec(info.valkey_version ?? info.redis_version) ?? [];
  const mode = info.server_mode ?? info.redis_mode;
  if (mode !== 'standalone') throw new Error(`it runs in ${mode} mode`);
  if (!(Number(version) >= 6.2)) throw new Error(`it has version ${version}, and needs 6.2 or newer`);
  if (info.role !== 'master') throw new Error(`it is a replica of ${info.master_host}:${info.master_port}`);
  if (info.connected_slaves !== '0')
    throw new Error('it has replicas already, which Sentinels would promote');
  if (memory && bytesOf(memory) < Number(info.used_memory)) {
    throw new Error(`it uses ${info.used_memory_human}, more than --memory ${memory}`);
  }
  const rules = /** @type {string[]} */ (await client.call('acl', 'list')).map((rule) => rule.split(' '));
  const taken = rules.find(([, name]) => USERS.includes(name));
  if (taken) throw new Error(`it has a user "${taken[1]}" already, as after redis-native move users`);
  const users = rules.filter((words) => words.includes('on')).map(([, name]) => name);
  return { flavour: info.valkey_version ? 'valkey' : 'redis', version, users, ...(await settingsOf(client)) };
}

/** Changes nothing. @param {Address} address @param {string} [memory] of the new nodes @returns {Promise<Old>} */
async function describeOld(address, memory) {
  const client = await connectToOld(address);
  try {
    return { ...address, ...(await examine(client, memory)) };
  } catch (error) {
    throw unfit(address, `cannot be taken over: ${/** @type {Error} */ (error).message}`);
  } finally {
    client.disconnect();
  }
}

module.exports = { connectToOld, describeOld, oldOptions };
