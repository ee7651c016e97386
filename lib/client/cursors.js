'use strict';

const { CURSOR_AT, IDEMPOTENT } = require('../commands/delivery');

/** How many cursors are remembered, because some scans are never finished. */
const MAX_CURSORS = 10_000;

/** @typedef {import('../connection/encode').Argument[]} Arguments with the name of the command first */

/** @typedef {{runId: string}} ServerProcess a server process by its run id; empty if unknown */

/**
 * The scans of a client. A cursor is only valid for one server process: another one, after a restart or
 * failover, has its keys in another order, and would silently skip some. So the scan starts again there at 0.
 * The caller need not know, because any scan may return an element twice, but must not miss one that exists
 * all the time.
 */
class Cursors {
  /** @param {import('./core').Core} core */
  constructor(core) {
    this.core = core;
    /** The server process of this connection, once a scan has asked. @type {Promise<ServerProcess> | undefined} */
    this.process = undefined;
    /** That of the previous connection. @type {Promise<ServerProcess> | undefined} */
    this.previousProcess = undefined;
    /** How often the connection was replaced. */
    this.reconnectCount = 0;
    /** Cursors from this process. @type {Set<string>} */
    this.own = new Set();
    /** Cursors from earlier processes. @type {Set<string>} */
    this.stale = new Set();
  }

  /** The next scan checks whether this connection leads to the same process. */
  reconnected() {
    this.reconnectCount++;
    this.previousProcess = this.process ?? this.previousProcess;
    this.process = undefined;
  }

  /**
   * @param {string} name
   * @param {Arguments} args
   * @param {(args: Arguments) => Promise<any>} send
   * @returns {Promise<[string | Buffer, any[]]>} a page, and a cursor of the same process
   */
  async page(name, args, send) {
    const at = CURSOR_AT[name];
    const scanId = at === 1 ? name : `${name} ${args[1]}`;
    let cursor = String(args[at]);
    /** @type {any[][]} */
    let pages = [];
    for (;;) {
      const isKnown = this.process !== undefined;
      const processAtSend = this.identify();
      // In other cases the scan is sent at once, so that later commands cannot overtake it.
      if (!isKnown && cursor !== '0' && this.own.size > 0) await processAtSend;
      if (pages.length === 0 && this.stale.has(`${scanId} ${cursor}`)) cursor = '0';
      const reply = await send(args.with(at, cursor));
      // The connection was replaced meanwhile, so it is unknown which process has answered.
      if ((await processAtSend) !== (await this.identify())) {
        cursor = '0';
        pages = [];
        continue;
      }
      cursor = String(reply[0]);
      pages.push(reply[1]);
      // An older scan may still use the same cursor from an earlier process, so this one must not be
      // returned.
      if (this.stale.has(`${scanId} ${cursor}`)) continue;
      if (cursor !== '0') remember(this.own, `${scanId} ${cursor}`);
      return [reply[0], pages.length > 1 ? pages.flat() : reply[1]];
    }
  }

  /** Asks once per connection. */
  identify() {
    this.process ??= this.compare(this.previousProcess);
    return this.process;
  }

  /**
   * @param {Promise<ServerProcess> | undefined} previousProcess
   * @returns {Promise<ServerProcess>} the same object for the same process
   */
  async compare(previousProcess) {
    const { reconnectCount } = this;
    const { deadline, sink } = this.core;
    const info = await sink
      .request('info', ['info', 'server'], IDEMPOTENT, deadline)
      // If the ACL denies INFO, each connection may lead to another process.
      .catch(() => '');
    const isSameConnection = reconnectCount === this.reconnectCount;
    const runId = isSameConnection ? (/^run_id:(\w+)/m.exec(info)?.[1] ?? '') : '';
    const known = await previousProcess;
    if (known !== undefined && runId !== '' && known.runId === runId) return known;
    for (const cursor of this.own) remember(this.stale, cursor);
    this.own.clear();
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
