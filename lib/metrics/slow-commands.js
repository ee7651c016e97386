'use strict';

const { setTimeout } = require('../clock');
const { keyPositions } = require('../commands/key-positions');

/** @typedef {{command: string, keys: string, count: number, longest: number}} Slow `longest` in seconds */

/** Names that are counted. Each needs memory and a time series. */
const MAX_TRACKED_NAMES = 100;
/** Milliseconds between two warnings, because a slow server has many slow commands. */
const WARNING_INTERVAL_MS = 10_000;
/** Commands that a warning names. */
const MAX_NAMES_PER_WARNING = 5;

/**
 * The part of a key before its first `:`, because the rest may be a token or a number. Empty without a `:`.
 * @param {string} name
 * @param {import('../connection/encode').Argument[]} args
 */
function keyPrefixOf(name, args) {
  const [at] = keyPositions(name, args);
  return /^([^:]{1,64}):/.exec(String(args[at] ?? ''))?.[1] ?? '';
}

/** Commands that took longer than the option `slowCommand`. */
class SlowCommands {
  /** @param {import('../client/core').Core} core @param {number} limit milliseconds */
  constructor(core, limit) {
    this.core = core;
    this.limit = limit;
    /** @type {Map<string, Slow>} */
    this.found = new Map();
    /** The longest time of each name since the last warning, in milliseconds. @type {Map<string, number>} */
    this.unreported = new Map();
    /** @type {NodeJS.Timeout | undefined} */
    this.warningTimer = undefined;
  }

  /**
   * @param {string} name
   * @param {import('../connection/encode').Argument[]} args
   * @param {number} elapsedMs milliseconds
   */
  note(name, args, elapsedMs) {
    if (elapsedMs < this.limit) return;
    const [command, keys] = [name.toUpperCase(), keyPrefixOf(name, args)];
    const id = `${command} ${keys}`;
    let slow = this.found.get(id);
    if (!slow) {
      if (this.found.size >= MAX_TRACKED_NAMES) return;
      slow = { command, keys, count: 0, longest: 0 };
      this.found.set(id, slow);
    }
    slow.count++;
    slow.longest = Math.max(slow.longest, elapsedMs / 1000);
    this.unreported.set(id.trim(), Math.max(elapsedMs, this.unreported.get(id.trim()) ?? 0));
    if (!this.warningTimer) this.warn();
  }

  /** Warns at once of the first slow command, then of all since the last warning. */
  warn() {
    this.warningTimer = undefined;
    if (this.unreported.size === 0) return;
    this.warningTimer = setTimeout(() => this.warn(), WARNING_INTERVAL_MS).unref();
    const longest = [...this.unreported].sort(([, a], [, b]) => b - a);
    this.unreported.clear();
    const listed = longest
      .slice(0, MAX_NAMES_PER_WARNING)
      .map(([id, elapsedMs]) => `${id} took ${Math.round(elapsedMs)} ms`);
    const more =
      longest.length > MAX_NAMES_PER_WARNING ? [`${longest.length - MAX_NAMES_PER_WARNING} others less`] : [];
    const message = `${[...listed, ...more].join(', ')}; stats().slow has all commands above ${this.limit} ms`;
    this.core.warn('REDIS_SLOW_COMMAND', message);
  }
}

exports.SlowCommands = SlowCommands;
