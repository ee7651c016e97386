'use strict';

const { ConnectionError } = require('../errors');

const LIFECYCLE_EVENTS = ['ready', 'connect', 'reconnecting', 'end'];

/** Nothing works with them, or nothing will after the next fault. @type {Set<import('../..').WarningCode>} */
const GRAVE_WARNINGS = new Set([
  'REDIS_IS_SENTINEL',
  'REDIS_NODE_IS_REPLICA',
  'REDIS_NODE_LOADING',
  'REDIS_TLS_EXPIRING',
  'REDIS_MASTER_UNREACHABLE',
  'REDIS_SENTINELS_TOO_FEW',
  'REDIS_WRITES_POSSIBLY_LOST'
]);

/**
 * The apps' test suites start and stop Redis while a client runs, and expect no log lines.
 *
 * @param {any} err
 */
const isMuted = (err) => process.env.NODE_ENV === 'test' && err?.code === 'ECONNREFUSED';

/** Milliseconds without a connection that are logged even if no attempt to connect has failed. */
const WORTH_A_LINE = 1000;

/** @param {number} ms @returns {string} `175 ms`, `1.3 s`, `12 s` */
const spoken = (ms) => {
  if (ms < 1000) return `${Math.round(ms)} ms`;
  return `${ms < 10_000 ? Math.round(ms / 100) / 10 : Math.round(ms / 1000)} s`;
};

/**
 * @param {import('../..').FailoverReport} report
 * @returns {string} who was and who is the master, how long writes waited, and what went wrong
 */
function summaryOf({ from, to, aborted, commands }) {
  const { longestWait, maybeExecuted, expired, abandoned } = commands;
  const rejected = maybeExecuted + expired;
  return [
    aborted ? `aborted, ${to} stays the master` : `${from ? `from ${from} ` : ''}to ${to}`,
    longestWait > 0 ? `writes waited ${spoken(longestWait)}` : 'no write waited',
    ...(rejected > 0 ? [`${rejected} ${rejected === 1 ? 'command was' : 'commands were'} rejected`] : []),
    ...(abandoned > 0 ? [`${abandoned} acknowledged writes are possibly lost`] : [])
  ].join(', ');
}

/** Errors whose own words do not name the cause. @type {Array<[RegExp, string]>} */
const CAUSES = [
  [/^(?:MOVED|CLUSTERDOWN|CROSSSLOT) /, 'the server runs in cluster mode, which jambonz does not use'],
  [/certificate.* expired/, "either the certificate has expired, or this machine's clock is fast"],
  [/UnknownIssuer/, "the authority of the server's certificate is unknown: see JAMBONES_REDIS_TLS_CA_FILE"],
  [/TLS handshake.*(?:closed|reset)/i, 'a server with TLS closes new connections when maxclients is reached'],
  [/connect(?:ing|ion attempt).* timed out/, 'no answer and no refusal: a firewall, or a server that is down']
];

/**
 * @param {import('./types').Logger} logger
 * @returns {import('./types').Logger} one that adds the cause to the first of such errors
 */
function explaining(logger) {
  const untold = new Map(CAUSES);
  const error = (/** @type {any[]} */ ...args) => {
    logger.error(...args);
    for (const [words, cause] of untold)
      if (words.test(args[0]?.message) && untold.delete(words)) logger.error(`redis: ${cause}`);
  };
  return { ...logger, error };
}

/** Operators search their logs for this text, so it is that of `@jambonz/realtimedb-helpers`. */
const ERROR_LINE = '@jambonz/realtimedb-helpers - redis error';

/** Milliseconds between lines about the same error. */
const PAUSE = 10_000;

/** Lines about errors that repeat with each attempt to connect: the first in full, then one every ten seconds. */
class ErrorLines {
  /** @param {import('./types').Logger} logger @param {boolean} hasSentinels */
  constructor(logger, hasSentinels) {
    this.hasSentinels = hasSentinels;
    this.logger = logger;
    /** By code. @type {Map<string, {at: number, more: number}>} */
    this.told = new Map();
  }

  get haveBeenTold() {
    return this.told.size > 0;
  }

  /** The trouble is over. */
  forget() {
    this.told.clear();
  }

  /** @param {any} err */
  tell(err) {
    const now = performance.now();
    const last = this.told.get(err.code);
    if (last !== undefined && now < last.at + PAUSE) {
      last.more++;
      return;
    }
    this.told.set(err.code, { at: now, more: 0 });
    if (last === undefined || last.more === 0) this.write(err);
    else this.write(err, last.more + 1, Math.round((now - last.at) / 1000));
  }

  /**
   * @param {any} err
   * @param {number} [count]
   * @param {number} [seconds]
   */
  write(err, count, seconds) {
    // Its address is in no variable, so say where it comes from.
    const origin = this.hasSentinels && err?.port ? { server: 'the master that the Sentinels name' } : {};
    // Only message and code: an error may contain its command, such as AUTH with a password.
    const line = { message: err?.message, code: err?.code, ...origin };
    if (count === undefined) this.logger.error(line, ERROR_LINE);
    else this.logger.error({ ...line, count }, `${ERROR_LINE}, ${count} times in ${seconds} s`);
  }
}

/**
 * Writes what an operator has to know: the first error of an outage in full, then one line every ten seconds, and
 * when it is over.
 *
 * @param {import('./types').EventSource} client
 * @param {import('./types').Logger} logger
 */
function logEvents(client, logger) {
  const errors = new ErrorLines(logger, Boolean(client.options?.sentinels));
  let isFirst = true;
  /** When the connection was lost. @type {number | undefined} */
  let lostAt;
  for (const event of LIFECYCLE_EVENTS) {
    client.on(event, (...args) => logger.debug({ args }, `redis event ${event}`));
  }
  client.on('lost', () => {
    lostAt ??= performance.now();
  });
  client.on('node', (node) => {
    if (isFirst) logger.info(`redis connected to ${node}`);
    // In a planned failover nothing was lost, and there is a line about that.
    else if (lostAt !== undefined) {
      const gap = performance.now() - lostAt;
      if (errors.haveBeenTold || gap >= WORTH_A_LINE)
        logger.info(`redis connected again after ${spoken(gap)}, to ${node}`);
    }
    isFirst = false;
    lostAt = undefined;
    errors.forget();
  });
  client.on('error', (err) => {
    if (isMuted(err)) return;
    if (err instanceof ConnectionError) errors.tell(err);
    else errors.write(err);
  });
  client.on('failover', (report) =>
    logger.info({ failover: report }, `redis failover: ${summaryOf(report)}`)
  );
  client.on('warning', (warning) => {
    const level = GRAVE_WARNINGS.has(warning?.code) ? 'error' : 'info';
    logger[level]({ warning }, `redis warning: ${warning?.message}`);
  });
}

module.exports = { explaining, logEvents };
