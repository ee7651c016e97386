'use strict';

// Starts a Sentinel deployment of a random shape. Each loopback address stands for one host.

const { pollUntilNo } = require('../../scripts/servers/poll');
const { findRedis } = require('../../scripts/servers/redis-binary');
const { RedisServer, startOnFreePort, startRedis } = require('../../scripts/servers/redis-server');
const { toObject } = require('../../scripts/servers/resp-client');
const { commonLines } = require('../../scripts/servers/server-config');

/** @typedef {(bound: number) => number} Random */

/**
 * @typedef {object} Shape
 * @property {number[]} nodeHosts the host of each node; the first is the master
 * @property {number[]} sentinelHosts
 * @property {number[]} priorities of the nodes. They differ, because run ids would decide a tie
 * @property {boolean} isChained whether the last replica follows the first one
 * @property {number} quorum
 * @property {number} minReplicas
 * @property {number} waitReplicas
 */

const NAME = 'mymaster';
const PASSWORD = 'secret';
const DOWN_AFTER_MS = 1000;
/** The Sentinels retry a failover, and correct a replica that the leader has missed, only after this time. */
const FAILOVER_TIMEOUT_MS = 120_000;
const READY = { timeout: 60_000, what: 'the deployment is not ready' };

/**
 * @template T
 * @param {Random} random
 * @param {T[]} values
 */
const pick = (random, values) => values[random(values.length)];

/**
 * @param {Random} random
 * @returns {Shape}
 */
function randomShape(random) {
  const replicas = pick(random, [1, 2, 2, 2, 3]);
  const sentinels = pick(random, [2, 3, 3, 3, 3, 4, 5]);
  /** @type {((index: number, isSentinel: boolean) => number)[]} */
  const layouts = [(i) => i, (i) => i, () => 0, (i, isSentinel) => (isSentinel ? 5 + i : i), () => random(3)];
  const hostOf = pick(random, layouts);
  const isChained = replicas > 1 && random(5) === 0;
  const needed = () => Math.min(pick(random, [0, 0, 0, 1, 1, 2]), replicas - Number(isChained));
  const first = random(replicas + 1);

  return {
    nodeHosts: Array.from({ length: replicas + 1 }, (_, i) => hostOf(i, false)),
    sentinelHosts: Array.from({ length: sentinels }, (_, i) => hostOf(i, true)),
    priorities: Array.from({ length: replicas + 1 }, (_, i) => 10 + ((first + i) % (replicas + 1))),
    isChained,
    quorum: pick(random, [1, 2, 2, 2, 2, sentinels]),
    minReplicas: needed(),
    waitReplicas: random(3) === 0 ? needed() : 0
  };
}

class Deployment {
  /** @type {RedisServer[]} the master first */
  nodes = [];
  /** @type {RedisServer[]} */
  sentinels = [];
  /** @type {RedisServer[]} the nodes of other deployments */
  strangers = [];

  /** @param {Shape} shape */
  constructor(shape) {
    this.shape = shape;
  }

  get env() {
    return {
      JAMBONES_REDIS_SENTINELS: this.sentinels.map(({ host, port }) => `${host}:${port}`).join(),
      JAMBONES_REDIS_SENTINEL_MASTER_NAME: NAME,
      JAMBONES_REDIS_SENTINEL_PASSWORD: PASSWORD,
      JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: PASSWORD,
      JAMBONES_REDIS_WAIT_REPLICAS: String(this.shape.waitReplicas)
    };
  }

  /** @param {RedisServer} sentinel @returns {string} the user as which it logs in to the nodes */
  userOf(sentinel) {
    return `watcher${this.sentinels.indexOf(sentinel)}`;
  }

  async start() {
    const { nodeHosts, sentinelHosts } = this.shape;
    for (const i of nodeHosts.keys()) this.nodes.push(await this.#startNode(i));
    await pollUntilNo(() => this.#whyNotLinked(), READY);

    for (const i of sentinelHosts.keys()) this.sentinels.push(await this.#startSentinel(i));
    await pollUntilNo(() => this.#whyNotDiscovered(), READY);
  }

  stop() {
    return Promise.all([...this.nodes, ...this.sentinels, ...this.strangers].map((server) => server.stop()));
  }

  /** @param {number} i */
  #startNode(i) {
    const { nodeHosts, sentinelHosts, priorities, isChained, minReplicas } = this.shape;
    const host = `127.0.0.${11 + nodeHosts[i]}`;
    return startRedis({
      host,
      password: PASSWORD,
      replicaOf: this.nodes[isChained && i === nodeHosts.length - 1 ? 1 : 0],
      users: sentinelHosts.map((_, k) => `watcher${k} on >${PASSWORD} &* +@all`),
      args: [
        `replica-announce-ip ${host}`,
        `replica-priority ${priorities[i]}`,
        `min-replicas-to-write ${minReplicas}`
      ]
    });
  }

  /** @param {number} i */
  async #startSentinel(i) {
    const { server: binary } = await findRedis();
    const host = `127.0.0.${11 + this.shape.sentinelHosts[i]}`;
    const [master] = this.nodes;
    return startOnFreePort(undefined, host, (port) => {
      const configLines = (/** @type {string} */ dir) => [
        ...commonLines({ host, port, dir, users: [`peer on >${PASSWORD} &* +@all`] }),
        `requirepass ${PASSWORD}`,
        'sentinel sentinel-user peer',
        `sentinel sentinel-pass ${PASSWORD}`,
        `sentinel announce-ip ${host}`,
        `sentinel monitor ${NAME} ${master.host} ${master.port} ${this.shape.quorum}`,
        `sentinel auth-user ${NAME} watcher${i}`,
        `sentinel auth-pass ${NAME} ${PASSWORD}`,
        `sentinel down-after-milliseconds ${NAME} ${DOWN_AFTER_MS}`,
        `sentinel failover-timeout ${NAME} ${FAILOVER_TIMEOUT_MS}`,
        `sentinel parallel-syncs ${NAME} 3`
      ];
      return new RedisServer({ binary, host, port }, { sentinel: true, configLines });
    });
  }

  async #whyNotLinked() {
    for (const replica of this.nodes.slice(1))
      if ((await replica.cli('ROLE'))[3] !== 'connected') return `${replica.port} has no link`;
    return undefined;
  }

  async #whyNotDiscovered() {
    const expected = [this.sentinels.length - 1, this.nodes.length - 1 - Number(this.shape.isChained)];
    for (const sentinel of this.sentinels) {
      const seen = toObject(await sentinel.cli('SENTINEL', 'MASTER', NAME));
      const counts = [seen['num-other-sentinels'], seen['num-slaves']];
      if (counts.join() !== expected.join()) return `${sentinel.port} knows ${counts.join(' and ')} servers`;
    }
    return undefined;
  }
}

exports.DOWN_AFTER_MS = DOWN_AFTER_MS;
exports.Deployment = Deployment;
exports.FAILOVER_TIMEOUT_MS = FAILOVER_TIMEOUT_MS;
exports.NAME = NAME;
exports.PASSWORD = PASSWORD;
exports.pick = pick;
exports.randomShape = randomShape;
