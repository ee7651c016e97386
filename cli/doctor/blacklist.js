'use strict';

// drachtio reads a set of blocked IP addresses from Redis. This file follows controller.cpp,
// drachtio-config.cpp and blacklist.cpp of drachtio-server 0.9.

const { fromText, toText } = require('../shared/address');
const { ask, dial } = require('../connection/dial');
const { addressOf, parseInfo, replicasListedIn } = require('../connection/replies');
const { commandLineOf, environmentOf } = require('../shared/processes');
const { readFileAs } = require('./process-files');
const { optionValue } = require('./program-settings');
const { textOrSkip } = require('./skipped-files');

/** @import { Client } from '../connection/types' */
/** @typedef {import('../shared/types').Address} Address */

/**
 * @typedef {object} Blacklist
 * @property {Address} [address] if this is set, drachtio does not use the Sentinels
 * @property {Address[]} sentinels
 * @property {string} master
 * @property {string} key
 * @property {string} [password] of the data node
 */

const CONFIG_FILE = '/etc/drachtio.conf.xml';
const DEFAULT_PORT = 6379;

/**
 * @param {string} pid of drachtio
 * @returns {Promise<Blacklist | undefined>} undefined if it names no server
 */
async function blacklistOf(pid) {
  const env = environmentOf(pid);
  const args = commandLineOf(pid);
  const file = optionValue(args, '-f') ?? optionValue(args, '--file') ?? env.DRACHTIO_CONFIG_FILE_PATH;
  const xml = textOrSkip(await readFileAs(pid, file ?? CONFIG_FILE)).replace(/<!--.*?-->/gs, '');

  const given = (/** @type {string} */ name) =>
    optionValue(args, `--blacklist-redis-${name}`) ?? env[`DRACHTIO_BLACKLIST_REDIS_${name.toUpperCase()}`];
  // drachtio parses <redis-password>, but never uses it.
  const inFile = (/** @type {string} */ name) =>
    name === 'password' ? undefined : new RegExp(`<redis-${name}>\\s*([^<\\s]+)`).exec(xml)?.[1];
  // The two sources are never mixed.
  const setting = !given('address') && (inFile('address') || inFile('sentinels')) ? inFile : given;

  const host = setting('address');
  const sentinels = setting('sentinels')?.match(/[^\s,]+:\d+/g) ?? [];
  if (!host && sentinels.length === 0) return undefined;
  return {
    address: host ? { host, port: Number(setting('port')) || DEFAULT_PORT } : undefined,
    sentinels: sentinels.map(fromText),
    master: setting('master') ?? '',
    key: setting('key') ?? '',
    password: setting('password') || undefined
  };
}

/**
 * Connects as drachtio does, which is without TLS and without a user name.
 * @template T
 * @param {Address & {password?: string}} server
 * @param {(client: Client) => Promise<T>} read
 * @returns {Promise<{value?: T, problem?: string}>} the problem omits the server's text, which could quote
 *   the password
 */
async function readFrom(server, read) {
  const failed = (code = 'no reply') => {
    const reason = /AUTH|WRONGPASS/.test(code) ? 'refuses the login' : `cannot be used (${code})`;
    return { problem: `${toText(server)} ${reason}` };
  };

  const { client, reach } = await dial(server);
  if (!client) return failed(reach.code);
  try {
    // Unlike this package, drachtio gives up if the server needs no password.
    if (server.password && !(await ask(client, [], 'auth', server.password))) return failed('AUTH');
    return { value: await read(client) };
  } catch (error) {
    return failed(/** @type {any} */ (error).code);
  } finally {
    client.disconnect();
  }
}

/**
 * @param {Address} node
 * @param {Blacklist} blacklist
 * @returns {Promise<{value?: string, problem?: string}>} the value is the node's run id
 */
const readSet = (node, { key, password }) =>
  readFrom({ ...node, password }, async (client) => {
    await client.call('scard', key);
    return parseInfo(await ask(client, [], 'info', 'server')).run_id;
  });

/**
 * @param {Blacklist} blacklist
 * @returns {Promise<string | undefined>} why drachtio cannot read it from a replica that its Sentinels list
 */
async function sentinelProblem(blacklist) {
  const listReplicas = async (/** @type {Client} */ client) =>
    replicasListedIn(await client.call('sentinel', 'replicas', blacklist.master)).map(addressOf);
  const answers = await Promise.all(blacklist.sentinels.map((one) => readFrom(one, listReplicas)));
  const replicas = answers.find(({ value }) => value)?.value;
  if (!replicas) return `Sentinel ${answers[0].problem}`;
  if (replicas.length === 0) return 'its Sentinels list no replica';

  const results = await Promise.all(replicas.map((replica) => readSet(fromText(replica), blacklist)));
  return results.every(({ problem }) => problem) ? `replica ${results[0].problem}` : undefined;
}

/**
 * @param {Blacklist} blacklist
 * @returns {Promise<{runId?: string, problem?: string}>} the process at its address, or why drachtio cannot
 *   read it
 */
async function tryBlacklist(blacklist) {
  if (!blacklist.address) return { problem: await sentinelProblem(blacklist) };
  const { value: runId, problem } = await readSet(blacklist.address, blacklist);
  return { runId, problem };
}

module.exports = { blacklistOf, tryBlacklist };
