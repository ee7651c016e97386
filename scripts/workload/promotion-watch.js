'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { connectResp } = require('../servers/resp-client');

/** @typedef {import('../servers/redis-server').RedisServer} RedisServer */

const INTERVAL_MS = 6;
/** Reconnects to a node that does not reply within this time. */
const TIMEOUT_MS = 1500;

/**
 * @typedef {object} Turn a change of a node's role
 * @property {RedisServer} node
 * @property {number} at when the new role was first seen, on the clock of `performance.now()`
 * @property {'master' | 'slave'} role the new one
 * @property {number} notBefore the node still had the old role at this time, on the same clock
 * @property {number} length of the list when the node was last seen in the old one
 */

/**
 * Polls each node for its role and the length of the list. Items beyond the length that a node last had as a replica
 * were written to it as the master.
 */
class PromotionWatch {
  /** @param {RedisServer[]} nodes */
  constructor(nodes) {
    /** @type {Turn[]} */
    this.turns = [];
    /** When each reply arrived. @type {Array<{node: RedisServer, at: number}>} */
    this.replies = [];
    this.running = true;
    this.done = Promise.all(nodes.map((node) => this.#follow(node)));
  }

  async close() {
    this.running = false;
    await this.done;
  }

  /** @param {RedisServer} node */
  async #follow(node) {
    /** @type {Awaited<ReturnType<typeof look>> | undefined} */
    let last;
    while (this.running) {
      const client = await connectResp({ ...node.connection, timeout: TIMEOUT_MS }).catch(() => undefined);
      while (client && this.running && !client.failure) {
        const seen = await look(client).catch(() => undefined);
        if (seen) this.replies.push({ node, at: performance.now() });
        if (seen && last && seen.role !== last.role) {
          const role = /** @type {'master' | 'slave'} */ (seen.role);
          this.turns.push({
            node,
            at: performance.now(),
            notBefore: last.askedAt,
            role,
            length: last.length
          });
        }
        last = seen ?? last;
        await sleep(INTERVAL_MS);
      }
      client?.close();
      await sleep(INTERVAL_MS * 5);
    }
  }

  /**
   * @param {number} port
   * @param {number} since
   * @returns {Turn | undefined} the first promotion of a node since then
   */
  promotionOf(port, since) {
    return this.turns.find(({ node, role, at }) => node.port === port && role === 'master' && at >= since);
  }

  /** @param {number} port @returns {Turn | undefined} the first demotion of a node */
  demotionOf(port) {
    return this.turns.find(({ node, role }) => node.port === port && role === 'slave');
  }

  /**
   * On a healthy node, this shows for how long the machine has kept a plain client waiting.
   * @param {RedisServer} node
   * @param {number} from
   * @param {number} [to]
   * @returns {number} the longest time in this period without a reply of the node, in ms
   */
  longestWait(node, from, to = performance.now()) {
    const during = this.replies.filter((reply) => reply.node === node && reply.at > from && reply.at < to);
    const times = [from, ...during.map(({ at }) => at), to];
    return times.slice(1).reduce((longest, at, i) => Math.max(longest, at - times[i]), 0);
  }
}

/** @param {import('../servers/resp-client').RespClient} client */
async function look(client) {
  const askedAt = performance.now();
  const replies = [client.command('MULTI'), client.command('ROLE'), client.command('LLEN', 'log')];
  for (const reply of replies) reply.catch(() => {});
  const [[role], length] = await client.command('EXEC');
  return { role: String(role), length: Number(length), askedAt };
}

exports.PromotionWatch = PromotionWatch;
