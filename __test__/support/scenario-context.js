'use strict';

const { comparable } = require('./comparable');

/**
 * The context of a conformance scenario. It creates the clients of one library, and records the transcript
 * that is compared with that of the other library.
 */
class ScenarioContext {
  /**
   * @param {any} Redis the class of the library
   * @param {any} server
   * @param {object} options of every client
   */
  constructor(Redis, server, options = {}) {
    this.Redis = Redis;
    this.server = server;
    this.options = options;
    /** @type {any[]} */
    this.transcript = [];
    /** @type {any[]} */
    this.clients = [];
  }

  /** Creates a client for this server. It is closed when the scenario ends. */
  create(options = {}) {
    return this.keep(
      new this.Redis({ host: this.server.host, port: this.server.port, ...this.options, ...options })
    );
  }

  /** Registers a client that was created elsewhere, so that it is closed when the scenario ends. */
  keep(client) {
    client.on('error', () => undefined);
    this.clients.push(client);
    return client;
  }

  /** Adds a line to the transcript. */
  note(...line) {
    this.transcript.push(comparable(line));
  }

  /** Adds a line for each of these events, in the order in which they occur. */
  record(emitter, ...events) {
    for (const event of events) emitter.on(event, (...args) => this.note(event, ...args));
    return emitter;
  }

  /** Adds the result or the error of a promise or a function. */
  async outcome(label, action) {
    try {
      this.note(label, await (typeof action === 'function' ? action() : action));
    } catch (error) {
      this.note(label, error);
    }
  }

  /**
   * Returns a Node.js callback that records its arguments. Its property `called` resolves when it is called.
   */
  callback(label) {
    const { promise, resolve } = Promise.withResolvers();
    const done = (error, value) => {
      // `done(error)` and `done(error, undefined)` are recorded identically.
      this.note(label, error, value);
      resolve();
    };
    return Object.assign(done, { called: promise });
  }

  close() {
    for (const client of this.clients) client.disconnect();
  }
}

exports.ScenarioContext = ScenarioContext;
