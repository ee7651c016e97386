'use strict';

// Sends the metrics of a client to the StatsD collector of the jambonz apps, if ENABLE_METRICS is set.

const { clearInterval, setInterval } = require('../../clock');
const { cleanValue, readFlag } = require('../../options/environment/read');
const { containsPassword } = require('../../options/find-password');
const { isReported } = require('../registry');
const { statsOf } = require('../stats');
const { lineOf, tagsOf } = require('./lines');
const { failoverSamples, counterSamples, gaugeSamples } = require('./samples');
const { TRANSPORTS } = require('./transport');
const { coreOf } = require('../../client/handle');

const REPORT_INTERVAL_MS = 10_000;
/** Replaces a part of the collector's address that contains a password, because errors quote the address. */
const HIDDEN = '***';

/** @typedef {import('./lines').Sample} Sample */

/**
 * @typedef {object} Settings
 * @property {string} host
 * @property {string} port
 * @property {string} protocol
 * @property {string} prefix
 * @property {string[]} tags
 */

/**
 * @param {NodeJS.ProcessEnv} env
 * @returns {boolean} false if the operator has turned off only these metrics
 */
const isEnabled = (env) => readFlag(env, 'REDIS_NATIVE_METRICS') !== false;

/** @param {string} tag a tag, whose separators and whitespace are replaced */
const sanitizeTag = (tag) => tag.trim().replace(/[|\s]/g, '_');

/**
 * Reads the variables of @jambonz/stats-collector, with the same defaults.
 * @param {NodeJS.ProcessEnv} env
 * @returns {Settings}
 */
function readSettings(env) {
  const read = (/** @type {string} */ name) => cleanValue(env[name] ?? '');
  const readMasked = (/** @type {string} */ name) => (containsPassword(read(name)) ? HIDDEN : read(name));
  return {
    host: readMasked('STATS_HOST') || '127.0.0.1',
    port: readMasked('STATS_PORT') || '8125',
    protocol: readMasked('STATS_PROTOCOL').toLowerCase() || 'udp',
    prefix: read('STATS_PREFIX'),
    tags: read('STATS_TAGS').split(',').map(sanitizeTag).filter(Boolean)
  };
}

/**
 * @param {Settings} settings
 * @returns {string | undefined} a description of the invalid setting
 */
function settingsError({ host, port, protocol }) {
  if (host === HIDDEN) return 'STATS_HOST contains a password';
  if (!Object.hasOwn(TRANSPORTS, protocol)) return 'STATS_PROTOCOL must be udp or tcp';
  return /^\d+$/.test(port) && Number(port) > 0 && Number(port) < 65536
    ? undefined
    : 'STATS_PORT is not a valid port';
}

/**
 * An unreachable collector is logged only once for each process.
 * @type {Set<string>}
 */
const reported = new Set();

/**
 * @param {any} log
 * @param {Settings} settings
 * @returns {(error: Error) => void}
 */
function errorLogger(log, { host, port, protocol }) {
  const collector = `${host}:${port} by ${protocol}`;
  return ({ message }) => {
    if (reported.has(collector)) return;
    reported.add(collector);
    log.info({ message }, `redis metrics cannot be sent to ${collector}: ${message}`);
  };
}

/**
 * The timer has only a weak reference, so that a client that has given up reconnecting is reported only until
 * the application has dropped it.
 * @param {WeakRef<() => void>} reference to a function that the client keeps
 * @param {import('./transport').Transport} transport
 */
function callRegularly(reference, transport) {
  const timer = setInterval(() => {
    const report = reference.deref();
    if (report) return report();
    clearInterval(timer);
    transport.close();
  }, REPORT_INTERVAL_MS).unref();
  return timer;
}

/**
 * @param {import('../../client/redis').Redis} client
 * @param {any} log
 * @param {NodeJS.ProcessEnv} [env]
 */
function sendMetrics(client, log, env = process.env) {
  if (!isEnabled(env)) return;
  const settings = readSettings(env);
  const failed = errorLogger(log, settings);
  const problem = settingsError(settings);
  if (problem) return failed(new Error(problem));

  const core = coreOf(client);
  const common = { prefix: settings.prefix, tags: tagsOf(core, settings.tags, env) };
  /** @type {import('./transport').Transport | undefined} */
  let transport;
  /** @type {NodeJS.Timeout | undefined} */
  let timer;
  /** @type {import('./samples').Stats | undefined} */
  let before;

  const send = (/** @type {Sample[]} */ samples) =>
    transport?.send(samples.map((sample) => lineOf(sample, common)));
  const report = () => {
    const now = statsOf(core);
    // A closed client sends no gauges, because it would look like one that has lost its connection.
    const state = timer ? gaugeSamples(now) : [];
    send([...counterSamples(now, before), ...state]);
    before = now;
  };

  const start = () => {
    if (timer) return;
    transport = TRANSPORTS[settings.protocol]({ ...settings, port: Number(settings.port), failed });
    timer = callRegularly(new WeakRef(reportOrStop), transport);
  };
  const stop = () => {
    if (!timer) return;
    clearInterval(timer);
    timer = undefined;
    report();
    transport?.close();
    transport = undefined;
  };
  const reportOrStop = () => (isReported(client) ? report() : stop());

  core.metrics.measureLatency(true, core.connection);
  start();
  client.on('ready', () => {
    start();
    report();
  });
  client.on('end', reportOrStop);
  client.on('failover', (report) => send(failoverSamples(report)));
}

module.exports = { sendMetrics };
