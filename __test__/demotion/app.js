'use strict';

// An app that calls helpers without awaiting them, and records what happens to each call.

const { AsyncLocalStorage } = require('node:async_hooks');
const { QUEUE, perform } = require('./calls');

/** @import { Call } from './calls' */
/**
 * `called` and `settled` count the events of the app, so they show which of two came first.
 * @typedef {object} Outcome
 * @property {number} called
 * @property {number} [settled]
 * @property {number} [ms] how long the call took
 * @property {unknown} [result]
 * @property {string} [error] what the helper has logged or thrown. An estimated count can get one later
 * @property {Promise<void>} done
 */
/** @typedef {Call & Outcome} Step */

/** @param {Call} call */
const isAgentsPop = ({ helper, args }) => helper === 'retrieveFromSortedSet' && args[0] === QUEUE;

class App {
  /** @type {Step[]} */
  steps = [];
  #events = 0;
  /** @type {AsyncLocalStorage<Step>} */
  #current = new AsyncLocalStorage();

  /**
   * @param {(options: object, logger: object) => any} createHelpers
   * @param {object} options
   */
  constructor(createHelpers, options) {
    const error = (/** @type {any} */ err) => this.#fail(this.#current.getStore(), err);
    this.helpers = createHelpers(options, { debug() {}, info() {}, error });
  }

  /** @returns {number} a moment that can be compared with `called` and `settled` */
  now() {
    return ++this.#events;
  }

  /**
   * @param {Call} call is left out if it is a pop of the agent who still waits for one
   * @returns {Promise<void> | undefined}
   */
  call(call) {
    if (isAgentsPop(call) && this.steps.some((it) => isAgentsPop(it) && !it.settled)) return undefined;
    const step = /** @type {Step} */ ({ ...call, called: this.now() });
    this.steps.push(step);
    step.done = this.#current.run(step, () => this.#run(step));
    return step.done;
  }

  /** @param {Step} step */
  async #run(step) {
    const start = performance.now();
    step.result = await perform(this.helpers, step).catch((error) => this.#fail(step, error));
    Object.assign(step, { settled: this.now(), ms: Math.round(performance.now() - start) });
  }

  /** @type {(step: Step | undefined, error: any) => void} */
  #fail(step, error) {
    if (step) step.error ??= String(error?.message ?? error);
  }
}

exports.App = App;
