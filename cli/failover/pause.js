'use strict';

const { ask } = require('../shared/instance');

/** Context long writes stay blocked if this process ends. Long enough for a delayed renewal on a busy machine. */
const PAUSE_MS = 3000;
/** Well below the time after which Sentinels consider a node down, which is at least a second. */
const RENEWAL_MS = 250;

/** The blocked command connection of a Sentinel, in CLIENT LIST. */
const BLOCKED_SENTINEL = /^id=(\d+) .* name=sentinel-\S+-cmd .* flags=\S*b/;

/**
 * Holds the writes of all clients of a node before they are executed. The pause is short and is renewed, so
 * that the node accepts writes within seconds if this process ends.
 */
class Pause {
  /** @param {import('../shared/instance').Instance} node */
  constructor(node) {
    this.node = node;
    /** Context long writes have waited, in milliseconds. */
    this.lasted = 0;
    /** @type {NodeJS.Timeout | undefined} set while they do */
    this.renewal = undefined;
    this.began = 0;
  }

  /** @returns {Promise<boolean>} whether the node has confirmed it */
  async begin() {
    this.began = performance.now();
    this.renewal = setInterval(() => void this.#renew().then(() => this.#freeSentinels()), RENEWAL_MS);
    return (await this.#renew()) === 'OK';
  }

  async end() {
    if (!this.renewal) return;
    clearInterval(this.renewal);
    this.renewal = undefined;
    this.lasted += performance.now() - this.began;
    // If the node does not answer, the pause expires.
    await ask(this.node, 'client', 'unpause');
  }

  #renew() {
    return ask(this.node, 'client', 'pause', String(PAUSE_MS), 'write');
  }

  /**
   * Every two seconds, a Sentinel publishes on the node. This counts as a write, so its next PING would
   * wait and it would consider the node down. After a reconnect, its PING is answered.
   */
  async #freeSentinels() {
    const list = String(await ask(this.node, 'client', 'list', 'type', 'normal'));
    const ids = list.split('\n').flatMap((line) => BLOCKED_SENTINEL.exec(line)?.[1] ?? []);
    await Promise.all(ids.map((id) => ask(this.node, 'client', 'kill', 'id', id)));
  }
}

exports.Pause = Pause;
