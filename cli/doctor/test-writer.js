'use strict';

const { randomUUID } = require('node:crypto');
const { until } = require('../shared/until');

/** @import { Client } from '../connection/types' */
/** @import { WriteFigures } from '../checks/types' */

/** The list expires if doctor cannot delete it. It must outlast the longest drill, even if no write reaches it. */
const EXPIRY_SECONDS = 30 * 60;
const READ_INTERVAL_MS = 20;

/**
 * @typedef {object} Command
 * @property {number} sentAt
 * @property {number} [settledAt]
 * @property {string} [code] of its error
 */

/** @param {Command} command */
const isAcknowledged = ({ settledAt, code }) => settledAt !== undefined && !code;

/**
 * @param {Command[]} commands
 * @returns {Record<string, number>} the number of failures for each error code
 */
function failuresAmong(commands) {
  /** @type {Record<string, number>} */
  const failed = {};
  for (const { code } of commands) if (code) failed[code] = (failed[code] ?? 0) + 1;
  return failed;
}

/** @param {number[]} durations may be too many for the arguments of `Math.max` */
const longest = (durations) => durations.reduce((most, ms) => Math.max(most, ms), 0);

/** Appends numbered items to a list, and reads another key, at a fixed rate, without waiting for the replies. */
class TestWriter {
  key = `jambonz:doctor:${randomUUID()}`;
  /** @type {Command[]} the index of a write is its item */
  #writes = [];
  /** @type {Command[]} */
  #reads = [];
  /** @type {Set<Command>} the oldest one first */
  #pending = new Set();
  /** @type {NodeJS.Timeout[]} */
  #timers = [];
  /** @type {number | undefined} later replies do not count */
  #endedAt;
  #client;

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
  }

  get written() {
    return this.#writes.length;
  }

  /** How long the oldest unanswered command has waited, in milliseconds. */
  get currentWait() {
    const [oldest] = this.#pending;
    return oldest ? performance.now() - oldest.sentAt : 0;
  }

  /** @returns {Readonly<Command> | undefined} the newest write that was acknowledged or has failed */
  get lastSettled() {
    return this.#writes.findLast(({ settledAt }) => settledAt !== undefined);
  }

  /**
   * Rejects if the first write is not stored.
   * @param {number} intervalMs between two writes
   * @param {number} [deadline] for the first write, in milliseconds
   */
  async start(intervalMs, deadline = undefined) {
    const [write, expiry] = await this.#write(
      deadline ? this.#client.withOptions({ deadline }) : this.#client
    );
    if (!expiry.reply)
      throw new Error(`the first write was not stored (${write.code ?? expiry.code ?? 'lost'})`);

    // A read of the list itself would make a refused write fail after two seconds.
    this.#timers = [
      setInterval(() => this.#write(this.#client), intervalMs),
      setInterval(() => this.#record(this.#reads, this.#client.get(`${this.key}:unset`)), READ_INTERVAL_MS)
    ];
  }

  /**
   * @param {number} [timeoutMs] how long to wait for the remaining replies
   * @returns {Promise<boolean>} whether every command was answered or has failed
   */
  async stop(timeoutMs = Infinity) {
    for (const timer of this.#timers) clearInterval(timer);
    await until(() => this.#pending.size === 0, timeoutMs);
    this.#endedAt = performance.now();
    return this.#pending.size === 0;
  }

  /**
   * Reads the list and deletes it. This rejects on a replica, whose list may differ from the master's.
   * @param {Client} client
   * @returns {Promise<string[]>}
   */
  async takeItems(client) {
    const items = await client.lrange(this.key, 0, -1);
    await client.del(this.key);
    return items;
  }

  /**
   * @param {string[]} [items] the final contents of the list, if they are known
   * @returns {WriteFigures}
   */
  summarize(items) {
    const [writes, reads, endedAt] = [this.#writes, this.#reads, Number(this.#endedAt)];
    const stored = new Set(items?.map(Number));
    const count = (/** @type {(write: Command, isStored: boolean) => unknown} */ test) =>
      items ? writes.filter((write, item) => test(write, stored.has(item))).length : null;

    const acknowledged = writes.filter(isAcknowledged);
    const times = acknowledged.map(({ settledAt }) => Number(settledAt)).sort((a, b) => a - b);
    if (writes.at(-1) !== acknowledged.at(-1)) times.push(endedAt);

    return {
      written: writes.length,
      acknowledged: acknowledged.length,
      lost: count((write, isStored) => isAcknowledged(write) && !isStored),
      repeated: items ? items.length - stored.size : null,
      uncertain: count(({ code }, isStored) => code && isStored),
      failed: failuresAmong(writes),
      unanswered: writes.filter(({ settledAt }) => settledAt === undefined).length,
      outage: longest(times.slice(1).map((at, i) => at - times[i])),
      reads: reads.length,
      failedReads: failuresAmong(reads),
      readWait: longest(reads.map(({ sentAt, settledAt = endedAt }) => settledAt - sentAt))
    };
  }

  /**
   * Any write may reach a server that lacks the list, so each one sets the expiry.
   * @param {Client} client
   */
  #write(client) {
    return Promise.all([
      this.#record(this.#writes, client.rpush(this.key, this.#writes.length)),
      this.#record([], client.expire(this.key, EXPIRY_SECONDS))
    ]);
  }

  /**
   * @param {Command[]} commands receives the new one
   * @param {Promise<unknown>} sent
   * @returns {Promise<{reply?: unknown, code?: string}>}
   */
  async #record(commands, sent) {
    /** @type {Command} */
    const command = { sentAt: performance.now() };
    commands.push(command);
    this.#pending.add(command);

    const outcome = await sent.then(
      (reply) => ({ reply, code: undefined }),
      (/** @type {any} */ error) => ({ code: String(error.code ?? error.name) })
    );
    if (this.#endedAt === undefined)
      Object.assign(command, { settledAt: performance.now(), code: outcome.code });
    this.#pending.delete(command);
    return outcome;
  }
}

exports.EXPIRY_SECONDS = EXPIRY_SECONDS;
exports.TestWriter = TestWriter;
