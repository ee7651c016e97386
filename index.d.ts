/// <reference types="node" />

import type { SrvRecord } from 'node:dns';
import { EventEmitter } from 'node:events';
import { Readable, type ReadableOptions } from 'node:stream';
import type { ConnectionOptions } from 'node:tls';

/**
 * Creates a Redis client and the jambonz helper functions.
 *
 * @example
 * const { client, addKey, retrieveKey } = createHelpers({}, { error: console.error });
 * await addKey('greeting', 'hello', 60);
 * console.log(await retrieveKey('greeting')); // hello
 * await client.quit();
 *
 * @param opts Client options or a URL. If this is `undefined`, `null` or `{}`, the options come from
 *   environment variables such as `JAMBONES_REDIS_HOST`. Otherwise those variables are ignored.
 * @param logger A pino logger, or an object with any of the methods `debug`, `info` and `error`.
 * @param ignored Has no effect.
 * @throws ConfigurationError if a required setting is missing or a value is rejected.
 */
declare function createHelpers(
  opts?: createHelpers.ClientOptions | string | null,
  logger?: createHelpers.Logger | null,
  ignored?: unknown
): createHelpers.Helpers;

declare namespace createHelpers {
  // An export list disables implicit exports, so each declaration below needs its own `export`.
  export { createHelpers, createHelpers as default };

  // ---- helpers ---------------------------------------------------------------------------------------------

  /** The helpers' logger. */
  export interface Logger {
    // biome-ignore lint/suspicious/noExplicitAny: pino's first argument is an object or a string
    debug?(...args: any[]): void;
    // biome-ignore lint/suspicious/noExplicitAny: see above
    info?(...args: any[]): void;
    // biome-ignore lint/suspicious/noExplicitAny: see above
    error?(...args: any[]): void;
  }

  /** The status of a phone call. */
  export type CallStatus =
    | 'trying'
    | 'ringing'
    | 'early-media'
    | 'in-progress'
    | 'completed'
    | 'failed'
    | 'busy'
    | 'no-answer'
    | 'queued';

  /**
   * A call record. Values are stored as strings. Properties that are null, undefined or objects are not
   * stored.
   */
  export interface CallInfo {
    callSid: string;
    /** The SIP Call-ID. */
    callId: string;
    accountSid: string;
    /** The SIP status code. The number 100 (not the string) adds the call to the set of active calls. */
    sipStatus: number;
    callStatus: CallStatus;
    /** Other own enumerable properties are stored too. */
    // biome-ignore lint/suspicious/noExplicitAny: `any` accepts class instances, and `unknown` does not
    [property: string]: any;
  }

  /** A filter for `listCalls`. */
  export interface CallQuery {
    accountSid: string;
    direction?: string;
    from?: string;
    to?: string;
    callStatus?: string;
  }

  /** A queue's name (its key after the last `:`) and length. */
  export interface NamedLength {
    name: string;
    length: number;
  }

  /** Stops `monitorSet`. */
  export type StopMonitoring = (() => void) & Disposable;

  /**
   * The client and the helper functions.
   *
   * Unless its description says otherwise, a helper whose command fails logs the error and resolves to
   * `undefined`, and `null` means that the value does not exist. A retried write may return false or 0
   * although it took effect. With `stringNumbers`, integers from Redis are strings. With `keyPrefix`, the
   * helpers cannot list conferences or queues.
   *
   * @example
   * const { client, pushBack, popFront, monitorSet } = createHelpers();
   * await pushBack('callers', 'alice');
   * console.log(await popFront('callers'), await popFront('callers')); // alice null
   * const stop = await monitorSet('servers', 10, (servers) => console.log(servers)); // []
   * stop();
   * await client.quit();
   */
  export interface Helpers {
    client: Redis;

    /**
     * Creates or updates a call. The call expires after `JAMBONES_MAX_CALL_LIFETIME` seconds, or after
     * `JAMBONES_MAX_CALL_LIFETIME_AFTER_COMPLETED` seconds if `sipStatus` is 200 or higher. The argument
     * `serviceUrl` is stored only if `sipStatus` is 100. Returns false if storing the call fails.
     */
    updateCallStatus(callInfo: CallInfo, serviceUrl?: string): Promise<boolean>;
    /** Returns the fields of a call. */
    retrieveCall(accountSid: string, callSid: string): Promise<Record<string, string> | null | undefined>;
    /**
     * Deletes a call and removes it from the set of active calls. Returns false if it did not exist, or if
     * deleting it fails.
     */
    deleteCall(accountSid: string, callSid: string): Promise<boolean>;
    /**
     * Returns an account's calls that are in the set of active calls, ordered by the time at which they were last added to it. After an error, it
     * returns those read so far.
     */
    listCalls(query: string | CallQuery): Promise<Record<string, string>[]>;
    /**
     * Removes expired calls from the set of active calls and returns their number. Returns undefined if
     * another purge holds the lock. After an error, the number may be too low.
     */
    purgeCalls(): Promise<number | undefined>;
    /** Returns the call counters of an account, with the number 0 for a missing counter. */
    getCallCount(accountSid: string): Promise<{ inbound: string | 0; outbound: string | 0 } | undefined>;
    /** Returns the keys of an account's conferences and their waiting lists. */
    listConferences(accountSid: string, glob?: string | null): Promise<string[] | undefined>;
    /** Returns the names and lengths of an account's queues, which must all be lists. */
    listQueues(accountSid: string, glob?: string | null): Promise<NamedLength[] | undefined>;
    /** Like `listQueues`, but all queues must be sorted sets. Rejects if it cannot read a length. */
    listSortedSets(accountSid: string, glob?: string | null): Promise<NamedLength[] | undefined>;

    /**
     * Creates or replaces a set, and returns the number of members. An empty list of members is an error, which
     * leaves an existing set unchanged.
     */
    createSet(name: string, members: Iterable<Value>): Promise<number | undefined>;
    /** Adds members to a set. Returns the number of new members. */
    addToSet(
      name: string,
      members: Value | readonly Value[] | ReadonlySet<Value>
    ): Promise<number | undefined>;
    /** Removes members from a set, and returns how many existed. */
    removeFromSet(
      name: string,
      members: Value | readonly Value[] | ReadonlySet<Value>
    ): Promise<number | undefined>;
    /** Returns all members of a set. */
    retrieveSet(name: string): Promise<string[] | undefined>;
    /** Returns 1 if the set contains the member, otherwise 0. */
    isMemberOfSet(name: string, member: Value): Promise<0 | 1 | undefined>;
    /**
     * Polls a set, and calls `callback` with its members after the first successful read and whenever it
     * finds a change. `interval` is in seconds, and is raised to at least 10 unless `NODE_ENV` is `test`.
     * Rejects unless `interval` is an integer and `callback` is a function.
     */
    monitorSet(
      name: string,
      interval: number,
      callback: (members: string[]) => void
    ): Promise<StopMonitoring>;

    /**
     * Creates a hash and returns true. If the key exists, it only renews the expiry (in seconds) and returns
     * false. Without fields, it does nothing and returns false. Rejects on an error.
     */
    createHash(key: string, obj: object | string, expiry?: number | string): Promise<boolean>;
    /** Returns the fields of a hash. */
    retrieveHash(key: string): Promise<Record<string, string> | null | undefined>;
    /**
     * Registers an IP address as a gateway of a carrier for `ttlSeconds`, and returns true. All gateways at
     * an address expire at most two hours after the last registration there. Rejects on an error, except that
     * it only logs an error inside its transaction, such as WRONGTYPE.
     */
    createEphemeralGateway(ipAddress: string, voipCarrierSid: string, ttlSeconds: number): Promise<boolean>;
    /** Deletes an ephemeral gateway. Returns true if it existed. Rejects on an error. */
    deleteEphemeralGateway(ipAddress: string, voipCarrierSid: string): Promise<boolean>;
    /**
     * Returns the SIDs of the carriers that have an unexpired gateway at this IP address. Rejects on an
     * error.
     */
    queryEphemeralGateways(ipAddress: string): Promise<string[]>;

    /** Sets a key, with an optional expiry. */
    addKey(key: string, value: Value, expirySeconds?: number | string): Promise<'OK' | undefined>;
    /** Sets a key if it does not exist. Returns null if it exists. */
    addKeyNx(key: string, value: Value, expirySeconds?: number | string): Promise<'OK' | null | undefined>;
    /** Returns the value of a key. */
    retrieveKey(key: string): Promise<string | null | undefined>;
    /** Deletes a key. Returns false if it did not exist, or on an error. */
    deleteKey(key: string): Promise<boolean>;
    /** Increments a counter and returns the new value. A positive integer as `expirySeconds` resets the expiry. If Redis rejects that number, it logs the error and still returns the value. */
    incrKey(key: string, expirySeconds?: number | string): Promise<number | undefined>;
    /** Decrements a counter and returns the new value. */
    decrKey(key: string): Promise<number | undefined>;
    /**
     * Decrements a counter and returns the new value. If the counter does not exist, it returns 0 and creates
     * nothing.
     */
    decrKeyIfExists(key: string): Promise<number | undefined>;

    /**
     * Adds an item, as text, to a priority queue. Lower numbers are served first. An omitted or negative
     * priority counts as 999.
     */
    addToSortedSet(name: string, item: Value, priority?: number): Promise<number | undefined>;
    /**
     * Removes and returns the next item of a priority queue. Returns undefined if the queue is empty. It
     * handles errors like `popFront`.
     */
    retrieveFromSortedSet(name: string): Promise<string | undefined>;
    /**
     * Removes and returns the items that match a pattern. Items are stored as `TIMESTAMP:item`, so begin the
     * pattern with `*`. After an error, it returns the items that it has collected so far.
     */
    retrieveByPatternSortedSet(name: string, pattern: string): Promise<string[]>;
    /** Returns the length of a priority queue. */
    sortedSetLength(name: string): Promise<number | undefined>;
    /**
     * Returns the positions of the items that match a pattern, as in `retrieveByPatternSortedSet`. An item
     * that was removed meanwhile yields null. After an error, it may return an incomplete list.
     */
    sortedSetPositionByPattern(name: string, pattern: string): Promise<number[] | undefined>;

    /** Appends an item to a list. Returns the new length. */
    pushBack(name: string, item: Value): Promise<number | undefined>;
    /**
     * Removes and returns the first item of a list. After an error that has the item in `reply`, such as
     * ERR_REDIS_NOT_REPLICATED, it still returns the item.
     */
    popFront(name: string): Promise<string | null | undefined>;
    /** Returns the length of a list. */
    lengthOfList(name: string): Promise<number | undefined>;
    /** Removes all occurrences of an item from a list, and returns their number. */
    removeFromList(name: string, item: Value): Promise<number | undefined>;
    /** Returns the index of an item in a list, or -1 if it is absent. */
    getListPosition(name: string, item: string): Promise<number | undefined>;
  }

  // ---- options ---------------------------------------------------------------------------------------------

  /** The address of a server. */
  export interface Address {
    host: string;
    port: number;
  }

  /** A password, or a function that returns the current password. */
  export type Password = string | (() => string | Promise<string>);

  /**
   * The options of Node's `tls.connect`. Certificates and keys are in PEM format, so there is no `pfx`. The
   * client throws for the other options that docs/options.md lists as unsupported.
   */
  export interface TlsOptions extends Omit<ConnectionOptions, 'pfx'> {
    /** The private key of the client certificate. */
    key?: Unchecked;
    /**
     * Paths of PEM files, which are read again for each new connection. `ca`, `cert` and `key`, if set,
     * provide the initial values. If renewed files are invalid, the client keeps the last valid ones and
     * emits the warning `REDIS_TLS_FILES`.
     */
    files?: { ca?: string; cert?: string; key?: string };
  }

  /**
   * The options of `new Redis()` and `createHelpers()`. Durations are in milliseconds.
   *
   * @example
   * const sentinels = [{ host: '10.0.0.1' }, { host: '10.0.0.2' }, { host: '10.0.0.3' }];
   * const client = new Redis({ sentinels, name: 'mymaster', password: 'secret', lazyConnect: true });
   * client.disconnect();
   */
  export interface RedisOptions {
    // Generated by scripts/generate-options.js from lib/options/table.js.
    /**
     * `redis[s]://[[user]:password@]host[:port][/db][?option=value]`. Other options that are set override its
     * parts.
     */
    url?: Unchecked;
    /**
     * Time after which a command fails. Without it, a command waits 60 s for a connection, 15 s while the
     * server refuses it, and ten minutes for a reply. The helpers' client waits longer while nothing answers
     * (docs/production.md). Blocking commands and scans can take longer. Range: 1 to 2^31.
     */
    commandDeadline?: number | undefined;
    /**
     * Gives a paused or busy server more time to reply. It is never below `commandDeadline`. Without
     * `commandDeadline`, a value that you set also limits the wait for a connection, and is at least 15 s.
     * Range: 1 to 2^31. Default: `commandDeadline`, or else ten minutes (helpers: 20).
     */
    answerDeadline?: number | undefined;
    /**
     * Which commands are retried after a lost connection (docs/reliability.md): `'idempotent'`, `'always'` or
     * `'never'`. Subscriptions and blocking commands can be retried despite `'never'`. Default: `idempotent`.
     */
    retry?: Retry | undefined;
    /**
     * `'early'` uses a promoted replica at once. `'announced'` waits about a second longer for the Sentinels,
     * so a planned failover loses that second's writes (docs/reliability.md). Default: `early`.
     */
    followPromotion?: 'early' | 'announced' | undefined;
    /**
     * How long writes wait for each step of a promotion. If it stalls, they continue on the old master.
     * Range: 0 to 60000. Default: `3000`.
     */
    holdLimit?: number | undefined;
    /**
     * Interval between checks of the node. Without Sentinels, set it to check an idle connection too. Range:
     * 20 to 600000. Default: 500 with Sentinels, otherwise 5000.
     */
    heartbeatInterval?: number | undefined;
    /**
     * After this long without an awaited reply, the client checks whether the node is alive. Blocking
     * commands do not count. Range: 50 to 600000. Default: `1000`.
     */
    suspectAfter?: number | undefined;
    /**
     * Timeout for a Sentinel's connection and replies. By default, the client skips a Sentinel after 400 ms
     * plus four round trips, and disconnects after 10 s. Range: 10 to 60000.
     */
    sentinelTimeout?: number | undefined;
    /**
     * The delay between connection attempts starts at zero, and grows by this amount. Range: 1 to 60000.
     * Default: `50`.
     */
    reconnectDelay?: number | undefined;
    /** Longest delay between connection attempts. Range: 1 to 600000. Default: `2000`. */
    reconnectDelayMax?: number | undefined;
    /**
     * How many commands can wait while Redis is unreachable, failing over, silent (docs/reliability.md) or
     * refusing writes. Further ones fail with `ERR_REDIS_QUEUE_FULL`. A transaction or a run of pipelined
     * reads can count as one. With blocking commands, more can wait. Range: 0 to 2^31. Default: no limit.
     */
    queueMaxCommands?: number | undefined;
    /** Like `queueMaxCommands`, in bytes. Range: 0 to 2^53 - 1. Default: `268435456`. */
    queueMaxBytes?: number | undefined;
    /**
     * A write resolves only after this many replicas have it (docs/reliability.md). Range: 0 to 100. Default:
     * `0`.
     */
    waitReplicas?: number | undefined;
    /** How long a write waits for `waitReplicas`. Range: 1 to 60000. Default: `1000`. */
    waitTimeout?: number | undefined;
    /** If false, `WATCH` works as in ioredis (docs/compatibility.md). Default: `true`. */
    sharedWatch?: boolean | undefined;
    /**
     * Interval between calls of a password function. With 0, only new connections call it. Range: 0 to 2^31 -
     * 1. Default: 10 s, or 1 s for a password file.
     */
    passwordRefreshInterval?: number | undefined;
    /**
     * Slower non-blocking commands cause a warning, and appear in `stats().slow` (docs/api.md). 0 disables
     * this. Range: 0 to 2^31. Default: `0`.
     */
    slowCommand?: number | undefined;
    /** Host name or IP address. Default: `localhost`. */
    host?: string | undefined;
    /** TCP port. Range: 1 to 65535. Default: `6379`. */
    port?: Unchecked;
    /** Unix domain socket, used instead of `host` and `port`, and without TLS. */
    path?: string | undefined;
    /**
     * IP version: 4, 6 (also `'IPv4'`, `'IPv6'`), or 0 for either. With 0, a failed lookup is repeated for
     * IPv4 alone. Default: `0`.
     */
    family?: Unchecked;
    /** ACL user for the data nodes. */
    username?: string | undefined;
    /** Password for the data nodes: a string, or a function (docs/configuration.md), which can be async. */
    password?: Unchecked;
    /** Database number. Range: 0 to 2^31. Default: `0`. */
    db?: number | undefined;
    /** Enables TLS for the data nodes, with these options (docs/options.md) or `{}`. */
    tls?: (Omit<TlsOptions, 'key'> & Pick<ConnectionOptions, 'key'>) | undefined;
    /** Name in `CLIENT LIST`. An invalid name is ignored. */
    connectionName?: string | undefined;
    /** Omits `CLIENT SETINFO`. Default: `false`. */
    disableClientInfo?: boolean | undefined;
    /**
     * Printable ASCII without spaces. From Redis 7.2 on, `CLIENT LIST` shows the library as
     * `jambonz-redis-native(TAG)`.
     */
    clientInfoTag?: string | undefined;
    /**
     * Timeout for connecting to a data node, including TLS and authentication. 0 disables it. Range: 0 to
     * 2^31. Default: `10000`.
     */
    connectTimeout?: number | undefined;
    /**
     * Idle time before TCP keepalive probes to a data node start. Ten failed probes, one second apart, close
     * the connection. 0 means 5 s, because a subscriber can be idle for hours. Range: 0 to 2^31. Default:
     * `0`.
     */
    keepAlive?: number | undefined;
    /** Sets `TCP_NODELAY`. Default: `true`. */
    noDelay?: boolean | undefined;
    /** Alias of `suspectAfter`. Silence alone does not close the connection. */
    socketTimeout?: number | undefined;
    /** Alias of `commandDeadline`, counted from the call. */
    commandTimeout?: number | undefined;
    /**
     * Prefix for keys. As in ioredis, it does not apply to match patterns, or to unknown commands such as
     * `JSON.GET`.
     */
    keyPrefix?: Unchecked;
    /** Connects only at the first command or `connect()`. Default: `false`. */
    lazyConnect?: boolean | undefined;
    /** If false, commands fail with `ERR_REDIS_OFFLINE` while disconnected. Default: `true`. */
    enableOfflineQueue?: boolean | undefined;
    /**
     * If false, the client can send `SCRIPT KILL` to a `BUSY` server. This needs `db: 0`, because such a
     * server rejects `SELECT`. Default: `true`.
     */
    enableReadyCheck?: boolean | undefined;
    /**
     * Function from the number of consecutive failures to the next delay. A result other than a number closes
     * the client, as does `retryStrategy: null`. A Sentinel failover ends the delay early. Default: see
     * `reconnectDelay`.
     */
    retryStrategy?: ((failures: number) => unknown) | null | undefined;
    /**
     * With N, queued commands fail with `MaxRetriesPerRequestError` after every N + 1 consecutive connection
     * failures, including a lost connection. With `null` or `false`, commands wait up to 24 days for a
     * connection and a reply. The queue limits, and deadlines that you set, still apply. Default: no limit
     * (ioredis: 20).
     */
    maxRetriesPerRequest?: number | null | undefined;
    /**
     * Function that receives an error reply. `true` or 1 reconnects; 2 also retries a command outside a
     * transaction. It sees refusals such as `READONLY` only after the client's retries. It is not called for
     * subscriptions, `AUTH`, `SELECT`, or blocking commands outside a transaction.
     */
    reconnectOnError?: ((error: ReplyError) => boolean | 0 | 1 | 2) | null | undefined;
    /** `false` means `retry: 'never'`. Default: `true`. */
    autoResendUnfulfilledCommands?: boolean | undefined;
    /** Restores subscriptions after a reconnection. Default: `true`. */
    autoResubscribe?: boolean | undefined;
    /**
     * A blocking pop or read with timeout 0 resolves to null at most this long after the call. So does one
     * that is called without a connection. Others do so after their timeout plus `blockingTimeoutGrace`.
     * Without this option, a command fails after its nonzero timeout plus the deadline.
     */
    blockingTimeout?: number | undefined;
    /** Extra time for a reply, with `blockingTimeout`. Default: 100. */
    blockingTimeoutGrace?: number | undefined;
    /**
     * Sends `READONLY` on connecting. Without Sentinels, the client then neither warns about a replica nor
     * prefers the master among a host's addresses. Default: `false`.
     */
    readOnly?: boolean | undefined;
    /** Starts in monitor mode, like `monitor()`. Default: false. */
    monitor?: boolean | undefined;
    /** Returns integers as strings. Default: `false`. */
    stringNumbers?: boolean | undefined;
    /** Most error stacks show the calling code. This slows down every command. Default: `false`. */
    showFriendlyErrorStack?: boolean | undefined;
    /** Lua scripts by name, each passed to `defineCommand()`. */
    scripts?: Record<string, ScriptDefinition> | undefined;
    /** Sentinels as `{host, port}`, with the default port 26379. The client discovers the others. */
    sentinels?: Array<{ host?: string; port?: Unchecked; family?: number }> | null | undefined;
    /** Master group, as named in `sentinel monitor`. Required with `sentinels`. */
    name?: string | undefined;
    /**
     * `'slave'` (also `'replica'`, `'slave-master'`) reads from a replica, or from the master if none is
     * healthy. Default: `master`.
     */
    role?: 'master' | 'replica' | 'slave' | 'slave-master' | undefined;
    /** ACL user for the Sentinels. */
    sentinelUsername?: string | undefined;
    /** Like `password`, for the Sentinels. */
    sentinelPassword?: Unchecked;
    /** Like `tls`, for the Sentinels. */
    sentinelTLS?: (Omit<TlsOptions, 'key'> & Pick<ConnectionOptions, 'key'>) | undefined;
    /** Alias of `sentinelTimeout`. */
    sentinelCommandTimeout?: number | undefined;
    /**
     * Like `retryStrategy`, while no Sentinel replies or knows the master group. Default: see
     * `reconnectDelay`.
     */
    sentinelRetryStrategy?: ((failures: number) => unknown) | null | undefined;
    /** If false, the client uses only the configured Sentinels. Default: `true`. */
    updateSentinels?: boolean | undefined;
    /**
     * Maps announced addresses (`host:port`) to reachable ones: an object, or a synchronous function whose
     * results are cached. The variable takes comma-separated `ANNOUNCED:PORT=REACHABLE:PORT` pairs.
     */
    natMap?: Record<string, Address> | ((announced: string) => Address | null | undefined) | undefined;
    /**
     * 3 requests RESP3 (the default of ioredis 6) and falls back to RESP2 if the server rejects it. Push
     * messages outside pub/sub become `push` events. Default: `2`.
     */
    protocol?: 2 | 3 | undefined;
    /**
     * `'resp3'` requires `protocol: 3`, and returns RESP3 maps as objects, doubles as numbers and big numbers
     * as BigInt. `'legacy'` returns RESP2's values for Redis' core commands. Default: `legacy`.
     */
    replyMapping?: 'legacy' | 'resp3' | undefined;
    /** Ignored. `tls` also applies in Sentinel mode. */
    enableTLSForSentinelMode?: boolean | undefined;
    /** Ignored. The client always watches for failovers. */
    failoverDetector?: boolean | undefined;
    /** Ignored. Sentinel connections use a built-in schedule. */
    sentinelReconnectStrategy?: ((failures: number) => unknown) | undefined;
    /** Ignored. The client normally connects to all Sentinels. */
    sentinelMaxConnections?: number | undefined;
    /** Ignored. `disconnect()` waits at most two seconds for replies. */
    disconnectTimeout?: number | undefined;
    /** Ignored. The client keeps waiting for a loading server. */
    maxLoadingRetryTime?: number | null | undefined;
    /** Ignored. The client batches the commands of each tick. */
    enableAutoPipelining?: boolean | undefined;
    /** Ignored. The client batches the commands of each tick. */
    autoPipeliningIgnoredCommands?: string[] | undefined;
    /** Ignored. No effect in ioredis either. */
    offlineQueue?: boolean | undefined;
    /** Ignored. No effect in ioredis either. */
    commandQueue?: boolean | undefined;
    /** Ignored. The client does not use maintenance notifications. */
    maintNotifications?: string | undefined;
    /** Ignored. The client does not use maintenance notifications. */
    maintEndpointType?: string | undefined;
    /** Ignored. The client does not use maintenance notifications. */
    maintRelaxedCommandTimeout?: number | undefined;
    /** Ignored. The client does not use maintenance notifications. */
    maintRelaxedSocketTimeout?: number | undefined;
  }

  /**
   * The type of a value that programs use with incompatible types. For example, code for ioredis reads `port`
   * as a number, and other code sets it to a string. Only `any` allows both.
   */
  // biome-ignore lint/suspicious/noExplicitAny: see above
  type Unchecked = any;

  /** `RedisOptions` as a parameter, with stricter types for some members. */
  export interface ClientOptions extends RedisOptions {
    url?: string | null | undefined;
    port?: number | string | undefined;
    family?: number | 'IPv4' | 'IPv6' | undefined;
    password?: Password | undefined;
    sentinelPassword?: Password | undefined;
    keyPrefix?: string | Buffer | undefined;
  }

  /** The options with types that code for ioredis accepts. */
  interface ReadOptions extends RedisOptions {
    url?: string;
    port?: number;
    keyPrefix?: string;
    tls?: TlsOptions | undefined;
    sentinelTLS?: TlsOptions | undefined;
    role?: Unchecked;
    sentinels?: Array<Address & { family?: number }>;
    retryStrategy?: ((failures: number) => Unchecked) | null | undefined;
    sentinelRetryStrategy?: (failures: number) => Unchecked;
    sentinelReconnectStrategy?: (failures: number) => Unchecked;
    reconnectOnError?: ((error: ReplyError) => Unchecked) | null;
    natMap?: Record<string, Address> | ((announced: string) => Unchecked);
    maintEndpointType?: Unchecked;
    maintNotifications?: Unchecked;
    maxLoadingRetryTime?: number;
    scripts?: Record<string, ScriptDefinition & { numberOfKeys?: number }>;
  }

  /** Adds the values that can only be assigned. Accessors cannot be optional, so this is a separate type. */
  interface AssignedOptions extends ReadOptions {
    get url(): string;
    set url(value: ClientOptions['url']);
    get port(): number;
    set port(value: ClientOptions['port']);
    get sentinels(): NonNullable<ReadOptions['sentinels']>;
    set sentinels(value: ClientOptions['sentinels']);
    get sentinelRetryStrategy(): NonNullable<ReadOptions['sentinelRetryStrategy']>;
    set sentinelRetryStrategy(value: ClientOptions['sentinelRetryStrategy']);
    get maxLoadingRetryTime(): number;
    set maxLoadingRetryTime(value: ClientOptions['maxLoadingRetryTime']);
    get scripts(): NonNullable<ReadOptions['scripts']>;
    set scripts(value: ClientOptions['scripts']);
  }

  /** `RedisOptions` as the type of `client.options`. */
  type CurrentOptions = ReadOptions | AssignedOptions;

  /** A Lua script for `defineCommand()`. */
  export interface ScriptDefinition {
    lua: string;
    /** The number of key arguments. Without it, each call passes the number first. */
    numberOfKeys?: number | null | undefined;
    /** Declares that the script does not write. The client then treats it as a read, which it can retry. */
    readOnly?: boolean | undefined;
  }

  /** The values of the option `retry`. */
  export type Retry = 'idempotent' | 'always' | 'never';

  // ---- client ----------------------------------------------------------------------------------------------

  /** The connection status of a client, as in ioredis. */
  export type Status =
    | 'wait'
    | 'connecting'
    | 'connect'
    | 'ready'
    | 'monitoring'
    | 'close'
    | 'reconnecting'
    | 'end';

  /**
   * The events of a client. Connection events describe only its main connection.
   */
  export interface RedisEvents {
    /** The client has `lazyConnect` and waits for its first command. */
    wait: [];
    /** A connection attempt has started. */
    connecting: [];
    /** A connection was established. */
    connect: [];
    /** The client is ready to send commands. */
    ready: [];
    /**
     * The connection was lost or closed, or an attempt failed. A client that uses `CLIENT TRACKING` or
     * receives its invalidations also emits this event, and `lost`, in a planned failover.
     */
    close: [];
    /** Reports `health().node`. Emitted before `connect`. */
    node: [address: string];
    /** Reports why an established connection was lost. Emitted before `close`. */
    lost: [reason: string];
    /** The next connection attempt starts after `delay` milliseconds. */
    reconnecting: [delay: number];
    /** The client has closed and will not reconnect by itself. */
    end: [];
    /**
     * A connection attempt failed. The event also reports errors that no caller receives, such as the
     * `ReplyError` of a command whose promise has no handler. Without a listener, the error is printed.
     */
    error: [error: ConnectionError];
    /** A condition may need an operator's attention. */
    warning: [warning: Warning];
    /**
     * A failover has completed or was aborted. Only clients that reach a master through Sentinels emit it.
     */
    failover: [report: FailoverReport];
    /** A SELECT command changed the database. */
    select: [database: number];
    /** A message was published to a subscribed channel. */
    message: [channel: string, message: string];
    /** Like `message`, with Buffers. */
    messageBuffer: [channel: Buffer, message: Buffer];
    /** A message was published to a channel that matches a subscribed pattern. */
    pmessage: [pattern: string, channel: string, message: string];
    /** Like `pmessage`, with Buffers. */
    pmessageBuffer: [pattern: string, channel: Buffer, message: Buffer];
    /** A message was published to a subscribed shard channel. */
    smessage: [channel: string, message: string];
    /** Like `smessage`, with Buffers. */
    smessageBuffer: [channel: Buffer, message: Buffer];
    /** The server sent a RESP3 push message other than pub/sub, such as `invalidate`. */
    push: [kind: string, ...data: unknown[]];
    /** A client created by `monitor()` has started to receive commands. */
    monitoring: [];
    /** The monitored server executed a command. `time` is a Unix timestamp in seconds. */
    monitor: [time: string, args: string[], source: string, database: string];
  }

  // biome-ignore lint/suspicious/noExplicitAny: as in ioredis, a listener may declare any parameters
  type Listener = (...args: any[]) => void;

  /** The argument of the `warning` event. */
  export interface Warning {
    code: WarningCode;
    message: string;
  }

  /** Identifies a warning. docs/troubleshooting.md lists the codes with their remedies. */
  export type WarningCode =
    /** The ACL of a Sentinel denies subscriptions. The client polls it and detects failovers later. */
    | 'REDIS_SENTINEL_POLLING'
    /** A Sentinel is in TILT mode and temporarily does not take part in failovers. */
    | 'REDIS_SENTINEL_TILT'
    /** A Sentinel is unreachable while a majority still replies, or a Sentinel is reachable again. */
    | 'REDIS_SENTINEL_AWAY'
    /** The client cannot reach a majority of the Sentinels, which a failover needs. */
    | 'REDIS_SENTINELS_TOO_FEW'
    /** The node is loading its data, and the client waits for it. */
    | 'REDIS_NODE_LOADING'
    /** The node has stopped replying, or replies again. */
    | 'REDIS_NODE_SILENT'
    /**
     * Without Sentinels: the node became a replica, and the client has reconnected to the master that the
     * same address now leads to.
     */
    | 'REDIS_MASTER_MOVED'
    /** A password is configured for a node or Sentinel that does not require one. */
    | 'REDIS_PASSWORD_NOT_NEEDED'
    /** The address belongs to a Sentinel, which stores no data, but `sentinels` is not set. */
    | 'REDIS_IS_SENTINEL'
    /** The address belongs to a replica, which rejects writes, and `sentinels` is not set. */
    | 'REDIS_NODE_IS_REPLICA'
    /** A configured Sentinel belongs to another deployment and is ignored. */
    | 'REDIS_SENTINEL_STRANGER'
    /** Writes are held because the master that the Sentinels have announced is unreachable. */
    | 'REDIS_MASTER_UNREACHABLE'
    /** Subscriptions were interrupted, so messages may have been missed. */
    | 'REDIS_MESSAGES_MISSED'
    /** An auxiliary connection failed, so other commands must wait for a blocking command. */
    | 'REDIS_NO_SECOND_CONNECTION'
    /**
     * The client stopped reading from a server for at least a second, because the process did not keep up
     * with replies or messages.
     */
    | 'REDIS_READING_PAUSED'
    /** The renewed files in `tls.files` are invalid. The client keeps the last valid ones. */
    | 'REDIS_TLS_FILES'
    /**
     * A server denies or does not support commands that the client uses internally. The message states the
     * consequences.
     */
    | 'REDIS_COMMAND_UNAVAILABLE'
    /** A node or Sentinel rejected a new password. Open connections keep their credentials. */
    | 'REDIS_REAUTH_FAILED'
    /** A server, CA or client certificate expires within 30 days. The warning is emitted once a day. */
    | 'REDIS_TLS_EXPIRING'
    /** The master has restarted and may have lost acknowledged writes. */
    | 'REDIS_WRITES_POSSIBLY_LOST'
    /** A command took longer than the option `slowCommand`. */
    | 'REDIS_SLOW_COMMAND'
    /**
     * The Sentinels abandoned the promotion of a node that the client had already written to. The message
     * states how many of those writes were replayed on the master, and how many may be lost.
     */
    | 'REDIS_PROMOTION_ABANDONED';

  /**
   * The argument of the `failover` event.
   *
   * @example
   * client.on('failover', ({ from, to, commands }) => {
   *   console.log(`${from} -> ${to}: ${commands.held} commands waited up to ${commands.longestWait} ms`);
   * });
   */
  export interface FailoverReport {
    /** The `host:port` of the old master. */
    from?: string;
    /** The `host:port` of the new master. It equals `from` if the master has not changed. */
    to?: string;
    /** The configuration epoch, if the client knows it. */
    epoch?: number;
    /** True if the client switched to the new master before the Sentinels announced it. */
    early: boolean;
    /** True if the Sentinels aborted the failover or abandoned its promotion, and the old master stays. */
    aborted: boolean;
    /** The steps that the client observed, in order and each listed once. */
    moments: FailoverMoment[];
    /** The value of `Date.now()` at the first step. */
    startedAt: number;
    commands: FailoverToll;
  }

  /** Counts the commands that a failover affected, as `CoreHealth` counts them. */
  export interface FailoverToll {
    /** Commands still waiting when the new connection became ready. */
    held: number;
    /** The longest wait of a held non-blocking command, in milliseconds. */
    longestWait: number;
    /** Commands retried after a lost connection. */
    retried: number;
    /** Commands rejected with ERR_REDIS_MAYBE_EXECUTED. */
    maybeExecuted: number;
    /** Commands that reached their deadline. */
    expired: number;
    /** Temporary refusals of commands. */
    refused: number;
    /** Acknowledged writes that were replayed because the Sentinels abandoned a promotion. */
    madeAgain: number;
    /** Replayed writes whose reply differs from the first reply. */
    differing: number;
    /** Acknowledged writes that the new master may lack. */
    abandoned: number;
  }

  /** One step of a failover. */
  export interface FailoverMoment {
    step: FailoverStep;
    /** Milliseconds since the first step. */
    at: number;
    /**
     * The source of the observation: the address of a Sentinel or node, `connection`, `heartbeat`, or
     * `refusal` (a refused command).
     */
    by: string;
  }

  /**
   * The steps of a failover. The client itself records `lost` (it lost the master), `verified` (the new
   * master confirmed its role) and `resumed` (commands are sent again). The Sentinels report the others.
   */
  export type FailoverStep =
    | 'lost'
    | 'down'
    | 'started'
    | 'selecting'
    | 'selected'
    | 'promoting'
    | 'promoted'
    | 'verified'
    | 'resumed'
    | 'announced'
    | 'aborted';

  /**
   * The state and the counters of a client's main connection. `possiblyLost` covers all its connections. The counters restart at 0 when a closed client
   * connects again, but not on automatic reconnections. A transaction counts as one command, and so may
   * consecutive reads in a pipeline.
   */
  export interface CoreHealth {
    /**
     * `idle`: not started, or closed. `seeking`: finding a node or connecting to it. `waiting`: between
     * connection attempts. `ready`: connected. `failover`: a failover is in progress. `suspect`: the node has
     * stopped replying.
     */
    state: 'idle' | 'seeking' | 'waiting' | 'ready' | 'failover' | 'suspect';
    /** The socket path or `host:port` of the connected node, before `natMap` is applied. */
    node?: string;
    /** The configuration epoch that the Sentinels confirmed. */
    epoch: number;
    /** The state of each known Sentinel. */
    sentinels: SentinelHealth[];
    /** Sent commands whose reply is outstanding or held back. */
    inFlight: number;
    /** Commands that wait to be sent. */
    waiting: number;
    /** The bytes of the waiting commands. */
    waitingBytes: number;
    /** The age of the oldest pending non-blocking command, in milliseconds. */
    oldest: number;
    /** Submitted commands, including some of the client's own. */
    submitted: number;
    /** The bytes of the submitted commands. */
    submittedBytes: number;
    /** Bytes received, including messages and replies to health checks. */
    receivedBytes: number;
    /** How often the client stopped reading because the process did not keep up. */
    readPauses: number;
    /** The total duration of read pauses. */
    readPausedMs: number;
    /** Replies to commands, including each temporary refusal. */
    answered: number;
    /** Commands retried after a lost connection. */
    retried: number;
    /** Commands rejected with ERR_REDIS_MAYBE_EXECUTED. */
    maybeExecuted: number;
    /** Commands that reached their deadline. */
    expired: number;
    /** Commands rejected with ERR_REDIS_QUEUE_FULL, and some of those rejected with ERR_REDIS_OFFLINE. */
    overflowed: number;
    /**
     * Temporary refusals, such as READONLY or LOADING, of commands that may be retried. Each attempt counts.
     */
    refused: number;
    /**
     * Acknowledged writes that may have been lost in a failover or restart. The count may be too high. Without Sentinels, it is normally 0 even if writes were lost.
     */
    possiblyLost: number;
  }

  /**
   * The result of `health()`, which extends `CoreHealth`.
   *
   * @example
   * await client.ping();
   * const { state, inFlight, waiting } = client.health();
   * console.log(state, inFlight, waiting); // ready 0 0
   */
  export interface Health extends CoreHealth {
    /** The report of the last failover, if any. */
    lastFailover: FailoverReport | null;
  }

  /** The state of one Sentinel. */
  export interface SentinelHealth {
    /** The `host:port` of the Sentinel. */
    address: string;
    /** True if the Sentinel replies. */
    reachable: boolean;
    /** True if the client subscribes to the Sentinel's events. */
    subscribed: boolean;
    /** The `host:port` of the master, or of the chosen replica, according to this Sentinel. */
    names?: string;
  }

  /**
   * The result of `stats()`, for all past and present connections of a client. Durations are in seconds.
   *
   * @example
   * await client.set('text', 'x');
   * await client.incr('text').catch(() => undefined);
   * console.log(client.stats().errors); // { ERR: 1 }
   */
  export interface Stats {
    /** The ID of the client, unique within its thread and its copy of the package. */
    client: number;
    /** The `connectionName` option. */
    name: string | null;
    status: string;
    state: CoreHealth['state'];
    node: string | null;
    /** The numbers of known and of reachable Sentinels. */
    sentinels: { known: number; reached: number };
    /**
     * The time until the first certificate of each kind expires. It is empty before the first TLS handshake,
     * and omits unverified servers.
     */
    certificateExpiry: { server?: number; ca?: number; client?: number };
    /**
     * As in `CoreHealth`, but `submitted` and `answered` count each command of a pipeline or transaction,
     * including MULTI and EXEC.
     */
    commands: Pick<
      CoreHealth,
      'submitted' | 'answered' | 'retried' | 'refused' | 'maybeExecuted' | 'expired' | 'overflowed'
    >;
    /**
     * The number of failed commands for each `code`, with `_OTHER` for unknown server codes. Some failures
     * are not counted, such as unsupported commands, oversized arguments and errors in the results of an
     * executed transaction.
     */
    errors: Record<string, number>;
    /** `inFlight` of `CoreHealth`. */
    inFlight: number;
    /** `waiting`, `waitingBytes` and `oldest` of `CoreHealth`. */
    queue: { commands: number; bytes: number; oldest: number };
    /** `submittedBytes` and `receivedBytes` of `CoreHealth`. */
    bytes: { sent: number; received: number };
    /** The number and total duration of read pauses. */
    pauses: { count: number; seconds: number };
    /** How often the main connection was established (`made`) and re-established (`again`). */
    connections: { made: number; again: number };
    /** The value of `health().possiblyLost`. */
    possiblyLostWrites: number;
    /**
     * `aborted` counts the failovers whose report has that flag, and `followed` the others. `seconds` (the
     * total), `longest` and `last` are durations of followed failovers. A duration runs from the first step
     * until the client sends commands again.
     */
    failovers: { followed: number; aborted: number; seconds: number; longest: number; last: number };
    /**
     * The latency histogram, with cumulative buckets. It is null unless `measureLatency()` or the StatsD
     * metrics enable it.
     */
    latency: { count: number; sum: number; buckets: Array<{ upTo: number; count: number }> } | null;
    /**
     * Non-blocking commands that exceeded `slowCommand`, in up to 100 groups by name and key prefix (up to 64 characters before the first `:`, or else none). The last of the 100, `_OTHER`, counts all further names. Transactions and some pipelined reads have no prefix.
     */
    slow: Array<{ command: string; keys: string; count: number; longest: number }>;
  }

  /**
   * A client with the API of ioredis. Redis commands are methods, and most return a promise and accept a callback.
   * Commands, scan streams and message events have `Buffer` variants, such as `getBuffer`.
   *
   * @example
   * const client = new Redis('redis://localhost');
   * await client.set('color', 'red', 'EX', 60);
   * console.log(await client.get('color'), await client.getBuffer('color')); // red <Buffer 72 65 64>
   * await client.hset('car', { wheels: 4, doors: 2 });
   * console.log(await client.hgetall('car')); // { wheels: '4', doors: '2' }
   * await client.quit();
   */
  export class Redis extends EventEmitter {
    /** Creates a client, which connects immediately unless `lazyConnect` is set. */
    constructor(port: number | string, host: string, options?: ClientOptions);
    constructor(port: number, options?: ClientOptions);
    /** @param address A URL, a host, a port, or the absolute path of a Unix domain socket. */
    constructor(address: string, options?: ClientOptions);
    constructor(options?: ClientOptions);

    /** Takes the same arguments as `new Redis()`. */
    static createClient(port: number | string, host: string, options?: ClientOptions): Redis;
    static createClient(port: number, options?: ClientOptions): Redis;
    static createClient(address: string, options?: ClientOptions): Redis;
    static createClient(options?: ClientOptions): Redis;
    /** Provided for compatibility with ioredis. Its constructor throws. */
    static readonly Cluster: typeof Cluster;
    /** The `Command` class. */
    static readonly Command: typeof Command;
    /** The `ReplyError` class. */
    static readonly ReplyError: typeof ReplyError;
    /** The `print` function. */
    static readonly print: typeof print;

    /** The connection status. */
    readonly status: Status;
    /** Always false. */
    readonly isCluster: false;
    /**
     * `subscriber` means that the client has subscriptions and uses RESP2, so that it rejects most commands.
     */
    readonly mode: 'normal' | 'subscriber' | 'monitor';
    /**
     * The number of unsent commands from this event loop iteration. It is 0 without `enableAutoPipelining`.
     */
    readonly autoPipelineQueueSize: number;
    /** True if the client is closing or closed. */
    readonly manuallyClosing: boolean;
    /**
     * The options of the client. docs/options.md says which of them can be assigned; `health().node` may keep showing the original address.
     *
     * Do not log this object or a copy, because it has the passwords. SECURITY.md lists the safe fields.
     */
    readonly options: CurrentOptions;

    /** Adds a listener for one of the `RedisEvents`. */
    on<E extends keyof RedisEvents>(event: E, listener: (...args: RedisEvents[E]) => void): this;
    on(event: string | symbol, listener: Listener): this;
    /** Adds a listener that is called at most once. */
    once<E extends keyof RedisEvents>(event: E, listener: (...args: RedisEvents[E]) => void): this;
    once(event: string | symbol, listener: Listener): this;
    /** Removes a listener. */
    off<E extends keyof RedisEvents>(event: E, listener: (...args: RedisEvents[E]) => void): this;
    off(event: string | symbol, listener: Listener): this;

    /**
     * Connects, and resolves when the client is ready. Rejects if the next attempt fails, although the client
     * keeps trying by default. It waits up to `connectTimeout` for a Sentinel that knows the master. Also rejects
     * if the client is already connecting or connected. After closing, wait for `end` first.
     */
    connect(callback?: Callback<undefined>): Promise<void>;
    /** Authenticates the connection. Later connections use the same credentials. */
    auth(password: string, callback?: Callback<'OK'>): Promise<'OK'>;
    auth(username: string, password: string, callback?: Callback<'OK'>): Promise<'OK'>;
    /**
     * Waits for pending commands, then closes like `disconnect()`. The wait can end early: when the connection is
     * lost, at the command deadline, or after two to four seconds in which the commands make no progress.
     * Pending commands also get the first connection attempt. A second call rejects.
     */
    quit(callback?: Callback<'OK'>): Promise<'OK'>;
    /**
     * Closes the client and rejects its unfinished commands. A connected client without a blocking command
     * first waits up to two seconds for replies. With `true`, an open client instead follows `retryStrategy` to reconnect, and keeps the
     * queued commands.
     */
    disconnect(reconnect?: boolean): void;
    /** An alias of `disconnect()`. */
    end(flush?: boolean): void;
    /**
     * Creates another client with the same options, except for `overrides`. The result is a plain `Redis`,
     * even for a subclass.
     */
    duplicate(overrides?: ClientOptions): Redis;
    /**
     * Creates another client that reads from a replica, whose data may be stale. If no replica is healthy, it
     * uses the master. Without Sentinels, it connects to the same server as this client.
     */
    replica(overrides?: ClientOptions): Redis;
    /** Returns a view of this client that shares its connection but uses another retry policy or deadline. */
    withOptions(contract: { retry?: Retry; deadline?: number }): this;
    /**
     * Lets the process exit while the client is idle, even if it has subscriptions or is reconnecting. Pending
     * commands and a pending `connect()` still keep the process alive. Duplicates are not affected.
     */
    unref(): this;
    /** Reverses `unref()`. */
    ref(): this;
    /** Returns the state of the connection, the Sentinels and the queue. */
    health(): Health;
    /** Returns the client's counters. */
    stats(): Stats;

    /**
     * Adds a Lua script as a method, with a `Buffer` variant, to this client and its later pipelines and
     * duplicates. Pipelines keep their members that are not Redis commands, such as `length`. The client loads the script when
     * necessary. To type the method, add it to `RedisCommander<Context>` in
     * `declare module '@jambonz/redis-native'`, with a return type such as `Result<string, Context>`.
     * @throws ConfigurationError if `lua`, `numberOfKeys` or the name is invalid.
     */
    defineCommand(name: string, definition: ScriptDefinition): void;

    /** Streams the keys of the database in pages. `keyPrefix` is not added to `match`. */
    scanStream(options?: ScanStreamOptions & { type?: string }): ScanStream<string>;
    /** Like `scanStream`, with Buffers. */
    scanBufferStream(options?: ScanStreamOptions & { type?: string }): ScanStream<Buffer>;
    /** Streams alternating fields and values of a hash, or only the fields with `noValues` (Redis 7.4). */
    hscanStream(key: Key, options?: ScanStreamOptions & { noValues?: boolean }): ScanStream<string>;
    /** Like `hscanStream`, with Buffers. */
    hscanBufferStream(key: Key, options?: ScanStreamOptions & { noValues?: boolean }): ScanStream<Buffer>;
    /** Streams the members of a set. */
    sscanStream(key: Key, options?: ScanStreamOptions): ScanStream<string>;
    /** Like `sscanStream`, with Buffers. */
    sscanBufferStream(key: Key, options?: ScanStreamOptions): ScanStream<Buffer>;
    /** Streams alternating members and scores of a sorted set. */
    zscanStream(key: Key, options?: ScanStreamOptions): ScanStream<string>;
    /** Like `zscanStream`, with Buffers. */
    zscanBufferStream(key: Key, options?: ScanStreamOptions): ScanStream<Buffer>;

    /**
     * Creates a pipeline. Its commands are sent together, but the server may run other commands between them.
     */
    pipeline(commands?: readonly QueuedCommand[]): Pipeline;
    /** Creates a transaction. The server runs its commands as one isolated operation. */
    multi(commands?: readonly QueuedCommand[]): Pipeline;
    /** With `pipeline: false`, the client queues its own commands until `exec()` or `discard()`. */
    multi(options: { pipeline: false }): Promise<'OK'>;
    /** Executes the transaction that `multi({ pipeline: false })` started. */
    exec(callback?: Callback<Outcome[] | null>): Promise<Outcome[] | null>;
    /**
     * Creates another client that emits a `monitor` event for every command that the server executes, except
     * administrative ones such as CONFIG.
     */
    monitor(callback?: Callback<Redis>): Promise<Redis>;
    /** Sends a `Command` object and settles its promise. */
    sendCommand(command: Command): Promise<unknown>;
    /** Returns the names of the built-in command methods. */
    getBuiltinCommands(): string[];
    /**
     * Returns the string and Buffer functions for a command, which can be added to a client or a pipeline.
     */
    createBuiltinCommand(name: string): { string: OtherCommand<'promise'>; buffer: OtherCommand<'promise'> };
    /** Adds a command of a module or of a newer server as a method to this client and its later pipelines. */
    addBuiltinCommand(name: string): void;
    /** Calls `disconnect()` at the end of a `using` block. */
    [Symbol.dispose](): void;
    /** Calls `quit()` at the end of an `await using` block. */
    [Symbol.asyncDispose](): Promise<void>;
    /** Sends any command by name. */
    call<T = unknown>(name: string, ...args: Loose): Promise<T>;
    call<T = unknown>(name: string, ...args: [...args: Loose, callback: Callback<T>]): Promise<T>;
    /** Like `call`, with Buffers. */
    callBuffer<T = unknown>(name: string, ...args: Loose): Promise<T>;
    callBuffer<T = unknown>(name: string, ...args: [...args: Loose, callback: Callback<T>]): Promise<T>;
  }

  export interface Redis extends Commands<'promise'>, RedisCommander {}

  /**
   * A command object for `sendCommand()`. Without `replyEncoding`, strings in the reply are Buffers.
   */
  export class Command {
    /** Creates a command without sending it. */
    constructor(
      name: string,
      args?: Loose,
      options?: { replyEncoding?: string | null; keyPrefix?: Key },
      callback?: Callback<unknown>
    );
    /** The name in lower case. */
    readonly name: string;
    /** The arguments. Sending adds the command's own `keyPrefix`, not the client's. */
    args: Value[];
    /** Settles with the reply or the error. */
    readonly promise: Promise<unknown>;
    /** Returns the keys among the arguments, including their prefix. */
    getKeys(): Array<string | Buffer>;
    /**
     * Transforms the flattened arguments of a command method in this thread's clients. It does not apply to
     * `Command` objects.
     */
    static setArgumentTransformer<A = Value>(command: string, transform: (args: A[]) => unknown[]): void;
    /** Transforms the replies of a command in all clients. */
    static setReplyTransformer<R = unknown>(command: string, transform: (reply: R) => unknown): void;
  }

  /**
   * Redis Cluster is not supported, and the constructor throws `ERR_REDIS_NOT_SUPPORTED`. The type exists for
   * functions that accept `Redis | Cluster`.
   */
  export class Cluster {
    constructor(nodes?: ClusterNode[], options?: ClusterOptions);
    readonly isCluster: true;
    readonly options: ClusterOptions;
    nodes(role?: NodeRole): Redis[];
    duplicate(nodes?: ClusterNode[], options?: ClusterOptions): Cluster;
  }

  /** The members of `Redis` that `Cluster` lacks or declares differently. */
  type Single = 'isCluster' | 'options' | 'duplicate' | 'replica' | 'withOptions' | 'health' | 'stats';
  export interface Cluster extends Omit<Redis, Single> {}

  /** The options of `scanStream()` and its variants. `highWaterMark` counts pages. */
  export interface ScanStreamOptions extends ReadableOptions {
    /** A glob pattern that the elements must match. */
    match?: Key;
    /** The approximate number of elements per page. The server treats it as a hint. */
    count?: number | string;
  }

  /**
   * A readable stream of scan results. Each chunk is one page, which may be empty. It buffers up to
   * `highWaterMark` pages.
   */
  export class ScanStream<T extends Key = string> extends Readable {
    /** Ends the stream after the pages that were already requested. */
    close(): void;
    /** Iterates over the pages. */
    [Symbol.asyncIterator](): NodeJS.AsyncIterator<T[]>;
  }

  /** A command name, its arguments and an optional callback. */
  export type QueuedCommand =
    | readonly [name: string, ...args: Loose]
    | readonly [name: string, ...args: [...args: Loose, callback: Callback<unknown>]];

  /** The result of one command in a pipeline or transaction. */
  export type Outcome = [error: Error | null, value: unknown];

  /**
   * A batch of commands, created by `pipeline()` or `multi()`. Commands are chainable methods.
   */
  export interface Pipeline extends Commands<'chain'>, RedisCommander<{ type: 'pipeline' }> {
    /** The number of queued commands, including MULTI. */
    readonly length: number;
    /** Settles with the result of `exec()`, and is available before that call. */
    readonly promise: Promise<Outcome[] | null>;
    /**
     * Sends the commands. Resolves to null, without executing the transaction, if a watched key has changed.
     */
    exec(callback?: Callback<Outcome[] | null>): Promise<Outcome[] | null>;
    /** An alias of `exec()`. The name of each command determines whether it returns strings or Buffers. */
    execBuffer(callback?: Callback<Outcome[] | null>): Promise<Outcome[] | null>;
    /**
     * Starts a transaction inside the pipeline. The `exec()` of that transaction does not send the pipeline.
     */
    multi(): InnerTransaction;
    /** Adds the commands in a list. */
    addBatch(commands: readonly QueuedCommand[]): Pipeline;
    /** Adds any command by name. */
    call(name: string, ...args: [...args: Loose, callback: Callback<unknown>] | Loose): Pipeline;
    /** Like `call`, with Buffers. */
    callBuffer(name: string, ...args: [...args: Loose, callback: Callback<unknown>] | Loose): Pipeline;
  }

  // The class, for `instanceof`.
  export const Pipeline: { new (client: Redis): Pipeline; readonly prototype: Pipeline };

  /** A transaction inside a pipeline. */
  export interface InnerTransaction extends Commands<'inner'> {
    /** The number of queued commands, including MULTI. */
    readonly length: number;
    /** Ends the transaction and returns the pipeline. */
    exec(callback?: Callback<unknown[] | null>): Pipeline;
  }

  /** A callback for debugging that prints the error or the reply to the console. */
  export function print(error: unknown, reply?: unknown): void;

  // ---- names of ioredis ------------------------------------------------------------------------------------

  export type ChainableCommander = Pipeline;
  export type RedisKey = Key;
  export type RedisValue = Value;
  export type CommonRedisOptions = RedisOptions;
  export type StandaloneConnectionOptions = RedisOptions;
  export type SentinelConnectionOptions = RedisOptions;
  /** An entry of `sentinels`. Code for ioredis relies on `host` and `port`, and other code leaves them out. */
  export type SentinelAddress = Unchecked;
  export type ReconnectOnError = (error: Error) => boolean | 1 | 2;
  // biome-ignore lint/suspicious/noConfusingVoidType: a strategy may have no return statement
  export type RetryStrategy = ((failures: number) => number | void | null) | null | undefined;
  type TraceContext = { serverAddress: string; serverPort: number | undefined };
  export type CommandTraceContext = TraceContext & { command: string; args: string[]; database: number };
  export type BatchOperationContext = TraceContext & {
    batchMode: 'MULTI';
    batchSize: number;
    database: number;
  };
  export type ConnectTraceContext = TraceContext & { connectionEpoch: number };
  /** The connector classes can be imported, but their constructors throw `ERR_REDIS_NOT_SUPPORTED`. */
  export class AbstractConnector {}
  export class SentinelConnector extends AbstractConnector {}
  export class SentinelIterator {}
  export type NatMap = NonNullable<RedisOptions['natMap']>;
  export type ClusterNode = string | number | { host?: string; port?: number };
  export type NodeRole = 'master' | 'slave' | 'all';
  export type DNSLookupFunction = (
    hostname: string,
    callback: (error: NodeJS.ErrnoException | null | undefined, address: string, family?: number) => void
  ) => void;
  export type DNSResolveSrvFunction = (
    hostname: string,
    callback: (error: NodeJS.ErrnoException | null | undefined, records?: SrvRecord[]) => void
  ) => void;
  /** This type exists for packages that import it. See `Cluster`. */
  export interface ClusterOptions
    extends Pick<
      RedisOptions,
      | 'autoPipeliningIgnoredCommands'
      | 'enableAutoPipelining'
      | 'enableOfflineQueue'
      | 'enableReadyCheck'
      | 'keyPrefix'
      | 'lazyConnect'
      | 'natMap'
      | 'scripts'
      | 'showFriendlyErrorStack'
    > {
    clusterRetryStrategy?: ((failures: number, reason?: Error) => unknown) | null;
    clusterNodeRetryStrategy?: ((failures: number) => unknown) | null;
    dnsLookup?: DNSLookupFunction;
    maxRedirections?: number;
    redisOptions?: RedisOptions;
    resolveSrv?: DNSResolveSrvFunction;
    retryDelayOnClusterDown?: number;
    retryDelayOnFailover?: number;
    retryDelayOnMoved?: number;
    retryDelayOnTryAgain?: number;
    scaleReads?: NodeRole | ((nodes: Redis[], command: Command) => Redis | Redis[]);
    shardedSubscribers?: boolean;
    slotsRefreshInterval?: number;
    slotsRefreshTimeout?: number;
    useSRVRecords?: boolean;
  }
  export type ClientContext = { type: 'default' | 'pipeline' };
  export type Result<T, C extends ClientContext> = C['type'] extends 'pipeline' ? Pipeline : Promise<T>;
  /** An app extends this interface to declare its own commands for both clients and pipelines. */
  // biome-ignore lint/suspicious/noEmptyInterface: applications extend it
  export interface RedisCommander<Context extends ClientContext = { type: 'default' }> {}

  // ---- errors ----------------------------------------------------------------------------------------------

  /**
   * The base class of `ReplyError`, `CommandError` and `ConnectionError`. It is also used directly, for
   * example when a call is not allowed.
   *
   * @example
   * await client.set('name', 'alice');
   * const error = await client.incr('name').catch((error) => error);
   * console.log(error.name, error.code, error.command.name); // ReplyError ERR incr
   */
  export class RedisError extends Error {
    constructor(message: string, code?: string);
    /** Identifies the cause of the error. */
    code?: RedisErrorCode | CommandErrorCode | ConnectionErrorCode | (string & {});
  }

  /** The `code` of a call that is not allowed. */
  export type RedisErrorCode =
    /** The client was closed. */
    | 'ERR_REDIS_CLOSED'
    /** `connect()` was called on a client that is already connecting or connected. */
    | 'ERR_REDIS_CONNECTING'
    /** The feature is not supported. Examples are HELLO, RESET, CLIENT REPLY and `Cluster`. */
    | 'ERR_REDIS_NOT_SUPPORTED'
    /** With RESP2, a client with subscriptions accepts only subscription commands, PING and QUIT. */
    | 'ERR_REDIS_SUBSCRIBER_MODE'
    /** The client is in monitor mode and rejects all commands except QUIT. */
    | 'ERR_REDIS_MONITORING';

  /** An error reply from the server, or the client's `TOOLONG` for a reply that is too large. The client does not add the command's arguments, which may be secret. */
  export class ReplyError extends RedisError {
    constructor(message: string, command?: string);
    /** The first word of the reply if it is in upper case, such as `ERR` or `WRONGTYPE`. */
    code?: string;
    /** The command that failed. */
    command?: { name: string };
    /** The errors that caused the server to abort a transaction. */
    previousErrors?: ReplyError[];
  }

  /**
   * A command failed without an error reply from the server.
   *
   * @example
   * const unqueued = client.duplicate({ enableOfflineQueue: false });
   * const error = await unqueued.get('key').catch((error) => error);
   * console.log(error.code, error.executed); // ERR_REDIS_OFFLINE no
   * unqueued.disconnect();
   */
  export class CommandError extends RedisError {
    constructor(message: string, code: CommandErrorCode, executed: 'no' | 'maybe' | 'yes', command: string);
    code: CommandErrorCode;
    /**
     * `no`: the command was not executed and is safe to retry. `maybe`: it was sent, and its outcome is
     * unknown. `yes`: it was executed, and `code` identifies what failed afterwards.
     */
    executed: 'no' | 'maybe' | 'yes';
    /** The command that failed. */
    command: { name: string };
    /**
     * The reply to a write that was executed but failed afterwards, as with ERR_REDIS_NOT_REPLICATED. It may
     * be a popped item. For a transaction, it is the reply to EXEC. It is not enumerable, so loggers omit it.
     */
    readonly reply?: unknown;
  }

  /** The `code` of a `CommandError`. */
  export type CommandErrorCode =
    /** The client was closed. */
    | 'ERR_REDIS_CLOSED'
    /** The command has reached its deadline. The message states what the command waited for. */
    | 'ERR_REDIS_DEADLINE'
    /** The connection was lost before the reply arrived, and the client does not retry the command. */
    | 'ERR_REDIS_MAYBE_EXECUTED'
    /**
     * The server repeatedly closed the connection instead of replying. The reply probably exceeds its output
     * buffer limit.
     */
    | 'ERR_REDIS_NO_REPLY'
    /** The offline queue has reached `queueMaxCommands` or `queueMaxBytes`. */
    | 'ERR_REDIS_QUEUE_FULL'
    /** There is no connection, and `enableOfflineQueue` is false. */
    | 'ERR_REDIS_OFFLINE'
    /** The server rejected the credentials. */
    | 'ERR_REDIS_AUTH'
    /** The client never reports this code, because a scan continues on the next server automatically. */
    | 'ERR_REDIS_CURSOR_LOST'
    /** The connection has failed more often than `maxRetriesPerRequest` allows. */
    | 'ERR_REDIS_MAX_RETRIES'
    /**
     * Fewer than `waitReplicas` replicas acknowledged a write in time, or `wait()` found that the master has
     * changed.
     */
    | 'ERR_REDIS_NOT_REPLICATED';

  /** The client aborted the command, for example on closing. */
  export class AbortError extends CommandError {}

  /** The connection has failed more often than `maxRetriesPerRequest` allows. */
  export class MaxRetriesPerRequestError extends AbortError {}

  /** The connection to a node or to the Sentinels failed. */
  export class ConnectionError extends RedisError {
    constructor(message: string, code: ConnectionErrorCode, node?: Address);
    code: ConnectionErrorCode;
    /** The system's error number for `code`. Failed DNS lookups have none. */
    errno?: number;
    /** The system call that failed, if the error comes from the operating system. */
    syscall?: 'connect' | 'read' | 'getaddrinfo';
    /** The host of the node, unresolved, or the path of its socket. */
    address?: string;
    /** The port of the node. */
    port?: number;
    /** The host name that could not be resolved. */
    hostname?: string;
  }

  /** The `code` of a `ConnectionError`. */
  export type ConnectionErrorCode =
    | 'ECONNREFUSED'
    | 'ECONNRESET'
    | 'ETIMEDOUT'
    | 'ENOTFOUND'
    | 'EAI_AGAIN'
    | 'EHOSTUNREACH'
    | 'EIO'
    | 'EMFILE'
    | 'ENOENT'
    /** The TLS handshake failed, or the certificate is not trusted. */
    | 'ERR_REDIS_TLS'
    /** The server does not speak the Redis protocol, or its reply exceeds a limit. */
    | 'ERR_REDIS_PROTOCOL'
    /** The credentials are missing or wrong, or the ACL denies a required handshake command. */
    | 'ERR_REDIS_AUTH'
    /** The server rejected the handshake for another reason. */
    | 'ERR_REDIS_HANDSHAKE'
    /** No Sentinel is reachable and accepts the client. */
    | 'ERR_REDIS_SENTINELS_UNREACHABLE'
    /** The Sentinels reply, but none of them knows the master group. */
    | 'ERR_REDIS_MASTER_UNKNOWN'
    /** The node does not have the role that the Sentinels report for it. */
    | 'ERR_REDIS_WRONG_ROLE'
    | 'ERR_REDIS_CONFIGURATION'
    /** The error is a bug in this package. Please report it. */
    | 'ERR_REDIS_INTERNAL';

  /** An option, an environment variable or a script definition is missing or invalid. */
  export class ConfigurationError extends Error {
    constructor(variable: string, explanation: string, options?: { cause?: unknown });
    code: 'ERR_REDIS_CONFIGURATION';
    /** The invalid setting, such as an environment variable or `option NAME`. */
    variable: string;
  }

  // ---- commands --------------------------------------------------------------------------------------------

  /** The name of a key or a channel. */
  export type Key = string | Buffer;
  /** A command argument. Bytes are sent unchanged, and other values are converted with `String()`. */
  export type Value = string | number | bigint | boolean | Uint8Array;
  /** The optional last argument of a command. It receives the error or the reply. */
  export type Callback<T> = (error: Error | null, value?: T) => void;
  /** The arguments of any command. Arrays among them are flattened by one level. */
  export type Loose = (Value | readonly Value[])[];
  /** Values that are passed as separate arguments or as one array. */
  export type Many<T> = T[] | [list: readonly T[]];
  /** Fields or keys with their values, as a flat list, an object or a Map. */
  export type Pairs =
    | Many<Value>
    | [object: Record<string, unknown> | object]
    | [map: ReadonlyMap<Value, unknown>];

  type Context = 'promise' | 'chain' | 'inner';
  type Answer<T, C extends Context> = C extends 'chain'
    ? Pipeline
    : C extends 'inner'
      ? InnerTransaction
      : Promise<T>;

  /** A method that takes its arguments separately or as one array, followed by an optional callback. */
  interface Method<A extends unknown[], T, C extends Context> {
    (...args: A): Answer<T, C>;
    (...args: [...args: A, callback: Callback<T>]): Answer<T, C>;
    (args: readonly (Value | readonly Value[])[], callback?: Callback<T>): Answer<T, C>;
  }

  /** A command method that takes any arguments and an optional callback. */
  interface OtherCommand<C extends Context, R = unknown> {
    // `R` is the type of the usual reply.
    <T = R>(...args: Loose): Answer<T, C>;
    <T = R>(...args: [...args: Loose, callback: Callback<T>]): Answer<T, C>;
  }

  type ReplyOf<K> = K extends keyof Replies ? Replies[K] : unknown;

  /** The reply type of the `Buffer` variant of a method. */
  type Bytes<T> = T extends string
    ? Buffer
    : T extends readonly unknown[]
      ? { [I in keyof T]: Bytes<T[I]> }
      : T extends Record<string, string>
        ? Record<string, Buffer>
        : T;

  type Intersection<U> = (U extends unknown ? (member: U) => void : never) extends (member: infer I) => void
    ? I
    : never;

  /**
   * Creates one `Method` per form, because TypeScript drops overloads if two of them take a union of forms.
   */
  type Overloads<U, C extends Context, B extends boolean> = Intersection<
    U extends [infer A, infer T]
      ? A extends unknown[]
        ? Method<A, B extends true ? Bytes<T> : T, C>
        : never
      : never
  >;

  /**
   * All command methods. `RedisCommands` declares the forms without a callback explicitly, because editors
   * show no documentation for mapped methods.
   */
  type Commands<C extends Context> = RedisCommands<C> & {
    [K in keyof RedisCommands<C>]: K extends keyof Signatures
      ? Overloads<Signatures[K], C, false>
      : OtherCommand<C, ReplyOf<K>>;
  } & {
    [K in keyof RedisCommands<C> as `${K}Buffer`]: K extends keyof Signatures
      ? Overloads<Signatures[K], C, true>
      : OtherCommand<C, Bytes<ReplyOf<K>>>;
  };

  type Expiry =
    | [unit: 'EX' | 'PX' | 'EXAT' | 'PXAT' | Lower, time: number | string]
    | ['KEEPTTL' | 'keepttl'];
  type Lower = 'ex' | 'px' | 'exat' | 'pxat';
  type Condition = 'NX' | 'XX' | 'nx' | 'xx';
  /** The keys and the timeout of a blocking command. */
  type Keys = [...keys: Key[], seconds: number | string] | [keys: readonly Key[], seconds: number | string];
  type ExpireCondition = [] | [condition: 'NX' | 'XX' | 'GT' | 'LT'];
  type Side = 'LEFT' | 'RIGHT' | 'left' | 'right';
  type Score = number | string;
  type WithScores = 'WITHSCORES' | 'withscores';
  type Limit = [] | ['LIMIT' | 'limit', offset: number, count: number];

  /** The argument and reply types of the most common commands. A command with several forms has a union. */
  interface Signatures {
    // keys
    del: [Many<Key>, number];
    unlink: [Many<Key>, number];
    exists: [Many<Key>, number];
    touch: [Many<Key>, number];
    expire: [[key: Key, seconds: number | string, ...ExpireCondition], number];
    pexpire: [[key: Key, milliseconds: number | string, ...ExpireCondition], number];
    expireat: [[key: Key, seconds: number | string, ...ExpireCondition], number];
    pexpireat: [[key: Key, milliseconds: number | string, ...ExpireCondition], number];
    persist: [[key: Key], number];
    ttl: [[key: Key], number];
    pttl: [[key: Key], number];
    type: [[key: Key], string];
    keys: [[pattern: string], string[]];
    scan: [[cursor: number | string, ...options: Many<Value>], [cursor: string, keys: string[]]];
    rename: [[key: Key, newKey: Key], 'OK'];
    renamenx: [[key: Key, newKey: Key], number];
    randomkey: [[], string | null];

    // strings and numbers
    get: [[key: Key], string | null];
    set:
      | [[key: Key, value: Value] | [key: Key, value: Value, ...Expiry], 'OK']
      | [
          (
            | [key: Key, value: Value, condition: Condition]
            | [key: Key, value: Value, condition: Condition, ...Expiry]
            | [key: Key, value: Value, ...Expiry, condition: Condition]
          ),
          'OK' | null
        ]
      | [
          (
            | [key: Key, value: Value, 'GET' | 'get']
            | [key: Key, value: Value, ...Expiry, 'GET' | 'get']
            | [key: Key, value: Value, condition: Condition, 'GET' | 'get']
            | [key: Key, value: Value, ...Expiry, condition: Condition, 'GET' | 'get']
          ),
          string | null
        ];
    setex: [[key: Key, seconds: number | string, value: Value], 'OK'];
    psetex: [[key: Key, milliseconds: number | string, value: Value], 'OK'];
    setnx: [[key: Key, value: Value], number];
    mget: [Many<Key>, (string | null)[]];
    mset: [Pairs, 'OK'];
    msetnx: [Pairs, number];
    getset: [[key: Key, value: Value], string | null];
    getdel: [[key: Key], string | null];
    getrange: [[key: Key, start: number, end: number], string];
    append: [[key: Key, value: Value], number];
    strlen: [[key: Key], number];
    incr: [[key: Key], number];
    incrby: [[key: Key, by: number | string], number];
    incrbyfloat: [[key: Key, by: number | string], string];
    decr: [[key: Key], number];
    decrby: [[key: Key, by: number | string], number];

    // hashes
    hset: [[key: Key, ...fields: Pairs], number];
    hmset: [[key: Key, ...fields: Pairs], 'OK'];
    hsetnx: [[key: Key, field: Value, value: Value] | [key: Key, pair: readonly [Value, Value]], number];
    hget: [[key: Key, field: Value], string | null];
    hmget: [[key: Key, ...fields: Many<Value>], (string | null)[]];
    hgetall: [[key: Key], Record<string, string>];
    hdel: [[key: Key, ...fields: Many<Value>], number];
    hexists: [[key: Key, field: Value], number];
    hincrby: [[key: Key, field: Value, by: number | string], number];
    hincrbyfloat: [[key: Key, field: Value, by: number | string], string];
    hkeys: [[key: Key], string[]];
    hvals: [[key: Key], string[]];
    hlen: [[key: Key], number];
    hscan: [
      [key: Key, cursor: number | string, ...options: Many<Value>] | ScanList,
      [cursor: string, pairs: string[]]
    ];

    // lists
    lpush: [[key: Key, ...items: Many<Value>], number];
    rpush: [[key: Key, ...items: Many<Value>], number];
    lpop: [[key: Key], string | null] | [[key: Key, count: number], string[] | null];
    rpop: [[key: Key], string | null] | [[key: Key, count: number], string[] | null];
    llen: [[key: Key], number];
    lrange: [[key: Key, start: number, stop: number], string[]];
    lrem: [[key: Key, count: number, item: Value], number];
    lset: [[key: Key, index: number, item: Value], 'OK'];
    lindex: [[key: Key, index: number], string | null];
    ltrim: [[key: Key, start: number, stop: number], 'OK'];

    // sets
    sadd: [[key: Key, ...members: Many<Value>], number];
    srem: [[key: Key, ...members: Many<Value>], number];
    smembers: [[key: Key], string[]];
    sismember: [[key: Key, member: Value], 0 | 1];
    smismember: [[key: Key, ...members: Many<Value>], number[]];
    scard: [[key: Key], number];
    spop: [[key: Key], string | null] | [[key: Key, count: number], string[]];
    srandmember: [[key: Key], string | null] | [[key: Key, count: number], string[]];
    sinter: [Many<Key>, string[]];
    sunion: [Many<Key>, string[]];
    sdiff: [Many<Key>, string[]];
    sscan: [
      [key: Key, cursor: number | string, ...options: Many<Value>] | ScanList,
      [cursor: string, members: string[]]
    ];

    // sorted sets
    zadd: [[key: Key, ...scoresAndMembers: Many<Value>], number];
    zrem: [[key: Key, ...members: Many<Value>], number];
    zcard: [[key: Key], number];
    zscore: [[key: Key, member: Value], string | null];
    zincrby: [[key: Key, by: Score, member: Value], string];
    zrank: [[key: Key, member: Value], number | null];
    zrevrank: [[key: Key, member: Value], number | null];
    zcount: [[key: Key, min: Score, max: Score], number];
    zrange: [[key: Key, start: Score, stop: Score, ...options: Many<Value>], string[]];
    zrevrange: [
      [key: Key, start: number, stop: number] | [key: Key, start: number, stop: number, WithScores],
      string[]
    ];
    zrangebyscore: [
      [key: Key, min: Score, max: Score, ...Limit] | [key: Key, min: Score, max: Score, WithScores, ...Limit],
      string[]
    ];
    zremrangebyscore: [[key: Key, min: Score, max: Score], number];
    zremrangebyrank: [[key: Key, start: number, stop: number], number];
    zpopmin: [[key: Key] | [key: Key, count: number], string[]];
    zpopmax: [[key: Key] | [key: Key, count: number], string[]];
    zscan: [
      [key: Key, cursor: number | string, ...options: Many<Value>] | ScanList,
      [cursor: string, pairs: string[]]
    ];

    // scripts
    eval: [[script: string, keyCount: number | string, ...keysAndArguments: Loose], unknown];
    evalsha: [[sha1: string, keyCount: number | string, ...keysAndArguments: Loose], unknown];

    // server
    ping: [[], 'PONG'] | [[message: string], string];
    echo: [[message: Value], string];
    publish: [[channel: Key, message: Value], number];
    watch: [Many<Key>, 'OK'];
    unwatch: [[], 'OK'];
    select: [[database: number | string], 'OK'];
    wait: [[replicas: number | string, milliseconds: number | string], number];

    // blocking commands (the timeout is in seconds, and 0 waits indefinitely)
    blpop: [Keys, [key: string, item: string] | null];
    brpop: [Keys, [key: string, item: string] | null];
    blmove: [[source: Key, destination: Key, from: Side, to: Side, seconds: number | string], string | null];
    brpoplpush: [[source: Key, destination: Key, seconds: number | string], string | null];
    bzpopmin: [
      [...keys: Key[], seconds: number | string],
      [key: string, member: string, score: string] | null
    ];
    bzpopmax: [
      [...keys: Key[], seconds: number | string],
      [key: string, member: string, score: string] | null
    ];

    // subscriptions (the reply is the current number of subscriptions)
    subscribe: [Many<Key>, number];
    psubscribe: [Many<Key>, number];
    ssubscribe: [Many<Key>, number];
    unsubscribe: [Many<Key>, number];
    punsubscribe: [Many<Key>, number];
    sunsubscribe: [Many<Key>, number];
    dbsize: [[], number];
    flushall: [[] | ['ASYNC' | 'SYNC'], 'OK'];
    flushdb: [[] | ['ASYNC' | 'SYNC'], 'OK'];
    info: [Many<string>, string];
    time: [[], [seconds: string, microseconds: string]];
  }

  /** A key, followed by an array of the cursor and the options. */
  type ScanList = [key: Key, cursorAndOptions: readonly Value[]];

  // biome-ignore format: one name per line would take a hundred lines
  /** The reply types of commands without a typed signature, if the type does not depend on the arguments. */
  type Replies = Record<
    | 'arcount' | 'ardel' | 'ardelrange' | 'arinsert' | 'arlen' | 'armset' | 'arring' | 'arseek' | 'arset' | 'bitcount'
    | 'bitop' | 'bitpos' | 'copy' | 'expiretime' | 'geoadd' | 'geosearchstore' | 'getbit' | 'hsetex' | 'hstrlen'
    | 'lastsave' | 'linsert' | 'lpushx' | 'move' | 'msetex' | 'pexpiretime' | 'pfadd' | 'pfcount' | 'rpushx'
    | 'sdiffstore' | 'setbit' | 'setrange' | 'sintercard' | 'sinterstore' | 'smove' | 'spublish' | 'sunionstore'
    | 'xack' | 'xdel' | 'xlen' | 'xnack' | 'xtrim' | 'zdiffstore' | 'zintercard' | 'zinterstore' | 'zlexcount'
    | 'zrangestore' | 'zremrangebylex' | 'zunionstore',
    number
  > & Record<'bgsave' | 'pfmerge' | 'replicaof' | 'restore' | 'save' | 'slaveof' | 'swapdb', 'OK'>
    & Record<'arget' | 'geodist' | 'getex' | 'xadd', string | null>
    & Record<'lpos', number | null>
    & Record<'bgrewriteaof' | 'dump' | 'lmove' | 'rpoplpush', string>
    & Record<'geohash' | 'zdiff' | 'zinter' | 'zrangebylex' | 'zrevrangebylex' | 'zrevrangebyscore' | 'zunion', string[]>
    & Record<'argetrange' | 'armget' | 'hgetdel' | 'hgetex' | 'zmscore', (string | null)[]>
    & Record<
      'hexpire' | 'hexpireat' | 'hexpiretime' | 'hpersist' | 'hpexpire' | 'hpexpireat' | 'hpexpiretime' | 'hpttl' | 'httl',
      number[]
    >
    & Record<'geopos', ([longitude: string, latitude: string] | null)[]>
    & Record<'blmpop' | 'lmpop', [key: string, members: string[]] | null>
    & Record<'xrange' | 'xrevrange', [id: string, fields: string[]][]>
    & Record<'xread', [key: string, items: [id: string, fields: string[]][]][] | null>
    & Record<'geosearch' | 'georadius' | 'pubsub' | 'role' | 'xautoclaim' | 'xclaim' | 'xpending' | 'xreadgroup', unknown[]>;

  // scripts/generate-types.js generates this block from lib/commands/command-table.js and
  // scripts/command-sentences.js.
  // <generated>
  // biome-ignore format: one command per line
  interface RedisCommands<C extends Context> {
    /** Manages the users of the server and their permissions. */ acl<T = ReplyOf<'acl'>>(...args: Loose): Answer<T, C>;
    /** Appends to a string, and returns its new length. */ append(key: Key, value: Value): Answer<number, C>;
    /** Counts the elements of an array that are set. */ arcount<T = ReplyOf<'arcount'>>(...args: Loose): Answer<T, C>;
    /** Deletes elements of an array by index. */ ardel<T = ReplyOf<'ardel'>>(...args: Loose): Answer<T, C>;
    /** Deletes the elements of an array in ranges of indices. */ ardelrange<T = ReplyOf<'ardelrange'>>(...args: Loose): Answer<T, C>;
    /** Returns an element of an array, or null. */ arget<T = ReplyOf<'arget'>>(...args: Loose): Answer<T, C>;
    /** Returns the elements of an array in a range of indices. */ argetrange<T = ReplyOf<'argetrange'>>(...args: Loose): Answer<T, C>;
    /** Searches the elements of an array for text. */ argrep<T = ReplyOf<'argrep'>>(...args: Loose): Answer<T, C>;
    /** Returns the length of an array and how it is stored. */ arinfo<T = ReplyOf<'arinfo'>>(...args: Loose): Answer<T, C>;
    /** Adds values to an array at its next indices. */ arinsert<T = ReplyOf<'arinsert'>>(...args: Loose): Answer<T, C>;
    /** Returns the most recently added elements of an array. */ arlastitems<T = ReplyOf<'arlastitems'>>(...args: Loose): Answer<T, C>;
    /** Returns the length of an array: its highest index plus one. */ arlen<T = ReplyOf<'arlen'>>(...args: Loose): Answer<T, C>;
    /** Returns several elements of an array. */ armget<T = ReplyOf<'armget'>>(...args: Loose): Answer<T, C>;
    /** Sets several elements of an array. */ armset<T = ReplyOf<'armset'>>(...args: Loose): Answer<T, C>;
    /** Returns the index at which ARINSERT adds the next value. */ arnext<T = ReplyOf<'arnext'>>(...args: Loose): Answer<T, C>;
    /** Computes an aggregate, such as a sum or a minimum, over a range of an array. */ arop<T = ReplyOf<'arop'>>(...args: Loose): Answer<T, C>;
    /** Adds values to a fixed-size array, overwriting the oldest values. */ arring<T = ReplyOf<'arring'>>(...args: Loose): Answer<T, C>;
    /** Returns the elements of a range that are set, with their indices. */ arscan<T = ReplyOf<'arscan'>>(...args: Loose): Answer<T, C>;
    /** Sets the index at which ARINSERT adds the next value. */ arseek<T = ReplyOf<'arseek'>>(...args: Loose): Answer<T, C>;
    /** Sets consecutive elements of an array, starting at an index. */ arset<T = ReplyOf<'arset'>>(...args: Loose): Answer<T, C>;
    /** Signals that a Redis Cluster client is following an ASK redirect. */ asking<T = ReplyOf<'asking'>>(...args: Loose): Answer<T, C>;
    /** Creates a backup of the running server. */ backup<T = ReplyOf<'backup'>>(...args: Loose): Answer<T, C>;
    /** Rewrites the append-only file in the background. */ bgrewriteaof<T = ReplyOf<'bgrewriteaof'>>(...args: Loose): Answer<T, C>;
    /** Saves the data to disk in the background. */ bgsave<T = ReplyOf<'bgsave'>>(...args: Loose): Answer<T, C>;
    /** Counts the bits of a string that are 1. */ bitcount<T = ReplyOf<'bitcount'>>(...args: Loose): Answer<T, C>;
    /** Reads and changes integers of any width within a string. */ bitfield<T = ReplyOf<'bitfield'>>(...args: Loose): Answer<T, C>;
    /** Reads integers of any width within a string. */ bitfield_ro<T = ReplyOf<'bitfield_ro'>>(...args: Loose): Answer<T, C>;
    /** Performs a bitwise operation (such as AND, OR, XOR or NOT) on strings, and stores the result. */ bitop<T = ReplyOf<'bitop'>>(...args: Loose): Answer<T, C>;
    /** Returns the position of the first bit that is 0 or 1. */ bitpos<T = ReplyOf<'bitpos'>>(...args: Loose): Answer<T, C>;
    /** Returns the positions of the bits in a range that are 0 or 1. */ bitrangeintarray<T = ReplyOf<'bitrangeintarray'>>(...args: Loose): Answer<T, C>;
    /** Protects a key from eviction. */ bless<T = ReplyOf<'bless'>>(...args: Loose): Answer<T, C>;
    /** Moves an item from one list to another, and returns it. Blocks while the source is empty. */ blmove(source: Key, destination: Key, from: Side, to: Side, seconds: number | string): Answer<string | null, C>;
    /** Moves several items from one list to another. Blocks until items are available. */ blmovem<T = ReplyOf<'blmovem'>>(...args: Loose): Answer<T, C>;
    /** Pops items from the first non-empty list. Blocks while all lists are empty. */ blmpop<T = ReplyOf<'blmpop'>>(...args: Loose): Answer<T, C>;
    /** Removes the first item of a list. Blocks while all of the lists are empty. */ blpop(...args: Keys): Answer<[key: string, item: string] | null, C>;
    /** Removes the last item of a list. Blocks while all of the lists are empty. */ brpop(...args: Keys): Answer<[key: string, item: string] | null, C>;
    /** Moves the last item of a list to the front of another. Blocks while the source is empty. */ brpoplpush(source: Key, destination: Key, seconds: number | string): Answer<string | null, C>;
    /** Moves members from one sorted set to another. Blocks while the source is empty. */ bzmove<T = ReplyOf<'bzmove'>>(...args: Loose): Answer<T, C>;
    /** Removes members with the lowest or highest scores. Blocks while all sorted sets are empty. */ bzmpop<T = ReplyOf<'bzmpop'>>(...args: Loose): Answer<T, C>;
    /** Removes the member with the highest score. Blocks while all of the sorted sets are empty. */ bzpopmax(...args: [...keys: Key[], seconds: number | string]): Answer<[key: string, member: string, score: string] | null, C>;
    /** Removes the member with the lowest score. Blocks while all of the sorted sets are empty. */ bzpopmin(...args: [...keys: Key[], seconds: number | string]): Answer<[key: string, member: string, score: string] | null, C>;
    /** Lists, names, pauses or closes connections of the server. */ client<T = ReplyOf<'client'>>(...args: Loose): Answer<T, C>;
    /** Examines and configures the nodes of a Redis Cluster. */ cluster<T = ReplyOf<'cluster'>>(...args: Loose): Answer<T, C>;
    /** Returns a page of keys of a Redis Cluster, and the next cursor. */ clusterscan<T = ReplyOf<'clusterscan'>>(...args: Loose): Answer<T, C>;
    /** Describes the commands of the server. */ command<T = ReplyOf<'command'>>(...args: Loose): Answer<T, C>;
    /** Returns commands that were slow or large (Valkey). */ commandlog<T = ReplyOf<'commandlog'>>(...args: Loose): Answer<T, C>;
    /** Reads and changes the configuration of the running server. */ config<T = ReplyOf<'config'>>(...args: Loose): Answer<T, C>;
    /** Copies a key. Returns 1, or 0 if the new key already exists. */ copy<T = ReplyOf<'copy'>>(...args: Loose): Answer<T, C>;
    /** Returns the number of keys in the database. */ dbsize(): Answer<number, C>;
    /** An internal command for testing the server. */ debug<T = ReplyOf<'debug'>>(...args: Loose): Answer<T, C>;
    /** Decrements an integer by 1, and returns the new value. */ decr(key: Key): Answer<number, C>;
    /** Decrements an integer by a given amount, and returns the new value. */ decrby(key: Key, by: number | string): Answer<number, C>;
    /** Deletes keys, and returns the number of deleted keys. */ del(...args: Many<Key>): Answer<number, C>;
    /** Deletes a key if its value or the digest of its value meets a condition. */ delex<T = ReplyOf<'delex'>>(...args: Loose): Answer<T, C>;
    /** Deletes a key if its value equals the given value (Valkey). */ delifeq<T = ReplyOf<'delifeq'>>(...args: Loose): Answer<T, C>;
    /** Returns a hash of a string, for DELEX and SET. */ digest<T = ReplyOf<'digest'>>(...args: Loose): Answer<T, C>;
    /** Discards the commands that were queued since MULTI. */ discard<T = ReplyOf<'discard'>>(...args: Loose): Answer<T, C>;
    /** Returns the serialized value of a key, for RESTORE. */ dump<T = ReplyOf<'dump'>>(...args: Loose): Answer<T, C>;
    /** Returns its argument. */ echo(message: Value): Answer<string, C>;
    /** Runs a Lua script. */ eval(...args: [script: string, keyCount: number | string, ...keysAndArguments: Loose]): Answer<unknown, C>;
    /** Runs a Lua script in read-only mode. */ eval_ro<T = ReplyOf<'eval_ro'>>(...args: Loose): Answer<T, C>;
    /** Runs a Lua script that the server has already loaded, by its SHA-1 digest. */ evalsha(...args: [sha1: string, keyCount: number | string, ...keysAndArguments: Loose]): Answer<unknown, C>;
    /** Runs a loaded Lua script by its SHA-1 digest, in read-only mode. */ evalsha_ro<T = ReplyOf<'evalsha_ro'>>(...args: Loose): Answer<T, C>;
    /** Returns how many of the keys exist. */ exists(...args: Many<Key>): Answer<number, C>;
    /** Sets the time to live of a key in seconds. Returns 1, or 0 if nothing was changed. */ expire(...args: [key: Key, seconds: number | string, ...ExpireCondition]): Answer<number, C>;
    /** Sets the expiration time of a key as a Unix timestamp in seconds. */ expireat(...args: [key: Key, seconds: number | string, ...ExpireCondition]): Answer<number, C>;
    /** Returns the expiration time of a key as a Unix timestamp in seconds, -1 if it has no expiry, or -2 if it does not exist. */ expiretime<T = ReplyOf<'expiretime'>>(...args: Loose): Answer<T, C>;
    /** Starts a coordinated failover to a replica. Do not use it on servers that Sentinel manages. */ failover<T = ReplyOf<'failover'>>(...args: Loose): Answer<T, C>;
    /** Calls a function of a library that the server has loaded. */ fcall<T = ReplyOf<'fcall'>>(...args: Loose): Answer<T, C>;
    /** Calls a read-only function of a loaded library. */ fcall_ro<T = ReplyOf<'fcall_ro'>>(...args: Loose): Answer<T, C>;
    /** Deletes all keys of all databases. */ flushall(): Answer<'OK', C>;
    /** Deletes all keys of all databases. */ flushall(...args: ['ASYNC' | 'SYNC']): Answer<'OK', C>;
    /** Deletes all keys of the database. */ flushdb(): Answer<'OK', C>;
    /** Deletes all keys of the database. */ flushdb(...args: ['ASYNC' | 'SYNC']): Answer<'OK', C>;
    /** Loads, lists and deletes libraries of functions. */ function<T = ReplyOf<'function'>>(...args: Loose): Answer<T, C>;
    /** Adds geospatial members with their longitude and latitude. */ geoadd<T = ReplyOf<'geoadd'>>(...args: Loose): Answer<T, C>;
    /** Returns the distance between two geospatial members, or null. */ geodist<T = ReplyOf<'geodist'>>(...args: Loose): Answer<T, C>;
    /** Returns the geohashes of geospatial members. */ geohash<T = ReplyOf<'geohash'>>(...args: Loose): Answer<T, C>;
    /** Returns the longitude and latitude of geospatial members. */ geopos<T = ReplyOf<'geopos'>>(...args: Loose): Answer<T, C>;
    /** Finds geospatial members within a radius of a coordinate. Deprecated in favor of GEOSEARCH. */ georadius<T = ReplyOf<'georadius'>>(...args: Loose): Answer<T, C>;
    /** Finds geospatial members within a radius of a coordinate. Deprecated in favor of GEOSEARCH. */ georadius_ro<T = ReplyOf<'georadius_ro'>>(...args: Loose): Answer<T, C>;
    /** Finds geospatial members within a radius of another member. Deprecated in favor of GEOSEARCH. */ georadiusbymember<T = ReplyOf<'georadiusbymember'>>(...args: Loose): Answer<T, C>;
    /** Finds geospatial members within a radius of another member. Deprecated in favor of GEOSEARCH. */ georadiusbymember_ro<T = ReplyOf<'georadiusbymember_ro'>>(...args: Loose): Answer<T, C>;
    /** Finds geospatial members within a circle or a rectangle. */ geosearch<T = ReplyOf<'geosearch'>>(...args: Loose): Answer<T, C>;
    /** Stores the geospatial members within a circle or a rectangle. */ geosearchstore<T = ReplyOf<'geosearchstore'>>(...args: Loose): Answer<T, C>;
    /** Returns the string value of a key, or null if the key does not exist. */ get(key: Key): Answer<string | null, C>;
    /** Returns a bit of a string. */ getbit<T = ReplyOf<'getbit'>>(...args: Loose): Answer<T, C>;
    /** Returns a string and deletes it. */ getdel(key: Key): Answer<string | null, C>;
    /** Returns the string value of a key, and changes its expiry. */ getex<T = ReplyOf<'getex'>>(...args: Loose): Answer<T, C>;
    /** Returns a part of a string. Negative positions count from its end. */ getrange(key: Key, start: number, end: number): Answer<string, C>;
    /** Sets the string value of a key, and returns the previous value. */ getset(key: Key, value: Value): Answer<string | null, C>;
    /** Deletes fields of a hash, and returns the number of deleted fields. */ hdel(...args: [key: Key, ...fields: Many<Value>]): Answer<number, C>;
    /** Returns 1 if a hash has the field, otherwise 0. */ hexists(key: Key, field: Value): Answer<number, C>;
    /** Sets the time to live of hash fields in seconds. */ hexpire<T = ReplyOf<'hexpire'>>(...args: Loose): Answer<T, C>;
    /** Sets the expiration time of hash fields as a Unix timestamp in seconds. */ hexpireat<T = ReplyOf<'hexpireat'>>(...args: Loose): Answer<T, C>;
    /** Returns the expiration time of hash fields as a Unix timestamp in seconds. */ hexpiretime<T = ReplyOf<'hexpiretime'>>(...args: Loose): Answer<T, C>;
    /** Returns the value of a field, or null. */ hget(key: Key, field: Value): Answer<string | null, C>;
    /** Returns all fields and values of a hash, or {} if the key does not exist. */ hgetall(key: Key): Answer<Record<string, string>, C>;
    /** Returns fields of a hash and deletes them. */ hgetdel<T = ReplyOf<'hgetdel'>>(...args: Loose): Answer<T, C>;
    /** Returns fields of a hash, and changes their expiry. */ hgetex<T = ReplyOf<'hgetex'>>(...args: Loose): Answer<T, C>;
    /** Creates many hashes with the same fields, whose names are sent only once. */ himport<T = ReplyOf<'himport'>>(...args: Loose): Answer<T, C>;
    /** Increments the integer in a hash field, and returns the new value. */ hincrby(key: Key, field: Value, by: number | string): Answer<number, C>;
    /** Increments the floating-point number in a hash field, and returns the new value. */ hincrbyfloat(key: Key, field: Value, by: number | string): Answer<string, C>;
    /** Returns the names of all fields of a hash. */ hkeys(key: Key): Answer<string[], C>;
    /** Returns the number of fields of a hash. */ hlen(key: Key): Answer<number, C>;
    /** Returns the values of several fields, with null for each one that does not exist. */ hmget(...args: [key: Key, ...fields: Many<Value>]): Answer<(string | null)[], C>;
    /** Sets fields of a hash. Deprecated in favor of HSET. */ hmset(...args: [key: Key, ...fields: Pairs]): Answer<'OK', C>;
    /** Records which keys are used most. */ hotkeys<T = ReplyOf<'hotkeys'>>(...args: Loose): Answer<T, C>;
    /** Removes the expiry of fields of a hash. */ hpersist<T = ReplyOf<'hpersist'>>(...args: Loose): Answer<T, C>;
    /** Sets the time to live of hash fields in milliseconds. */ hpexpire<T = ReplyOf<'hpexpire'>>(...args: Loose): Answer<T, C>;
    /** Sets the expiration time of hash fields as a Unix timestamp in milliseconds. */ hpexpireat<T = ReplyOf<'hpexpireat'>>(...args: Loose): Answer<T, C>;
    /** Returns the expiration time of hash fields as a Unix timestamp in milliseconds. */ hpexpiretime<T = ReplyOf<'hpexpiretime'>>(...args: Loose): Answer<T, C>;
    /** Returns the remaining time to live of hash fields in milliseconds. */ hpttl<T = ReplyOf<'hpttl'>>(...args: Loose): Answer<T, C>;
    /** Returns random fields of a hash. */ hrandfield<T = ReplyOf<'hrandfield'>>(...args: Loose): Answer<T, C>;
    /** Returns a page of fields of a hash with their values, and the next cursor. */ hscan(...args: [key: Key, cursor: number | string, ...options: Many<Value>]): Answer<[cursor: string, pairs: string[]], C>;
    /** Returns a page of fields of a hash with their values, and the next cursor. */ hscan(...args: ScanList): Answer<[cursor: string, pairs: string[]], C>;
    /** Sets fields of a hash, and returns the number of new fields. */ hset(...args: [key: Key, ...fields: Pairs]): Answer<number, C>;
    /** Sets fields of a hash and their expiry. */ hsetex<T = ReplyOf<'hsetex'>>(...args: Loose): Answer<T, C>;
    /** Sets a field of a hash if the field does not exist. Returns 1 if it was set. */ hsetnx(key: Key, field: Value, value: Value): Answer<number, C>;
    /** Sets a field of a hash if the field does not exist. Returns 1 if it was set. */ hsetnx(key: Key, pair: readonly [Value, Value]): Answer<number, C>;
    /** Returns the length of the value of a field. */ hstrlen<T = ReplyOf<'hstrlen'>>(...args: Loose): Answer<T, C>;
    /** Returns the remaining time to live of hash fields in seconds. */ httl<T = ReplyOf<'httl'>>(...args: Loose): Answer<T, C>;
    /** Returns the values of all fields of a hash. */ hvals(key: Key): Answer<string[], C>;
    /** Increments an integer by 1, and returns the new value. A missing key counts as 0. */ incr(key: Key): Answer<number, C>;
    /** Increments an integer by a given amount, and returns the new value. A missing key counts as 0. */ incrby(key: Key, by: number | string): Answer<number, C>;
    /** Increments a floating-point number by a given amount, and returns the new value. */ incrbyfloat(key: Key, by: number | string): Answer<string, C>;
    /** Increments a number and sets its expiry. */ increx<T = ReplyOf<'increx'>>(...args: Loose): Answer<T, C>;
    /** Returns information and statistics about the server, such as its version, memory use and replication state. */ info(...args: Many<string>): Answer<string, C>;
    /** Returns all keys that match a pattern. It blocks the server while it runs, so prefer SCAN. */ keys(pattern: string): Answer<string[], C>;
    /** Returns the Unix timestamp of the last successful save to disk. */ lastsave<T = ReplyOf<'lastsave'>>(...args: Loose): Answer<T, C>;
    /** Returns the latency spikes that the server has recorded. */ latency<T = ReplyOf<'latency'>>(...args: Loose): Answer<T, C>;
    /** Returns the longest common subsequence of two strings. */ lcs<T = ReplyOf<'lcs'>>(...args: Loose): Answer<T, C>;
    /** Returns an item of a list by its position, or null. */ lindex(key: Key, index: number): Answer<string | null, C>;
    /** Inserts an item before or after another one. */ linsert<T = ReplyOf<'linsert'>>(...args: Loose): Answer<T, C>;
    /** Returns the length of a list. */ llen(key: Key): Answer<number, C>;
    /** Moves an item from one list to another, and returns it. */ lmove<T = ReplyOf<'lmove'>>(...args: Loose): Answer<T, C>;
    /** Moves several items from one list to another, and returns them. */ lmovem<T = ReplyOf<'lmovem'>>(...args: Loose): Answer<T, C>;
    /** Pops items from the first non-empty list. */ lmpop<T = ReplyOf<'lmpop'>>(...args: Loose): Answer<T, C>;
    /** Returns a drawing and the version of the server. */ lolwut<T = ReplyOf<'lolwut'>>(...args: Loose): Answer<T, C>;
    /** Removes and returns the first items of a list, or null if the list is empty. */ lpop(key: Key): Answer<string | null, C>;
    /** Removes and returns the first items of a list, or null if the list is empty. */ lpop(key: Key, count: number): Answer<string[] | null, C>;
    /** Returns the position of an item in a list, or null. */ lpos<T = ReplyOf<'lpos'>>(...args: Loose): Answer<T, C>;
    /** Prepends items to a list, and returns its new length. */ lpush(...args: [key: Key, ...items: Many<Value>]): Answer<number, C>;
    /** Prepends items to a list, if it exists. */ lpushx<T = ReplyOf<'lpushx'>>(...args: Loose): Answer<T, C>;
    /** Returns a range of a list. Negative indexes count from the end, so 0, -1 returns the whole list. */ lrange(key: Key, start: number, stop: number): Answer<string[], C>;
    /** Removes occurrences of an item from a list, and returns the number of removed items. */ lrem(key: Key, count: number, item: Value): Answer<number, C>;
    /** Replaces the item at a position of a list. */ lset(key: Key, index: number, item: Value): Answer<'OK', C>;
    /** Trims a list to a range. */ ltrim(key: Key, start: number, stop: number): Answer<'OK', C>;
    /** Returns how much memory a key or the server uses. */ memory<T = ReplyOf<'memory'>>(...args: Loose): Answer<T, C>;
    /** Returns several strings, with null for each one that does not exist. */ mget(...args: Many<Key>): Answer<(string | null)[], C>;
    /** Moves keys to another server. */ migrate<T = ReplyOf<'migrate'>>(...args: Loose): Answer<T, C>;
    /** Loads, lists and unloads modules of the server. */ module<T = ReplyOf<'module'>>(...args: Loose): Answer<T, C>;
    /** Moves a key to another database. */ move<T = ReplyOf<'move'>>(...args: Loose): Answer<T, C>;
    /** Sets several strings at once. */ mset(...args: Pairs): Answer<'OK', C>;
    /** Sets several strings and their expiry atomically. */ msetex<T = ReplyOf<'msetex'>>(...args: Loose): Answer<T, C>;
    /** Sets several strings if none of the keys exists. Returns 1 if they were set. */ msetnx(...args: Pairs): Answer<number, C>;
    /** Describes how a value is stored, and when it was last used. */ object<T = ReplyOf<'object'>>(...args: Loose): Answer<T, C>;
    /** Removes the expiry of a key. */ persist(key: Key): Answer<number, C>;
    /** Sets the time to live of a key in milliseconds. */ pexpire(...args: [key: Key, milliseconds: number | string, ...ExpireCondition]): Answer<number, C>;
    /** Sets the expiration time of a key as a Unix timestamp in milliseconds. */ pexpireat(...args: [key: Key, milliseconds: number | string, ...ExpireCondition]): Answer<number, C>;
    /** Returns the expiration time of a key as a Unix timestamp in milliseconds, -1 if it has no expiry, or -2 if it does not exist. */ pexpiretime<T = ReplyOf<'pexpiretime'>>(...args: Loose): Answer<T, C>;
    /** Adds elements to a HyperLogLog. */ pfadd<T = ReplyOf<'pfadd'>>(...args: Loose): Answer<T, C>;
    /** Returns the approximate cardinality of HyperLogLogs. */ pfcount<T = ReplyOf<'pfcount'>>(...args: Loose): Answer<T, C>;
    /** An internal command for testing the server. */ pfdebug<T = ReplyOf<'pfdebug'>>(...args: Loose): Answer<T, C>;
    /** Merges HyperLogLogs into one. */ pfmerge<T = ReplyOf<'pfmerge'>>(...args: Loose): Answer<T, C>;
    /** An internal command for testing the server. */ pfselftest<T = ReplyOf<'pfselftest'>>(...args: Loose): Answer<T, C>;
    /** Returns PONG, or the message. */ ping(): Answer<'PONG', C>;
    /** Returns PONG, or the message. */ ping(message: string): Answer<string, C>;
    /** This is not a real command. The server treats it as an HTTP request and closes the connection. */ post<T = ReplyOf<'post'>>(...args: Loose): Answer<T, C>;
    /** Sets a string that expires after a number of milliseconds. */ psetex(key: Key, milliseconds: number | string, value: Value): Answer<'OK', C>;
    /** Subscribes to all channels that match patterns. Messages are emitted as 'pmessage' events. */ psubscribe(...args: Many<Key>): Answer<number, C>;
    /** Returns the remaining time to live of a key in milliseconds, -1 if it has no expiry, or -2 if it does not exist. */ pttl(key: Key): Answer<number, C>;
    /** Publishes a message to a channel, and returns the number of subscribers on this server that received it. */ publish(channel: Key, message: Value): Answer<number, C>;
    /** Returns the active channels and their subscriber counts. */ pubsub<T = ReplyOf<'pubsub'>>(...args: Loose): Answer<T, C>;
    /** Unsubscribes from the given patterns, or from all patterns if no argument is given. */ punsubscribe(...args: Many<Key>): Answer<number, C>;
    /** Returns a random key, or null if the database is empty. */ randomkey(): Answer<string | null, C>;
    /** Allows reads from a replica of a Redis Cluster. */ readonly<T = ReplyOf<'readonly'>>(...args: Loose): Answer<T, C>;
    /** Disables the READONLY mode of a Redis Cluster connection. */ readwrite<T = ReplyOf<'readwrite'>>(...args: Loose): Answer<T, C>;
    /** Renames a key, overwriting any key that has the new name. */ rename(key: Key, newKey: Key): Answer<'OK', C>;
    /** Renames a key, unless the new name is taken. Returns 1 if it was renamed. */ renamenx(key: Key, newKey: Key): Answer<number, C>;
    /** Makes the server a replica of another server, or promotes it. Do not use it on servers that Sentinel manages. */ replicaof<T = ReplyOf<'replicaof'>>(...args: Loose): Answer<T, C>;
    /** Creates a key from a value that DUMP has serialized. */ restore<T = ReplyOf<'restore'>>(...args: Loose): Answer<T, C>;
    /** An internal command for migrating keys in a Redis Cluster. */ 'restore-asking'<T = ReplyOf<'restore-asking'>>(...args: Loose): Answer<T, C>;
    /** Returns the replication role and state of the server. */ role<T = ReplyOf<'role'>>(...args: Loose): Answer<T, C>;
    /** Removes and returns the last items of a list, or null if the list is empty. */ rpop(key: Key): Answer<string | null, C>;
    /** Removes and returns the last items of a list, or null if the list is empty. */ rpop(key: Key, count: number): Answer<string[] | null, C>;
    /** Moves the last item of a list to the front of another. Deprecated in favor of LMOVE. */ rpoplpush<T = ReplyOf<'rpoplpush'>>(...args: Loose): Answer<T, C>;
    /** Appends items to a list, and returns its new length. */ rpush(...args: [key: Key, ...items: Many<Value>]): Answer<number, C>;
    /** Appends items to a list, if it exists. */ rpushx<T = ReplyOf<'rpushx'>>(...args: Loose): Answer<T, C>;
    /** Adds members to a set, and returns the number of new members. */ sadd(...args: [key: Key, ...members: Many<Value>]): Answer<number, C>;
    /** Adds members to a set, and sets their expiry. */ saddex<T = ReplyOf<'saddex'>>(...args: Loose): Answer<T, C>;
    /** Saves the data to disk. It blocks the server while it runs, so prefer BGSAVE. */ save<T = ReplyOf<'save'>>(...args: Loose): Answer<T, C>;
    /** Returns a page of keys and the next cursor, which is '0' after the last page. */ scan(...args: [cursor: number | string, ...options: Many<Value>]): Answer<[cursor: string, keys: string[]], C>;
    /** Returns the number of members of a set. */ scard(key: Key): Answer<number, C>;
    /** Loads, finds and stops Lua scripts. */ script<T = ReplyOf<'script'>>(...args: Loose): Answer<T, C>;
    /** Returns the members of the first set that are in none of the others. */ sdiff(...args: Many<Key>): Answer<string[], C>;
    /** Returns how many members SDIFF would return. */ sdiffcard<T = ReplyOf<'sdiffcard'>>(...args: Loose): Answer<T, C>;
    /** Stores the members of the first set that are in none of the others. */ sdiffstore<T = ReplyOf<'sdiffstore'>>(...args: Loose): Answer<T, C>;
    /** Selects the database for all later commands of this client. */ select(database: number | string): Answer<'OK', C>;
    /** Queries or configures a Sentinel. The client must be connected to the port of that Sentinel. */ sentinel<T = ReplyOf<'sentinel'>>(...args: Loose): Answer<T, C>;
    /** Sets a string. EX and PX set an expiry, NX and XX make the write conditional, and GET returns the previous value. */ set(key: Key, value: Value): Answer<'OK', C>;
    /** Sets a string. EX and PX set an expiry, NX and XX make the write conditional, and GET returns the previous value. */ set(...args: [key: Key, value: Value, ...Expiry]): Answer<'OK', C>;
    /** Sets a string. EX and PX set an expiry, NX and XX make the write conditional, and GET returns the previous value. */ set(key: Key, value: Value, condition: Condition): Answer<'OK' | null, C>;
    /** Sets a string. EX and PX set an expiry, NX and XX make the write conditional, and GET returns the previous value. */ set(...args: [key: Key, value: Value, condition: Condition, ...Expiry]): Answer<'OK' | null, C>;
    /** Sets a string. EX and PX set an expiry, NX and XX make the write conditional, and GET returns the previous value. */ set(...args: [key: Key, value: Value, ...Expiry, condition: Condition]): Answer<'OK' | null, C>;
    /** Sets a string. EX and PX set an expiry, NX and XX make the write conditional, and GET returns the previous value. */ set(...args: [key: Key, value: Value, 'GET' | 'get']): Answer<string | null, C>;
    /** Sets a string. EX and PX set an expiry, NX and XX make the write conditional, and GET returns the previous value. */ set(...args: [key: Key, value: Value, ...Expiry, 'GET' | 'get']): Answer<string | null, C>;
    /** Sets a string. EX and PX set an expiry, NX and XX make the write conditional, and GET returns the previous value. */ set(...args: [key: Key, value: Value, condition: Condition, 'GET' | 'get']): Answer<string | null, C>;
    /** Sets a string. EX and PX set an expiry, NX and XX make the write conditional, and GET returns the previous value. */ set(...args: [key: Key, value: Value, ...Expiry, condition: Condition, 'GET' | 'get']): Answer<string | null, C>;
    /** Sets a bit of a string, and returns its previous value. */ setbit<T = ReplyOf<'setbit'>>(...args: Loose): Answer<T, C>;
    /** Sets a string that expires after a number of seconds. */ setex(key: Key, seconds: number | string, value: Value): Answer<'OK', C>;
    /** Sets a string unless the key exists. Returns 1 if it was set. */ setnx(key: Key, value: Value): Answer<number, C>;
    /** Overwrites a part of a string, and returns its length. */ setrange<T = ReplyOf<'setrange'>>(...args: Loose): Answer<T, C>;
    /** Sets the time to live of set members in seconds. */ sexpire<T = ReplyOf<'sexpire'>>(...args: Loose): Answer<T, C>;
    /** Sets the expiration time of set members as a Unix timestamp in seconds. */ sexpireat<T = ReplyOf<'sexpireat'>>(...args: Loose): Answer<T, C>;
    /** Returns the expiration time of set members as a Unix timestamp in seconds. */ sexpiretime<T = ReplyOf<'sexpiretime'>>(...args: Loose): Answer<T, C>;
    /** Saves the data and shuts down the server. */ shutdown<T = ReplyOf<'shutdown'>>(...args: Loose): Answer<T, C>;
    /** Returns the intersection of sets. */ sinter(...args: Many<Key>): Answer<string[], C>;
    /** Returns the size of the intersection of sets. */ sintercard<T = ReplyOf<'sintercard'>>(...args: Loose): Answer<T, C>;
    /** Stores the intersection of sets. */ sinterstore<T = ReplyOf<'sinterstore'>>(...args: Loose): Answer<T, C>;
    /** Returns 1 if the set has the member, otherwise 0. */ sismember(key: Key, member: Value): Answer<0 | 1, C>;
    /** Deprecated in favor of REPLICAOF. */ slaveof<T = ReplyOf<'slaveof'>>(...args: Loose): Answer<T, C>;
    /** Reads or resets the log of slow commands. */ slowlog<T = ReplyOf<'slowlog'>>(...args: Loose): Answer<T, C>;
    /** Returns all members of a set. */ smembers(key: Key): Answer<string[], C>;
    /** Returns 1 for each given member that the set contains, and 0 for each other one. */ smismember(...args: [key: Key, ...members: Many<Value>]): Answer<number[], C>;
    /** Moves a member from one set to another. */ smove<T = ReplyOf<'smove'>>(...args: Loose): Answer<T, C>;
    /** Returns the items of a list or set in order, or stores them. */ sort<T = ReplyOf<'sort'>>(...args: Loose): Answer<T, C>;
    /** Returns the items of a list or set in order. */ sort_ro<T = ReplyOf<'sort_ro'>>(...args: Loose): Answer<T, C>;
    /** Removes the expiry of members of a set. */ spersist<T = ReplyOf<'spersist'>>(...args: Loose): Answer<T, C>;
    /** Sets the time to live of set members in milliseconds. */ spexpire<T = ReplyOf<'spexpire'>>(...args: Loose): Answer<T, C>;
    /** Sets the expiration time of set members as a Unix timestamp in milliseconds. */ spexpireat<T = ReplyOf<'spexpireat'>>(...args: Loose): Answer<T, C>;
    /** Returns the expiration time of set members as a Unix timestamp in milliseconds. */ spexpiretime<T = ReplyOf<'spexpiretime'>>(...args: Loose): Answer<T, C>;
    /** Removes random members of a set, and returns them. */ spop(key: Key): Answer<string | null, C>;
    /** Removes random members of a set, and returns them. */ spop(key: Key, count: number): Answer<string[], C>;
    /** Returns the remaining time to live of set members in milliseconds. */ spttl<T = ReplyOf<'spttl'>>(...args: Loose): Answer<T, C>;
    /** Sends a message to a shard channel. */ spublish<T = ReplyOf<'spublish'>>(...args: Loose): Answer<T, C>;
    /** Returns random members of a set. */ srandmember(key: Key): Answer<string | null, C>;
    /** Returns random members of a set. */ srandmember(key: Key, count: number): Answer<string[], C>;
    /** Removes members from a set, and returns the number of removed members. */ srem(...args: [key: Key, ...members: Many<Value>]): Answer<number, C>;
    /** Returns a page of members of a set, and the next cursor. */ sscan(...args: [key: Key, cursor: number | string, ...options: Many<Value>]): Answer<[cursor: string, members: string[]], C>;
    /** Returns a page of members of a set, and the next cursor. */ sscan(...args: ScanList): Answer<[cursor: string, members: string[]], C>;
    /** Subscribes to shard channels. Messages are emitted as 'smessage' events. */ ssubscribe(...args: Many<Key>): Answer<number, C>;
    /** Deprecated in favor of LCS. */ stralgo<T = ReplyOf<'stralgo'>>(...args: Loose): Answer<T, C>;
    /** Returns the length of a string in bytes. */ strlen(key: Key): Answer<number, C>;
    /** Returns the remaining time to live of set members in seconds. */ sttl<T = ReplyOf<'sttl'>>(...args: Loose): Answer<T, C>;
    /** Subscribes to channels. Messages are emitted as 'message' events. */ subscribe(...args: Many<Key>): Answer<number, C>;
    /** Deprecated in favor of GETRANGE. */ substr<T = ReplyOf<'substr'>>(...args: Loose): Answer<T, C>;
    /** Returns the union of sets. */ sunion(...args: Many<Key>): Answer<string[], C>;
    /** Returns the size of the union of sets. */ sunioncard<T = ReplyOf<'sunioncard'>>(...args: Loose): Answer<T, C>;
    /** Stores the union of sets. */ sunionstore<T = ReplyOf<'sunionstore'>>(...args: Loose): Answer<T, C>;
    /** Unsubscribes from the given shard channels, or from all shard channels if no argument is given. */ sunsubscribe(...args: Many<Key>): Answer<number, C>;
    /** Exchanges the data of two databases. */ swapdb<T = ReplyOf<'swapdb'>>(...args: Loose): Answer<T, C>;
    /** Returns the server time as a Unix timestamp in seconds, and the microseconds within that second. */ time(): Answer<[seconds: string, microseconds: string], C>;
    /** Marks keys as used, and returns how many of them exist. */ touch(...args: Many<Key>): Answer<number, C>;
    /** An internal command for migrating slots in a Redis Cluster. */ trimslots<T = ReplyOf<'trimslots'>>(...args: Loose): Answer<T, C>;
    /** Returns the remaining time to live of a key in seconds, -1 if it has no expiry, or -2 if it does not exist. */ ttl(key: Key): Answer<number, C>;
    /** Returns the type of a value, such as string, hash, list, set, zset or stream, or 'none' for a missing key. */ type(key: Key): Answer<string, C>;
    /** Deletes keys like DEL, and frees their memory in the background. */ unlink(...args: Many<Key>): Answer<number, C>;
    /** Unsubscribes from the given channels, or from all channels if no argument is given. */ unsubscribe(...args: Many<Key>): Answer<number, C>;
    /** Stops watching all keys. */ unwatch(): Answer<'OK', C>;
    /** Adds an element with its vector to a vector set. */ vadd<T = ReplyOf<'vadd'>>(...args: Loose): Answer<T, C>;
    /** Returns the number of elements of a vector set. */ vcard<T = ReplyOf<'vcard'>>(...args: Loose): Answer<T, C>;
    /** Returns how many dimensions the vectors have. */ vdim<T = ReplyOf<'vdim'>>(...args: Loose): Answer<T, C>;
    /** Returns the vector of an element. */ vemb<T = ReplyOf<'vemb'>>(...args: Loose): Answer<T, C>;
    /** Returns the JSON attributes of an element. */ vgetattr<T = ReplyOf<'vgetattr'>>(...args: Loose): Answer<T, C>;
    /** Describes a vector set. */ vinfo<T = ReplyOf<'vinfo'>>(...args: Loose): Answer<T, C>;
    /** Returns 1 if the vector set has the element, otherwise 0. */ vismember<T = ReplyOf<'vismember'>>(...args: Loose): Answer<T, C>;
    /** Returns the neighbors of an element in the graph of a vector set. */ vlinks<T = ReplyOf<'vlinks'>>(...args: Loose): Answer<T, C>;
    /** Returns random elements of a vector set. */ vrandmember<T = ReplyOf<'vrandmember'>>(...args: Loose): Answer<T, C>;
    /** Returns the elements of a vector set in lexicographical order. */ vrange<T = ReplyOf<'vrange'>>(...args: Loose): Answer<T, C>;
    /** Removes an element from a vector set. */ vrem<T = ReplyOf<'vrem'>>(...args: Loose): Answer<T, C>;
    /** Sets the JSON attributes of an element. */ vsetattr<T = ReplyOf<'vsetattr'>>(...args: Loose): Answer<T, C>;
    /** Returns the elements whose vectors are most similar. */ vsim<T = ReplyOf<'vsim'>>(...args: Loose): Answer<T, C>;
    /** Waits until replicas have acknowledged the previous writes of this client. Returns the number of such replicas. */ wait(replicas: number | string, milliseconds: number | string): Answer<number, C>;
    /** Waits until writes are in the append-only files of the server and its replicas. */ waitaof<T = ReplyOf<'waitaof'>>(...args: Loose): Answer<T, C>;
    /** Watches keys. The next transaction is aborted if one of them changes. */ watch(...args: Many<Key>): Answer<'OK', C>;
    /** Acknowledges messages of a stream for a consumer group. */ xack<T = ReplyOf<'xack'>>(...args: Loose): Answer<T, C>;
    /** Acknowledges messages of a stream for a consumer group, and deletes them. */ xackdel<T = ReplyOf<'xackdel'>>(...args: Loose): Answer<T, C>;
    /** Adds a message to a stream, and returns its id. */ xadd<T = ReplyOf<'xadd'>>(...args: Loose): Answer<T, C>;
    /** Claims the messages that have been pending for another consumer for a minimum time. */ xautoclaim<T = ReplyOf<'xautoclaim'>>(...args: Loose): Answer<T, C>;
    /** Configures how long a stream detects duplicate messages. */ xcfgset<T = ReplyOf<'xcfgset'>>(...args: Loose): Answer<T, C>;
    /** Claims pending messages of another consumer. */ xclaim<T = ReplyOf<'xclaim'>>(...args: Loose): Answer<T, C>;
    /** Deletes messages of a stream. */ xdel<T = ReplyOf<'xdel'>>(...args: Loose): Answer<T, C>;
    /** Deletes messages of a stream, with control over their references in consumer groups. */ xdelex<T = ReplyOf<'xdelex'>>(...args: Loose): Answer<T, C>;
    /** Creates, changes and deletes consumer groups of a stream. */ xgroup<T = ReplyOf<'xgroup'>>(...args: Loose): Answer<T, C>;
    /** An internal command for the append-only file. */ xidmprecord<T = ReplyOf<'xidmprecord'>>(...args: Loose): Answer<T, C>;
    /** Describes a stream, its consumer groups or their consumers. */ xinfo<T = ReplyOf<'xinfo'>>(...args: Loose): Answer<T, C>;
    /** Returns the number of messages in a stream. */ xlen<T = ReplyOf<'xlen'>>(...args: Loose): Answer<T, C>;
    /** Releases pending messages back to their consumer group. */ xnack<T = ReplyOf<'xnack'>>(...args: Loose): Answer<T, C>;
    /** Returns the messages that were delivered to a consumer group and not acknowledged. */ xpending<T = ReplyOf<'xpending'>>(...args: Loose): Answer<T, C>;
    /** Returns the messages of a stream between two IDs. - and + stand for the lowest and the highest ID. */ xrange<T = ReplyOf<'xrange'>>(...args: Loose): Answer<T, C>;
    /** Returns the messages after the given IDs. With BLOCK, it waits for new messages. */ xread<T = ReplyOf<'xread'>>(...args: Loose): Answer<T, C>;
    /** Returns messages for a consumer in a group. With BLOCK, it waits for new messages. */ xreadgroup<T = ReplyOf<'xreadgroup'>>(...args: Loose): Answer<T, C>;
    /** Returns the messages of a stream between two ids, newest first. */ xrevrange<T = ReplyOf<'xrevrange'>>(...args: Loose): Answer<T, C>;
    /** An internal command for replicating streams. */ xsetid<T = ReplyOf<'xsetid'>>(...args: Loose): Answer<T, C>;
    /** Deletes the oldest messages of a stream. */ xtrim<T = ReplyOf<'xtrim'>>(...args: Loose): Answer<T, C>;
    /** Adds members with their scores to a sorted set, or changes the scores. */ zadd(...args: [key: Key, ...scoresAndMembers: Many<Value>]): Answer<number, C>;
    /** Returns the number of members of a sorted set. */ zcard(key: Key): Answer<number, C>;
    /** Returns how many members have a score within a range. */ zcount(key: Key, min: Score, max: Score): Answer<number, C>;
    /** Returns the members of the first sorted set that are in none of the others. */ zdiff<T = ReplyOf<'zdiff'>>(...args: Loose): Answer<T, C>;
    /** Stores the members of the first sorted set that are in none of the others. */ zdiffstore<T = ReplyOf<'zdiffstore'>>(...args: Loose): Answer<T, C>;
    /** Increments the score of a member, and returns the new score. */ zincrby(key: Key, by: Score, member: Value): Answer<string, C>;
    /** Returns the intersection of sorted sets. */ zinter<T = ReplyOf<'zinter'>>(...args: Loose): Answer<T, C>;
    /** Returns the size of the intersection of sorted sets. */ zintercard<T = ReplyOf<'zintercard'>>(...args: Loose): Answer<T, C>;
    /** Stores the intersection of sorted sets. */ zinterstore<T = ReplyOf<'zinterstore'>>(...args: Loose): Answer<T, C>;
    /** Returns how many members are within a lexicographical range. */ zlexcount<T = ReplyOf<'zlexcount'>>(...args: Loose): Answer<T, C>;
    /** Moves members from one sorted set to another, by score. */ zmove<T = ReplyOf<'zmove'>>(...args: Loose): Answer<T, C>;
    /** Moves members from one sorted set to another, by name. */ zmovemember<T = ReplyOf<'zmovemember'>>(...args: Loose): Answer<T, C>;
    /** Pops the members with the lowest or highest scores from the first non-empty sorted set. */ zmpop<T = ReplyOf<'zmpop'>>(...args: Loose): Answer<T, C>;
    /** Returns the scores of several members, with null for each one that does not exist. */ zmscore<T = ReplyOf<'zmscore'>>(...args: Loose): Answer<T, C>;
    /** Removes and returns the members with the highest scores, together with their scores. */ zpopmax(key: Key): Answer<string[], C>;
    /** Removes and returns the members with the highest scores, together with their scores. */ zpopmax(key: Key, count: number): Answer<string[], C>;
    /** Removes and returns the members with the lowest scores, together with their scores. */ zpopmin(key: Key): Answer<string[], C>;
    /** Removes and returns the members with the lowest scores, together with their scores. */ zpopmin(key: Key, count: number): Answer<string[], C>;
    /** Returns random members of a sorted set. */ zrandmember<T = ReplyOf<'zrandmember'>>(...args: Loose): Answer<T, C>;
    /** Returns members by rank, or with BYSCORE or BYLEX by score or name. */ zrange(...args: [key: Key, start: Score, stop: Score, ...options: Many<Value>]): Answer<string[], C>;
    /** Returns the members within a lexicographical range. */ zrangebylex<T = ReplyOf<'zrangebylex'>>(...args: Loose): Answer<T, C>;
    /** Returns the members with a score within a range, lowest first. */ zrangebyscore(...args: [key: Key, min: Score, max: Score, ...Limit]): Answer<string[], C>;
    /** Returns the members with a score within a range, lowest first. */ zrangebyscore(...args: [key: Key, min: Score, max: Score, WithScores, ...Limit]): Answer<string[], C>;
    /** Stores a range of a sorted set in another key. */ zrangestore<T = ReplyOf<'zrangestore'>>(...args: Loose): Answer<T, C>;
    /** Returns the rank of a member, lowest score first, or null. */ zrank(key: Key, member: Value): Answer<number | null, C>;
    /** Removes members from a sorted set, and returns the number of removed members. */ zrem(...args: [key: Key, ...members: Many<Value>]): Answer<number, C>;
    /** Removes the members within a lexicographical range. */ zremrangebylex<T = ReplyOf<'zremrangebylex'>>(...args: Loose): Answer<T, C>;
    /** Removes the members between two ranks. */ zremrangebyrank(key: Key, start: number, stop: number): Answer<number, C>;
    /** Removes the members with a score within a range. */ zremrangebyscore(key: Key, min: Score, max: Score): Answer<number, C>;
    /** Returns members by rank, highest score first. */ zrevrange(key: Key, start: number, stop: number): Answer<string[], C>;
    /** Returns members by rank, highest score first. */ zrevrange(...args: [key: Key, start: number, stop: number, WithScores]): Answer<string[], C>;
    /** Returns the members within a lexicographical range, in reverse order. */ zrevrangebylex<T = ReplyOf<'zrevrangebylex'>>(...args: Loose): Answer<T, C>;
    /** Returns the members with a score within a range, highest first. */ zrevrangebyscore<T = ReplyOf<'zrevrangebyscore'>>(...args: Loose): Answer<T, C>;
    /** Returns the rank of a member, highest score first, or null. */ zrevrank(key: Key, member: Value): Answer<number | null, C>;
    /** Returns a page of members of a sorted set with their scores, and the next cursor. */ zscan(...args: [key: Key, cursor: number | string, ...options: Many<Value>]): Answer<[cursor: string, pairs: string[]], C>;
    /** Returns a page of members of a sorted set with their scores, and the next cursor. */ zscan(...args: ScanList): Answer<[cursor: string, pairs: string[]], C>;
    /** Returns the score of a member as a string, or null. */ zscore(key: Key, member: Value): Answer<string | null, C>;
    /** Returns the union of sorted sets. */ zunion<T = ReplyOf<'zunion'>>(...args: Loose): Answer<T, C>;
    /** Stores the union of sorted sets. */ zunionstore<T = ReplyOf<'zunionstore'>>(...args: Loose): Answer<T, C>;
  }
  // </generated>
}

/** When it is called with `new` or used as a type, the default export is the client, as in ioredis. */
// biome-ignore lint/suspicious/noRedeclare: TypeScript merges a function and a class
declare class createHelpers {
  constructor(port: number | string, host: string, options?: createHelpers.ClientOptions);
  constructor(address: number | string, options?: createHelpers.ClientOptions);
  constructor(options?: createHelpers.ClientOptions);
}
interface createHelpers extends createHelpers.Redis {}

export = createHelpers;
