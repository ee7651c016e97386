'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { Ledger } = require('../../../scripts/workload/ledger');

/** @typedef {import('./clients').Adapter} Adapter */

/** Loops that each issue one command at a time. */
class LoadGenerator extends Ledger {
  /** @param {Adapter} client */
  constructor(client) {
    super();
    this.client = client;
    this.list = '';
    this.prefix = '';
    /** The longest list that a write was told of. */
    this.longest = 0;
    this.serial = 0;
  }

  /** @param {import('../types').Load} load */
  start({ list = 'log', prefix = '', writers = 20, readers = 0, hashers = 0, transactions = 0, pause = 4 }) {
    this.list = list;
    this.prefix = prefix;
    const loops = [
      ...Array.from({ length: writers }, () => () => this.#push()),
      ...Array.from({ length: readers }, () => () => this.#read()),
      ...Array.from({ length: hashers }, (_, i) => () => this.#set(`h${i}`)),
      ...Array.from({ length: transactions }, () => () => this.#transact())
    ];
    for (const step of loops) this.#loop(step, pause);
  }

  /**
   * @param {() => Promise<void>} step
   * @param {number} pause
   */
  async #loop(step, pause) {
    while (this.running) {
      await step();
      await sleep(pause);
    }
  }

  async #push() {
    const id = `${this.prefix}r${this.serial++}`;
    const { value, ok } = await this.run('rpush', id, () => this.client.call('rpush', this.list, id));
    if (ok) this.longest = Math.max(this.longest, Number(value));
  }

  async #read() {
    const expected = this.longest;
    const { entry, value, ok } = await this.run('read', '', () => this.client.call('llen', this.list));
    entry.stale = ok && Number(value) < expected;
  }

  /** @param {string} field always grows, so that the last acknowledged value can be looked for */
  async #set(field) {
    const value = this.serial++;
    await this.run('hset', `${field}:${value}`, () => this.client.call('hset', 'state', field, value));
  }

  async #transact() {
    const id = `m${this.serial++}`;
    const commands = [
      ['rpush', this.list, id],
      ['hincrby', 'transactions', 'count', 1]
    ];
    await this.run('multi', id, () => this.client.transaction(commands));
  }
}

module.exports = { LoadGenerator };
