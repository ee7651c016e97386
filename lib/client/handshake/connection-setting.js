'use strict';

const { clearTimeout, setTimeout } = require('../../clock');
const { IDEMPOTENT, MAX_DEADLINE_MS } = require('../../commands/delivery');
const { RESUBSCRIBE_DELAY_MS } = require('../../connection/durations');
const { markMayTakeEffect } = require('../../connection/replies/failures');
const { ReplyError } = require('../../errors');
const { WantedState, isGivenUp, mayHaveRun } = require('../wanted-state');

/** @import { Core } from '../core' */
/** @import { Argument } from '../../connection/encode' */
/** @typedef {Pick<Core, 'lifecycle' | 'metrics' | 'router' | 'subscriber'>} CoreParts */
/**
 * @template T
 * @typedef {object} Definition
 * @property {string} name the command that changes the setting
 * @property {number} flags its request flags
 * @property {boolean} isRestoredByAddon whether a new socket gets the value before JavaScript has seen the reply
 * @property {string[]} staysQueuedAfter the error codes after which the addon still sends the command
 * @property {(value: T) => string[]} argumentsOf
 * @property {() => T} current returns the value that new connections get
 * @property {(value: T) => void} [onWanted] receives the value that the next command will find
 * @property {(value: T, before: T) => void} onConfirmed
 */

/**
 * Owns a setting that all connections of a client must share: the database or the login. A command whose outcome is
 * unknown is sent again, until the server accepts or rejects it, or the addon gives up on it.
 * @template T
 */
class ConnectionSetting {
  #core;
  #definition;
  /**
   * Exists while a call is pending or its outcome is unknown.
   * @type {WantedState<T> | undefined}
   */
  #state;
  /** @type {NodeJS.Timeout | undefined} */
  #timer;

  /**
   * @param {CoreParts} core
   * @param {Definition<T>} definition
   */
  constructor(core, definition) {
    this.#core = core;
    this.#definition = definition;
  }

  /**
   * Sends a command of the application.
   * @param {T} value
   * @param {Argument[]} args
   * @param {number} flags
   * @param {number} deadline
   */
  async change(value, args, flags, deadline) {
    const { router } = this.#core;
    const { main } = router;
    const losses = this.#core.lifecycle.losses;
    const { name, current, onWanted } = this.#definition;
    // Behind a blocking command, the main connection gets a copy of the command that never expires.
    const hasCopy = router.active !== main;
    const replied = router.changeState(name, args, flags | this.#definition.flags, deadline);

    this.#state ??= new WantedState(current());
    const state = this.#state;
    const call = state.begin(value);
    onWanted?.(value);

    try {
      const reply = await replied;
      this.#confirm(state, call, losses);
      return reply;
    } catch (/** @type {any} */ error) {
      const staysQueued = error.executed === 'no' && this.#definition.staysQueuedAfter.includes(error.code);
      // If `connect()` has replaced the main connection, the new one may have begun with this value.
      const isElsewhere =
        main !== router.main || (hasCopy && (error.code === 'ERR_REDIS_DEADLINE' || isGivenUp(error)));
      const mayTakeEffect = staysQueued || isElsewhere;

      if (mayTakeEffect && error.executed === 'no') markMayTakeEffect(error);
      state.settle(call, mayHaveRun(error) || mayTakeEffect ? 'unknown' : 'no effect');
      this.#publish(state);
      throw error;
    } finally {
      void this.resend();
    }
  }

  /** Sends the wanted value if it is unknown whether the server has it. */
  async resend() {
    const { lifecycle, metrics, router, subscriber } = this.#core;
    const state = this.#state;
    clearTimeout(this.#timer);
    if (!state?.isUnknown || lifecycle.isClosing) return;
    // In subscriber mode, the server would reject any value.
    if (!subscriber.isEmpty && router.usesResp2) return this.#resendLater();

    const { losses } = lifecycle;
    const { name, flags, argumentsOf } = this.#definition;
    const call = state.repeat();
    const args = [name, ...argumentsOf(call.value)];

    try {
      // The command must stay ahead of later ones for a whole outage.
      await metrics.sendInternal(() => router.changeState(name, args, IDEMPOTENT | flags, MAX_DEADLINE_MS));
      this.#confirm(state, call, losses);
    } catch (/** @type {any} */ error) {
      const isRejected = error instanceof ReplyError || isGivenUp(error);
      state.settle(call, isRejected ? 'no effect' : 'unknown');
      this.#publish(state);
      if (!isRejected && error.code !== 'ERR_REDIS_MAX_RETRIES') return this.#resendLater();
    }
    void this.resend();
  }

  /** Returns to the confirmed value before a closed client is opened, because a wrong one would fail each handshake. */
  reset() {
    const state = this.#state;
    if (state === undefined) return;
    state.reset(state.confirmed);
    this.#publish(state);
  }

  #resendLater() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.resend(), RESUBSCRIBE_DELAY_MS).unref();
  }

  /**
   * @param {WantedState<T>} state
   * @param {{value: T}} call
   * @param {number} losses the number of lost connections when the command was sent
   */
  #confirm(state, call, losses) {
    const { isRestoredByAddon, onConfirmed } = this.#definition;
    const before = state.confirmed;
    state.settle(call, 'confirmed');
    // The reply may have come from an earlier connection.
    if (!isRestoredByAddon && losses !== this.#core.lifecycle.losses) state.doubt();
    this.#publish(state);
    onConfirmed(state.confirmed, before);
  }

  /** @param {WantedState<T>} state */
  #publish(state) {
    if (!state.isPending && !state.isUnknown) this.#state = undefined;
    this.#definition.onWanted?.(state.value);
  }
}

exports.ConnectionSetting = ConnectionSetting;
