'use strict';

const { commandArguments, checkListLength } = require('../commands/arguments');
const { addCommandMethods } = require('./command-methods');
const { nodeify, takeCallback, transformArguments } = require('./callbacks');
const { execPipeline, execTransaction } = require('./pipeline-exec');

/**
 * @typedef {object} QueuedCommand
 * @property {string} name
 * @property {import('../connection/encode').Argument[]} args
 * @property {boolean} asBytes
 * @property {((error: any, value?: any) => void) | undefined} callback
 * @property {DefinedScript} [script]
 */

/** @typedef {import('./scripts').DefinedScript} DefinedScript */
/** @typedef {[error: unknown, value?: unknown]} Result of one command */

/** MULTI and EXEC are the same objects in all transactions. @param {string} name @returns {QueuedCommand} */
const sharedCommand = (name) => ({ name, args: [name], asBytes: false, callback: undefined });
const MULTI = sharedCommand('multi');
const EXEC = sharedCommand('exec');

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
    /** @type {QueuedCommand[]} */
    this._queue = [];
    /** Commands that `exec()` has sent. */
    this._sent = 0;
    /** What `exec()` returned last. @type {Promise<unknown> | undefined} */
    this._result = undefined;
    /** Set if code has asked for `promise` before `exec()`. @type {Promise<any> | undefined} */
    this._earlyPromise = undefined;
    /** @type {((result: Promise<unknown>) => void) | undefined} */
    this._resolveEarlyPromise = undefined;
    /** Transactions that `multi()` began and no `exec()` has ended. */
    this._openTransactions = 0;
    // Scripts of this client are methods, too.
    const scriptMethods = client.core?.scripts.pipelineMethods;
    if (scriptMethods) Object.setPrototypeOf(this, scriptMethods);
    // As in ioredis, `length` includes MULTI.
    if (atomic) {
      this._openTransactions = 1;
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
    if (this._result !== undefined) return this._result;
    this._earlyPromise ??= this.redis.core.reportUnhandled(
      new Promise((resolve) => {
        this._resolveEarlyPromise = resolve;
      })
    );
    return this._earlyPromise;
  }

  /**
   * @param {string} name
   * @param {any[]} given
   * @param {boolean} [asBytes]
   * @param {string} [spelling] the name as it is sent
   */
  _add(name, given, asBytes = false, spelling = name) {
    const callback = takeCallback(given);
    const args = commandArguments(name, transformArguments(name, given), this.redis.options.keyPrefix);
    args[0] = spelling;
    return this._enqueue({ name, args, asBytes, callback });
  }

  /** @param {QueuedCommand} queued */
  _enqueue(queued) {
    // After `exec()` another transaction begins.
    if (this._atomic && this._openTransactions === 0) {
      this._openTransactions = 1;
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
    this._openTransactions++;
    return this._add('multi', []);
  }

  /** @param {any[][]} commands name, arguments and perhaps a callback */
  addBatch(commands) {
    checkListLength(commands);
    for (const command of commands) {
      checkListLength(command);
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
    if (this._openTransactions > 0) {
      this._openTransactions--;
      if (!this._atomic) return this._add('exec', callback ? [callback] : []);
      this._queue.push(EXEC);
    }
    const queue = this._queue;
    if (queue.length > 0 || this._result === undefined) {
      this._queue = [];
      this._sent += queue.length;
      this._result = this.redis.core.reportUnhandled(this._run(queue));
      this._resolveEarlyPromise?.(this._result);
    }
    return nodeify(this._result, callback);
  }

  /** The same as `exec()`: each command has its own kind of reply. @param {(error: any, results?: any) => void} [callback] */
  execBuffer(callback) {
    return this.exec(callback);
  }

  /** @param {QueuedCommand[]} queue @returns {Promise<Result[] | null>} */
  _run(queue) {
    if (queue.length === 0) return Promise.resolve([]);
    return (this._atomic ? execTransaction : execPipeline)(this.redis, queue);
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
