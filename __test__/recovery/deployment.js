'use strict';

// Three hosts, each with a node and a Sentinel whose files outlast their processes. The Sentinels start no failover by
// themselves until `setDownAfter` lets them, so a history does not depend on the speed of the machine.

const fs = require('node:fs');
const path = require('node:path');
const { pollUntilNo } = require('../../scripts/servers/poll');
const { findRedis } = require('../../scripts/servers/redis-binary');
const { RedisServer, startOnFreePort, startRedis } = require('../../scripts/servers/redis-server');
const { toObject } = require('../../scripts/servers/resp-client');
const { TOOLS_USER, commonLines } = require('../../scripts/servers/server-config');

/** @typedef {{name: string, node: RedisServer, sentinel: RedisServer, firstFile: string, isHung?: boolean}} Host */

const NAME = 'mymaster';
const PASSWORD = 'secret';
const PATIENT_MS = 600_000;
const NOTICE_MS = 1000;
const WRITES = 'writes';
/** These are not the default names, so the operator has to adapt the page's commands. */
const RDB = 'data.rdb';
const AOF = 'data.aof';

/** @param {boolean} appendOnly */
const fileLines = (appendOnly) => [
  `appendonly ${appendOnly ? 'yes' : 'no'}`,
  `dbfilename ${RDB}`,
  `appendfilename ${AOF}`
];

/** @param {string} folder */
const dataFilesIn = (folder) =>
  fs.readdirSync(folder).filter((name) => [RDB, AOF, 'appendonlydir'].includes(name));

/** @param {RedisServer} node @returns {string[]} the copies of its folder that the operator has made */
const copiesOf = ({ dir }) =>
  fs
    .readdirSync(path.dirname(dir))
    .map((name) => path.join(path.dirname(dir), name))
    .filter((other) => other.startsWith(`${dir}.`));

/** @type {(what: string, complaint: () => Promise<string | undefined>, timeout?: number) => Promise<void>} */
const waitFor = (what, complaint, timeout = 90_000) => pollUntilNo(complaint, { timeout, what });

/** @param {RedisServer} node */
const isLinked = async (node) => (await node.cli('ROLE'))[3] === 'connected';

/** A node refuses SAVE while it writes a snapshot for a replica. @param {RedisServer} node */
const save = (node) => waitFor('no snapshot', () => node.cli('SAVE').then(() => undefined));

/** @param {RedisServer} node @returns {Promise<string[]>} */
const writesOn = (node) => node.cli('LRANGE', WRITES, 0, -1);

/**
 * Stops a server as a supervisor does, which also wakes a suspended process.
 * @param {RedisServer} server
 * @param {NodeJS.Signals} [signal]
 */
async function end(server, signal = 'SIGTERM') {
  server.kill(signal);
  server.resume();
  await server.exited;
}

/** @param {RedisServer} server */
async function start(server) {
  if (!server.alive) await server.start();
}

/** @param {Pick<Host, 'node'>} host */
async function eraseDisk({ node }) {
  await end(node, 'SIGKILL');
  for (const name of dataFilesIn(node.dir)) fs.rmSync(path.join(node.dir, name), { recursive: true });
}

class Deployment {
  /** @type {Host[]} those that still exist */
  hosts = [];
  /** @type {RedisServer[]} */
  #servers = [];
  #writeCount = 0;

  /** @param {{appendOnly: boolean, priorities: number[]}} shape */
  constructor(shape) {
    this.shape = shape;
    /** @type {Record<string, string>} */
    this.env = {};
  }

  get runningSentinels() {
    return this.hosts.map(({ sentinel }) => sentinel).filter(({ alive }) => alive);
  }

  get replyingNodes() {
    return this.hosts.filter(({ node, isHung }) => node.alive && !isHung).map(({ node }) => node);
  }

  async start() {
    /** @type {RedisServer[]} */
    const nodes = [];
    for (const priority of this.shape.priorities) {
      const args = ['save 3600 1', `replica-priority ${priority}`, ...fileLines(this.shape.appendOnly)];
      nodes.push(this.#own(await startRedis({ password: PASSWORD, replicaOf: nodes[0], args })));
    }
    await waitFor('the replicas have no link', () => this.whyNotFollowed(nodes[0], nodes));

    for (const [i, node] of nodes.entries()) {
      const { sentinel, firstFile } = await this.#startSentinel(nodes[0]);
      this.hosts.push({ name: 'ABC'[i], node, sentinel, firstFile });
    }
    this.env = {
      JAMBONES_REDIS_SENTINELS: this.runningSentinels.map(({ host, port }) => `${host}:${port}`).join(),
      JAMBONES_REDIS_SENTINEL_MASTER_NAME: NAME,
      JAMBONES_REDIS_SENTINEL_PASSWORD: PASSWORD
    };
    await this.healthyMaster();
  }

  stop() {
    for (const copy of this.hosts.flatMap(({ node }) => copiesOf(node))) fs.rmSync(copy, { recursive: true });
    return Promise.all(this.#servers.map((server) => server.stop()));
  }

  /**
   * Adds a write, and waits until the replicas that have a link have it too.
   * @param {RedisServer} master
   */
  async write(master, replicas = this.replyingNodes) {
    const write = String(++this.#writeCount);
    await master.cli('RPUSH', WRITES, write);
    await waitFor('a write is not replicated', async () => {
      for (const node of replicas)
        if ((await isLinked(node)) && !(await writesOn(node)).includes(write)) return `${node.port} lacks it`;
      return undefined;
    });
  }

  /** @param {number} [ms] */
  async setDownAfter(ms = PATIENT_MS) {
    for (const sentinel of this.runningSentinels)
      await sentinel.cli('SENTINEL', 'SET', NAME, 'down-after-milliseconds', ms);
  }

  /**
   * @param {string} folder which stays unchanged
   * @returns {Promise<string[]>} the writes that a node would load from it
   */
  async writesIn(folder, appendOnly = this.shape.appendOnly) {
    const reader = this.#own(await startRedis({ args: fileLines(appendOnly) }));
    await eraseDisk({ node: reader });
    for (const name of dataFilesIn(folder)) {
      const filter = (/** @type {string} */ file) => !path.basename(file).startsWith('temp-');
      fs.cpSync(path.join(folder, name), path.join(reader.dir, name), { recursive: true, filter });
    }

    try {
      await reader.start();
      await waitFor('the data is not loaded', () => writesOn(reader).then(() => undefined));
      return await writesOn(reader);
    } catch (error) {
      if (reader.logTail().includes('RDB ERROR DETECTED')) return [];
      throw error;
    } finally {
      await reader.stop();
    }
  }

  /**
   * @param {RedisServer} master
   * @param {RedisServer[]} nodes
   */
  async whyNotFollowed(master, nodes = this.hosts.map(({ node }) => node)) {
    for (const node of nodes) {
      const [role, , port, state] = await node.cli('ROLE');
      const isRight = node === master ? role === 'master' : port === master.port && state === 'connected';
      if (!isRight) return `${node.port} is a ${role} (${port}, ${state}), and the master is ${master.port}`;
    }
    return undefined;
  }

  /** @returns {Promise<RedisServer>} the node that this Sentinel names */
  async masterOf(/** @type {RedisServer} */ sentinel) {
    const [, port] = await sentinel.cli('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', NAME);
    return /** @type {RedisServer} */ (this.#servers.find((server) => server.port === Number(port)));
  }

  /**
   * @param {number} [timeout]
   * @returns {Promise<RedisServer>} the master, once all nodes follow it, and all Sentinels know the whole deployment
   */
  async healthyMaster(timeout) {
    const others = this.hosts.length - 1;
    const complaint = async () => {
      const master = await this.masterOf(this.hosts[0].sentinel);
      for (const { name, sentinel } of this.hosts) {
        const view = toObject(await sentinel.cli('SENTINEL', 'MASTER', NAME));
        const knowsAll =
          Number(view['num-slaves']) >= others && Number(view['num-other-sentinels']) >= others;
        if (Number(view.port) !== master.port || view.flags !== 'master' || !view.runid || !knowsAll)
          return `the Sentinel of ${name} reports ${JSON.stringify(view)}`;
      }
      return this.whyNotFollowed(master);
    };
    await waitFor('the deployment is not healthy', complaint, timeout);
    return this.masterOf(this.hosts[0].sentinel);
  }

  /** @param {RedisServer} server */
  #own(server) {
    this.#servers.push(server);
    return server;
  }

  /** @param {RedisServer} master */
  async #startSentinel(master) {
    const { server: binary } = await findRedis();
    const { host } = master;
    let firstFile = '';
    const sentinel = await startOnFreePort(undefined, host, (port) => {
      const configLines = (/** @type {string} */ dir) => {
        const lines = [
          ...commonLines({ host, port, dir }),
          `sentinel monitor ${NAME} ${host} ${master.port} 2`,
          `sentinel auth-user ${NAME} ${TOOLS_USER.username}`,
          `sentinel auth-pass ${NAME} ${TOOLS_USER.password}`,
          `sentinel down-after-milliseconds ${NAME} ${PATIENT_MS}`,
          `sentinel failover-timeout ${NAME} 5000`
        ];
        firstFile = `${lines.join('\n')}\n`;
        return lines;
      };
      return new RedisServer({ binary, host, port }, { sentinel: true, configLines });
    });
    return { sentinel: this.#own(sentinel), firstFile };
  }
}

exports.AOF = AOF;
exports.Deployment = Deployment;
exports.NAME = NAME;
exports.NOTICE_MS = NOTICE_MS;
exports.PASSWORD = PASSWORD;
exports.RDB = RDB;
exports.copiesOf = copiesOf;
exports.end = end;
exports.eraseDisk = eraseDisk;
exports.isLinked = isLinked;
exports.save = save;
exports.start = start;
exports.waitFor = waitFor;
exports.writesOn = writesOn;
