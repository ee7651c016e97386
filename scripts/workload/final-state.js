'use strict';

const { connectResp, toObject } = require('../servers/resp-client');
const { until, within } = require('./clock');

/** @typedef {import('../servers/redis-server').RedisServer} RedisServer */
/** @typedef {import('../servers/sentinel-deployment').SentinelDeployment} SentinelDeployment */
/** @typedef {{node: RedisServer, list: string[], state: Record<string, string>}} FinalState */

/** Includes a second attempt of the Sentinels, which the documented settings start after 40 s. */
const LIMIT_MS = 80_000;
const ANSWER_MS = 1_000;
/** Each check opens connections, which is expensive with TLS. */
const POLL_MS = 100;
/** The test client needs quadratic time for a long reply. */
const PAGE = 2_000;

/**
 * @param {RedisServer} sentinel
 * @param {string} name
 * @returns {Promise<number | undefined>} the port of the master, if this Sentinel has no plans for another one
 */
async function settledMaster(sentinel, name) {
  const seen = await within(sentinel.cli('SENTINEL', 'MASTER', name), ANSWER_MS);
  if (!seen) return undefined;
  const { flags, port } = toObject(seen);
  return /failover_in_progress|down/.test(flags) ? undefined : Number(port);
}

/**
 * Returns the master only if all Sentinels agree on it. Right after a failover, they sometimes start a second one.
 * @param {SentinelDeployment} deployment
 * @returns {Promise<RedisServer | undefined>}
 */
async function agreedMaster({ sentinels, nodes, name }) {
  const running = sentinels.filter(({ alive }) => alive);
  const ports = new Set(await Promise.all(running.map((sentinel) => settledMaster(sentinel, name))));
  const [port] = ports;
  if (ports.size !== 1 || port === undefined) return undefined;
  const node = nodes.find((candidate) => candidate.port === port && candidate.alive);
  const role = node && (await within(node.cli('ROLE'), ANSWER_MS));
  return role?.[0] === 'master' ? node : undefined;
}

/** @param {RedisServer} node @param {string} key @returns {Promise<string[]>} */
async function readList(node, key) {
  const client = await connectResp(node.connection);
  /** @type {string[]} */
  const list = [];
  try {
    for (;;) {
      const page = await client.command('LRANGE', key, list.length, list.length + PAGE - 1);
      list.push(...page);
      if (page.length < PAGE) return list;
    }
  } finally {
    client.close();
  }
}

/**
 * Reads the data from the final master, once it and all Sentinels agree on its role.
 * @param {SentinelDeployment} deployment
 * @returns {Promise<FinalState>}
 */
async function finalState(deployment) {
  for (const sentinel of deployment.sentinels) sentinel.resume();
  /** @type {RedisServer | undefined} */
  let node;
  await until(
    async () => {
      node = await agreedMaster(deployment);
      return node !== undefined;
    },
    LIMIT_MS,
    POLL_MS
  );
  if (!node) throw new Error('the Sentinels did not agree on a master after the fault');
  const [list, state] = await Promise.all([readList(node, 'log'), node.cli('HGETALL', 'state')]);
  return { node, list, state: toObject(state) };
}

module.exports = { finalState, readList };
