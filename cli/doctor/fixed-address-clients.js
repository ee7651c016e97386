'use strict';

// Finds the programs on this machine that use Redis without Sentinel support, and how they reach it.

const { fromText, isLoopback, toText, translated } = require('../shared/address');
const { dial } = require('../connection/dial');
const { addressesOf, connectionsOfProcess } = require('../connection/local-sockets');
const { TLS_ABOVE } = require('../facts/migration-progress');
const {
  commandLineOf,
  commandNameOf,
  environmentOf,
  processIds,
  readProcLink,
  sharesNamespace
} = require('../shared/processes');
const { roleIn } = require('../connection/replies');
const { blacklistOf, tryBlacklist } = require('./blacklist');
const { readFileAs } = require('./process-files');
const { optionValue, readText } = require('./program-settings');
const { noteIfSkipped } = require('./skipped-files');

/** @import { AppOptions } from '../connection/types' */
/** @typedef {import('../shared/types').Address} Address */
/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('../facts/types').FixedAddressClient} FixedAddressClient */

const PROGRAMS = ['drachtio', 'mediajam', 'redis-cli', 'valkey-cli'];
/** Where docs/operations/proxy.sh installs the configuration. */
const PROXY_CONFIG = '/etc/jambonz-redis-proxy/haproxy.cfg';
const DEFAULT_PORT = 6379;

/**
 * These programs may connect only now and then, so their settings count as well as their connections.
 * @param {string} pid
 * @param {import('./blacklist').Blacklist} [blacklist] of a drachtio
 * @returns {Address[]}
 */
function configuredAddresses(pid, blacklist) {
  const { JAMBONES_REDIS_HOST: host, JAMBONES_REDIS_PORT: port } = environmentOf(pid);
  // drachtio can find the replicas for its blacklist through Sentinels, and then connects to them directly.
  if (blacklist && !blacklist.address && !host) return [];

  const isCli = commandNameOf(pid).endsWith('-cli');
  return [
    ...(host && !isCli ? [{ host, port: Number(port || DEFAULT_PORT) }] : []),
    ...(blacklist?.address ? [blacklist.address] : []),
    ...connectionsOfProcess(pid).map(({ remote }) => remote)
  ];
}

/**
 * @param {Address} address
 * @returns {Promise<string[]>} the address with each IP address of its host
 */
const resolved = async ({ host, port }) => (await addressesOf(host)).map((ip) => toText({ host: ip, port }));

/**
 * @param {string[]} pids
 * @returns {Promise<string[]>} the configurations of the installed proxy, and of each HAProxy among the processes
 */
async function proxyConfigurations(pids) {
  const running = pids.filter((pid) => commandNameOf(pid) === 'haproxy' && isInspectable(pid));
  const results = await Promise.all(
    running.map((pid) => readFileAs(pid, optionValue(commandLineOf(pid), '-f') ?? PROXY_CONFIG))
  );

  const installed = readText(PROXY_CONFIG);
  const wasRead = (/** @type {string} */ file) =>
    (file === PROXY_CONFIG && installed) || results.some((one) => one.file === file && one.content);
  // A worker has given up the permissions with which its master reads the file. HAProxy also accepts a folder.
  for (const result of results)
    if (!wasRead(result.file) && result.problem !== 'EISDIR') noteIfSkipped(result);
  return [...new Set([installed, ...results.map(({ content }) => content?.toString() ?? '')])];
}

/**
 * @param {string[]} pids
 * @param {Facts} facts
 * @returns {Promise<Address[]>} the addresses of the local HAProxy configurations that follow this deployment's Sentinels
 */
async function proxyAddresses(pids, { sentinels, nodes }) {
  // The proxy uses the TLS ports, while the apps may still use plain text.
  const examined = [...sentinels, ...nodes].flatMap(({ address }) => {
    const { host, port } = fromText(address);
    return [`${host.replace('localhost', '127.0.0.1')}:${port}`, `${host}:${port + TLS_ABOVE}`];
  });

  return (await proxyConfigurations(pids)).flatMap((config) => {
    const servers = [...config.matchAll(/^\s*server \S+ (\S+)/gm)].map(([, address]) =>
      address.replace(/[[\]]/g, '')
    );
    const bound = [...config.matchAll(/^\s*bind (\S+)/gm)].map(([, address]) => address);
    const isRelevant = [...servers, ...bound].some((address) => examined.includes(address));

    if (!isRelevant || !/get-master-addr-by-name/i.test(config)) return [];
    return bound.map(fromText).filter(({ host }) => isLoopback(host));
  });
}

/**
 * Connects without a password, as the proxy's clients do.
 * @param {Address} proxy
 * @returns {Promise<string | undefined>} why the proxy does not lead to a master
 */
async function proxyProblem(proxy) {
  const { client, reach } = await dial(proxy);
  if (!client) return reach.code;
  try {
    const role = roleIn(await client.call('role'));
    return role === 'master' ? undefined : 'it leads to a replica';
  } catch (error) {
    const { code } = /** @type {any} */ (error);
    return code === 'NOPERM' ? undefined : code;
  } finally {
    client.disconnect();
  }
}

/**
 * @param {string} pid
 * @returns {boolean} false for the processes of other users, unless this one runs as root
 */
const isInspectable = (pid) => readProcLink(`${pid}/ns/net`) !== '';

/** Leaves out containers with their own network, whose addresses mean something else. */
const localProcesses = () => processIds().filter((pid) => !isInspectable(pid) || sharesNamespace(pid, 'net'));

/**
 * @param {Facts} facts
 * @returns {Promise<boolean>} whether the examined variables name the proxy instead of a standalone Redis
 */
async function isProxyExamined(facts) {
  const { node } = facts.configuration;
  if (!node || !isLoopback(node.host)) return false;
  return (await proxyAddresses(localProcesses(), facts)).some(({ port }) => port === node.port);
}

/**
 * @param {Facts} facts
 * @param {AppOptions | undefined} options of the app
 * @returns {Promise<FixedAddressClient[]>} the clients of this deployment, those that cannot be inspected,
 *   and each drachtio that cannot read its blacklist
 */
async function findFixedAddressClients(facts, options) {
  const pids = localProcesses();
  const candidates = pids.filter((pid) => PROGRAMS.includes(commandNameOf(pid)));
  if (candidates.length === 0 || facts.nodes.length === 0) return [];

  /** @type {Map<string, Pick<FixedAddressClient, 'route' | 'address'>>} by IP address and port */
  const routes = new Map();
  for (const { address } of facts.nodes) {
    const { host, port } = translated(fromText(address), options?.natMap);
    const ports = options?.tls ? [port, port - TLS_ABOVE] : [port];
    for (const key of (await Promise.all(ports.map((one) => resolved({ host, port: one })))).flat())
      routes.set(key, { route: 'direct', address });
  }
  for (const proxy of await proxyAddresses(pids, facts))
    for (const key of await resolved(proxy)) routes.set(key, { route: 'proxy', address: toText(proxy) });

  const hasProxyProcess = pids.some((pid) => commandNameOf(pid) === 'haproxy');
  /** @type {FixedAddressClient[]} */
  const clients = [];

  for (const pid of candidates) {
    const program = commandNameOf(pid);
    const blacklist = program === 'drachtio' && isInspectable(pid) ? await blacklistOf(pid) : undefined;
    const { runId, problem: blacklistProblem } = blacklist ? await tryBlacklist(blacklist) : {};
    const lacksBlacklistKey = blacklist?.key === '';
    const client = { program, pid: Number(pid), blacklistProblem, lacksBlacklistKey };

    const keys = (await Promise.all(configuredAddresses(pid, blacklist).map(resolved))).flat();
    const used = keys.flatMap((key) => routes.get(key) ?? []);
    // The blacklist may name a node by another address than the Sentinels do, such as 127.0.0.1.
    const node = runId && facts.nodes.find((one) => one.runId === runId);
    if (node && blacklist?.address && !(await resolved(blacklist.address)).some((key) => routes.has(key)))
      used.push({ route: 'direct', address: node.address });
    const route = used.find((one) => one.route === 'direct') ?? used[0];

    if (route?.route === 'proxy')
      clients.push({ ...client, ...route, problem: await proxyProblem(fromText(String(route.address))) });
    else if (route) clients.push({ ...client, ...route });
    else if (blacklistProblem || lacksBlacklistKey) clients.push({ ...client, route: 'other' });
    // A process that has just exited cannot be inspected either. It has no command line, and is left out.
    else if (!isInspectable(pid) && !client.program.endsWith('-cli') && commandLineOf(pid).length > 0)
      clients.push({
        ...client,
        route: 'unknown',
        problem: hasProxyProcess ? undefined : 'no HAProxy runs on this host'
      });
  }
  return clients;
}

module.exports = { findFixedAddressClients, isProxyExamined };
