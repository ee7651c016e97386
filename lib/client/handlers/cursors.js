'use strict';

const { CURSOR_AT, IDEMPOTENT, KEYLESS } = require('../../commands/delivery');

/** The number of remembered cursors is limited, because some scans are never finished. */
const MAX_CURSORS = 10_000;

/**
 * @typedef {import('../../connection/encode').Argument[]} Arguments a command name, followed by its arguments
 */

/** @typedef {{runId: string}} ServerProcess a server process; `runId` is empty if it is unknown */

/**
 * Restarts scans after a server restart or a failover. A cursor is valid only in the server process that
 * returned it: another process orders its keys differently and would skip some. The scan therefore restarts
 * at 0. Callers are not notified, because a scan is allowed to return an element twice.
 */
class Cursors {
  #requestInternal;
  /**
   * The server process of the current connection. It is set by the first scan.
   * @type {Promise<ServerProcess> | undefined}
   */
  #process;
  /**
   * The server process of the previous connection.
   * @type {Promise<ServerProcess> | undefined}
   */
  #previousProcess;
  #reconnectCount = 0;
  /**
   * The cursors that the current server process has returned.
   * @type {Set<string>}
   */
  #own = new Set();
  /**
   * The cursors that earlier server processes have returned.
   * @type {Set<string>}
   */
  #stale = new Set();

  /**
   * @param {(name: string, args: Arguments, flags: number) => Promise<any>} requestInternal sends a command of
   *   the client itself
   */
  constructor(requestInternal) {
    this.#requestInternal = requestInternal;
  }

  /** Makes the next scan check whether the new connection leads to the same server process. */
  reconnected() {
    this.#reconnectCount++;
    this.#previousProcess = this.#process ?? this.#previousProcess;
    this.#process = undefined;
  }

  /**
   * @param {string} name
   * @param {Arguments} args
   * @param {(args: Arguments) => Promise<any>} send
   * @returns {Promise<[string | Buffer, any[]]>} a cursor and a page, both from the same server process
   */
  async page(name, args, send) {
    const at = CURSOR_AT[name];
    const scanId = at === 1 ? name : `${name} ${args[1]}`;
    let cursor = String(args[at]);
    /** @type {any[][]} */
    let pages = [];

    for (;;) {
      const isKnown = this.#process !== undefined;
      const processAtSend = this.#identify();
      // Only a cursor that may be stale waits for INFO. Other scans are sent at once, so that later commands
      // cannot overtake them.
      if (!isKnown && cursor !== '0' && this.#own.size > 0) await processAtSend;
      if (pages.length === 0 && this.#stale.has(`${scanId} ${cursor}`)) cursor = '0';

      const reply = await send(args.with(at, cursor));
      const isWholeScan = cursor === '0' && String(reply[0]) === '0';
      // The connection was replaced in the meantime, so it is unknown which process has replied.
      if (!isWholeScan && (await processAtSend) !== (await this.#identify())) {
        cursor = '0';
        pages = [];
        continue;
      }

      cursor = String(reply[0]);
      pages.push(reply[1]);
      // An older scan may hold the same cursor from an earlier process, and the two could not be told apart.
      // So the next page is read, too.
      if (this.#stale.has(`${scanId} ${cursor}`)) continue;
      if (cursor !== '0') remember(this.#own, `${scanId} ${cursor}`);
      return [reply[0], pages.length > 1 ? pages.flat() : reply[1]];
    }
  }

  /** Identifies the server process, with one INFO for each connection. */
  #identify() {
    this.#process ??= this.#compare(this.#previousProcess);
    return this.#process;
  }

  /**
   * @param {Promise<ServerProcess> | undefined} previousProcess
   * @returns {Promise<ServerProcess>} the previous object if the process is the same
   */
  async #compare(previousProcess) {
    const reconnectCount = this.#reconnectCount;
    // If the ACL denies INFO, each connection may lead to another process.
    const info = await this.#requestInternal('info', ['info', 'server'], IDEMPOTENT | KEYLESS).catch(
      () => ''
    );
    const isSameConnection = reconnectCount === this.#reconnectCount;
    const runId = isSameConnection ? (/^run_id:(\w+)/m.exec(info)?.[1] ?? '') : '';
    const known = await previousProcess;
    if (known !== undefined && runId !== '' && known.runId === runId) return known;

    for (const cursor of this.#own) remember(this.#stale, cursor);
    this.#own.clear();
    return { runId };
  }
}

/**
 * @param {Set<string>} cursors
 * @param {string} cursor
 */
function remember(cursors, cursor) {
  cursors.delete(cursor);
  cursors.add(cursor);
  if (cursors.size > MAX_CURSORS) cursors.delete(/** @type {string} */ (cursors.values().next().value));
}

exports.Cursors = Cursors;
