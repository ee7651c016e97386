'use strict';

// Finds out from the client's events and counters what the server does during a drill.

/** @import { Client } from '../../connection/types' */
/** @import { DrillStep } from '../../checks/types' */
/** @import { TestWriter } from '../test-writer' */

/** A planned switchover pauses the clients for a moment, which does not count as silence. */
const SILENCE_MS = 2000;
/** After reaching another server, the drill goes on for this long, because that server may not be ready yet. */
const STEADY_MS = 2000;
/** The reasons for a lost connection with which the server has not closed it. */
const UNREACHABLE = /no acknowledgement|timed out|unreachable|no route/i;

/** @type {Record<DrillStep, string>} */
const TEXTS = {
  refused: 'the server refuses writes',
  closed: 'the connection was closed',
  silent: 'the server is silent',
  'cut-off': 'the server is cut off',
  failing: 'writes fail',
  reached: 'reached another server',
  resumed: 'writes are acknowledged again'
};

class Changes {
  /** @type {{step: DrillStep, at: number}[]} with the milliseconds since the start */
  steps = [];
  /** The longest time for which a connection got no reply, in milliseconds. */
  longestSilence = 0;
  #startedAt = performance.now();
  /** @type {Set<DrillStep>} the steps since the writes last worked. Each is shown once, however often it recurs */
  #current = new Set();
  #changedAt = 0;
  /** @type {number | undefined} */
  #reachedAt;
  /** The client's counters at the previous poll. */
  #counters = { answered: 0, refused: 0 };
  #answeredAt = performance.now();
  #silenceMs;
  #client;
  #writer;
  #show;

  /**
   * @param {Client} client
   * @param {TestWriter} writer
   * @param {{hasRunId: boolean, socketTimeout?: number, show: (text: string) => void}} context
   */
  constructor(client, writer, { hasRunId, socketTimeout, show }) {
    // The silence must be noticed before the client leaves the server.
    this.#silenceMs = Math.min(SILENCE_MS, (socketTimeout || Infinity) / 2);
    this.#client = client;
    this.#writer = writer;
    this.#show = show;

    // The second warning also occurs if a replica is promoted again, so it counts only if there can be no first one.
    const sign = hasRunId ? 'REDIS_WRITES_POSSIBLY_LOST' : 'REDIS_MASTER_MOVED';
    client.on('warning', ({ code }) => code === sign && this.noteOtherServer());
    client.on('lost', (reason) => this.#note(UNREACHABLE.test(reason) ? 'cut-off' : 'closed', reason));
  }

  get elapsedMs() {
    return performance.now() - this.#startedAt;
  }

  get hasReachedOtherServer() {
    return this.#reachedAt !== undefined;
  }

  get isSilent() {
    return this.#current.has('silent');
  }

  /** Whether another server has answered the writes for long enough. One that refuses them may still be promoted. */
  get isOver() {
    if (this.#current.has('refused')) return false;
    const sentAt = this.#writer.lastSettled?.sentAt ?? 0;
    return this.#reachedAt !== undefined && sentAt > this.#reachedAt + STEADY_MS;
  }

  noteOtherServer() {
    // The old server's last refusals and its silence must not count for this one.
    this.#pollCounters();
    this.#reachedAt = performance.now();
    this.#answeredAt = this.#reachedAt;
    this.#current.clear();
    this.#note('reached');
  }

  /** Looks for the changes that have no event. */
  poll() {
    this.#pollCounters();

    const { sentAt = 0, code } = this.#writer.lastSettled ?? {};
    // With `retry: 'never'`, the client's counters do not show a refusal.
    if (code === 'READONLY' && sentAt > (this.#reachedAt ?? 0)) this.#note('refused');
    if (code && code !== 'ERR_REDIS_MAYBE_EXECUTED') this.#note('failing', code);
    if (!code && sentAt > this.#changedAt && this.#current.size > 0) {
      this.#note('resumed');
      this.#current.clear();
    }
  }

  #pollCounters() {
    const now = performance.now();
    const { answered, refused, inFlight, keepsWrites } = this.#client.health();
    if (keepsWrites || refused > this.#counters.refused) this.#note('refused');
    const isAwaited = inFlight > 0 && this.#client.status === 'ready';
    if (!isAwaited || answered > this.#counters.answered) this.#answeredAt = now;
    this.longestSilence = Math.max(this.longestSilence, now - this.#answeredAt);
    if (now > this.#answeredAt + this.#silenceMs) this.#note('silent');
    this.#counters = { answered, refused };
  }

  /**
   * @param {DrillStep} step
   * @param {string} [detail]
   */
  #note(step, detail) {
    this.#changedAt = performance.now();
    if (this.#current.has(step)) return;
    this.#current.add(step);
    this.steps.push({ step, at: Math.round(this.elapsedMs) });
    this.#show(detail ? `${TEXTS[step]} (${detail})` : TEXTS[step]);
  }
}

exports.Changes = Changes;
