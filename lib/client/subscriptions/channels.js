'use strict';

const { bytesOf } = require('../../connection/encode');
const { WantedState } = require('../wanted-state');

/** @import { Argument } from '../../connection/encode' */
/** @typedef {'subscribe' | 'psubscribe' | 'ssubscribe'} Kind */
/**
 * @typedef {object} Channel a channel or a pattern
 * @property {Argument} name
 * @property {WantedState<boolean>} state whether the client is subscribed
 */

/** The channels of one kind that the application wants, or that the server may have. */
class Channels {
  /**
   * Indexed by the bytes of the name.
   * @type {Map<string, Channel>}
   */
  #all = new Map();

  /** @param {Kind} kind */
  constructor(kind) {
    /** @readonly */
    this.kind = kind;
    /**
     * The server counts channels and patterns together, and shard channels separately.
     * @readonly
     * @type {'shared' | 'sharded'}
     */
    this.counter = kind === 'ssubscribe' ? 'sharded' : 'shared';
  }

  get isEmpty() {
    return this.#all.size === 0;
  }

  get all() {
    return [...this.#all.values()];
  }

  get wanted() {
    return this.all.filter(({ state }) => state.value);
  }

  /** @param {boolean} subscribes @returns {string} the name of the command */
  command(subscribes) {
    return subscribes ? this.kind : this.kind.replace('subscribe', 'unsubscribe');
  }

  /** @param {Argument} name */
  find(name) {
    return this.#all.get(bytesOf(name));
  }

  /** @param {Argument} name @returns {Channel} */
  findOrAdd(name) {
    // The application may reuse its Buffer.
    const channel = this.find(name) ?? {
      name: typeof name === 'string' ? name : Buffer.from(name),
      state: new WantedState(false)
    };
    this.#all.set(bytesOf(name), channel);
    return channel;
  }

  /** @param {Channel} channel is forgotten if the server is known not to have it */
  prune({ name, state }) {
    if (!state.value && !state.isPending && !state.isUnknown) this.#all.delete(bytesOf(name));
  }

  /**
   * Records that the server has none of the channels. Pending calls go on.
   * @param {boolean} keepsWanted whether the subscriptions are going to be restored
   */
  lose(keepsWanted) {
    for (const channel of this.#all.values()) {
      const { state } = channel;
      if (!keepsWanted || (!state.value && !state.isPending)) state.reset(false);
      this.prune(channel);
    }
  }
}

exports.Channels = Channels;
