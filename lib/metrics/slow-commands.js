'use strict';

const { setTimeout } = require('../clock');
const { keyPositions } = require('../commands/key-positions');

/** @typedef {{command: string, keys: string, count: number, longest: number}} Slow `longest` in seconds */

/** Names that are counted. Each needs memory and a time series. */
const MOST_NAMES = 100;
/** Milliseconds between two warnings, because a slow server has many slow commands. */
const QUIET_MS = 10_000;
/** Commands that a warning names. */
const MOST_TOLD = 5;

/**
 * The part of a key before its first `:`, because the rest may be a token or a number. Empty without a `:`.
 * @param {string} name
 * @param {import('../connection/encode').Argument[]} args
 */
function kindOfKey(name, args) {
  const [at] = keyPositions(name, args);
  return /^([^:]{1,64}):/.exec(String(args[at] ?? ''))?.[1] ?? '';
}

/** Commands that took longer than the option `slowCommand`. */
class SlowCommands {
  /** @param {import('../client/core').Core} client @param {number} limit milliseconds */
  constructor(client, limit) {
    this.client = client;
    this.limit = limit;
    /** @type {Map<string, Slow>} */
    this.found = new Map();
    /** The longest time of each name since the last warning, in milliseconds. @type {Map<string, number>} */
    this.untold = new Map();
    /** @type {NodeJS.Timeout | undefined} */
    this.quiet = undefined;
  }

  /**
   * @param {string} name
   * @param {import('../connection/encode').Argument[]} args
   * @param {number} took milliseconds
   */
  note(name, args, took) {
    if (took < this.limit) return;
    const [command, keys] = [name.toUpperCase(), kindOfKey(name, args)];
    const id = `${command} ${keys}`;
    let slow = this.found.get(id);
    if (!slow) {
      if (this.found.size >= MOST_NAMES) return;
      slow = { command, keys, count: 0, longest: 0 };
      this.found.set(id, slow);
    }
    slow.count++;
    slow.longest = Math.max(slow.longest, took / 1000);
    this.untold.set(id.trim(), Math.max(took, this.untold.get(id.trim()) ?? 0));
    if (!this.quiet) this.warn();
  }

  /** Warns at once of the first slow command, then of all since the last warning. */
  warn() {
    this.quiet = undefined;
    if (this.untold.size === 0) return;
    this.quiet = setTimeout(() => this.warn(), QUIET_MS).unref();
    const longest = [...this.untold].sort(([, a], [, b]) => b - a);
    this.untold.clear();
    const told = longest.slice(0, MOST_TOLD).map(([id, took]) => `${id} took ${Math.round(took)} ms`);
    const more = longest.length > MOST_TOLD ? [`${longest.length - MOST_TOLD} others less`] : [];
    const message = `${[...told, ...more].join(', ')}; stats().slow has all commands above ${this.limit} ms`;
    this.client.warn('REDIS_SLOW_COMMAND', message);
  }
}

exports.SlowCommands = SlowCommands;
