'use strict';

const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { startDelayProxy } = require('./delay-proxy');
const { documentedLogin } = require('./documented-config');
const { pollUntilNo } = require('./poll');
const { findRedis } = require('./redis-binary');
const { RedisServer, startOnFreePort, startRedis } = require('./redis-server');
const { helloMessage, newSentinelId, sentinelLines } = require('./sentinel-config');
const { currentMaster, whyGroupIsNotReady, whyReplicasAreNotLinked } = require('./sentinel-state');

/**
 * @typedef {object} DeploymentOptions
 * @property {string} [binary] default: what findRedis finds
 * @property {import('./server-config').Settings} [settings] default 'quick'
 * @property {string} [name] of the master, default 'mymaster'
 * @property {number} [replicas] default 2
 * @property {number[]} [priorities] the `replica-priority` of each replica. Sentinels would read a later change up to
 *   ten seconds late
 * @property {number} [sentinels] default 3
 * @property {number} [quorum] default 2, or the number of Sentinels if that is less
 * @property {number} [downAfter] ms, default 1000
 * @property {number} [failoverTimeout] ms; default 10000 with the `quick` settings
 * @property {{info?: number, publish?: number}} [periods] ms between a Sentinel's INFO commands (default 10000) and its
 *   hello messages (default 2000; an old master is demoted after four). Ignored before Redis 7.0
 * @property {string} [password] of the data nodes
 * @property {string[]} [users] ACL lines of the data nodes
 * @property {string[]} [args] further redis.conf lines of the data nodes
 * @property {string} [sentinelPassword] of the Sentinels
 * @property {string[]} [sentinelUsers] ACL lines of the Sentinels
 * @property {import('./server-config').TlsFiles} [tls] for data nodes and Sentinels
 * @property {string[]} [groups] names of further masters, each with its own nodes, watched by the same Sentinels
 * @property {boolean} [announceHostnames] Sentinels answer 'localhost' instead of 127.0.0.1; default false
 */

/** @typedef {{username?: string, password?: string, sentinelUsername?: string, sentinelPassword?: string}} Login */

const HOST = '127.0.0.1';
const READY_LIMIT_MS = 30_000;
/** A little more than SENTINEL_PING_PERIOD, a constant of the server. */
const RECONNECT_PERIOD_MS = 1_100;

class SentinelGroup {
  /**
   * @param {string} name
   * @param {RedisServer} master
   * @param {RedisServer[]} replicas
   */
  constructor(name, master, replicas) {
    this.name = name;
    /** The master and the replicas of the beginning; a failover changes roles, not these fields. */
    this.master = master;
    this.replicas = replicas;
    this.nodes = [master, ...replicas];
    /** @type {RedisServer[]} set when they have started */
    this.sentinels = [];
  }

  /** @returns {Promise<number>} the master's port as the Sentinel with the newest configuration sees it */
  masterPort() {
    return currentMaster(this.sentinels, this.name);
  }

  /** @returns {Promise<RedisServer>} the node that Sentinels call master now */
  async masterNode() {
    const port = await this.masterPort();
    const node = this.nodes.find((candidate) => candidate.port === port);
    if (!node) throw new Error(`the Sentinels report port ${port}, which is not a node of ${this.name}`);
    return node;
  }

  /**
   * Resolves when the Sentinels report another master and that node confirms its role.
   * @param {number} oldPort
   * @param {{timeout?: number}} [options] ms, default 20000
   * @returns {Promise<RedisServer>} the new master
   */
  async waitForMasterChange(oldPort, { timeout = 20_000 } = {}) {
    /** @type {RedisServer | undefined} */
    let node;
    const complaint = async () => {
      node = await this.masterNode();
      if (node.port === oldPort) return `the master is still on port ${oldPort}`;
      const [role] = await node.cli('ROLE');
      return role === 'master' ? undefined : `the new master on ${node.port} says it is a ${role}`;
    };
    await pollUntilNo(complaint, { timeout, what: `no new master of ${this.name}` }).catch((error) => {
      const logs = this.sentinels.map((one) => `End of the log of Sentinel ${one.port}:\n${one.logTail()}`);
      throw new Error([error.message, ...logs].join('\n'));
    });
    return /** @type {RedisServer} */ (/** @type {unknown} */ (node));
  }

  /** Asks a Sentinel for a planned failover. */
  async failover() {
    const sentinel = this.sentinels.find((candidate) => candidate.alive);
    if (!sentinel) throw new Error('no Sentinel is running');
    await sentinel.cli('SENTINEL', 'FAILOVER', this.name);
  }

  /**
   * Resolves when all nodes are up, replicas in sync, and every Sentinel knows all others and the replicas.
   * @param {{timeout?: number}} [options] ms, default 30000
   */
  async waitUntilReady({ timeout = READY_LIMIT_MS } = {}) {
    await pollUntilNo(() => whyGroupIsNotReady(this), { timeout, what: `${this.name} is not ready` });
  }
}

class SentinelDeployment extends SentinelGroup {
  /**
   * @param {SentinelGroup[]} groups the first one is the deployment's own
   * @param {RedisServer[]} sentinels
   * @param {DeploymentOptions} options
   */
  constructor(groups, sentinels, options) {
    super(groups[0].name, groups[0].master, groups[0].replicas);
    this.sentinels = sentinels;
    this.startedAt = performance.now();
    /** @type {Array<{stop: () => void}>} */
    this.proxies = [];
    const { settings = 'quick', password, sentinelPassword, tls } = options;
    this.settings = settings;
    /** @type {Login} the credentials of an app */
    this.login = settings === 'documented' ? documentedLogin('app.env') : { password, sentinelPassword };
    this.password = this.login.password;
    this.sentinelPassword = this.login.sentinelPassword;
    this.tls = tls;
    /** @type {Record<string, SentinelGroup>} all groups by name, the deployment's own included */
    this.groups = { [this.name]: this };
    for (const group of groups.slice(1)) {
      group.sentinels = sentinels;
      this.groups[group.name] = group;
    }
  }

  /** The options with which this package or ioredis uses this deployment as an app. */
  get clientOptions() {
    const sentinels = this.sentinels.map(({ host, port }) => ({ host, port }));
    const tls = this.tls && { ca: fs.readFileSync(this.tls.ca) };
    const secure = tls && { tls, sentinelTLS: tls, enableTLSForSentinelMode: true };
    return { sentinels, name: this.name, ...this.login, ...secure };
  }

  /** The environment that makes a jambonz app use this deployment, apart from the variables for TLS. */
  get env() {
    const { username, password, sentinelUsername, sentinelPassword } = this.login;
    const variables = Object.entries({
      JAMBONES_REDIS_SENTINELS: this.sentinels.map(({ host, port }) => `${host}:${port}`).join(','),
      JAMBONES_REDIS_SENTINEL_MASTER_NAME: this.name,
      JAMBONES_REDIS_SENTINEL_USERNAME: username,
      JAMBONES_REDIS_SENTINEL_PASSWORD: password,
      JAMBONES_REDIS_SENTINEL_SERVER_USERNAME: sentinelUsername,
      JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: sentinelPassword
    });
    return /** @type {Record<string, string>} */ (
      Object.fromEntries(variables.filter(([, value]) => value !== undefined))
    );
  }

  /**
   * Resolves when the Sentinels would detect a failure at full speed. A Sentinel connects to a node at most once per
   * second, so a failure in the first second is detected up to a second late.
   */
  async settled() {
    const age = performance.now() - this.startedAt;
    await sleep(Math.max(0, RECONNECT_PERIOD_MS - age));
  }

  /**
   * Makes the replicas receive the master's writes `ms` late, through a proxy. The Sentinels undo this after
   * `failoverTimeout`.
   * @param {number} ms
   */
  async delayReplication(ms) {
    const proxy = await startDelayProxy(this.master, ms);
    this.proxies.push(proxy);
    await Promise.all(this.replicas.map((replica) => replica.cli('REPLICAOF', proxy.host, proxy.port)));
    const complaint = async () => {
      const roles = await Promise.all(this.replicas.map((replica) => replica.cli('ROLE')));
      return roles.every(([, , , state]) => state === 'connected') ? undefined : 'a replica is not connected';
    };
    await pollUntilNo(complaint, { timeout: READY_LIMIT_MS, what: `${this.name} is not replicated` });
  }

  async stop() {
    for (const proxy of this.proxies) proxy.stop();
    const nodes = Object.values(this.groups).flatMap((group) => group.nodes);
    await stopAll([...this.sentinels, ...nodes]);
  }
}

/** @param {RedisServer[]} servers */
async function stopAll(servers) {
  await Promise.all(servers.map((server) => server.stop()));
}

/**
 * Waits for all servers. If one fails to start, stops the others and rethrows.
 * @param {Array<Promise<RedisServer>>} starting
 */
async function allStarted(starting) {
  const results = await Promise.allSettled(starting);
  const failed = results.find((result) => result.status === 'rejected');
  const servers = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  if (!failed) return servers;
  await stopAll(servers);
  throw failed.reason;
}

/**
 * Lets the first synchronization start at once. By default, it waits 5 s for more replicas.
 * @param {RedisServer} master
 * @returns {Promise<() => Promise<unknown>>} restores the setting
 */
async function skipSyncDelay(master) {
  const [setting, seconds] = await master.cli('CONFIG', 'GET', 'repl-diskless-sync-delay');
  await master.cli('CONFIG', 'SET', setting, 0);
  return () => master.cli('CONFIG', 'SET', setting, seconds);
}

/**
 * @param {string} name
 * @param {DeploymentOptions & {binary: string}} options
 */
async function startGroup(name, options) {
  const { binary, settings, password, users, tls, announceHostnames } = options;
  const args = [...(options.args ?? []), ...(announceHostnames ? ['replica-announce-ip localhost'] : [])];
  const common = { binary, settings, host: HOST, password, users, tls, args };
  const master = await startRedis(common);
  const nodes = [master];
  try {
    const restoreDelay = settings === 'defaults' ? await skipSyncDelay(master) : undefined;
    const replicaOf = { host: HOST, port: master.port };
    const replicas = Array.from({ length: options.replicas ?? 2 }, (_, i) => {
      const priority = options.priorities ? [`replica-priority ${options.priorities[i]}`] : [];
      return startRedis({ ...common, args: [...args, ...priority], replicaOf });
    });
    nodes.push(...(await allStarted(replicas)));
    // A Sentinel looks again only after a second if its first look shows it a replica that is still syncing.
    const complaint = () => whyReplicasAreNotLinked(master, nodes.slice(1));
    await pollUntilNo(complaint, { timeout: READY_LIMIT_MS, what: `${name} is not replicated` });
    await restoreDelay?.();
    return new SentinelGroup(name, master, nodes.slice(1));
  } catch (error) {
    await stopAll(nodes);
    throw error;
  }
}

/**
 * @param {SentinelGroup[]} groups
 * @param {DeploymentOptions & {binary: string}} options
 * @returns {import('./sentinel-config').SentinelSettings}
 */
function sentinelSettings(groups, options) {
  const { settings = 'quick', sentinels = 3, sentinelPassword, announceHostnames = false } = options;
  return {
    settings,
    address: announceHostnames ? 'localhost' : HOST,
    quorum: options.quorum ?? Math.min(2, sentinels),
    downAfter: options.downAfter ?? 1000,
    failoverTimeout: options.failoverTimeout ?? (settings === 'quick' ? 10_000 : undefined),
    sentinelPassword,
    announceHostnames,
    groups: groups.map(({ name, master, replicas }) => {
      return { name, masterPort: master.port, replicaPorts: replicas.map(({ port }) => port) };
    })
  };
}

/**
 * Tells every Sentinel about every other one.
 * @param {RedisServer[]} sentinels
 * @param {import('./sentinel-config').Peer[]} identities in the order of the Sentinels
 * @param {import('./sentinel-config').SentinelSettings} settings
 */
async function introduce(sentinels, identities, { groups, address }) {
  const greetings = sentinels.flatMap((sentinel) =>
    identities
      .filter(({ port }) => port !== sentinel.port)
      .flatMap((peer) => groups.map((group) => helloMessage(peer, group, address)))
      .map((hello) => sentinel.cli('PUBLISH', '__sentinel__:hello', hello))
  );
  await Promise.all(greetings);
}

/**
 * @param {RedisServer} sentinel keeps its periods if it lacks the command
 * @param {NonNullable<DeploymentOptions['periods']>} periods
 */
async function setPeriods(sentinel, periods) {
  const settings = Object.entries(periods).flatMap(([name, ms]) => [`${name}-period`, ms]);
  await sentinel.cli('SENTINEL', 'DEBUG', ...settings).catch((error) => {
    if (!/unknown subcommand/i.test(error.message)) throw error;
  });
}

/**
 * @param {SentinelGroup[]} groups
 * @param {DeploymentOptions & {binary: string}} options
 * @returns {Promise<RedisServer[]>}
 */
async function startSentinels(groups, options) {
  const { binary, tls, sentinelUsers: users, sentinelPassword: password } = options;
  const settings = sentinelSettings(groups, options);
  const ids = Array.from({ length: options.sentinels ?? 3 }, newSentinelId);
  const starting = ids.map((id) =>
    startOnFreePort(undefined, HOST, (port) => {
      const place = { binary, host: HOST, port, tls, password };
      const configLines = (/** @type {string} */ dir) =>
        sentinelLines({ ...settings, ...place, users, dir }, id);
      return new RedisServer(place, { sentinel: true, configLines });
    })
  );
  const sentinels = await allStarted(starting);
  const identities = sentinels.map(({ port }, i) => ({ port, id: ids[i] }));
  await introduce(sentinels, identities, settings);
  return sentinels;
}

/**
 * Starts a master with replicas and Sentinels; resolves when a failover would work.
 * @param {DeploymentOptions} [deploymentOptions]
 * @returns {Promise<SentinelDeployment>}
 */
async function startSentinelDeployment(deploymentOptions = {}) {
  const options = { ...deploymentOptions, binary: deploymentOptions.binary ?? (await findRedis()).server };
  const names = [options.name ?? 'mymaster', ...(options.groups ?? [])];
  /** @type {SentinelGroup[]} */
  const groups = [];
  /** @type {SentinelDeployment | undefined} */
  let deployment;
  try {
    for (const name of names) groups.push(await startGroup(name, options));
    deployment = new SentinelDeployment(groups, await startSentinels(groups, options), options);
    const { periods } = options;
    if (periods) await Promise.all(deployment.sentinels.map((sentinel) => setPeriods(sentinel, periods)));
    await Promise.all(Object.values(deployment.groups).map((group) => group.waitUntilReady()));
    return deployment;
  } catch (error) {
    await (deployment?.stop() ?? stopAll(groups.flatMap((group) => group.nodes)));
    throw error;
  }
}

exports.startSentinelDeployment = startSentinelDeployment;
exports.SentinelDeployment = SentinelDeployment;
