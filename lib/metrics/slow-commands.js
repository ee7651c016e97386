'use strict';

const { setTimeout } = require('../clock');
const { keyPositions } = require('../commands/key-positions');
const { OTHER } = require('./bounded-names');

/** @typedef {{command: string, keys: string, count: number, longest: number}} Slow `longest` in seconds */

/** The number of names is limited, because each needs memory and a time series. */
const MAX_TRACKED_NAMES = 100;
/** Warnings are rate-limited, because a slow server makes many commands slow. */
const WARNING_INTERVAL_MS = 10_000;
const MAX_NAMES_PER_WARNING = 5;

/**
 * Returns the part of the first key before `:`, or an empty string. The rest of a key may be a token or a
 * phone number.
 * @param {string} name
 * @param {import('../connection/encode').Argument[]} args
 */
function keyPrefixOf(name, args) {
  const [at] = keyPositions(name, args);
  return /^([^:]{1,64}):/.exec(String(args[at] ?? ''))?.[1] ?? '';
}

/** Counts and reports the commands that took longer than the option `slowCommand`. */
class SlowCommands {
  #events;
  /**
   * The longest time of each name since the last warning, in milliseconds.
   * @type {Map<string, number>}
   */
  #unreported = new Map();
  /** @type {NodeJS.Timeout | undefined} */
  #warningTimer;

  /**
   * @param {Pick<import('../client/events').ClientEvents, 'warn'>} events
   * @param {number} limit in milliseconds
   */
  constructor(events, limit) {
    this.#events = events;
    this.limit = limit;
    /** @type {Map<string, Slow>} */
    this.found = new Map();
  }

  /**
   * @param {string} name
   * @param {import('../connection/encode').Argument[]} args
   * @param {number} elapsedMs
   */
  note(name, args, elapsedMs) {
    if (elapsedMs < this.limit) return;

    const command = name.toUpperCase();
    const keys = keyPrefixOf(name, args);
    const group = this.#groupOf(command, keys);
    group.count++;
    group.longest = Math.max(group.longest, elapsedMs / 1000);

    this.#keepForWarning(`${command} ${keys}`.trim(), elapsedMs);
    if (!this.#warningTimer) this.warn();
  }

  /**
   * Once all other groups are taken, the last one counts all further names.
   * @param {string} command
   * @param {string} keys
   * @returns {Slow}
   */
  #groupOf(command, keys) {
    const fits = this.found.has(`${command} ${keys}`) || this.found.size < MAX_TRACKED_NAMES - 1;
    const names = fits ? { command, keys } : { command: OTHER, keys: OTHER };
    const id = `${names.command} ${names.keys}`;
    const group = this.found.get(id) ?? { ...names, count: 0, longest: 0 };
    this.found.set(id, group);
    return group;
  }

  /**
   * A warning names only the slowest commands, so the faster half is dropped if there are too many.
   * @param {string} id
   * @param {number} elapsedMs
   */
  #keepForWarning(id, elapsedMs) {
    const unreported = this.#unreported;
    unreported.set(id, Math.max(elapsedMs, unreported.get(id) ?? 0));
    if (unreported.size >= 2 * MAX_TRACKED_NAMES) this.#unreported = new Map(this.#slowestUnreported());
  }

  #slowestUnreported() {
    return [...this.#unreported].sort(([, a], [, b]) => b - a).slice(0, MAX_TRACKED_NAMES);
  }

  /** The first slow command is reported at once. Later ones are reported together after each interval. */
  warn() {
    this.#warningTimer = undefined;
    if (this.#unreported.size === 0) return;
    this.#warningTimer = setTimeout(() => this.warn(), WARNING_INTERVAL_MS).unref();

    const longest = this.#slowestUnreported();
    this.#unreported.clear();

    const listed = longest
      .slice(0, MAX_NAMES_PER_WARNING)
      .map(([id, elapsedMs]) => `${id} took ${Math.round(elapsedMs)} ms`);
    const unlisted = longest.length - listed.length;
    if (unlisted > 0)
      listed.push(`${longest.length === MAX_TRACKED_NAMES ? 'at least ' : ''}${unlisted} more`);

    const message = `${listed.join(', ')}; stats().slow counts all commands slower than ${this.limit} ms`;
    this.#events.warn('REDIS_SLOW_COMMAND', message);
  }
}

exports.SlowCommands = SlowCommands;
