'use strict';

const { ConfigurationError } = require('../configuration-error');
const { splitAddress } = require('./address');
const { cleanValue, omitUndefined, quoteMasked, text } = require('./read');

/** These variables let an operator change options without a new release of an app. */
const TUNING = {
  JAMBONES_REDIS_COMMAND_DEADLINE: 'commandDeadline',
  JAMBONES_REDIS_ANSWER_DEADLINE: 'answerDeadline',
  JAMBONES_REDIS_RETRY: 'retry',
  JAMBONES_REDIS_FOLLOW_PROMOTION: 'followPromotion',
  JAMBONES_REDIS_HOLD_LIMIT: 'holdLimit',
  JAMBONES_REDIS_HEARTBEAT_INTERVAL: 'heartbeatInterval',
  JAMBONES_REDIS_SUSPECT_AFTER: 'suspectAfter',
  JAMBONES_REDIS_CONNECT_TIMEOUT: 'connectTimeout',
  JAMBONES_REDIS_SENTINEL_TIMEOUT: 'sentinelTimeout',
  JAMBONES_REDIS_RECONNECT_DELAY: 'reconnectDelay',
  JAMBONES_REDIS_RECONNECT_DELAY_MAX: 'reconnectDelayMax',
  JAMBONES_REDIS_QUEUE_MAX_COMMANDS: 'queueMaxCommands',
  JAMBONES_REDIS_QUEUE_MAX_BYTES: 'queueMaxBytes',
  JAMBONES_REDIS_WAIT_REPLICAS: 'waitReplicas',
  JAMBONES_REDIS_WAIT_TIMEOUT: 'waitTimeout',
  JAMBONES_REDIS_SLOW_COMMAND: 'slowCommand',
  JAMBONES_REDIS_KEEP_ALIVE: 'keepAlive',
  JAMBONES_REDIS_FAMILY: 'family',
  JAMBONES_REDIS_UPDATE_SENTINELS: 'updateSentinels',
  JAMBONES_REDIS_CONNECTION_NAME: 'connectionName'
};

const NAT_MAP = 'JAMBONES_REDIS_NAT_MAP';

/**
 * The values are validated later, together with the other options.
 * @param {import('./read').Environment} env
 * @returns {Record<string, any>}
 */
const tuningOptions = (env) =>
  omitUndefined({
    ...Object.fromEntries(
      Object.entries(TUNING).map(([variable, option]) => [option, text(env, variable)?.toLowerCase()])
    ),
    connectionName: text(env, 'JAMBONES_REDIS_CONNECTION_NAME'),
    natMap: natMap(env)
  });

/**
 * @param {import('./read').Environment} env
 * @returns {Record<string, {host: string, port: number}> | undefined}
 */
function natMap(env) {
  const raw = text(env, NAT_MAP);
  if (raw === undefined) return undefined;
  const pairs = raw.replace(/\s*=>?\s*/g, '=').split(/[\s,;|]+/);
  return Object.fromEntries(pairs.map(cleanValue).filter(Boolean).map(parseNatEntry));
}

/**
 * @param {string} pair
 * @returns {[string, {host: string, port: number}]}
 */
function parseNatEntry(pair) {
  const [from, to] = pair.split('=').map(splitAddress);
  if (!from?.port || !to?.port || !isPort(from.port) || !isPort(to.port)) {
    throw new ConfigurationError(
      NAT_MAP,
      `has the entry ${quoteMasked(pair)}. Expected ANNOUNCED:PORT=REACHABLE:PORT, separated by commas, such as ` +
        '172.17.0.2:6379=10.0.0.5:6379. Correct it, or unset it.'
    );
  }
  return [`${from.host}:${from.port}`, { host: to.host, port: Number(to.port) }];
}

/** @param {string} text */
const isPort = (text) => /^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= 65535;

module.exports = { NAT_MAP, TUNING, tuningOptions };
