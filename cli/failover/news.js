'use strict';

const { toText } = require('../address');

/** What the Sentinels have published about a master since the failover was requested. */
class News {
  /** @param {string} name of the master */
  constructor(name) {
    this.name = name;
    /** A Sentinel selects a replica. Clients that follow promotions early hold their writes from here on. */
    this.choosing = false;
    /** @type {string | undefined} address of the replica that will be promoted */
    this.chosen = undefined;
    /** @type {string | undefined} why the failover was given up */
    this.aborted = undefined;
  }

  /** @param {any} client of a Sentinel, for this alone */
  async listenTo(client) {
    client.on(
      'pmessage',
      (/** @type {string} */ _, /** @type {string} */ channel, /** @type {string} */ text) =>
        this.#hear(channel, text)
    );
    await client.psubscribe('*');
  }

  /** @param {string} channel @param {string} text `master NAME HOST PORT`, or `slave HOST:PORT HOST PORT @ NAME ...` */
  #hear(channel, text) {
    if (!text.startsWith(`master ${this.name} `) && !text.includes(` @ ${this.name} `)) return;
    if (channel === '+failover-state-select-slave') this.choosing = true;
    if (channel === '+selected-slave') {
      const [, , host, port] = text.split(' ');
      this.chosen = toText({ host, port });
    }
    if (channel.startsWith('-failover-abort')) this.aborted = channel;
  }
}

exports.News = News;
