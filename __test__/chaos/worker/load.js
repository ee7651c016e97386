'use strict';

const { sharedNow } = require('../../../scripts/workload/clock');
const { Ledger } = require('../../../scripts/workload/ledger');
const { openLoop } = require('../../../scripts/workload/open-loop');

/** @typedef {import('./clients').Adapter} Adapter */

/** How long an app writes to one shared key before it goes on to the next. */
const KEY_PERIOD_MS = 20;
/** Each app reaches a shared key this much later than the app before it. */
const APP_DELAY_MS = 700;
const COUNTER_CALLS_PER_SECOND = 50;
const LOCKS_PER_SECOND = 50;

/** Open-loop load: each source issues a command at a fixed interval, whether or not earlier ones have a reply. */
class LoadGenerator extends Ledger {
  /** @type {Array<() => void>} */
  #stoppers = [];

  /** @param {Adapter} client */
  constructor(client) {
    super();
    this.client = client;
    this.list = '';
    this.prefix = '';
    /** The greatest list length that an RPUSH has returned. */
    this.longest = 0;
    this.serial = 0;
  }

  /** @param {import('../types').Load} load */
  start({
    list = 'log',
    prefix = '',
    writers = 20,
    readers = 0,
    hashers = 0,
    transactions = 0,
    interval = 10,
    app
  }) {
    this.list = list;
    this.prefix = prefix;
    const perSecond = 1000 / interval;
    this.#stoppers = [
      openLoop(writers * perSecond, () => this.#push()),
      openLoop(readers * perSecond, () => this.#read()),
      openLoop(hashers * perSecond, (n) => this.#set(`h${n % hashers}`)),
      openLoop(transactions * perSecond, () => this.#transact())
    ];
    if (app === undefined) return;
    this.#stoppers.push(
      openLoop(1000 / KEY_PERIOD_MS, () => this.#overwrite(app)),
      openLoop(COUNTER_CALLS_PER_SECOND, () => this.#count('incrKey')),
      openLoop(COUNTER_CALLS_PER_SECOND, () => this.#count('decrKey')),
      openLoop(LOCKS_PER_SECOND, (n) => this.#lock(`lock:${n}`))
    );
  }

  /** @override @param {number} limit */
  stop(limit) {
    for (const stop of this.#stoppers) stop();
    return super.stop(limit);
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

  /** @param {string} field its value only grows, so the last acknowledged value can be looked for */
  async #set(field) {
    const value = this.serial++;
    await this.run('hset', `${field}:${value}`, () => this.client.call('hset', 'state', field, value));
  }

  async #transact() {
    const id = `${this.prefix}m${this.serial++}`;
    const commands = [
      ['rpush', this.list, id],
      ['hincrby', 'transactions', 'count', 1]
    ];
    await this.run('multi', id, () => this.client.transaction(commands));
  }

  /** @param {string} key all apps try the same keys */
  async #lock(key) {
    const token = `${this.prefix}l${this.serial++}`;
    const take = () => this.client.call('set', key, token, 'NX');
    const { entry, value } = await this.run('lock', `${key} ${token}`, take);
    entry.isGiven = value === 'OK';
  }

  /**
   * One idempotent HSET overwrites a field that all apps write, and sets a second field that proves its execution.
   * @param {number} app
   */
  async #overwrite(app) {
    const field = Math.floor((sharedNow() - app * APP_DELAY_MS) / KEY_PERIOD_MS);
    const id = `${field}:${this.prefix}o${this.serial++}`;
    await this.run('overwrite', id, () => this.client.call('hset', 'shared', field, id, id, 1));
  }

  /**
   * Each helper has its own counter, so that an error of one cannot cancel an error of the other.
   * @param {'incrKey' | 'decrKey'} helper
   */
  async #count(helper) {
    await this.run('counter', helper, () => this.client.count(helper, `counter:${helper}`));
  }
}

module.exports = { LoadGenerator };
