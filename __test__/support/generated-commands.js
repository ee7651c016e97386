'use strict';

// Generates commands with random arguments from COMMAND DOCS, which covers every option of every command that
// the server supports, including those of future versions.

const { toObject } = require('../../scripts/servers/resp-client');

/**
 * The values for each argument name or type. The lists are short, so that commands use the same keys. Times
 * are far in the past or the future, so that nothing expires during a test.
 * @type {Record<string, string[]>}
 */
const VALUES = {
  key: ['a', 'a', 'a', 'b'],
  pattern: ['*', 'x'],
  integer: ['0', '1', '2', '3', '5', '-1', '100', '200'],
  double: ['1', '2.5', '4', '6'],
  'unix-time': ['1', '4102444800', '4202444800'],
  'unix-time-seconds': ['1', '4102444800', '4202444800'],
  seconds: ['0', '-1', '1000', '2000'],
  milliseconds: ['0', '-1', '1000000', '2000000'],
  'unix-time-milliseconds': ['1', '4102444800000', '4202444800000'],
  // Redis 8.8.0 replies twice to SET with GET if a digest has a different length.
  'ifdeq-digest': ['0123456789abcdef'],
  'ifdne-digest': ['0123456789abcdef'],
  group: ['x'],
  consumer: ['y'],
  id: ['1-1', '2-1', '3-1', '4-1'],
  lastid: ['1-1', '9-1'],
  'last-id': ['1-1', '9-1'],
  encoding: ['u8', 'i5'],
  bit: ['0', '1'],
  min: ['0', '(1', '-inf', '[x', '-'],
  max: ['4', '(5', '+inf', '[y', '+'],
  string: ['x', 'x', 'y', '1']
};

/**
 * @typedef {object} Argument as COMMAND DOCS has it
 * @property {string} name
 * @property {string} type
 * @property {string} [token]
 * @property {string[]} [flags]
 * @property {any[]} [arguments]
 */

/** @param {any} described @returns {Argument} */
const argumentOf = (described) =>
  /** @type {any} */ (Array.isArray(described) ? toObject(described) : described);

class CommandGenerator {
  /**
   * @param {(bound: number) => number} random
   * @param {any[]} docs the reply to COMMAND DOCS
   */
  constructor(random, docs) {
    this.random = random;
    /** @type {Map<string, {group: string, described: any[]}>} */
    this.known = new Map();
    // The commands are sorted, because each server lists them in a different order.
    for (const [name, doc] of Object.entries(toObject(docs)).sort(([a], [b]) => (a < b ? -1 : 1))) {
      const { group, arguments: described = [] } = /** @type {any} */ (toObject(/** @type {any} */ (doc)));
      this.known.set(name.toLowerCase(), { group, described });
    }
  }

  /** @param {string} name @returns {string[]} */
  make(name) {
    return [name, ...this.sequence(this.known.get(name)?.described ?? [])];
  }

  /**
   * Generates a sequence of arguments, in which a count before a list matches its length.
   * @param {any[]} described
   * @returns {string[]}
   */
  sequence(described) {
    const parts = described.map(argumentOf);
    const values = parts.map((part) => this.argument(part));
    const at = parts.findIndex(({ name }) => /^num/.test(name));
    if (at >= 0 && parts[at + 1] !== undefined) {
      const { type, arguments: items = [] } = parts[at + 1];
      const length = values[at + 1].length / (type === 'block' ? items.length : 1);
      values[at] = [...values[at].slice(0, -1), String(length)];
    }
    return values.flat();
  }

  /** @param {readonly string[]} from */
  pick(from) {
    return from[this.random(from.length)];
  }

  /** @param {Argument} argument @returns {string[]} */
  argument(argument) {
    const flags = argument.flags ?? [];
    if (flags.includes('optional') && this.random(2) === 0) return [];
    const times = flags.includes('multiple') ? 1 + this.random(2) : 1;
    const own = Array.from({ length: times }, () => this.value(argument));
    const { token } = argument;
    if (token === undefined || argument.type === 'pure-token') return own.flat();
    if (flags.includes('multiple_token')) return own.flatMap((values) => [token, ...values]);
    return [token, ...own.flat()];
  }

  /** @param {Argument} argument @returns {string[]} */
  value({ name, type, token, arguments: parts = [] }) {
    // XADD * derives the ID from the time, so a fixed ID is used instead.
    if (/^auto.id$/.test(name)) return ['5-1'];
    if (type === 'pure-token') return [String(token)];
    if (type === 'oneof') return this.argument(argumentOf(parts[this.random(parts.length)]));
    if (type === 'block') return this.sequence(parts);
    return [this.pick(VALUES[name] ?? VALUES[type] ?? VALUES.string)];
  }
}

exports.CommandGenerator = CommandGenerator;
