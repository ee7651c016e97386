'use strict';

// Runs a client in its own process, so that nothing else uses its event loop. This file has both ends of the IPC
// channel.

const { fork } = require('node:child_process');
const { EventEmitter } = require('node:events');
const { adopt } = require('../servers/child-registry');

const STDERR_TAIL = 4000;

/** The parent's end. It emits the events that the child sends. */
class Worker extends EventEmitter {
  /** @type {Map<number, {resolve: (value: any) => void, reject: (error: Error) => void}>} */
  #waiting = new Map();
  #serial = 0;

  /**
   * @param {string} file that calls `serve`
   * @param {import('node:child_process').ForkOptions & {args?: string[]}} [options]
   */
  constructor(file, { args = [], ...options } = {}) {
    super();
    this.stderr = '';
    this.process = fork(file, args, {
      serialization: 'advanced',
      execArgv: ['--expose-gc'],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      ...options
    });
    adopt(this.process);
    this.process.stderr?.on('data', (text) => {
      this.stderr = (this.stderr + text).slice(-STDERR_TAIL);
    });
    this.process.on('message', (message) => this.#receive(/** @type {any} */ (message)));
    /** @type {Promise<void>} */
    this.ended = new Promise((resolve) => {
      this.process.once('close', () => {
        for (const { reject } of this.#waiting.values()) reject(this.#gone());
        this.#waiting.clear();
        resolve();
      });
    });
  }

  /**
   * @param {string} type one of the requests that the process serves
   * @param {object} [details]
   * @returns {Promise<any>}
   */
  ask(type, details) {
    if (!this.process.connected) return Promise.reject(this.#gone());
    const serial = ++this.#serial;
    return new Promise((resolve, reject) => {
      this.#waiting.set(serial, { resolve, reject });
      // A send error means that the process is exiting, which is reported with more detail.
      this.process.send({ ...details, type, serial }, () => undefined);
    });
  }

  /** Ends the process, whatever it does. */
  async end() {
    this.process.kill('SIGKILL');
    await this.ended;
  }

  #gone() {
    const { exitCode, signalCode } = this.process;
    return new Error(`the child process exited (${signalCode ?? exitCode}) ${this.stderr}`.trim());
  }

  /** @param {{serial?: number, result?: unknown, error?: string, event?: string, detail?: unknown}} message */
  #receive({ serial, result, error, event, detail }) {
    if (event !== undefined) this.emit(event, detail);
    const waiter = this.#waiting.get(Number(serial));
    this.#waiting.delete(Number(serial));
    if (error === undefined) waiter?.resolve(result);
    else waiter?.reject(new Error(error));
  }
}

/**
 * Sends an event to the parent.
 * @param {string} event
 * @param {unknown} [detail]
 */
function tell(event, detail) {
  if (process.connected) process.send?.({ event, detail });
}

/**
 * The child's end. It serves requests by their type, and exits with its parent.
 * @param {Record<string, (details: any) => unknown>} requests
 */
function serve(requests) {
  process.on('message', async (/** @type {any} */ { type, serial, ...details }) => {
    /** @type {{result?: unknown, error?: string}} */
    let answer;
    try {
      answer = { result: await requests[type](details) };
    } catch (error) {
      answer = { error: String(/** @type {any} */ (error)?.stack ?? error) };
    }
    if (process.connected) process.send?.({ serial, ...answer });
  });
  process.on('disconnect', () => process.exit());
}

exports.Worker = Worker;
exports.serve = serve;
exports.tell = tell;
