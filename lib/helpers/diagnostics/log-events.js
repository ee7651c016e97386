'use strict';

const { ConnectionError } = require('../../errors');

const LIFECYCLE_EVENTS = ['ready', 'connect', 'reconnecting', 'end'];

/**
 * These warnings are logged as errors, because the app cannot work, will not survive the next fault, or may have lost
 * writes.
 * @type {Set<import('../../..').WarningCode>}
 */
const SEVERE_WARNINGS = new Set([
  'REDIS_IS_SENTINEL',
  'REDIS_NODE_IS_REPLICA',
  'REDIS_NODE_LOADING',
  'REDIS_TLS_EXPIRING',
  'REDIS_MASTER_UNREACHABLE',
  'REDIS_SENTINELS_TOO_FEW',
  'REDIS_WRITES_POSSIBLY_LOST'
]);

/**
 * Suppresses connection errors in the test suites of the apps, which stop Redis while a client is running.
 * @param {any} err
 */
const isMuted = (err) => process.env.NODE_ENV === 'test' && err?.code === 'ECONNREFUSED';

/** An outage of at least this length is logged even if no connection attempt has failed. */
const MIN_LOGGED_OUTAGE_MS = 1000;

/** @param {number} ms @returns {string} `175 ms`, `1.3 s`, `12 s` */
const formatDuration = (ms) => {
  if (ms < 1000) return `${Math.round(ms)} ms`;
  return `${ms < 10_000 ? Math.round(ms / 100) / 10 : Math.round(ms / 1000)} s`;
};

/**
 * @param {import('../../..').FailoverReport} report
 * @returns {string} the old and the new master, the longest wait of a write, and any rejected or lost
 *   commands
 */
function summarizeFailover({ from, to, aborted, commands }) {
  const { longestWait, maybeExecuted, expired, abandoned } = commands;
  const rejected = maybeExecuted + expired;
  return [
    aborted ? `aborted, ${to} remains the master` : `${from ? `from ${from} ` : ''}to ${to}`,
    // Zero only means that no command was held. A write that was in flight may still have waited.
    ...(longestWait > 0 ? [`writes waited ${formatDuration(longestWait)}`] : []),
    ...(rejected > 0 ? [`${rejected} ${rejected === 1 ? 'command was' : 'commands were'} rejected`] : []),
    ...(abandoned > 0 ? [`${abandoned} acknowledged writes are possibly lost`] : [])
  ].join(', ');
}

/**
 * Hints for errors whose message does not state the cause.
 * @type {Array<[RegExp, string]>}
 */
const HINTS = [
  [/^(?:MOVED|CLUSTERDOWN|CROSSSLOT) /, 'the server runs in cluster mode, which jambonz does not use'],
  [/certificate.* expired/, "either the certificate has expired, or this machine's clock is fast"],
  [/UnknownIssuer/, 'the server certificate was issued by an unknown CA: see JAMBONES_REDIS_TLS_CA_FILE'],
  [
    /TLS handshake.*(?:closed|reset)/i,
    'the TLS handshake was cut off: the server is stopping, a proxy has no server behind it, or maxclients is reached'
  ],
  [
    /connect(?:ing|ion attempt).* timed out/,
    'the connection timed out: a firewall drops packets, or the host is down'
  ]
];

/**
 * @param {import('../types').Logger} logger
 * @returns {import('../types').Logger} a logger that adds each hint once, after the first matching error
 */
function withHints(logger) {
  const unusedHints = new Map(HINTS);
  const error = (/** @type {any[]} */ ...args) => {
    logger.error(...args);
    for (const [pattern, hint] of unusedHints)
      if (pattern.test(args[0]?.message) && unusedHints.delete(pattern)) logger.error(`redis: ${hint}`);
  };
  return { ...logger, error };
}

/** This is the text of `@jambonz/realtimedb-helpers`, because operators search their logs for it. */
const ERROR_LINE = '@jambonz/realtimedb-helpers - redis error';

/** The minimum interval between log lines for the same error code. */
const ERROR_LOG_INTERVAL_MS = 10_000;

/**
 * Logs connection errors, which recur with each attempt: the first one immediately, then one per interval.
 */
class ErrorLog {
  /** @param {import('../types').Logger} logger @param {boolean} hasSentinels */
  constructor(logger, hasSentinels) {
    this.hasSentinels = hasSentinels;
    this.logger = logger;
    /** The last log line for each error code. @type {Map<string, {at: number, suppressed: number}>} */
    this.lastLines = new Map();
  }

  get hasLoggedErrors() {
    return this.lastLines.size > 0;
  }

  /** Ends the outage, so that the next error is logged immediately. */
  reset() {
    this.lastLines.clear();
  }

  /** @param {any} err */
  report(err) {
    const now = performance.now();
    const last = this.lastLines.get(err.code);
    if (last !== undefined && now < last.at + ERROR_LOG_INTERVAL_MS) {
      last.suppressed++;
      return;
    }
    this.lastLines.set(err.code, { at: now, suppressed: 0 });
    if (last === undefined || last.suppressed === 0) this.write(err);
    else this.write(err, last.suppressed + 1, Math.round((now - last.at) / 1000));
  }

  /**
   * @param {any} err
   * @param {number} [count]
   * @param {number} [seconds]
   */
  write(err, count, seconds) {
    // The address is not in the configuration, so the line states where it comes from.
    const origin = this.hasSentinels && err?.port ? { server: 'the master that the Sentinels report' } : {};
    // Only the message and the code are logged, because an error may contain its command, such as AUTH with a password.
    const line = { message: err?.message, code: err?.code, ...origin };
    if (count === undefined) this.logger.error(line, ERROR_LINE);
    else this.logger.error({ ...line, count }, `${ERROR_LINE}, ${count} times in ${seconds} s`);
  }
}

/**
 * Logs the events of a client for operators: connections, outages, failovers and warnings.
 *
 * @param {import('../types').EventSource} client
 * @param {import('../types').Logger} logger
 */
function logEvents(client, logger) {
  const errors = new ErrorLog(logger, Boolean(client.options?.sentinels));

  for (const event of LIFECYCLE_EVENTS) {
    client.on(event, (...args) => logger.debug({ args }, `redis event ${event}`));
  }

  let isFirst = true;
  /** The time at which the connection was lost. @type {number | undefined} */
  let lostAt;
  client.on('lost', () => {
    lostAt ??= performance.now();
  });
  client.on('node', (node) => {
    if (isFirst) logger.info(`redis connected to ${node}`);
    // A planned failover has no `lost` event, and the `failover` listener logs it.
    else if (lostAt !== undefined) {
      const gap = performance.now() - lostAt;
      if (errors.hasLoggedErrors || gap >= MIN_LOGGED_OUTAGE_MS)
        logger.info(`redis connected again after ${formatDuration(gap)}, to ${node}`);
    }
    isFirst = false;
    lostAt = undefined;
    errors.reset();
  });

  client.on('error', (err) => {
    if (isMuted(err)) return;
    if (err instanceof ConnectionError) errors.report(err);
    else errors.write(err);
  });

  client.on('failover', (report) => {
    const level = report.commands.abandoned > 0 ? 'error' : 'info';
    logger[level]({ failover: report }, `redis failover: ${summarizeFailover(report)}`);
  });
  client.on('warning', (warning) => {
    const level = SEVERE_WARNINGS.has(warning?.code) ? 'error' : 'info';
    logger[level]({ warning }, `redis warning: ${warning?.message}`);
  });
}

module.exports = { withHints, logEvents };
