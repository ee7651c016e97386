'use strict';

// Members of an ioredis instance, beside its commands, that other packages use.

const table = require('../commands/command-table');
const { RedisError, ReplyError } = require('../errors');
const { ConfigurationError } = require('../options/configuration-error');
const { Pipeline } = require('./pipeline');
const { Command } = require('./command');
const { sendCommand } = require('./routes');
const { addMethods } = require('./scripts');

/** Not supported. Throws at once, instead of failing later. */
class Cluster {
  constructor() {
    throw new RedisError(
      'Redis Cluster is not supported; use one Redis, or Sentinels (option sentinels)',
      'ERR_REDIS_NOT_SUPPORTED'
    );
  }
}

/** A callback for trying things out. @param {unknown} error @param {unknown} [reply] */
const print = (error, reply) => console.log(error ? `Error: ${error}` : `Reply: ${reply}`);

/** @type {PropertyDescriptorMap & ThisType<any>} */
const MEMBERS = {
  isCluster: { get: () => false },
  mode: {
    get() {
      if (this.options.monitor) return 'monitor';
      return this.core.subscriber.isExclusive ? 'subscriber' : 'normal';
    }
  },
  /** Commands are always sent together; ioredis counts them only with this option. */
  autoPipelineQueueSize: {
    get() {
      return this.options.enableAutoPipelining ? this.core.connection.batch.size : 0;
    }
  },
  manuallyClosing: {
    get() {
      return this.core.closing;
    }
  },
  sendCommand: { value: sendCommand },
  /** The name of `call()` in node_redis, which some packages still use. */
  send_command: {
    value(/** @type {string} */ name, /** @type {any[]} */ ...args) {
      return this.call(name, ...args);
    }
  },
  getBuiltinCommands: { value: () => Object.keys(table) },
  /** Adds a command that the table does not have as a method to this client and its pipelines. */
  addBuiltinCommand: {
    value(/** @type {string} */ name) {
      if (name in this && !Object.hasOwn(table, name)) {
        throw new ConfigurationError(
          `command '${name}'`,
          'has the name of another member of the client; use call()'
        );
      }
      const { string, buffer } = this.createBuiltinCommand(name);
      addMethods(this.core.client, name, string, buffer);
    }
  },
  createBuiltinCommand: {
    value(/** @type {string} */ name) {
      return {
        /** @this {any} @param {...any} args */
        string(...args) {
          return this.call(name, ...args);
        },
        /** @this {any} @param {...any} args */
        buffer(...args) {
          return this.callBuffer(name, ...args);
        }
      };
    }
  },
  [Symbol.dispose]: {
    value() {
      this.disconnect();
    }
  },
  [Symbol.asyncDispose]: {
    async value() {
      if (!this.core.closing) await this.quit();
    }
  }
};

/** @param {any} Class */
function addIoredisMembers(Class) {
  for (const name of Reflect.ownKeys(MEMBERS)) {
    const member = MEMBERS[/** @type {string} */ (name)];
    Object.defineProperty(Class.prototype, name, {
      ...member,
      configurable: true,
      ...('value' in member && { writable: true })
    });
  }
  Object.assign(Class, {
    createClient: (/** @type {any[]} */ ...args) => new Class(...args),
    Cluster,
    Command,
    ReplyError,
    Pipeline,
    print,
    Redis: Class,
    default: Class
  });
}

exports.Cluster = Cluster;
exports.Command = Command;
exports.addIoredisMembers = addIoredisMembers;
exports.print = print;
