'use strict';

const { toText } = require('../shared/address');
const { addressOf, toObject } = require('../shared/replies');
const { nodeAccess, sentinelAccess } = require('../shared/dial');
const { ask, connect } = require('../shared/instance');

/** @typedef {import('../shared/instance').Instance} Instance */

/**
 * What the Sentinels have published about the master.
 * @typedef {object} SentinelEvents
 * @property {boolean} [choosing] one selects a replica; clients that follow promotions early hold their writes from here on
 * @property {string} [chosen] address of the replica that will be promoted
 * @property {string} [aborted] why the failover was given up
 */

/** The servers that take part in the failover of one master. */
class Topology {
  /**
   * @param {string} name of the master
   * @param {any} options of the app
   */
  constructor(name, options) {
    this.name = name;
    this.toNodes = nodeAccess(options);
    this.toSentinels = sentinelAccess(options);
    /** @type {SentinelEvents} */
    this.events = {};
    /** @type {Instance[]} */
    this.all = [];
    /** @type {Instance[]} */
    this.replicas = [];
    /** @type {Instance[]} */
    this.sentinels = [];
  }

  /** @returns {Instance} the one before the failover */
  get master() {
    return this.all[0];
  }

  /** @param {{master: string, replicas: string[], sentinels: string[]}} addresses */
  async connect({ master, replicas, sentinels }) {
    const join = async (/** @type {string[]} */ addresses, /** @type {object} */ access) => {
      const instances = addresses.map((address) => this.#join(address, access));
      // If one fails, `close()` must find the others.
      await Promise.allSettled(instances);
      return Promise.all(instances);
    };
    await join([master], this.toNodes);
    this.replicas = await join(replicas, this.toNodes);
    this.sentinels = await join(sentinels, this.toSentinels);
    const listeners = await join(sentinels, this.toSentinels);
    for (const { client } of listeners) client.on('pmessage', this.#onEvent);
    await Promise.all(listeners.map(({ client }) => client.psubscribe('*')));
  }

  /**
   * @param {string} _pattern
   * @param {string} channel
   * @param {string} text `master NAME HOST PORT`, or `slave HOST:PORT HOST PORT @ NAME ...`
   */
  #onEvent = (_pattern, channel, text) => {
    if (!text.startsWith(`master ${this.name} `) && !text.includes(` @ ${this.name} `)) return;
    if (channel === '+failover-state-select-slave') this.events.choosing = true;
    if (channel === '+selected-slave') {
      const [, , host, port] = text.split(' ');
      this.events.chosen = toText({ host, port });
    }
    if (channel.startsWith('-failover-abort')) this.events.aborted = channel;
  };

  /** @param {string} address @returns {Promise<Instance>} */
  joinNode(address) {
    return this.#join(address, this.toNodes);
  }

  /** @param {string} address @param {object} access @returns {Promise<Instance>} */
  async #join(address, access) {
    const instance = await connect(address, access);
    this.all.push(instance);
    return instance;
  }

  /** @returns {Promise<string[]>} which master each Sentinel names that answers */
  async reportedMasters() {
    const replies = await this.#askSentinels('get-master-addr-by-name');
    return replies.map(([host, port]) => toText({ host, port }));
  }

  /**
   * The address in SENTINEL MASTER, which redis-py and node-redis use. On the leading Sentinel, it changes
   * at least a second later than the reply to get-master-addr-by-name.
   * @returns {Promise<string[]>}
   */
  async listedMasters() {
    const replies = await this.#askSentinels('master');
    return replies.map(toObject).map(addressOf);
  }

  /** @param {string} question @returns {Promise<string[][]>} */
  async #askSentinels(question) {
    const replies = await Promise.all(
      this.sentinels.map((sentinel) => ask(sentinel, 'sentinel', question, this.name))
    );
    return replies.filter(Array.isArray);
  }

  /** @returns {Promise<boolean>} a Sentinel is at it still, or hangs and may go on when it wakes up */
  async inProgress() {
    return (await this.#flags()).some((flags) => !flags || flags.split(',').includes('failover_in_progress'));
  }

  /** @returns {Promise<boolean>} no Sentinel is at it, and each has reached the master that it names */
  async isOver() {
    return (await this.#flags()).every((flags) => flags === 'master');
  }

  /** What the Sentinels say of the master; nothing from one that hangs. */
  async #flags() {
    const running = this.sentinels.filter(({ client }) => client.status === 'ready');
    const replies = await Promise.all(
      running.map((sentinel) => ask(sentinel, 'sentinel', 'master', this.name))
    );
    return replies.map((reply) => reply && toObject(reply).flags);
  }

  close() {
    for (const { client } of this.all) client.disconnect();
  }
}

exports.Topology = Topology;
