'use strict';

// Applies assignments to the options that ioredis reads for each command. Each command compares these options with
// their last values, so the comparisons are written out.

const { USER_TIMEOUT } = require('../../commands/delivery');
const { applyAlias, readAlias } = require('../../options/aliases');
const { COMMAND_TIMEOUT, deadlinesOf } = require('../../options/deadlines');
const { readRetries } = require('../../options/values');

/** @typedef {import('../../types').Options} Options */
/**
 * The settings of a command, unless `withOptions()` overrides them.
 * @typedef {object} CommandDefaults
 * @property {import('../../..').Retry} retry
 * @property {number} deadline in milliseconds
 * @property {number} flags `USER_TIMEOUT` if the deadline comes from an assigned `commandTimeout`
 */

class CommandOptions {
  #options;
  #router;
  #given;
  /** @type {CommandDefaults} */
  #defaults;
  // The values that are in effect.
  #timeout;
  #resends;
  #queues;
  #retries;
  #showsStack;

  /**
   * @param {Options} options
   * @param {Pick<import('../routing/router').Router, 'main' | 'all'>} router
   */
  constructor(options, router) {
    const { autoResendUnfulfilledCommands, commandDeadline, maxRetriesPerRequest, retry } = options;
    this.#options = options;
    this.#router = router;
    this.#given = { autoResendUnfulfilledCommands, commandDeadline, maxRetriesPerRequest, retry };
    this.#defaults = { retry, deadline: deadlinesOf(options).refused, flags: 0 };
    this.#timeout = options.commandTimeout;
    this.#resends = autoResendUnfulfilledCommands;
    this.#queues = options.enableOfflineQueue;
    this.#retries = maxRetriesPerRequest;
    this.#showsStack = options.showFriendlyErrorStack;
  }

  /** This is the same object until the application assigns an option that it depends on. */
  get defaults() {
    const options = this.#options;
    if (
      !Object.is(options.commandTimeout, this.#timeout) ||
      !Object.is(options.autoResendUnfulfilledCommands, this.#resends)
    )
      this.#updateDefaults();
    return this.#defaults;
  }

  /** True if `apply()` is due. */
  get areChanged() {
    const options = this.#options;
    return (
      !Object.is(options.enableOfflineQueue, this.#queues) ||
      !Object.is(options.maxRetriesPerRequest, this.#retries) ||
      !Object.is(options.showFriendlyErrorStack, this.#showsStack)
    );
  }

  get hasOfflineQueue() {
    return Boolean(this.#queues ?? true);
  }

  /** Passes the options to all connections. */
  apply() {
    const options = this.#options;
    const { all, main } = this.#router;
    this.#queues = options.enableOfflineQueue;
    this.#retries = options.maxRetriesPerRequest;
    this.#showsStack = options.showFriendlyErrorStack;

    const retries = this.#readRetries();
    const deadlines = this.#deadlines();
    for (const connection of all) {
      // The earlier commands of this tick were called with the previous values.
      connection.batch.flush();
      const queues = this.hasOfflineQueue || connection !== main;
      connection.native.setWaiting(queues, deadlines, typeof retries === 'number' ? retries : undefined);
      connection.hasUnlimitedRetries = retries === null;
      connection.showFriendlyErrorStack = Boolean(this.#showsStack);
    }
  }

  /**
   * An assigned `commandTimeout` works like the deadline of `withOptions()`, so that earlier commands keep theirs. The
   * limits in the addon change only if the application removes the `commandTimeout` that it gave to the constructor.
   */
  #updateDefaults() {
    const options = this.#options;
    this.#timeout = options.commandTimeout;
    this.#resends = options.autoResendUnfulfilledCommands;

    const timeout = readAlias(options, 'commandTimeout');
    const givenTimeout = /** @type {any} */ (options)[COMMAND_TIMEOUT];
    if (timeout === undefined && givenTimeout !== undefined) {
      applyAlias(options, 'commandTimeout');
      this.#given.commandDeadline = options.commandDeadline;
      this.apply();
    }

    const retry = this.#readRetry();
    if (timeout === undefined || timeout === givenTimeout) {
      this.#defaults = { retry, deadline: this.#deadlines().refused, flags: 0 };
      return;
    }
    this.#defaults = { retry, deadline: timeout, flags: USER_TIMEOUT };
    for (const connection of this.#router.all) connection.hasCommandTimeout = true;
  }

  #deadlines() {
    const { commandDeadline } = this.#given;
    return deadlinesOf({ ...this.#options, commandDeadline, maxRetriesPerRequest: this.#readRetries() });
  }

  /** @returns {CommandDefaults['retry']} */
  #readRetry() {
    if (!(this.#resends ?? true)) return 'never';
    return this.#given.autoResendUnfulfilledCommands ? this.#given.retry : 'idempotent';
  }

  #readRetries() {
    // The given value can be the placeholder `false`, which a test restores after it has replaced the option.
    if (this.#retries === this.#given.maxRetriesPerRequest) return this.#retries;
    // As in ioredis, only a number is a limit.
    return Number.isFinite(this.#retries) ? readRetries('maxRetriesPerRequest', this.#retries) : null;
  }
}

exports.CommandOptions = CommandOptions;
