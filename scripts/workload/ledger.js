'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { sharedNow } = require('./clock');

/** @typedef {import('./types').Entry} Entry */

/** The code under which a failed command is counted. @param {any} error */
function codeOf(error) {
  const text = String(error?.message ?? error);
  return String(error?.code ?? /^[A-Z]{3,}(?= )/.exec(text)?.[0] ?? text.slice(0, 60));
}

/** Records each command and its outcome. */
class Ledger {
  constructor() {
    /** @type {Entry[]} */
    this.entries = [];
    /** @type {import('./types').Progress} */
    this.progress = { acknowledged: 0, lastAt: 0 };
    this.running = true;
  }

  /** Stops issuing commands, and waits at most `limit` ms for the pending ones. */
  async stop(/** @type {number} */ limit) {
    this.running = false;
    const deadline = sharedNow() + limit;
    while (sharedNow() < deadline && this.entries.some(({ settled }) => settled === undefined))
      await sleep(20);
  }

  /**
   * @param {import('./types').Kind} kind
   * @param {string} id
   * @param {() => Promise<any>} issue
   */
  async run(kind, id, issue) {
    /** @type {Entry} */
    const entry = { kind, id, issued: sharedNow() };
    this.entries.push(entry);
    let value;
    try {
      value = await issue();
      entry.code = '';
    } catch (error) {
      entry.code = codeOf(error);
    }
    entry.settled = sharedNow();
    const ok = entry.code === '';
    if (ok && kind !== 'read') {
      this.progress.acknowledged++;
      this.progress.lastAt = entry.settled;
    }
    return { entry, value, ok };
  }
}

exports.Ledger = Ledger;
exports.codeOf = codeOf;
