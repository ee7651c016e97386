'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { sharedNow } = require('../../../scripts/workload/clock');
const { codeOf } = require('../../../scripts/workload/ledger');

const FEED_MS = 100;

/** One connection that waits in BLPOP and one subscriber. Both receive items throughout the run. */
class Waiting {
  /** @param {import('./clients').Adapter} client @param {string} list */
  constructor(client, list) {
    this.client = client;
    this.queue = `${list}:queue`;
    this.channel = `${list}:news`;
    this.running = true;
    /** @type {import('../types').Waited} */
    this.waited = { pushed: [], popped: [], failed: {}, lastItem: 0, lastMessage: 0 };
  }

  async start() {
    await this.client.subscribe(this.channel, () => {
      this.waited.lastMessage = sharedNow();
    });
    void this.#pop();
    this.fed = this.#feed();
  }

  async stop() {
    this.running = false;
    await this.fed;
    return this.waited;
  }

  async #pop() {
    while (this.running) {
      const reply = await this.#counted(this.client.pop(this.queue));
      if (!reply) continue;
      this.waited.popped.push(String(reply[1]));
      this.waited.lastItem = sharedNow();
    }
  }

  async #feed() {
    for (let i = 0; this.running; i++) {
      const pushed = await this.#counted(this.client.call('rpush', this.queue, `i${i}`));
      if (pushed) this.waited.pushed.push(`i${i}`);
      await this.#counted(this.client.call('publish', this.channel, `i${i}`));
      await sleep(FEED_MS);
    }
  }

  /** @param {Promise<any>} reply @returns {Promise<any>} undefined for a failure, which is counted */
  #counted(reply) {
    return reply.catch((error) => {
      const code = codeOf(error);
      this.waited.failed[code] = (this.waited.failed[code] ?? 0) + 1;
    });
  }
}

module.exports = { Waiting };
