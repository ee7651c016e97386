'use strict';

// With ioredis, a `subscribe()` that fails and that nobody awaits ends the process, and a supervisor restarts it.
// This client keeps the process alive, so it makes such a subscription when Redis is back.

const { clearTimeout, setImmediate, setTimeout } = require('../../clock');
const { RESUBSCRIBE_DELAY_MS } = require('../../connection/durations');
const { bytesOf, snapshot } = require('../../connection/encode');
const { CommandError } = require('../../errors');

/** @typedef {import('../../connection/encode').Argument} Argument */
/** @typedef {import('./channels').Kind} Kind */
/**
 * @typedef {object} Call a call of `subscribe()`, `psubscribe()` or `ssubscribe()`
 * @property {Kind} kind
 * @property {Map<string, Argument>} channels those that the application has not unsubscribed from since
 * @property {boolean} isUnhandled
 */

/** @param {any} error @returns {boolean} false if a later attempt would fail in the same way */
const isTemporary = (error) => error instanceof CommandError || error.code === 'ERR_REDIS_CLOSED';

/** The subscriptions whose failure the application has not noticed. */
class PostponedSubscriptions {
  #subscribe;
  #state;
  #events;
  /**
   * For each channel, the calls that are pending or postponed, or may still be reported as unhandled.
   * @type {Record<Kind, Map<string, Set<Call>>>}
   */
  #open = { subscribe: new Map(), psubscribe: new Map(), ssubscribe: new Map() };
  /** @type {WeakMap<object, Call>} */
  #failedWith = new WeakMap();
  /** @type {Set<Call>} */
  #postponed = new Set();
  /** @type {NodeJS.Timeout | undefined} */
  #timer;

  /**
   * @param {(kind: Kind, args: Argument[]) => Promise<unknown>} subscribe
   * @param {Pick<import('../lifecycle/lifecycle').Lifecycle, 'isConnected' | 'isClosing'>} state
   * @param {Pick<import('../events').ClientEvents, 'emitError'>} events
   */
  constructor(subscribe, state, events) {
    this.#subscribe = subscribe;
    this.#state = state;
    this.#events = events;
  }

  /**
   * Records a subscription command of the application.
   * @param {string} name
   * @param {Argument[]} args the command name, followed by its arguments
   * @param {Promise<unknown>} reply
   */
  record(name, [, ...channels], reply) {
    const kind = /** @type {Kind} */ (name.replace('unsubscribe', 'subscribe'));
    if (kind !== name) return this.#cancel(kind, channels);

    const call = {
      kind,
      channels: new Map(snapshot(channels).map((channel) => [bytesOf(channel), channel])),
      isUnhandled: false
    };
    const calls = this.#open[kind];
    for (const channel of call.channels.keys())
      calls.set(channel, (calls.get(channel) ?? new Set()).add(call));

    reply.then(
      () => this.#forget(call),
      (error) => {
        if (isTemporary(error)) this.#failedWith.set(error, call);
        // Node.js reports unhandled rejections before it runs the next callback of the event loop. A call
        // that was not reported by then was handled.
        setImmediate(() => call.isUnhandled || this.#forget(call));
      }
    );
  }

  /** @param {object} error a rejection that the application has not handled */
  onUnhandled(error) {
    const call = this.#failedWith.get(error);
    if (call === undefined) return;
    call.isUnhandled = true;
    this.#postpone(call);
  }

  /** Sends the postponed subscriptions, if there is a connection. */
  async resume() {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (!this.#state.isConnected || this.#state.isClosing) return;
    const calls = [...this.#postponed];
    this.#postponed.clear();
    await Promise.all(calls.map((call) => this.#send(call)));
  }

  /** @param {Call} call */
  async #send(call) {
    const { kind, channels } = call;
    try {
      if (channels.size > 0) await this.#subscribe(kind, [kind, ...channels.values()]);
    } catch (error) {
      if (isTemporary(error)) return this.#postpone(call);
      this.#events.emitError(error);
    }
    this.#forget(call);
  }

  /** @param {Call} call */
  #postpone(call) {
    this.#postponed.add(call);
    // If the connection was only slow, no `connect` event follows to call `resume`. A timer does.
    if (this.#state.isConnected)
      this.#timer ??= setTimeout(() => this.resume(), RESUBSCRIBE_DELAY_MS).unref();
  }

  /** @param {Call} call one that will not be sent again */
  #forget(call) {
    const calls = this.#open[call.kind];
    for (const name of call.channels.keys()) {
      calls.get(name)?.delete(call);
      if (calls.get(name)?.size === 0) calls.delete(name);
    }
  }

  /**
   * @param {Kind} kind
   * @param {Argument[]} channels none means all
   */
  #cancel(kind, channels) {
    const calls = this.#open[kind];
    for (const name of channels.length > 0 ? channels.map(bytesOf) : [...calls.keys()]) {
      for (const call of calls.get(name) ?? []) {
        call.channels.delete(name);
        if (call.channels.size === 0) this.#postponed.delete(call);
      }
      calls.delete(name);
    }
  }
}

exports.PostponedSubscriptions = PostponedSubscriptions;
