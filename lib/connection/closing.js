'use strict';

const { CLOSED_BATCH } = require('./batch');

/** Closes a connection, either at once or when its commands have their replies. */
class Closing {
  #connection;
  #isFinishing = false;
  /** `finish` was called during a failover, which may have ended when the new master closes its clients. */
  #hasBegunInFailover = false;

  /** @param {import('./connection').Connection} connection */
  constructor(connection) {
    this.#connection = connection;
  }

  /** The connection closes when all pending requests have their replies. */
  get isFinishing() {
    return this.#isFinishing;
  }

  get isFinishingInFailover() {
    return this.#isFinishing && this.#hasBegunInFailover;
  }

  /** Closes when all sent commands have their replies, or after CLOSE_TIMEOUT_MS, which a failover doubles. */
  finish() {
    const connection = this.#connection;
    const { batch, native, reference } = connection;
    const close = () => connection.close();

    batch.flush();
    if (connection.awaitedCount === 0 || reference.isReleased) return close();
    this.#isFinishing = true;
    this.#hasBegunInFailover ||= native.isFailingOver();
    reference.keepAliveUntilTimeout(() =>
      native.isFailingOver() ? reference.keepAliveUntilTimeout(close) : close()
    );
  }

  /** Is called after each batch of replies. */
  onReplies() {
    if (this.#isFinishing && this.#connection.awaitedCount === 0) this.#connection.close();
  }

  /**
   * The replies that `finish` waits for can no longer arrive. But in a failover, the held writes get their next connection
   * at once.
   */
  onDisconnected() {
    if (this.#isFinishing && !this.#hasBegunInFailover && !this.#connection.native.isFailingOver())
      this.#connection.close();
  }

  /**
   * Makes the addon reject the pending requests and close. The process stays alive until the addon has finished, for at
   * most CLOSE_TIMEOUT_MS.
   */
  close() {
    const connection = this.#connection;
    const { firstAttempt, native, reference } = connection;
    firstAttempt.connectIfDue();
    firstAttempt.end();
    this.#isFinishing = false;
    if (connection.batch === CLOSED_BATCH) return;

    connection.batch.flush();
    connection.listen();
    native.close();
    reference.keepAliveUntilTimeout(() => reference.release());
  }
}

exports.Closing = Closing;
