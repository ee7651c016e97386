'use strict';

const { call, tryCall } = require('../connection/instance');

/** How long writes stay paused if this process dies. It allows for a late renewal on a busy machine. */
const PAUSE_MS = 3000;
/** Well below down-after-milliseconds, which is assumed to be at least a second. */
const RENEWAL_INTERVAL_MS = 250;

/** Matches the line of CLIENT LIST for a Sentinel's command connection that is blocked. */
const BLOCKED_SENTINEL = /^id=(\d+) .* name=sentinel-\S+-cmd .* flags=\S*b/;

/**
 * Pauses the writes of all clients of a node. The pause is short and is renewed, so the node accepts writes
 * again within seconds if this process dies.
 */
class Pause {
  /** The total time for which writes have been paused. */
  durationMs = 0;
  /** @type {string | undefined} why the node may have accepted writes between `begin()` and `end()` */
  failure;

  #node;
  /** @type {NodeJS.Timeout | undefined} set while writes are paused */
  #renewal;
  #startedAt = 0;
  #expiresAt = Infinity;

  /** @param {import('../connection/instance').Instance} node */
  constructor(node) {
    this.#node = node;
  }

  /** @returns {Promise<boolean>} whether the node has confirmed the pause */
  begin() {
    clearInterval(this.#renewal);
    this.#startedAt = performance.now();
    this.#expiresAt = Infinity;
    this.#renewal = setInterval(async () => {
      await this.#renew();
      await this.#unblockSentinels();
    }, RENEWAL_INTERVAL_MS);
    return this.#renew();
  }

  async end() {
    if (!this.#renewal) return;
    clearInterval(this.#renewal);
    this.#renewal = undefined;
    this.durationMs += performance.now() - this.#startedAt;
    this.#checkExpiry();
    // If this command fails, the pause expires.
    await tryCall(this.#node, 'client', 'unpause');
  }

  /** @returns {Promise<boolean>} whether the node has confirmed the pause */
  async #renew() {
    this.#checkExpiry();
    try {
      await call(this.#node, 'client', 'pause', String(PAUSE_MS), 'write');
      this.#expiresAt = performance.now() + PAUSE_MS;
      return true;
    } catch (error) {
      const { name, message } = /** @type {Error} */ (error);
      if (name === 'ReplyError') this.failure ??= `${this.#node.address} rejected CLIENT PAUSE: ${message}`;
      return false;
    }
  }

  #checkExpiry() {
    if (performance.now() <= this.#expiresAt) return;
    this.failure ??= `the write pause at ${this.#node.address} could not be renewed in time`;
  }

  /**
   * Each Sentinel publishes on the node every two seconds. PUBLISH counts as a write, so the Sentinel's next
   * PING would wait, and the Sentinel would consider the node down. After a reconnect its PING gets a reply.
   */
  async #unblockSentinels() {
    const list = String(await tryCall(this.#node, 'client', 'list', 'type', 'normal'));
    const ids = list.split('\n').flatMap((line) => BLOCKED_SENTINEL.exec(line)?.[1] ?? []);
    await Promise.all(ids.map((id) => tryCall(this.#node, 'client', 'kill', 'id', id)));
  }
}

exports.Pause = Pause;
