'use strict';

const { checkOptions } = require('./check-options');
const { parseArguments } = require('./connection-string');
const { IMPLICIT_DEFAULTS, addImplicitDefaults } = require('./implicit-defaults');
const { readOrIgnore } = require('./lenient-option');
const { defaultStrategy, isDefaultStrategy } = require('./retry-strategy');
const {
  oneOf,
  readDuration,
  readFunction,
  readHost,
  readLimit,
  readNatMap,
  readRange,
  readBoolean,
  readText,
  invalidOption
} = require('./values');

/** `index.d.ts` and `docs/options.md` describe the options. Durations are milliseconds. */
const DEFAULTS = {
  host: 'localhost',
  port: 6379,
  db: 0,
  family: 0,
  keepAlive: 0,
  noDelay: true,
  keyPrefix: '',
  lazyConnect: false,
  enableOfflineQueue: true,
  autoResubscribe: true,
  autoResendUnfulfilledCommands: true,
  enableReadyCheck: true,
  /** This has no effect, but some packages read it. */
  enableAutoPipelining: false,
  stringNumbers: false,
  readOnly: false,
  updateSentinels: true,
  disableClientInfo: false,
  role: 'master',
  protocol: 2,
  replyMapping: 'legacy',
  connectTimeout: 10_000,
  suspectAfter: 1000,
  holdLimit: 3000,
  reconnectDelay: 50,
  reconnectDelayMax: 2000,
  queueMaxBytes: 256 * 1024 * 1024,
  followPromotion: 'early',
  retry: 'idempotent',
  waitReplicas: 0,
  waitTimeout: 1000,
  slowCommand: 0,
  showFriendlyErrorStack: false,
  scripts: {}
};

/** A command waits this many milliseconds if the application sets no deadline. */
const DEFAULT_DEADLINES_MS = {
  /**
   * Applies while the server rejects the command temporarily. A replaced master becomes a replica within ten
   * seconds.
   */
  refused: 15_000,
  /**
   * Applies while there is no connection. It covers a failover with Sentinel's default
   * `down-after-milliseconds` of 30 s.
   */
  connection: 60_000,
  /** Applies while a connected server is paused or busy, because no other server could reply. */
  reply: IMPLICIT_DEFAULTS.answerDeadline
};

/**
 * Sentinels check a node once a second, and the client twice. Without Sentinels, an idle client sends no
 * heartbeats.
 */
const SENTINEL_HEARTBEAT_MS = 500;

/** The minimum and maximum of each numeric option. */
const RANGES = /** @type {const} */ ([
  ['port', 1, 65_535],
  ['db', 0, 2 ** 31],
  ['connectTimeout', 0, 2 ** 31],
  ['keepAlive', 0, 2 ** 31],
  ['commandDeadline', 1, 2 ** 31],
  ['answerDeadline', 1, 2 ** 31],
  ['sentinelTimeout', 10, 60_000],
  ['heartbeatInterval', 20, 600_000],
  ['suspectAfter', 50, 600_000],
  ['holdLimit', 0, 60_000],
  ['reconnectDelay', 1, 60_000],
  ['reconnectDelayMax', 1, 600_000],
  ['waitReplicas', 0, 100],
  ['waitTimeout', 1, 60_000],
  ['slowCommand', 0, 2 ** 31],
  ['passwordRefreshInterval', 0, 2 ** 31 - 1],
  ['queueMaxCommands', 0, 2 ** 31],
  ['queueMaxBytes', 0, Number.MAX_SAFE_INTEGER]
]);

/**
 * The names that ioredis has for some options.
 * @type {Record<string, string>}
 */
const ALIASES = {
  commandDeadline: 'commandTimeout',
  suspectAfter: 'socketTimeout',
  sentinelTimeout: 'sentinelCommandTimeout'
};

const BOOLEAN_OPTIONS =
  `autoResendUnfulfilledCommands autoResubscribe disableClientInfo enableOfflineQueue enableReadyCheck
  lazyConnect noDelay readOnly showFriendlyErrorStack stringNumbers updateSentinels`.split(/\s+/);

/** These limits may be absent. */
const OPTIONAL_LIMITS = ['maxRetriesPerRequest', 'blockingTimeout', 'blockingTimeoutGrace'];

const FUNCTION_OPTIONS = ['retryStrategy', 'sentinelRetryStrategy', 'reconnectOnError'];

const NAME_OPTIONS = ['connectionName', 'clientInfoTag'];

/** For these options, ioredis treats 0, false and NaN as absent. */
const FALSY_MEANS_UNSET = new Set([
  ...['host', 'path', 'name', 'sentinels', 'natMap', ...NAME_OPTIONS],
  ...['username', 'password', 'sentinelUsername', 'sentinelPassword']
]);

/**
 * Node.js also accepts these names for `family`.
 * @type {Record<string, number>}
 */
const FAMILIES = { ipv4: 4, ipv6: 6 };

/**
 * Checks the arguments of `new Redis(...)` and adds the defaults.
 * @param {any[]} args
 * @returns {import('../types').Options}
 */
function readOptions(args) {
  const raw = parseArguments(args);
  const given = withoutEmptyValues(raw);
  // A default strategy comes from `duplicate()`. It is recreated, because the new client may have other
  // delays.
  if (isDefaultStrategy(given.retryStrategy)) delete given.retryStrategy;
  checkOptions(given);
  const options = /** @type {any} */ ({ ...DEFAULTS, ...given });
  // `origins` has the variables that the options come from, for error messages.
  const { origins } = args.find((arg) => arg?.origins) ?? {};
  if (origins) Object.defineProperty(options, 'origins', { value: origins });
  if (options.path === undefined) options.host = readHost('host', options.host);
  options.sentinels = readSentinels(options);
  if (options.sentinels) options.heartbeatInterval ??= SENTINEL_HEARTBEAT_MS;
  // ioredis needs this to use TLS with a copy of the options.
  if (options.sentinels && options.tls) options.enableTLSForSentinelMode = true;
  readNumbers(options);
  const hasDeadline = Boolean(given.commandDeadline || given.commandTimeout);
  if (hasDeadline && given.answerDeadline === undefined) options.answerDeadline = options.commandDeadline;
  for (const option of BOOLEAN_OPTIONS) options[option] = readBoolean(options[option]);
  for (const option of FUNCTION_OPTIONS) options[option] = readOrIgnore(options, option, readFunction);
  for (const option of NAME_OPTIONS) options[option] = readOrIgnore(options, option, readText);
  options.natMap = readOrIgnore(options, 'natMap', readNatMap);
  readOptional(options, raw);
  readChoices(options);
  addImplicitDefaults(options);
  return options;
}

/**
 * @param {any} options its aliases are removed, so that `duplicate()` can override an option under either
 *   name
 */
function readNumbers(options) {
  for (const [option, min, max] of RANGES) {
    const isIoredisOption = option === 'connectTimeout' || option === 'keepAlive';
    const readAny = (/** @type {string} */ name, /** @type {any} */ value) =>
      readDuration(name, value, min, max);
    if (isIoredisOption) options[option] = readOrIgnore(options, option, readAny) ?? DEFAULTS[option];
    else if (options[option] !== undefined) options[option] = readRange(option, options[option], min, max);
    const alias = ALIASES[option];
    // As in Node.js, 0 means the default.
    if (alias) options[option] = readOrIgnore(options, alias, readAny) || options[option];
    delete options[alias];
  }
}

/**
 * @param {any} options
 * @param {Record<string, any>} raw the options before empty values were removed
 */
function readOptional(options, raw) {
  // As in ioredis, `null` differs from an absent option only here.
  const isOff = (/** @type {string} */ strategy) => raw[strategy] === null || raw[strategy] === false;
  options.retryStrategy ??= isOff('retryStrategy') ? null : defaultStrategy(options);
  if (isOff('sentinelRetryStrategy')) options.sentinelRetryStrategy = null;
  for (const option of OPTIONAL_LIMITS) {
    options[option] = readOrIgnore(options, option, readLimit);
    if (options[option] === undefined) delete options[option];
  }
  // Some packages check that there is no limit.
  options.maxRetriesPerRequest ??= null;
  if (options.autoResendUnfulfilledCommands === false) options.retry = 'never';
}

/** @param {any} options */
function readChoices(options) {
  oneOf('followPromotion', options.followPromotion, ['early', 'announced']);
  oneOf('retry', options.retry, ['idempotent', 'always', 'never']);
  const choose = (
    /** @type {'role' | 'protocol' | 'replyMapping' | 'family'} */ option,
    /** @type {any[]} */ allowed
  ) => {
    const read = (/** @type {string} */ _, /** @type {any} */ value) => oneOf(option, value, allowed);
    options[option] = readOrIgnore(options, option, read) ?? DEFAULTS[option];
  };
  const roles = ['master', 'slave', 'replica', 'slave-master'];
  // Without Sentinels, an invalid role is only ignored.
  if (options.sentinels) oneOf('role', options.role, roles);
  else choose('role', roles);
  choose('protocol', [2, 3]);
  if (options.replyMapping === 'resp3')
    oneOf('replyMapping', 'resp3', options.protocol === 3 ? ['resp3'] : ['legacy']);
  else choose('replyMapping', ['legacy']);
  if (typeof options.family === 'string')
    options.family = FAMILIES[options.family.toLowerCase()] ?? options.family;
  choose('family', [0, 4, 6]);
}

/**
 * Removes empty values. An empty string, or NaN from `Number()`, comes from a variable that is not set.
 * @param {Record<string, any>} object
 */
function withoutEmptyValues(object) {
  const isEmpty = (/** @type {string} */ name, /** @type {any} */ value) =>
    value === undefined ||
    value === null ||
    value === '' ||
    (name === 'db' && Number.isNaN(value)) ||
    (FALSY_MEANS_UNSET.has(name) && !value);
  return Object.fromEntries(Object.entries(object).filter(([name, value]) => !isEmpty(name, value)));
}

/**
 * @param {any} options
 * @returns {Array<{host: string, port: number}> | null}
 */
function readSentinels({ sentinels, name }) {
  if (sentinels === undefined) return null;
  if (!Array.isArray(sentinels) || sentinels.length === 0) {
    throw invalidOption('sentinels', sentinels, 'a list of {host, port} with at least one entry is expected');
  }
  if (typeof name !== 'string') {
    throw invalidOption(
      'name',
      name,
      'with sentinels the master name is required (`sentinel monitor NAME ...`)'
    );
  }
  return sentinels.map((sentinel, i) => {
    const { host, port } = typeof sentinel === 'string' ? parseArguments([sentinel]) : (sentinel ?? {});
    return {
      host: readHost(`sentinels[${i}].host`, host || '127.0.0.1'),
      port: readRange(`sentinels[${i}].port`, port || 26379, 1, 65_535)
    };
  });
}

module.exports = { readOptions, DEFAULTS, RANGES, DEFAULT_DEADLINES_MS };
