'use strict';

// One app of the demo, in its own process. Like a jambonz app, it reads the address of Redis from the environment.
// Its arguments only select the load.

const { AsyncLocalStorage } = require('node:async_hooks');
const { setTimeout: sleep } = require('node:timers/promises');
const { sharedNow } = require('../scripts/workload/clock');
const { Ledger } = require('../scripts/workload/ledger');
const { openLoop } = require('../scripts/workload/open-loop');
const { serve, tell } = require('../scripts/workload/client-process');
const { APPS } = require('./calls');

/** The required package is the only difference between the two clients. @type {Record<string, string>} */
const PACKAGES = { native: '..', rdh: '@jambonz/realtimedb-helpers' };
/** Longer than any client should leave a command unanswered. */
const SETTLE_MS = 17_000;
const REPORT_MS = 100;

/** Makes the helper calls of one app, and records their outcomes. */
class App extends Ledger {
  /** Most helpers log an error and return undefined. This links a logged error to its call. @type {AsyncLocalStorage<{error?: any}>} */
  #current = new AsyncLocalStorage();
  #lines = 0;

  /** @param {string[]} args see `startApps` in run.js */
  constructor([name, client, keys, list]) {
    super();
    this.name = name;
    /** Part of every key name. */
    this.keys = keys;
    this.list = list;
    this.phoneCalls = 0;
    this.waiting = 0;
    /** The expected value of each counter. @type {Record<string, number>} */
    this.counters = {};
    /** @type {number[]} */
    this.latencies = [];
    const silent = () => undefined;
    const error = (/** @type {any} */ logged) => {
      const call = this.#current.getStore();
      if (call) call.error ??= logged?.err ?? logged?.error ?? logged;
    };
    const logger = { trace: silent, debug: silent, info: silent, warn: silent, error, fatal: error };
    /** @type {Record<string, any>} */
    this.helpers = require(PACKAGES[client])({}, logger);
  }

  /** Appends a unique item. RPUSH is not idempotent, so a blind retry shows up as a duplicate. */
  journal() {
    const line = `${this.name}-${++this.#lines}`;
    return this.#issue('rpush', line, () => this.helpers.client.rpush(this.list, line));
  }

  /** @param {() => Promise<any>} issue */
  write(issue) {
    return this.#issue('write', '', issue);
  }

  /** @param {() => Promise<any>} issue @param {string} [expected] unless there is nothing */
  read(issue, expected) {
    return this.#issue('read', '', async () => {
      const answer = await issue();
      if (expected && answer && answer !== expected) throw new Error('WRONG reply');
      return answer;
    });
  }

  /** @param {number} ms */
  async pause(ms) {
    await sleep(ms);
    // Calls that are in progress when the run ends issue no further commands.
    if (!this.running) await new Promise(() => undefined);
  }

  /**
   * Starts calls at a fixed rate, without waiting for earlier ones.
   * @param {number} perSecond
   * @param {(app: App, n: number) => Promise<unknown>} flow
   */
  every(perSecond, flow) {
    openLoop(perSecond, (n) => this.running && flow(this, n));
  }

  /**
   * Calls incrKey or decrKey, and notes what the counter must be in the end.
   * @param {string} key
   * @param {1 | -1} change
   */
  count(key, change) {
    this.counters[key] = (this.counters[key] ?? 0) + change;
    return this.write(() => (change === 1 ? this.helpers.incrKey(key) : this.helpers.decrKey(key)));
  }

  report() {
    const { phoneCalls, waiting, latencies } = this;
    this.latencies = [];
    return { phoneCalls, waiting, latencies };
  }

  /**
   * @param {import('../scripts/workload/types').Kind} kind
   * @param {string} id
   * @param {() => Promise<any>} issue
   */
  async #issue(kind, id, issue) {
    this.waiting++;
    const { entry, value } = await this.run(kind, id, async () => {
      /** @type {{error?: any}} */
      const call = {};
      const answer = await this.#current.run(call, issue);
      if (call.error) throw call.error;
      if (answer === undefined || answer === false) throw new Error(`FAILED silently: ${answer}`);
      return answer;
    });
    this.waiting--;
    this.latencies.push(Number(entry.settled) - entry.issued);
    return value;
  }
}

// Ctrl-C reaches the whole process group. The parent stops the apps in the right order.
process.on('SIGINT', () => undefined);
const app = new App(process.argv.slice(2));
APPS[app.name](app, Number(process.argv[6]));
setInterval(() => tell('report', app.report()), REPORT_MS);
serve({
  async stop() {
    const stoppedAt = sharedNow();
    await app.stop(SETTLE_MS);
    return { entries: app.entries, events: [], stoppedAt, counters: app.counters };
  }
});

exports.App = App;
