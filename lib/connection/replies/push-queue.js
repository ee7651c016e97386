'use strict';

const { nextTick, performance, setImmediate } = require('../../clock');
const { SLICE } = require('../durations');

/** Messages of a server, and the replies that arrived after them, in their order. */
class PushQueue {
  /** @param {() => void} onRested called when everything was delivered, unless `deliver` has returned true */
  constructor(onRested) {
    this.onRested = onRested;
    /** Receives each message. @type {(frame: any) => void} */
    this.onFrame = () => undefined;
    /** Messages, and functions that settle a reply. @type {any[]} */
    this.waiting = [];
    /** How many of them were delivered in this turn. */
    this.delivered = 0;
    /** True until the event loop has turned. */
    this.resting = false;
  }

  get isEmpty() {
    return this.waiting.length === this.delivered;
  }

  /** No more messages must be fetched for now. */
  get isBusy() {
    return this.resting || !this.isEmpty;
  }

  /** @param {unknown} item a message, or a function that settles a reply */
  push(item) {
    this.waiting.push(item);
  }

  /** @param {() => void} item comes before all that were not delivered yet, in the next turn of the event loop */
  first(item) {
    this.waiting.splice(this.delivered, 0, item);
    this.rest();
  }

  /** Delivers nothing until the event loop has turned. */
  rest() {
    if (this.resting) return;
    this.resting = true;
    setImmediate(() => this.#resume());
  }

  /** @returns {boolean} whether everything was delivered at once */
  deliver() {
    if (this.resting) return false;
    if (this.isEmpty) return true;
    const start = performance.now();
    let elapsed = 0;
    do {
      this.#deliverOne(this.waiting[this.delivered++]);
      elapsed = performance.now() - start;
    } while (!this.isEmpty && elapsed < SLICE && !this.resting);
    this.waiting.splice(0, this.delivered);
    this.delivered = 0;
    // After a longer batch the event loop gets a turn, because the next batch may already be there.
    if (this.isEmpty && elapsed < SLICE / 10) return true;
    this.rest();
    return false;
  }

  #resume() {
    this.resting = false;
    if (this.deliver()) this.onRested();
  }

  /** @param {unknown} item */
  #deliverOne(item) {
    try {
      if (typeof item === 'function') item();
      else this.onFrame(item);
    } catch (error) {
      // An exception must not block the next messages.
      nextTick(() => {
        throw error;
      });
    }
  }
}

exports.PushQueue = PushQueue;
