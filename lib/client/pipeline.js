'use strict';

const { commandArguments, refuseLongList } = require('../commands/arguments');
const { addCommandMethods } = require('./command-methods');
const { nodeify, takeCallback, transformArguments } = require('./callbacks');
const { sendQueue, sendTransaction } = require('./pipeline-exec');

/**
 * @typedef {object} Queued
 * @property {string} name
 * @property {import('../connection/encode').Argument[]} args
 * @property {boolean} asBytes
 * @property {((error: any, value?: any) => void) | undefined} callback
 * @property {AddedScript} [script]
 */

/** @typedef {import('./scripts').AddedScript} AddedScript */
/** @typedef {[error: unknown, value?: unknown]} Outcome of one command */

/** MULTI and EXEC are the same objects in all transactions. @param {string} name @returns {Queued} */
const bracket = (name) => ({ name, args: [name], asBytes: false, callback: undefined });
const MULTI = bracket('multi');
const EXEC = bracket('exec');

/**
 * Commands collected by `pipeline()` or `multi()`. Every command is a method that returns the
 * pipeline; `exec()` resolves to `[[error, value], ...]`. Scripts are methods, too, so what is only for this package begins with
 * `_`, and they do not.
 */
class Pipeline {
  /**
   * @param {import('./redis').Redis} client
   * @param {boolean} atomic `multi()`
   */
  constructor(client, atomic) {
    this.redis = client;
    this._atomic = atomic;
    /** @type {Queued[]} */
    this._queue = [];
    /** Commands that `exec()` has sent. */
    this._sent = 0;
    /** What `exec()` returned last. @type {Promise<unknown> | undefined} */
    this._answer = undefined;
    /** Set if code has asked for `promise` before `exec()`. @type {Promise<any> | undefined} */
    this._announced = undefined;
    /** @type {((answer: Promise<unknown>) => void) | undefined} */
    this._announce = undefined;
    /** Transactions that `multi()` began and no `exec()` has ended. */
    this._open = 0;
    // Scripts of this client are methods, too.
    const own = client.core?.scripts.pipelineMethods;
    if (own) Object.setPrototypeOf(this, own);
    // As in ioredis, `length` includes MULTI.
    if (atomic) {
      this._open = 1;
      this._queue.push(MULTI);
    }
  }

  get length() {
    return this._sent + this._queue.length;
  }

  get isPipeline() {
    return true;
  }

  get options() {
    return this.redis.options;
  }

  /** What `exec()` returns, also for code that is called before it. @returns {Promise<any>} */
  get promise() {
    if (this._answer !== undefined) return this._answer;
    this._announced ??= this.redis.core.reportUnhandled(
      new Promise((resolve) => {
        this._announce = resolve;
      })
    );
    return this._announced;
  }

  /**
   * @param {string} name
   * @param {any[]} given
   * @param {boolean} [asBytes]
   * @param {string} [written] the name as it is sent
   */
  _add(name, given, asBytes = false, written = name) {
    const callback = takeCallback(given);
    const args = commandArguments(name, transformArguments(name, given), this.redis.options.keyPrefix);
    args[0] = written;
    return this._enqueue({ name, args, asBytes, callback });
  }

  /** @param {Queued} queued */
  _enqueue(queued) {
    // After `exec()` another transaction begins.
    if (this._atomic && this._open === 0) {
      this._open = 1;
      this._queue.push(MULTI);
    }
    this._queue.push(queued);
    return this;
  }

  /** Any command by its name. @param {string} name @param {...any} args */
  call(name, ...args) {
    return this._add(String(name).toLowerCase(), args, false, String(name));
  }

  /** The name of `call()` in node_redis. @param {string} name @param {...any} args */
  send_command(name, ...args) {
    return this.call(name, ...args);
  }

  /** Any command by its name, with Buffers instead of strings in the reply. @param {string} name @param {...any} args */
  callBuffer(name, ...args) {
    return this._add(String(name).toLowerCase(), args, true, String(name));
  }

  /** Begins a transaction, which the next `exec()` ends. */
  multi() {
    this._open++;
    return this._add('multi', []);
  }

  /** @param {any[][]} commands name, arguments and perhaps a callback */
  addBatch(commands) {
    refuseLongList(commands);
    for (const command of commands) {
      refuseLongList(command);
      const [given, ...args] = command;
      const name = String(given);
      const method = Reflect.get(this, name);
      if (typeof method === 'function') method.apply(this, args);
      else this.call(name, ...args);
    }
    return this;
  }

  /**
   * Sends the commands. If `multi()` was called on a pipeline, this only ends the transaction; the next call
   * sends. If there are no new commands, it returns the previous result.
   * @param {(error: any, results?: any) => void} [callback]
   * @returns {any}
   */
  exec(callback) {
    if (this._open > 0) {
      this._open--;
      if (!this._atomic) return this._add('exec', callback ? [callback] : []);
      this._queue.push(EXEC);
    }
    const queue = this._queue;
    if (queue.length > 0 || this._answer === undefined) {
      this._queue = [];
      this._sent += queue.length;
      this._answer = this.redis.core.reportUnhandled(this._run(queue));
      this._announce?.(this._answer);
    }
    return nodeify(this._answer, callback);
  }

  /** The same as `exec()`: each command has its own kind of reply. @param {(error: any, results?: any) => void} [callback] */
  execBuffer(callback) {
    return this.exec(callback);
  }

  /** @param {Queued[]} queue @returns {Promise<Outcome[] | null>} */
  _run(queue) {
    if (queue.length === 0) return Promise.resolve([]);
    return (this._atomic ? sendTransaction : sendQueue)(this.redis, queue);
  }
}

addCommandMethods(
  Pipeline,
  (name, asBytes) =>
    /** @this {Pipeline} @param {...any} args */
    function (...args) {
      return this._add(name, args, asBytes);
    }
);

exports.Pipeline = Pipeline;
