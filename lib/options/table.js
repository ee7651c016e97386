'use strict';

// The definition of every client option. After a change, run `node scripts/generate-options.js`, which writes
// docs/options.md and `RedisOptions` in index.d.ts.

/**
 * @typedef {object} Option
 * @property {string} [type] its type in index.d.ts, unless a `range` or a boolean `default` implies it
 * @property {unknown} [default] its value in `client.options` if the app sets none
 * @property {string} [implicit] describes what applies if the option has no `default` and the app sets no value
 * @property {[min: number, max: number]} [range] the limits of a number; durations are in milliseconds
 * @property {string} [variable] the environment variable that sets it
 * @property {string} description sentences in Markdown, with links relative to docs/
 */

/**
 * The options that only this package has.
 * @satisfies {Record<string, Option>}
 */
const OWN = {
  url: {
    type: 'Unchecked',
    description:
      '`redis[s]://[[user]:password@]host[:port][/db][?option=value]`. Other options that are set override its parts.'
  },
  commandDeadline: {
    range: [1, 2 ** 31],
    variable: 'JAMBONES_REDIS_COMMAND_DEADLINE',
    description:
      "Time after which a command fails. Without it, a command waits 60 s for a connection, 15 s while the server refuses it, and ten minutes for a reply. The helpers' client [waits longer while nothing answers](production.md#an-outage-of-more-than-60-seconds). Blocking commands and scans can take longer."
  },
  answerDeadline: {
    implicit: '`commandDeadline`, or else ten minutes (helpers: 20)',
    range: [1, 2 ** 31],
    variable: 'JAMBONES_REDIS_ANSWER_DEADLINE',
    description:
      'Gives a paused or busy server more time to reply. It is never below `commandDeadline`. Without `commandDeadline`, a value that you set also limits the wait for a connection, and is at least 15 s.'
  },
  retry: {
    type: 'Retry',
    default: 'idempotent',
    variable: 'JAMBONES_REDIS_RETRY',
    description:
      "Which commands are [retried after a lost connection](reliability.md#retries-after-a-lost-connection): `'idempotent'`, `'always'` or `'never'`. Subscriptions and blocking commands can be retried despite `'never'`."
  },
  followPromotion: {
    type: "'early' | 'announced'",
    default: 'early',
    variable: 'JAMBONES_REDIS_FOLLOW_PROMOTION',
    description:
      "`'early'` uses a promoted replica at once. `'announced'` waits about a second longer for the Sentinels, so a planned failover [loses that second's writes](reliability.md#writes-in-a-failover)."
  },
  holdLimit: {
    default: 3000,
    range: [0, 60_000],
    variable: 'JAMBONES_REDIS_HOLD_LIMIT',
    description:
      'How long writes wait for each step of a promotion. If it stalls, they continue on the old master.'
  },
  heartbeatInterval: {
    implicit: '500 with Sentinels, otherwise 5000',
    range: [20, 600_000],
    variable: 'JAMBONES_REDIS_HEARTBEAT_INTERVAL',
    description:
      'Interval between checks of the node. Without Sentinels, set it to check an idle connection too.'
  },
  suspectAfter: {
    default: 1000,
    range: [50, 600_000],
    variable: 'JAMBONES_REDIS_SUSPECT_AFTER',
    description:
      'After this long without an awaited reply, the client checks whether the node is alive. Blocking commands do not count.'
  },
  sentinelTimeout: {
    range: [10, 60_000],
    variable: 'JAMBONES_REDIS_SENTINEL_TIMEOUT',
    description:
      "Timeout for a Sentinel's connection and replies. By default, the client skips a Sentinel after 400 ms plus four round trips, and disconnects after 10 s."
  },
  reconnectDelay: {
    default: 50,
    range: [1, 60_000],
    variable: 'JAMBONES_REDIS_RECONNECT_DELAY',
    description: 'The delay between connection attempts starts at zero, and grows by this amount.'
  },
  reconnectDelayMax: {
    default: 2000,
    range: [1, 600_000],
    variable: 'JAMBONES_REDIS_RECONNECT_DELAY_MAX',
    description: 'Longest delay between connection attempts.'
  },
  queueMaxCommands: {
    implicit: 'no limit',
    range: [0, 2 ** 31],
    variable: 'JAMBONES_REDIS_QUEUE_MAX_COMMANDS',
    description:
      'How many commands can wait while Redis is unreachable, failing over, [silent](reliability.md#a-silent-server) or refusing writes. Further ones fail with `ERR_REDIS_QUEUE_FULL`. A transaction or a run of pipelined reads can count as one. With blocking commands, more can wait.'
  },
  queueMaxBytes: {
    default: 256 * 1024 * 1024,
    range: [0, Number.MAX_SAFE_INTEGER],
    variable: 'JAMBONES_REDIS_QUEUE_MAX_BYTES',
    description: 'Like `queueMaxCommands`, in bytes.'
  },
  waitReplicas: {
    default: 0,
    range: [0, 100],
    variable: 'JAMBONES_REDIS_WAIT_REPLICAS',
    description:
      'A write resolves only after this many replicas [have it](reliability.md#waiting-for-replicas).'
  },
  waitTimeout: {
    default: 1000,
    range: [1, 60_000],
    variable: 'JAMBONES_REDIS_WAIT_TIMEOUT',
    description: 'How long a write waits for `waitReplicas`.'
  },
  sharedWatch: {
    default: true,
    description: 'If false, `WATCH` works [as in ioredis](compatibility.md#watch-on-a-shared-client).'
  },
  passwordRefreshInterval: {
    implicit: '10 s, or 1 s for a password file',
    range: [0, 2 ** 31 - 1],
    description: 'Interval between calls of a password function. With 0, only new connections call it.'
  },
  slowCommand: {
    default: 0,
    range: [0, 2 ** 31],
    variable: 'JAMBONES_REDIS_SLOW_COMMAND',
    description:
      'Slower non-blocking commands cause a warning, and appear in [`stats().slow`](api.md#stats). 0 disables this.'
  }
};

/**
 * These options work as in ioredis, except where the description differs.
 * @satisfies {Record<string, Option>}
 */
const SUPPORTED = {
  host: { type: 'string', default: 'localhost', description: 'Host name or IP address.' },
  port: { type: 'Unchecked', default: 6379, range: [1, 65_535], description: 'TCP port.' },
  path: {
    type: 'string',
    description: 'Unix domain socket, used instead of `host` and `port`, and without TLS.'
  },
  family: {
    type: 'Unchecked',
    default: 0,
    variable: 'JAMBONES_REDIS_FAMILY',
    description:
      "IP version: 4, 6 (also `'IPv4'`, `'IPv6'`), or 0 for either. With 0, a failed lookup is repeated for IPv4 alone."
  },
  username: { type: 'string', description: 'ACL user for the data nodes.' },
  password: {
    type: 'Unchecked',
    description:
      'Password for the data nodes: a string, or a [function](configuration.md#short-lived-tokens), which can be async.'
  },
  db: { default: 0, range: [0, 2 ** 31], description: 'Database number.' },
  tls: {
    type: "(Omit<TlsOptions, 'key'> & Pick<ConnectionOptions, 'key'>)",
    description:
      'Enables TLS for the data nodes, with [these options](#options-in-tls-and-sentineltls) or `{}`.'
  },
  connectionName: {
    type: 'string',
    variable: 'JAMBONES_REDIS_CONNECTION_NAME',
    description: 'Name in `CLIENT LIST`. An invalid name is ignored.'
  },
  disableClientInfo: { default: false, description: 'Omits `CLIENT SETINFO`.' },
  clientInfoTag: {
    type: 'string',
    description:
      'Printable ASCII without spaces. From Redis 7.2 on, `CLIENT LIST` shows the library as `jambonz-redis-native(TAG)`.'
  },
  connectTimeout: {
    default: 10_000,
    range: [0, 2 ** 31],
    variable: 'JAMBONES_REDIS_CONNECT_TIMEOUT',
    description: 'Timeout for connecting to a data node, including TLS and authentication. 0 disables it.'
  },
  keepAlive: {
    default: 0,
    range: [0, 2 ** 31],
    variable: 'JAMBONES_REDIS_KEEP_ALIVE',
    description:
      'Idle time before TCP keepalive probes to a data node start. Ten failed probes, one second apart, close the connection. 0 means 5 s, because a subscriber can be idle for hours.'
  },
  noDelay: { default: true, description: 'Sets `TCP_NODELAY`.' },
  socketTimeout: {
    type: 'number',
    description: 'Alias of `suspectAfter`. Silence alone does not close the connection.'
  },
  commandTimeout: {
    type: 'number',
    description: 'Alias of `commandDeadline`, counted from the call.'
  },
  keyPrefix: {
    type: 'Unchecked',
    default: '',
    description:
      'Prefix for keys. As in ioredis, it does not apply to match patterns, or to unknown commands such as `JSON.GET`.'
  },
  lazyConnect: {
    default: false,
    description: 'Connects only at the first command or `connect()`.'
  },
  enableOfflineQueue: {
    default: true,
    description: 'If false, commands fail with `ERR_REDIS_OFFLINE` while disconnected.'
  },
  enableReadyCheck: {
    default: true,
    description:
      'If false, the client can send `SCRIPT KILL` to a `BUSY` server. This needs `db: 0`, because such a server rejects `SELECT`.'
  },
  retryStrategy: {
    type: '((failures: number) => unknown) | null',
    implicit: 'see `reconnectDelay`',
    description:
      'Function from the number of consecutive failures to the next delay. A result other than a number closes the client, as does `retryStrategy: null`. A Sentinel failover ends the delay early.'
  },
  maxRetriesPerRequest: {
    type: 'number | null',
    implicit: 'no limit (ioredis: 20)',
    description:
      'With N, queued commands fail with `MaxRetriesPerRequestError` after every N + 1 consecutive connection failures, including a lost connection. With `null` or `false`, commands wait up to 24 days for a connection and a reply. The queue limits, and deadlines that you set, still apply.'
  },
  reconnectOnError: {
    type: '((error: ReplyError) => boolean | 0 | 1 | 2) | null',
    description:
      "Function that receives an error reply. `true` or 1 reconnects; 2 also retries a command outside a transaction. It sees refusals such as `READONLY` only after the client's retries. It is not called for subscriptions, `AUTH`, `SELECT`, or blocking commands outside a transaction."
  },
  autoResendUnfulfilledCommands: {
    default: true,
    description: "`false` means `retry: 'never'`."
  },
  autoResubscribe: {
    default: true,
    description: 'Restores subscriptions after a reconnection.'
  },
  blockingTimeout: {
    type: 'number',
    description:
      'A blocking pop or read with timeout 0 resolves to null at most this long after the call. So does one that is called without a connection. Others do so after their timeout plus `blockingTimeoutGrace`. Without this option, a command fails after its nonzero timeout plus the deadline.'
  },
  blockingTimeoutGrace: {
    type: 'number',
    implicit: '100',
    description: 'Extra time for a reply, with `blockingTimeout`.'
  },
  readOnly: {
    default: false,
    description:
      "Sends `READONLY` on connecting. Without Sentinels, the client then neither warns about a replica nor prefers the master among a host's addresses."
  },
  monitor: {
    type: 'boolean',
    implicit: 'false',
    description: 'Starts in monitor mode, like `monitor()`.'
  },
  stringNumbers: {
    default: false,
    description: 'Returns integers as strings.'
  },
  showFriendlyErrorStack: {
    default: false,
    description: 'Most error stacks show the calling code. This slows down every command.'
  },
  scripts: {
    type: 'Record<string, ScriptDefinition>',
    default: {},
    description: 'Lua scripts by name, each passed to `defineCommand()`.'
  },
  sentinels: {
    type: 'Array<{ host?: string; port?: Unchecked; family?: number }> | null',
    description: 'Sentinels as `{host, port}`, with the default port 26379. The client discovers the others.'
  },
  name: {
    type: 'string',
    description: 'Master group, as named in `sentinel monitor`. Required with `sentinels`.'
  },
  role: {
    type: "'master' | 'replica' | 'slave' | 'slave-master'",
    default: 'master',
    description:
      "`'slave'` (also `'replica'`, `'slave-master'`) reads from a replica, or from the master if none is healthy."
  },
  sentinelUsername: { type: 'string', description: 'ACL user for the Sentinels.' },
  sentinelPassword: {
    type: 'Unchecked',
    description: 'Like `password`, for the Sentinels.'
  },
  sentinelTLS: {
    type: "(Omit<TlsOptions, 'key'> & Pick<ConnectionOptions, 'key'>)",
    description: 'Like `tls`, for the Sentinels.'
  },
  sentinelCommandTimeout: { type: 'number', description: 'Alias of `sentinelTimeout`.' },
  sentinelRetryStrategy: {
    type: '((failures: number) => unknown) | null',
    implicit: 'see `reconnectDelay`',
    description: 'Like `retryStrategy`, while no Sentinel replies or knows the master group.'
  },
  updateSentinels: {
    default: true,
    variable: 'JAMBONES_REDIS_UPDATE_SENTINELS',
    description: 'If false, the client uses only the configured Sentinels.'
  },
  natMap: {
    type: 'Record<string, Address> | ((announced: string) => Address | null | undefined)',
    variable: 'JAMBONES_REDIS_NAT_MAP',
    description:
      'Maps announced addresses (`host:port`) to reachable ones: an object, or a synchronous function whose results are cached. The variable takes comma-separated `ANNOUNCED:PORT=REACHABLE:PORT` pairs.'
  },
  protocol: {
    type: '2 | 3',
    default: 2,
    description:
      '3 requests RESP3 (the default of ioredis 6) and falls back to RESP2 if the server rejects it. Push messages outside pub/sub become `push` events.'
  },
  replyMapping: {
    type: "'legacy' | 'resp3'",
    default: 'legacy',
    description:
      "`'resp3'` requires `protocol: 3`, and returns RESP3 maps as objects, doubles as numbers and big numbers as BigInt. `'legacy'` returns RESP2's values for Redis' core commands."
  }
};

/**
 * These options of ioredis are accepted and have no effect. The description gives the reason.
 * @satisfies {Record<string, Option>}
 */
const IGNORED = {
  enableTLSForSentinelMode: { type: 'boolean', description: '`tls` also applies in Sentinel mode.' },
  failoverDetector: { type: 'boolean', description: 'The client always watches for failovers.' },
  sentinelReconnectStrategy: {
    type: '((failures: number) => unknown)',
    description: 'Sentinel connections use a built-in schedule.'
  },
  sentinelMaxConnections: {
    type: 'number',
    description: 'The client normally connects to all Sentinels.'
  },
  disconnectTimeout: {
    type: 'number',
    description: '`disconnect()` waits at most two seconds for replies.'
  },
  maxLoadingRetryTime: {
    type: 'number | null',
    description: 'The client keeps waiting for a loading server.'
  },
  // Some packages read the default.
  enableAutoPipelining: {
    default: false,
    description: 'The client batches the commands of each tick.'
  },
  autoPipeliningIgnoredCommands: {
    type: 'string[]',
    description: 'The client batches the commands of each tick.'
  },
  offlineQueue: { type: 'boolean', description: 'No effect in ioredis either.' },
  commandQueue: { type: 'boolean', description: 'No effect in ioredis either.' },
  maintNotifications: { type: 'string', description: 'The client does not use maintenance notifications.' },
  maintEndpointType: { type: 'string', description: 'The client does not use maintenance notifications.' },
  maintRelaxedCommandTimeout: {
    type: 'number',
    description: 'The client does not use maintenance notifications.'
  },
  maintRelaxedSocketTimeout: {
    type: 'number',
    description: 'The client does not use maintenance notifications.'
  }
};

/** These options of ioredis cause an error, whose message ends with the reason. */
const REJECTED = {
  Connector: 'sockets are opened by the addon',
  preferredSlaves:
    'the client chooses a replica by the state of its link to the master; use natMap, or connect to the replica directly',
  himportFieldsets: 'prepare the field sets with himport() after each ready event'
};

/** @type {Array<[name: string, option: Option]>} */
const ACCEPTED = Object.entries({ ...SUPPORTED, ...IGNORED, ...OWN });

/** @type {import('./check-options').Known} */
const CLIENT = { taken: new Set(ACCEPTED.map(([name]) => name)), refused: new Map(Object.entries(REJECTED)) };

module.exports = { ACCEPTED, CLIENT, IGNORED, OWN, REJECTED, SUPPORTED };
