'use strict';

const { call, isErrorReply, tryCall } = require('../connection/instance');
const { until } = require('../shared/until');

/** How long writes stay paused if this process dies. It allows for a late renewal on a busy machine. */
const PAUSE_MS = 3000;
/** Well below down-after-milliseconds, which is assumed to be at least a second. */
const RENEWAL_INTERVAL_MS = 250;
/** How long the first and the last command of a pause are repeated if they get no reply. */
const CONFIRMATION_TIMEOUT_MS = 1000;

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

  /** Sets `failure` unless the node confirms the pause. */
  async begin() {
    this.#stopRenewing();
    this.#startedAt = performance.now();
    this.#expiresAt = Infinity;
    this.#renewal = setInterval(async () => {
      await this.#renew();
      await this.#unblockSentinels();
    }, RENEWAL_INTERVAL_MS);

    const hasReplied = await until(() => this.#renew(), CONFIRMATION_TIMEOUT_MS);
    if (!hasReplied) this.failure ??= `${this.#node.address} did not confirm CLIENT PAUSE`;
  }

  /** @returns {Promise<boolean>} false if the node has not confirmed the end. The pause then expires */
  async end() {
    if (!this.#renewal) return true;
    this.#stopRenewing();
    return Boolean(await until(() => tryCall(this.#node, 'client', 'unpause'), CONFIRMATION_TIMEOUT_MS));
  }

  #stopRenewing() {
    if (!this.#renewal) return;
    clearInterval(this.#renewal);
    this.#renewal = undefined;
    this.durationMs += performance.now() - this.#startedAt;
    this.#checkExpiry();
  }

  /** @returns {Promise<boolean>} whether the node has replied */
  async #renew() {
    // The node executes the command at some time between the request and the reply.
    const sentAt = performance.now();
    try {
      await call(this.#node, 'client', 'pause', String(PAUSE_MS), 'write');
      this.#checkExpiry();
      this.#expiresAt = sentAt + PAUSE_MS;
    } catch (error) {
      if (!isErrorReply(error)) return false;
      this.failure ??= `${this.#node.address} rejected CLIENT PAUSE: ${/** @type {Error} */ (error).message}`;
    }
    return true;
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
