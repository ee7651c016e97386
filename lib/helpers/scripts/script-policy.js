'use strict';

// Decides whether the helpers send a script, or its plain commands at once. A script is given up only after plain
// commands have worked in its place, and then until the app restarts.
//
// So after each start, the first helpers with a refused script run after later commands, and fail if one of
// those is `quit()`. If EVAL itself is refused, `decrKeyIfExists` turns a counter that expires at that moment
// into -1, `createHash` ends an open WATCH on a client with `sharedWatch: false`, and `purgeCalls` checks and
// releases its lock in two steps.

const { RECORDS_PREFIX } = require('./run-once');
const { refusesEval } = require('./script-refusal');

class ScriptPolicy {
  #logger;
  #areRecordsDenied = false;
  /** @type {Set<string>} */
  #refusedScripts = new Set();
  #isEvalRefused = false;
  #hasLogged = false;

  /** @param {import('../types').Logger} logger */
  constructor(logger) {
    this.#logger = logger;
  }

  /** No script with a record is sent any more. The server may still accept the other scripts. */
  get areRecordsDenied() {
    return this.#areRecordsDenied;
  }

  /** @param {string} script one without a record */
  isRefused(script) {
    return this.#isEvalRefused || this.#refusedScripts.has(script);
  }

  /** @param {Error} refusal of a script with a record, or of the record itself */
  denyRecords(refusal) {
    this.#areRecordsDenied = true;
    this.#note(
      refusal,
      `redis: the server refuses a script on the key ${RECORDS_PREFIX}* (${refusal.message}). Until the app restarts, ` +
        'the helpers send plain commands, so a lost connection can make a counter count twice'
    );
  }

  /**
   * @param {string} script one without a record
   * @param {Error} refusal
   */
  refuse(script, refusal) {
    this.#refusedScripts.add(script);
    this.#note(
      refusal,
      `redis: the server refuses a script (${refusal.message}). Until the app restarts, the helpers send plain ` +
        "commands instead. If the counters' scripts are refused too, a lost connection can make a counter count twice"
    );
  }

  /**
   * @param {Error} refusal
   * @param {string} line is logged only for the first refusal
   */
  #note(refusal, line) {
    this.#isEvalRefused ||= refusesEval(refusal);
    if (this.#hasLogged) return;
    this.#hasLogged = true;
    this.#logger.info(line);
  }
}

exports.ScriptPolicy = ScriptPolicy;
