'use strict';

// Every SCAN, HSCAN, SSCAN and ZSCAN outside a transaction passes through this file.
//
//   call        commands on the wire
//   scan(0)     INFO server, SCAN 0    The first scan of a connection asks for the run ID. The reply has the cursor 17.
//               (a failover)
//   scan(17)    INFO server, SCAN 0    The run ID has changed, so the scan restarts.
//
// This file knows the server process, and sends the commands. `open-scans.js` knows which cursors are from an earlier one.

const { CURSOR_AT, IDEMPOTENT, KEYLESS } = require('../../commands/delivery');
const { snapshot } = require('../../connection/encode');
const { OpenScans } = require('./open-scans');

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
  /** `#process` has resolved, so it is known which cursors are stale. */
  #isIdentified = false;
  #scans = new OpenScans();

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
    this.#isIdentified = false;
  }

  /**
   * @param {string} name
   * @param {Arguments} given
   * @param {(args: Arguments) => Promise<any>} send
   * @returns {Promise<[string | Buffer, any[]]>} a cursor and a page, both from the same server process
   */
  async page(name, given, send) {
    const args = snapshot(given);
    const at = CURSOR_AT[name];
    const target = at === 1 ? name : `${name} ${args[1]}`;
    let cursor = String(args[at]);
    /** @type {any[][]} */
    let pages = [];

    for (;;) {
      const processAtSend = this.#identify();
      // Only a cursor that may be stale waits for INFO. Other scans are sent at once, so that later commands
      // cannot overtake them.
      if (!this.#isIdentified && cursor !== '0' && this.#scans.hasAny) await processAtSend;
      if (pages.length === 0 && this.#scans.isStale(target, cursor)) cursor = '0';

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
      if (this.#scans.isReserved(target, cursor)) continue;
      this.#scans.advance(target, String(args[at]), cursor);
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
    if (reconnectCount === this.#reconnectCount) this.#isIdentified = true;
    if (known !== undefined && runId !== '' && known.runId === runId) return known;

    this.#scans.markStale({ isCertain: Boolean(runId && known?.runId) });
    return { runId };
  }
}

exports.Cursors = Cursors;
