'use strict';

// Decides which scripts of `defineCommand()` a client loads into the server's script cache, and loads them.
//
// **EVALSHA is used only for a script that the server is expected to have.** Otherwise EVAL would have to follow the error,
// and later commands would pass it. So SCRIPT LOAD precedes a script's first call on each connection, and its first call
// after a flush. The addon repeats it on new sockets (`src/dispatcher/restore.rs`).
//
// The server never evicts what SCRIPT LOAD has added, and an application may generate scripts without end. So a client
// loads about 256 scripts or 2 MiB, and sends the others with EVAL. A quarter of that is kept for frequent scripts.

const { createHash } = require('node:crypto');
const { IDEMPOTENT, KEYLESS, LOADS_SCRIPT } = require('../../commands/delivery');
const { isCommandDenied } = require('../../errors');

/** @typedef {Pick<import('../core').Core, 'deadline' | 'router' | 'sink'>} CoreParts */
/** @typedef {{sha: string, lua: string | Buffer}} Source the text of a script, and its digest */

const KIB = 1024;
/** The first frequent script is loaded after this many calls. The next needs twice as many, the third three times. */
const FREQUENT_CALLS = 8;
/** A table of digests is emptied at this size, because generated scripts would let it grow without end. */
const MAX_DIGESTS = 4096;

/** @param {string | Buffer} lua */
const digestOf = (lua) => createHash('sha1').update(lua).digest('hex');

/**
 * @param {string} name in lower case
 * @param {import('../../connection/encode').Argument[]} args the command name, followed by its arguments
 */
const isScriptFlush = (name, args) =>
  name === 'script' && args[1]?.length === 5 && /^flush$/i.test(Buffer.from(args[1]).toString());

/**
 * Redis goes on evicting a script that EVAL has added, even after SCRIPT LOAD. A trailing space makes it another script.
 * @param {Source} script
 * @returns {Source}
 */
function withNewDigest(script) {
  const lua = Buffer.concat([Buffer.from(script.lua), Buffer.from(' ')]);
  return { sha: digestOf(lua), lua };
}

/** Limits the number and the size of scripts. The last script may exceed the size, so that a huge one is loaded too. */
class Quota {
  count = 0;
  #bytes = 0;
  #maxCount;
  #maxBytes;

  /**
   * @param {number} maxCount
   * @param {number} maxBytes
   */
  constructor(maxCount, maxBytes) {
    this.#maxCount = maxCount;
    this.#maxBytes = maxBytes;
  }

  /**
   * @param {Source} script
   * @returns {boolean} false if the quota is used up
   */
  take({ lua }) {
    if (this.count >= this.#maxCount || this.#bytes >= this.#maxBytes) return false;
    this.count++;
    this.#bytes += Buffer.byteLength(lua);
    return true;
  }
}

class ScriptCache {
  #first = new Quota(192, 1536 * KIB);
  #frequent = new Quota(64, 512 * KIB);
  /**
   * What the client loads for a script, by the script's digest.
   * @type {Map<string, Source>}
   */
  #admitted = new Map();
  /**
   * The numbers of calls of the other scripts.
   * @type {Map<string, number>}
   */
  #calls = new Map();
  /**
   * For each connection, the digests that it has loaded, with the value of `version` at that time.
   * @type {WeakMap<object, Map<string, number>>}
   */
  #loaded = new WeakMap();
  #version = 0;
  #hasFlushed = false;
  /**
   * The only way to run scripts that the server permits, if it denies the other.
   * @type {'eval' | 'evalsha' | undefined}
   */
  #onlyCommand;
  #hasProbedEval = false;

  /** Changes whenever the server may have lost its scripts. */
  get version() {
    return this.#version;
  }

  /**
   * Loads a script if necessary, in the same batch as its call.
   * @param {CoreParts} core
   * @param {Source} script
   * @param {number} deadline of the call. SCRIPT LOAD must not expire before it
   * @returns {string | undefined} the digest for EVALSHA, or undefined if the script must be sent with EVAL
   */
  prepare(core, script, deadline) {
    if (this.#onlyCommand === 'eval') return undefined;
    const source = this.#admitted.get(script.sha) ?? this.#admit(script);
    if (source !== undefined) this.#load(core, source, Math.max(deadline, core.deadline));
    return source?.sha;
  }

  /** Records that the client sends SCRIPT FLUSH. */
  onFlush() {
    this.#hasFlushed = true;
    this.#version++;
  }

  /** @param {number} version at the time of the call that has failed with NOSCRIPT */
  onUnknownScript(version) {
    if (version === this.#version) this.#version++;
  }

  /** Lifts the limits, because the scripts could not run otherwise. */
  onEvalDenied() {
    this.#onlyCommand = 'evalsha';
  }

  /**
   * @param {Source} script
   * @returns {Source | undefined} what to load, if anything
   */
  #admit(script) {
    if (this.#onlyCommand === 'evalsha') return script;
    const source = this.#first.take(script) ? script : this.#admitIfFrequent(script);
    if (source !== undefined) this.#admitted.set(script.sha, source);
    return source;
  }

  /**
   * The required number of calls rises, so that generated scripts with a few calls each cannot use up the quota.
   * @param {Source} script
   * @returns {Source | undefined}
   */
  #admitIfFrequent(script) {
    const calls = (this.#calls.get(script.sha) ?? 0) + 1;
    if (calls > FREQUENT_CALLS * (this.#frequent.count + 1) && this.#frequent.take(script))
      return withNewDigest(script);
    if (this.#calls.size >= MAX_DIGESTS) this.#calls.clear();
    this.#calls.set(script.sha, calls);
    return undefined;
  }

  /**
   * @param {CoreParts} core
   * @param {Source} source
   * @param {number} deadline
   */
  #load(core, { sha, lua }, deadline) {
    const connection = core.router.next();
    const loaded = this.#loaded.get(connection) ?? new Map();
    const earlier = loaded.get(sha);
    if (earlier === this.#version) return;
    if (loaded.size >= MAX_DIGESTS) loaded.clear();
    this.#loaded.set(connection, loaded.set(sha, this.#version));

    // The addon needs each script once. A KEYLESS request could pass a SCRIPT FLUSH that waits with refused writes.
    const flags = IDEMPOTENT | (earlier === undefined ? LOADS_SCRIPT : 0) | (this.#hasFlushed ? 0 : KEYLESS);
    core.sink.request('script', ['script', 'load', lua], flags, deadline).catch((error) => {
      if (earlier === undefined) loaded.delete(sha);
      else if (loaded.has(sha)) loaded.set(sha, earlier);
      if (isCommandDenied(error, 'script')) this.#probeEval(core);
    });
  }

  /**
   * Changes to EVAL if the server permits that. Otherwise EVALSHA still runs the scripts that somebody else has loaded.
   * @param {CoreParts} core
   */
  #probeEval({ deadline, router, sink }) {
    if (this.#hasProbedEval || sink.allowedCommands !== undefined) return;
    this.#hasProbedEval = true;
    router
      .next()
      .requestInternal('eval', ['eval', 'return 0', '0'], IDEMPOTENT | KEYLESS, deadline)
      .then(
        () => (this.#onlyCommand = 'eval'),
        (error) => (this.#hasProbedEval = isCommandDenied(error, 'eval'))
      );
  }
}

// TypeScript 7 exports the type of a class only from an assignment of this form.
exports.ScriptCache = ScriptCache;
exports.digestOf = digestOf;
exports.isScriptFlush = isScriptFlush;
