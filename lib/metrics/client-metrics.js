'use strict';

const { toText } = require('../address');
const { keyPositions } = require('../commands/key-positions');
const { ReplyError } = require('../errors');
const { commandName, errorCode } = require('./bounded-names');
const { SlowCommands } = require('./slow-commands');

/** @typedef {import('../connection/encode').Argument} Argument */

/** The smallest buckets cover a local Redis, and the largest cover a failover. */
const BUCKET_BOUNDS_SECONDS = Object.freeze([
  0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 15
]);

/** The counters of a connection that are added up for its client. */
const TOTALS = /** @type {const} */ ([
  'answered',
  'retried',
  'refused',
  'maybeExecuted',
  'expired',
  'overflowed',
  'submittedBytes',
  'receivedBytes',
  'readPauses',
  'readPausedMs'
]);
/** @typedef {Record<(typeof TOTALS)[number], number>} Totals */

/** @type {(all: Totals[]) => Totals} */
const sumOf = (all) =>
  /** @type {Totals} */ (
    Object.fromEntries(TOTALS.map((name) => [name, all.reduce((sum, one) => sum + one[name], 0)]))
  );

/** A histogram of command latencies. */
class Histogram {
  constructor() {
    /** The extra bucket counts the values above the last bound. */
    this.buckets = new Float64Array(BUCKET_BOUNDS_SECONDS.length + 1);
    this.count = 0;
    this.sum = 0;
  }

  /** @param {number} seconds */
  record(seconds) {
    let bucket = 0;
    while (bucket < BUCKET_BOUNDS_SECONDS.length && seconds > BUCKET_BOUNDS_SECONDS[bucket]) bucket++;
    this.buckets[bucket]++;
    this.count++;
    this.sum += seconds;
  }

  /**
   * @returns {{count: number, sum: number, buckets: Array<{upTo: number, count: number}>}} the bucket counts
   *   are cumulative
   */
  snapshot() {
    let cumulative = 0;
    const buckets = BUCKET_BOUNDS_SECONDS.map((upTo, i) => {
      cumulative += this.buckets[i];
      return { upTo, count: cumulative };
    });
    return { count: this.count, sum: this.sum, buckets };
  }
}

/**
 * Counts the commands, errors, connections and failovers of one client. The addon counts requests, which may
 * have several commands, and does not see those that the client rejects itself. Commands are therefore
 * counted here, so that they can be compared with the errors.
 */
class ClientMetrics {
  #client;
  /** The part of the totals that the counters of the current connections lack. */
  #otherTotals = sumOf([]);
  /** @type {string | undefined} */
  #node;

  /**
   * @param {object} client
   * @param {import('../types').Options} client.options
   * @param {Pick<import('../client/events').ClientEvents, 'warn'>} client.events
   * @param {() => number} client.database returns the selected database
   * @param {() => string | undefined} client.product returns the kind of server, such as `valkey`
   */
  constructor(client) {
    this.#client = client;

    /** Each command is measured or traced. */
    this.isObserved = false;
    /** The request that is being added is the client's own, not the application's. */
    this.isSendingInternal = false;

    this.submitted = 0;
    /** @type {Map<string, number>} */
    this.errors = new Map();
    this.connections = 0;
    this.failovers = { followed: 0, aborted: 0, seconds: 0, longest: 0, last: 0 };

    /** @type {Histogram | undefined} set while latency is measured */
    this.latency = undefined;
    const { slowCommand } = client.options;
    /** @type {import('./slow-commands').SlowCommands | undefined} */
    this.slow = slowCommand > 0 ? new SlowCommands(client.events, slowCommand) : undefined;
    /** The trace attributes that describe the server. */
    this.target = targetOf(client.options);
  }

  /** @param {import('../types').Notice} notice */
  notice(notice) {
    if (notice.kind === 'ready') {
      this.connections++;
      this.#node = notice.message;
      this.target = targetOf(this.#client.options, this.#node, this.#client.product());
    } else if (notice.kind === 'failover') this.#countFailover(notice.failover);
  }

  /** @param {import('../..').FailoverReport} report */
  #countFailover(report) {
    const { failovers } = this;
    if (report.aborted) {
      failovers.aborted++;
      return;
    }
    failovers.followed++;
    failovers.last = failoverTime(report) / 1000;
    failovers.seconds += failovers.last;
    failovers.longest = Math.max(failovers.longest, failovers.last);
  }

  /** @param {Totals[]} current the counters of the client's current connections */
  totals(current) {
    return sumOf([this.#otherTotals, ...current]);
  }

  /** @param {Totals} counters of a connection that the client is discarding */
  addClosed(counters) {
    this.#otherTotals = this.totals([counters]);
  }

  /** Counts a request that has reached its deadline while it was held in JavaScript. */
  expiredBeforeAddon() {
    this.#otherTotals.expired++;
  }

  /**
   * Leaves the requests of `send` out of the errors, the latency and the traces.
   * @template T
   * @param {() => T} send
   * @returns {T}
   */
  sendInternal(send) {
    const before = this.isSendingInternal;
    this.isSendingInternal = true;
    try {
      return send();
    } finally {
      this.isSendingInternal = before;
    }
  }

  /**
   * @param {string} name of the request
   * @param {unknown[]} replies to its commands, which the addon has counted as one reply
   */
  groupAnswered(name, replies) {
    this.#otherTotals.answered += replies.length - 1;
    // The commands before WAIT are the client's own (see `lib/client/handlers/wait.js`), so their errors do not count.
    const counted = name === 'wait' || name === 'waitaof' ? replies.slice(-1) : replies;
    for (const reply of counted) if (reply instanceof ReplyError) this.failed(reply, 1);
  }

  /**
   * @param {Error} error
   * @param {number} commands the number of commands that have failed with it
   */
  failed(error, commands) {
    const code = errorCode(error);
    this.errors.set(code, (this.errors.get(code) ?? 0) + commands);
  }

  /**
   * @param {boolean} on
   * @param {import('../connection/connection').Connection} connection
   */
  measureLatency(on, connection) {
    this.latency = on ? (this.latency ?? new Histogram()) : undefined;
    connection.refreshObservers();
  }

  /**
   * Creates the context for the tracing channel, with the attribute names of OpenTelemetry. Arguments are
   * left out, because they may contain tokens and passwords.
   * @param {string} name
   * @param {Argument[][]} group the commands of one request, including MULTI and EXEC
   */
  contextOf(name, group) {
    const inTransaction = name === 'exec' ? group.slice(1, -1) : [];
    const operations = new Set(inTransaction.map(([own]) => commandName(String(own).toLowerCase())));
    const command = operations.size > 0 ? 'multi' : commandName(name);
    // If all commands of a transaction have the same name, the operation includes it.
    const operation = operations.size === 1 ? `${command} ${[...operations][0]}` : command;

    return {
      command,
      attributes: {
        ...this.target,
        'db.operation.name': operation.toUpperCase(),
        'db.namespace': String(this.#client.database()),
        // OpenTelemetry sets a batch size only for two or more commands.
        ...(inTransaction.length > 1 && { 'db.operation.batch.size': inTransaction.length })
      }
    };
  }

  /**
   * Creates the context for the tracing channel of ioredis. Arguments other than keys are replaced by `?`.
   * @param {Argument[]} command the command name, followed by its arguments
   */
  ioredisContextOf(command) {
    const { options } = this.#client;
    const database = this.#client.database();
    const [serverAddress, serverPort] = splitNode(this.#node ?? `${options.host}:${options.port}`);
    const name = String(command[0]).toLowerCase();
    const keys = keyPositions(name, command);
    const args = command.map((arg, at) => (keys.includes(at) ? String(arg) : '?')).slice(1);
    return { command: name, args, database, serverAddress, serverPort };
  }
}

/**
 * Returns the milliseconds from the first sign of a failover until commands resumed, or until its last step
 * if commands were never held.
 * @param {import('../..').FailoverReport} report
 */
function failoverTime({ moments }) {
  const end = moments.find(({ step }) => step === 'resumed') ?? moments.at(-1);
  return end?.at ?? 0;
}

/**
 * Returns OpenTelemetry attributes. `server.*` is the configured address, which a failover does not change,
 * and `network.peer.*` is the node in use. The Sentinels are sorted, so that their order does not create
 * separate series.
 * @param {import('../types').Options} options
 * @param {string} [node] unknown before the first connection
 * @param {string} [product]
 * @returns {Record<string, string | number | undefined>}
 */
function targetOf({ host, name, path, port, sentinels }, node, product = 'redis') {
  const [peer, peerPort] = splitNode(node);
  const group = sentinels && `${sentinels.map(toText).sort().join(',')}/${name}`;
  return {
    'db.system.name': product,
    'server.address': group ?? path ?? host,
    ...(!group && !path && { 'server.port': port }),
    ...(peer && { 'network.peer.address': peer }),
    ...(peerPort && { 'network.peer.port': peerPort })
  };
}

/**
 * @param {string | undefined} node `host:port`, `[address]:port` or a path
 * @returns {[string?, number?]}
 */
function splitNode(node) {
  const [, host, port] = /^\[?(.+?)\]?:(\d+)$/.exec(node ?? '') ?? [];
  return host ? [host, Number(port)] : [node, undefined];
}

exports.Histogram = Histogram;
exports.ClientMetrics = ClientMetrics;
exports.failoverTime = failoverTime;
