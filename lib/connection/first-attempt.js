'use strict';

const { nextTick } = require('../clock');

/**
 * Postpones a connection's first attempt to the end of the tick, because the application may still assign options, such
 * as `tls`.
 */
class FirstAttempt {
  #native;
  /**
   * Is set between `postpone` and the attempt.
   * @type {(() => boolean) | undefined}
   */
  #beforeConnect;
  #hasBegun = false;
  #isPending = false;

  /** @param {import('../types').Native} native */
  constructor(native) {
    this.#native = native;
  }

  /**
   * Starts to connect at the end of this tick, or when `connectIfDue` is called before that.
   * @param {() => boolean} beforeConnect returns false to prevent the attempt
   */
  postpone(beforeConnect) {
    this.#beforeConnect = beforeConnect;
    this.#isPending = true;
    nextTick(() => this.connectIfDue());
  }

  /** The connection is in the tick in which `postpone` was called. */
  get isPostponed() {
    return this.#beforeConnect !== undefined;
  }

  /** No attempt has ended since `postpone`, as far as the application knows. */
  get isPending() {
    return this.#isPending;
  }

  /**
   * Passes a password to the addon. While the attempt is postponed, that waits until the options are final, because the
   * application may turn TLS on next.
   * @param {() => void} pass
   */
  whenOptionsAreFinal(pass) {
    const beforeConnect = this.#beforeConnect;
    if (beforeConnect === undefined) return pass();
    // An attempt without the password would be rejected.
    this.#native.postponeConnect();
    this.#beforeConnect = () => {
      const mayConnect = beforeConnect();
      if (mayConnect) pass();
      return mayConnect;
    };
  }

  /** @returns {boolean} false if the attempt was prevented */
  connectIfDue() {
    const beforeConnect = this.#beforeConnect;
    this.#beforeConnect = undefined;
    if (beforeConnect?.()) {
      this.#hasBegun = true;
      this.#native.connect();
    }
    return this.#hasBegun;
  }

  /** Notes that the attempt has succeeded or failed, or that the connection closes. */
  end() {
    this.#isPending = false;
  }
}

exports.FirstAttempt = FirstAttempt;
