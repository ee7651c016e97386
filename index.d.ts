/// <reference types="node" />

import type { SrvRecord } from 'node:dns';
import { EventEmitter } from 'node:events';
import { Readable, type ReadableOptions } from 'node:stream';

/**
 * Creates a Redis client and the helper functions of jambonz' apps.
 *
 * @example
 * const { client, addKey, retrieveKey } = createHelpers({}, { error: console.error });
 * await addKey('greeting', 'hello', 60);
 * console.log(await retrieveKey('greeting')); // hello
 * await client.quit();
 *
 * @param opts Options of the client, or its URL. Absent, `null` or `{}`: read from the environment (`JAMBONES_REDIS_*`).
 *   Other options replace the environment, except for the lifetimes of calls.
 * @param logger pino, or an object with some of `debug`, `info` and `error`.
 * @param ignored Some apps pass a tracer.
 * @throws ConfigurationError if an option or a variable is missing or malformed.
 */
declare function createHelpers(
  opts?: createHelpers.RedisOptions | string | null,
  logger?: createHelpers.Logger | null,
  ignored?: unknown
): createHelpers.Helpers;

declare namespace createHelpers {
  // Naming the exports switches the implicit ones off: below, each has its own `export`.
  export { createHelpers, createHelpers as default };

  // ---- helpers ---------------------------------------------------------------------------------------------

  export interface Logger {
    // biome-ignore lint/suspicious/noExplicitAny: pino's first argument is an object or a text
    debug?(...args: any[]): void;
    // biome-ignore lint/suspicious/noExplicitAny: see above
    info?(...args: any[]): void;
    // biome-ignore lint/suspicious/noExplicitAny: see above
    error?(...args: any[]): void;
  }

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

  /** A call. Stored as strings, without properties that are null, undefined or objects. */
  export interface CallInfo {
    callSid: string;
    callId: string;
    accountSid: string;
    /** The number 100 (not the string) adds the call to the list of calls. */
    sipStatus: number;
    callStatus: CallStatus;
    // biome-ignore lint/suspicious/noExplicitAny: `any` lets instances of classes in, `unknown` does not
    [property: string]: any;
  }

  export interface CallQuery {
    accountSid: string;
    direction?: string;
    from?: string;
    to?: string;
    callStatus?: string;
  }

  export interface NamedLength {
    name: string;
    length: number;
  }

  /** Stops monitoring; the callback is not called any more. Works with `using`, too. */
  export type StopMonitoring = (() => void) & Disposable;

  /**
   * The client and its 37 helper functions, which may be destructured.
   *
   * Where a type has both `null` and `undefined`: `null` means that Redis has no such value, `undefined` that
   * an error occurred and was logged.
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
     * Stores a call, or changes it. It expires after `JAMBONES_MAX_CALL_LIFETIME` seconds, or `_AFTER_COMPLETED`.
     * False on an error.
     */
    updateCallStatus(callInfo: CallInfo, serviceUrl?: string): Promise<boolean>;
    /** Returns a call. */
    retrieveCall(accountSid: string, callSid: string): Promise<Record<string, string> | null | undefined>;
    /** Deletes a call, and removes it from the list. */
    deleteCall(accountSid: string, callSid: string): Promise<boolean>;
    /** Returns the calls of an account, oldest first. Incomplete after an error, which is logged. */
    listCalls(query: string | CallQuery): Promise<Record<string, string>[]>;
    /** Removes expired calls from the list, and returns how many; undefined if another process is doing it. */
    purgeCalls(): Promise<number | undefined>;
    /** Returns how many calls an account has: a string, as Redis stores it, or the number 0. */
    getCallCount(accountSid: string): Promise<{ inbound: string | 0; outbound: string | 0 } | undefined>;
    /** Returns the keys of an account's conferences. */
    listConferences(accountSid: string, glob?: string | null): Promise<string[] | undefined>;
    /** Returns an account's queues that are lists, with their lengths. */
    listQueues(accountSid: string, glob?: string | null): Promise<NamedLength[] | undefined>;
    /** Returns an account's queues that are sorted sets. Rejects if the length of one cannot be read. */
    listSortedSets(accountSid: string, glob?: string | null): Promise<NamedLength[] | undefined>;

    /** Creates a set, or replaces it, and returns the number of its members. */
    createSet(name: string, members: Iterable<Value>): Promise<number | undefined>;
    /** Adds members to a set, and returns how many of them are new. */
    addToSet(
      name: string,
      members: Value | readonly Value[] | ReadonlySet<Value>
    ): Promise<number | undefined>;
    /** Removes members of a set, and returns how many there were. */
    removeFromSet(
      name: string,
      members: Value | readonly Value[] | ReadonlySet<Value>
    ): Promise<number | undefined>;
    /** Returns all members of a set. */
    retrieveSet(name: string): Promise<string[] | undefined>;
    /** Returns 1 if the set has the member, otherwise 0. */
    isMemberOfSet(name: string, member: Value): Promise<0 | 1 | undefined>;
    /** Calls back with the members of a set at once and after each change. `interval`: seconds, at least 10. */
    monitorSet(
      name: string,
      interval: number,
      callback: (members: string[]) => void
    ): Promise<StopMonitoring>;

    /**
     * Creates a hash. True only for the caller that created it: an existing one only gets the new expiry. Rejects on
     * an error.
     */
    createHash(key: string, obj: object | string, expiry?: number | string): Promise<boolean>;
    /** Returns a hash. */
    retrieveHash(key: string): Promise<Record<string, string> | null | undefined>;
    /** Accepts calls of a carrier from an address for some seconds. Rejects on an error. */
    createEphemeralGateway(ipAddress: string, voipCarrierSid: string, ttlSeconds: number): Promise<boolean>;
    /** Ends that, and returns whether there was anything to end. Rejects on an error. */
    deleteEphemeralGateway(ipAddress: string, voipCarrierSid: string): Promise<boolean>;
    /** Returns the carriers of an address. Rejects on an error. */
    queryEphemeralGateways(ipAddress: string): Promise<string[]>;

    /** Stores a value, with an expiry if one is given. */
    addKey(key: string, value: Value, expirySeconds?: number | string): Promise<'OK' | undefined>;
    /** Stores a value unless the key exists: then it returns null. */
    addKeyNx(key: string, value: Value, expirySeconds?: number | string): Promise<'OK' | null | undefined>;
    /** Returns a value. */
    retrieveKey(key: string): Promise<string | null | undefined>;
    /** Deletes a key. False if it did not exist, or on an error. */
    deleteKey(key: string): Promise<boolean>;
    /** Adds 1 to a counter, and returns the result. An expiry begins again each time. */
    incrKey(key: string, expirySeconds?: number | string): Promise<number | undefined>;
    /** Subtracts 1 from a counter, and returns the result. */
    decrKey(key: string): Promise<number | undefined>;
    /** As `decrKey`, but a missing counter stays missing, and the result is 0. */
    decrKeyIfExists(key: string): Promise<number | undefined>;

    /** Adds an item to a queue by priority: the lowest number is served first, 999 if there is none. */
    addToSortedSet(name: string, item: Value, priority?: number): Promise<number | undefined>;
    /** Removes the next item of such a queue, and returns it; undefined if the queue is empty. */
    retrieveFromSortedSet(name: string): Promise<string | undefined>;
    /** Removes the items that match, and returns them, also those removed before an error. */
    retrieveByPatternSortedSet(name: string, pattern: string): Promise<string[]>;
    /** Returns the length of such a queue. */
    sortedSetLength(name: string): Promise<number | undefined>;
    /** Returns the positions of the items that match. */
    sortedSetPositionByPattern(name: string, pattern: string): Promise<number[] | undefined>;

    /** Adds an item at the end of a list, and returns its new length. */
    pushBack(name: string, item: Value): Promise<number | undefined>;
    /** Removes the first item of a list, and returns it. */
    popFront(name: string): Promise<string | null | undefined>;
    /** Returns the length of a list. */
    lengthOfList(name: string): Promise<number | undefined>;
    /** Removes items that are equal to this one, and returns how many there were. */
    removeFromList(name: string, item: Value): Promise<number | undefined>;
    /** Returns the position of an item in a list, or -1. */
    getListPosition(name: string, item: string): Promise<number | undefined>;
  }

  // ---- options ---------------------------------------------------------------------------------------------

  export interface Address {
    host: string;
    port: number;
  }

  export type Password = string | (() => string | Promise<string>);

  type SecureVersion = 'TLSv1.3' | 'TLSv1.2' | 'TLSv1.1' | 'TLSv1';

  /**
   * Options of Node's `tls.connect`, certificates and keys in PEM. docs/options.md has those that are
   * refused.
   */
  export interface TlsOptions {
    /** Authorities to trust instead of those that Node.js trusts. */
    ca?: string | Buffer | (string | Buffer)[];
    /** The client's certificate, with its chain. */
    cert?: string | Buffer | (string | Buffer)[];
    /** Its private key. */
    key?: string | Buffer;
    /** Of `key`. */
    passphrase?: string;
    /** Name that the server's certificate must have, instead of the host. */
    servername?: string;
    /** `false` accepts any certificate. Default: true. */
    rejectUnauthorized?: boolean;
    /** The oldest version to use; versions before `TLSv1.2` are never used. */
    minVersion?: SecureVersion;
    /** The newest version to use. */
    maxVersion?: SecureVersion;
    /** `TLSv1_2_method` for TLS 1.2 only. */
    secureProtocol?: string;
    /** Host of a single Redis, instead of `host` beside `tls`. */
    host?: string;
    /** As `host`. */
    port?: number;
    /**
     * Paths of PEM files, read again for each new connection. Until the first one, `ca`, `cert` and `key` are
     * used. If renewed files cannot be used, the last usable ones stay in use, with the warning
     * `REDIS_TLS_FILES`.
     */
    files?: { ca?: string; cert?: string; key?: string };
  }

  /**
   * Durations are milliseconds throughout.
   *
   * @example
   * const sentinels = [{ host: '10.0.0.1' }, { host: '10.0.0.2' }, { host: '10.0.0.3' }];
   * const client = new Redis({ sentinels, name: 'mymaster', password: 'secret', lazyConnect: true });
   * client.disconnect();
   */
  export interface RedisOptions {
    /** `redis[s]://[[user]:password@]host[:port][/db][?option=value]`. Other options override its parts. */
    url?: string;
    /** Default: `localhost`. */
    host?: string;
    /** 1 to 65535. Default: 6379. */
    port?: number | string;
    /** Unix domain socket, instead of host and port. */
    path?: string;
    /** IP version to use for host names that have both; 0: whichever answers first. Default: 0. */
    family?: 0 | 4 | 6 | 'IPv4' | 'IPv6';
    /** ACL user. */
    username?: string;
    /**
     * A string, or a function called for each new connection. A new value assigned later is used by the next
     * connection.
     */
    password?: Password;
    /**
     * Interval at which a password function is called. Open connections send AUTH when its result changes. 0: only
     * for new connections. Default: 10,000, and 1,000 for a password file.
     */
    passwordRefreshInterval?: number;
    /** Logical database. Default: 0. */
    db?: number;
    /** Shown by CLIENT LIST. */
    connectionName?: string;
    /** No CLIENT SETINFO. Default: false. */
    disableClientInfo?: boolean;
    /** CLIENT LIST shows the library as `jambonz-redis-native(tag)`. */
    clientInfoTag?: string;
    /** READONLY after each handshake, for replicas of a Cluster. Default: false. */
    readOnly?: boolean;
    /** 3 requests RESP3 and falls back to RESP2 if the server refuses it. Default: 2. */
    protocol?: 2 | 3;
    /**
     * With protocol 3: `resp3` returns maps as objects, doubles as numbers and big numbers as BigInt;
     * `legacy` returns what RESP2 would. Default: `legacy`.
     */
    replyMapping?: 'legacy' | 'resp3';
    /** Prepended to every key, but not to patterns. */
    keyPrefix?: string | Buffer;
    /**
     * TLS to the server, or to the data nodes behind Sentinels. `{}` trusts the authorities that Node.js
     * trusts.
     */
    tls?: TlsOptions;
    /**
     * Idle time before TCP keepalive probes; after ten unanswered ones, one a second, the connection ends. 0:
     * none. Default: 0.
     */
    keepAlive?: number;
    /** TCP_NODELAY. Default: true. */
    noDelay?: boolean;

    /** Sentinels to ask for the master. Default port: 26379. Others are discovered through these. */
    sentinels?: { host?: string; port?: number | string }[] | null;
    /** Name of the master group, as in `sentinel monitor`. Required with `sentinels`. */
    name?: string;
    /** `replica` (or `slave`): read from a replica of that master. Default: `master`. */
    role?: 'master' | 'replica' | 'slave' | 'slave-master';
    sentinelUsername?: string;
    /** As `password`. */
    sentinelPassword?: Password;
    /** `false` ignores Sentinels that are not in the list. Default: true. */
    updateSentinels?: boolean;
    /**
     * As `retryStrategy`, while no Sentinel answers or none knows the name. Default: `reconnectDelay` more
     * after each attempt. `null`: the client ends.
     */
    sentinelRetryStrategy?: ((failures: number) => unknown) | null;
    /** TLS to the Sentinels. */
    sentinelTLS?: TlsOptions;
    /** No effect: `tls` also applies in Sentinel mode, unlike in ioredis. */
    enableTLSForSentinelMode?: boolean;
    /**
     * Maps addresses that Sentinels announce (`host:port`) to reachable ones: an object, or a synchronous
     * function that is called once for each address.
     */
    natMap?: Record<string, Address> | ((announced: string) => Address | null | undefined);
    /**
     * `early`: use a promoted node as soon as it reports itself as master, about a second before Sentinels
     * announce it; docs/failover has the risk. `announced`: wait for the announcement. Default: `early`.
     */
    followPromotion?: 'early' | 'announced';

    /** Connect at the first command or `connect()`, not at once. Default: false. */
    lazyConnect?: boolean;
    /** `false` rejects commands while there is no connection. Default: true. */
    enableOfflineQueue?: boolean;
    /** How many commands may wait for a connection. Without it, only `queueMaxBytes` limits them. */
    queueMaxCommands?: number;
    /** How many bytes of commands may wait for a connection. Default: 256 MiB. */
    queueMaxBytes?: number;
    /**
     * How long a command waits, for a connection and for its answer. 1 to 2^31. Default: none; a command waits
     * 60 s for a connection, 15 s for a server that refuses it for now, and `answerDeadline` for an answer.
     */
    commandDeadline?: number;
    /**
     * How long a command waits for the answer of a connected server; if it is set and `commandDeadline` is not,
     * also for a connection. 1 to 2^31. Default: 600,000.
     */
    answerDeadline?: number;
    /** ioredis' name for `commandDeadline`. */
    commandTimeout?: number;
    /**
     * Queued commands are rejected with MaxRetriesPerRequestError after this many failed connection attempts.
     * Default: no limit.
     */
    maxRetriesPerRequest?: number | null;
    /**
     * Called after a lost connection and after each failed attempt, with the number of consecutive failures.
     * Returns the delay before the next attempt; if it returns anything but a number, or is null itself, the
     * client closes. News from a Sentinel ends any delay. Default: at once, then `reconnectDelay` more after
     * each attempt.
     */
    retryStrategy?: ((failures: number) => unknown) | null;
    /**
     * Called for each error reply. `true` or 1: reconnect. 2: reconnect and send the command again, unless it
     * is part of a transaction.
     */
    reconnectOnError?: ((error: ReplyError) => boolean | 0 | 1 | 2) | null;
    /** `false` means `retry: 'never'`. */
    autoResendUnfulfilledCommands?: boolean;
    /**
     * Which commands are retried if the connection is lost while they are in flight. `idempotent`: those that
     * are safe to repeat, also together with the others of their pipeline or transaction; the rest is
     * rejected with ERR_REDIS_MAYBE_EXECUTED. `always`: all. `never`: none. Default: `idempotent`.
     */
    retry?: Retry;
    /** A write resolves once this many replicas have it (WAIT). 0 to 100. Default: 0. */
    waitReplicas?: number;
    /**
     * How long to wait for them before rejecting with ERR_REDIS_NOT_REPLICATED. 1 to 60,000. Default: 1,000.
     */
    waitTimeout?: number;

    /**
     * Limit for one connection attempt, TLS and Redis handshake included. 0: no limit. 0 to 2^31. Default:
     * 10,000.
     */
    connectTimeout?: number;
    /** Limit for connecting to a Sentinel and for each answer. 10 to 60,000. Without it, it follows the round trip. */
    sentinelTimeout?: number;
    /** ioredis' name for `sentinelTimeout`. */
    sentinelCommandTimeout?: number;
    /** Interval at which the server is asked for its role. 20 to 600,000. With Sentinels 500, else none while idle. */
    heartbeatInterval?: number;
    /**
     * After this long without data, with commands in flight, the client checks whether the node is alive. 50
     * to 600,000. Default: 1,000.
     */
    suspectAfter?: number;
    /** ioredis' name for `suspectAfter`. */
    socketTimeout?: number;
    /**
     * Commands that take longer appear in `stats().slow` and in a warning. 0: none. 0 to 2,147,483,648.
     * Default: 0.
     */
    slowCommand?: number;
    /** How long writes wait at most during a failover that makes no progress. 0 to 60,000. Default: 3,000. */
    holdLimit?: number;
    /** First delay between connection attempts; it grows by this much each time. 1 to 60,000. Default: 50. */
    reconnectDelay?: number;
    /** Largest delay between connection attempts. 1 to 600,000. Default: 2,000. */
    reconnectDelayMax?: number;
    /** Error stacks show where the command was called. Slows down every command. Default: false. */
    showFriendlyErrorStack?: boolean;
    /** Lua scripts that become methods; see `defineCommand()`. */
    scripts?: Record<string, ScriptDefinition>;
    /** Return integers as strings. Otherwise those beyond 2^53 are BigInt. Default: false. */
    stringNumbers?: boolean;
    /** Subscribe again after a connection was lost. Default: true. */
    autoResubscribe?: boolean;
    /** Make a client like that of `monitor()`. Default: false. */
    monitor?: boolean;
    /** A blocking command that is not answered within this time resolves to null. Default: none. */
    blockingTimeout?: number;
    /** Added to the timeout that a blocking command names itself. */
    blockingTimeoutGrace?: number;

    // Options of ioredis that are accepted and have no effect; docs/options.md says why.
    autoPipeliningIgnoredCommands?: string[];
    commandQueue?: boolean;
    disconnectTimeout?: number;
    maintEndpointType?: string;
    maintNotifications?: string;
    maintRelaxedCommandTimeout?: number;
    maintRelaxedSocketTimeout?: number;
    enableAutoPipelining?: boolean;
    enableReadyCheck?: boolean;
    failoverDetector?: boolean;
    maxLoadingRetryTime?: number | null;
    offlineQueue?: boolean;
    sentinelMaxConnections?: number;
    sentinelReconnectStrategy?: (failures: number) => unknown;
  }

  export interface ScriptDefinition {
    lua: string;
    /** How many of the arguments are keys. If absent, the first argument of each call says so. */
    numberOfKeys?: number | null;
    /** The script writes nothing: it is safe to retry, and does not wait during a failover. */
    readOnly?: boolean;
  }

  export type Retry = 'idempotent' | 'always' | 'never';

  // ---- client ----------------------------------------------------------------------------------------------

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
   * Names of events, and what listeners get.
   *
   * @example
   * const subscriber = client.duplicate();
   * const heard = new Promise((resolve) => subscriber.on('message', (...args) => resolve(args)));
   * await subscriber.subscribe('news');
   * await client.publish('news', 'it rains');
   * console.log(await heard); // [ 'news', 'it rains' ]
   * subscriber.disconnect();
   */
  export interface RedisEvents {
    /** With `lazyConnect`: no command was called yet. */
    wait: [];
    connecting: [];
    /** A connection was established. */
    connect: [];
    /** Commands are sent. */
    ready: [];
    /** The connection was lost, or an attempt to connect failed. */
    close: [];
    /** Before `connect`: `host:port` of the connected node. */
    node: [address: string];
    /** Before `close`, if the connection was in use: why it was lost. */
    lost: [reason: string];
    /** The next attempt begins after this many milliseconds. */
    reconnecting: [delay: number];
    /** The client was closed for good. */
    end: [];
    /** An attempt to connect failed; the client keeps trying. Printed if nobody listens. */
    error: [error: ConnectionError];
    /** Something that an operator should know. */
    warning: [warning: Warning];
    /** A failover is over. */
    failover: [report: FailoverReport];
    /** SELECT succeeded. */
    select: [database: number];
    /** What was published to a channel. */
    message: [channel: string, message: string];
    messageBuffer: [channel: Buffer, message: Buffer];
    /** What was published to a channel that a pattern matches. */
    pmessage: [pattern: string, channel: string, message: string];
    pmessageBuffer: [pattern: string, channel: Buffer, message: Buffer];
    /** What was published to a shard channel. */
    smessage: [channel: string, message: string];
    smessageBuffer: [channel: Buffer, message: Buffer];
    /** With protocol 3: a push message of the server, for example `invalidate` and the keys. */
    push: [kind: string, ...data: unknown[]];
    /** A client from `monitor()` receives commands from now on. */
    monitoring: [];
    /** A command was executed; `time` in seconds since 1970. */
    monitor: [time: string, args: string[], source: string, database: string];
  }

  // biome-ignore lint/suspicious/noExplicitAny: as in ioredis, a listener may declare any parameters
  type Listener = (...args: any[]) => void;

  export interface Warning {
    code: WarningCode;
    message: string;
  }

  export type WarningCode =
    /** A Sentinel's ACL forbids subscriptions: it is polled, and failovers are noticed later. */
    | 'REDIS_SENTINEL_POLLING'
    /** A Sentinel is in TILT mode: it takes no part in failovers for now. */
    | 'REDIS_SENTINEL_TILT'
    /** A Sentinel does not answer, or answers again; the others are a majority. */
    | 'REDIS_SENTINEL_AWAY'
    /** The Sentinels that answer are too few to replace a master that fails. */
    | 'REDIS_SENTINELS_TOO_FEW'
    /** The node loads its data, and the client waits for it. */
    | 'REDIS_NODE_LOADING'
    /** The node does not answer. */
    | 'REDIS_NODE_SILENT'
    /**
     * Without Sentinels: the node became a replica, and its address now leads to another master, which is
     * used.
     */
    | 'REDIS_MASTER_MOVED'
    /** A password is configured for a node or Sentinel that has none. */
    | 'REDIS_PASSWORD_NOT_NEEDED'
    /** The address without `sentinels` is that of a Sentinel, which stores no data. */
    | 'REDIS_IS_SENTINEL'
    /** The address without `sentinels` is that of a replica, which takes no writes. */
    | 'REDIS_NODE_IS_REPLICA'
    /** A configured Sentinel belongs to another deployment, and is ignored. */
    | 'REDIS_SENTINEL_STRANGER'
    /** Writes wait, because the master that the Sentinels have announced cannot be reached. */
    | 'REDIS_MASTER_UNREACHABLE'
    /** Subscriptions were interrupted; messages published meanwhile are lost. */
    | 'REDIS_MESSAGES_MISSED'
    | 'REDIS_NO_SECOND_CONNECTION'
    /**
     * Reading from a server paused for a second or more, because this process did not handle replies or
     * messages.
     */
    | 'REDIS_READING_PAUSED'
    /** Renewed files of `tls.files` cannot be used; the last usable ones stay in use. */
    | 'REDIS_TLS_FILES'
    /** A server denies or does not know commands that the client sends for itself; the message has the consequences. */
    | 'REDIS_COMMAND_UNAVAILABLE'
    /** The server rejected a new password on an open connection, which keeps its previous login. */
    | 'REDIS_REAUTH_FAILED'
    /** A server, CA or client certificate in use expires within 30 days. Repeated daily. */
    | 'REDIS_TLS_EXPIRING'
    /** The master has restarted, and may have lost acknowledged writes. */
    | 'REDIS_WRITES_POSSIBLY_LOST'
    /** A command took longer than the option `slowCommand`. */
    | 'REDIS_SLOW_COMMAND'
    /**
     * Sentinels abandoned a promotion that was followed early; its writes were repeated on the next master.
     */
    | 'REDIS_PROMOTION_ABANDONED';

  /**
   * What happened in a failover: the event `failover`, and `lastFailover` in `health()`.
   *
   * @example
   * client.on('failover', ({ from, to, commands }) => {
   *   console.log(`${from} -> ${to}: ${commands.held} commands waited up to ${commands.longestWait} ms`);
   * });
   */
  export interface FailoverReport {
    /** The master before, `host:port`. */
    from?: string;
    /** The master after; the same if the failover was aborted. */
    to?: string;
    /** Configuration epoch that the Sentinels confirmed. */
    epoch?: number;
    /** The promotion was followed before it was announced. */
    early: boolean;
    /** The failover was aborted, and the old master stays. */
    aborted: boolean;
    /** Each step once, in the order in which they were noticed. */
    moments: FailoverMoment[];
    /** When the first step was noticed, as of `Date.now()`. */
    startedAt: number;
    commands: FailoverToll;
  }

  /** Commands that were affected by a failover. */
  export interface FailoverToll {
    /** Commands that waited for the new connection. */
    held: number;
    /** How long the oldest of them waited, in milliseconds. */
    longestWait: number;
    /** Sent again. */
    retried: number;
    /** Rejected with ERR_REDIS_MAYBE_EXECUTED. */
    maybeExecuted: number;
    /** Rejected with ERR_REDIS_DEADLINE. */
    expired: number;
    /** Refused by a server without being executed, and sent again. */
    refused: number;
    /** Writes that were replayed because the Sentinels abandoned the promotion of the node that had acknowledged them. */
    madeAgain: number;
    /** Replayed writes whose reply differs from the first one, such as an INCR after another client's. */
    differing: number;
    /** Acknowledged writes that the new master may lack. The count may be too high. */
    abandoned: number;
  }

  export interface FailoverMoment {
    step: FailoverStep;
    /** Milliseconds since the first step. */
    at: number;
    /** Who noticed: the address of a Sentinel or node, `connection`, `heartbeat`, or `refusal` (of a write). */
    by: string;
  }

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

  /** For probes and metrics. */
  export interface CoreHealth {
    state: 'idle' | 'seeking' | 'waiting' | 'ready' | 'failover' | 'suspect';
    /** The node in use, `host:port`. */
    node?: string;
    /** Configuration epoch that Sentinels confirmed. */
    epoch: number;
    sentinels: SentinelHealth[];
    /** Commands that were sent and not answered yet. */
    inFlight: number;
    /** Commands that wait for a connection. */
    waiting: number;
    /** Their bytes. */
    waitingBytes: number;
    /** Age of the oldest unsettled command in milliseconds. */
    oldest: number;
    /** Commands called. This and the following are totals since the client was created. */
    submitted: number;
    /** Bytes of commands. */
    submittedBytes: number;
    /** Bytes of replies. */
    receivedBytes: number;
    /** How often reading paused because this process did not handle replies. */
    readPauses: number;
    /** How long it paused in total. */
    readPausedMs: number;
    /** Commands with a reply. */
    answered: number;
    /** Sent again after a connection was lost. */
    retried: number;
    /** Rejected with ERR_REDIS_MAYBE_EXECUTED. */
    maybeExecuted: number;
    /** Rejected with ERR_REDIS_DEADLINE. */
    expired: number;
    /** Rejected with ERR_REDIS_QUEUE_FULL. */
    overflowed: number;
    /** Refused by a server without being executed (READONLY, LOADING ...). */
    refused: number;
    /** Acknowledged writes that the next master may lack. */
    possiblyLost: number;
  }

  /**
   * Result of `health()`.
   *
   * @example
   * await client.ping();
   * const { state, inFlight, waiting } = client.health();
   * console.log(state, inFlight, waiting); // ready 0 0
   */
  export interface Health extends CoreHealth {
    /** The report of the last failover. */
    lastFailover: FailoverReport | null;
  }

  export interface SentinelHealth {
    address: string;
    reachable: boolean;
    subscribed: boolean;
    /** The master it names, `host:port`. */
    names?: string;
  }

  /**
   * Result of `stats()`. Durations are in seconds.
   *
   * @example
   * await client.set('text', 'x');
   * await client.incr('text').catch(() => undefined);
   * console.log(client.stats().errors); // { ERR: 1 }
   */
  export interface Stats {
    /** Number of the client, unique within its thread. */
    client: number;
    /** The option `connectionName`. */
    name: string | null;
    status: string;
    state: CoreHealth['state'];
    /** The node in use, `host:port`. */
    node: string | null;
    /** How many Sentinels are known, and how many of them answer; 0 without Sentinels. */
    sentinels: { known: number; reached: number };
    /** Seconds until the first certificate of each kind expires. Empty without TLS and before the first connection. */
    certificateExpiry: { server?: number; ca?: number; client?: number };
    /** As in `CoreHealth`. */
    commands: Pick<
      CoreHealth,
      'submitted' | 'answered' | 'retried' | 'refused' | 'maybeExecuted' | 'expired' | 'overflowed'
    >;
    /** Rejected commands by `code`. Errors among the results of an executed transaction are not counted. */
    errors: Record<string, number>;
    inFlight: number;
    /** What waits for a connection, and how old the oldest unsettled command is. */
    queue: { commands: number; bytes: number; oldest: number };
    bytes: { sent: number; received: number };
    /**
     * How often and how long reading paused because this process did not handle replies or messages
     * (docs/reliability.md has the limit), including the open connections of subscriptions and blocking
     * commands.
     */
    pauses: { count: number; seconds: number };
    /** Connections that were used, and how many of them were reconnections. */
    connections: { made: number; again: number };
    /** Acknowledged writes that the next master may lack after a failover or restart. The count may be too high. */
    possiblyLostWrites: number;
    /** Completed and aborted failovers; durations from the first sign until commands were sent again. */
    failovers: { followed: number; aborted: number; seconds: number; longest: number; last: number };
    /** `null` unless `measureLatency()` was called. Each bucket counts all commands up to its limit. */
    latency: { count: number; sum: number; buckets: Array<{ upTo: number; count: number }> } | null;
    /** Commands slower than `slowCommand`: the name, and the first key up to its first `:`. */
    slow: Array<{ command: string; keys: string; count: number; longest: number }>;
  }

  /**
   * A client as in ioredis: every command is a method that returns a promise and takes a callback. With `Buffer` at the
   * end of its name it returns Buffers.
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
    constructor(port: number | string, host: string, options?: RedisOptions);
    constructor(port: number, options?: RedisOptions);
    /** @param address a URL, a host, a port, or the path of a Unix domain socket (beginning with `/`) */
    constructor(address: string, options?: RedisOptions);
    constructor(options?: RedisOptions);

    /** As `new Redis(...)`. */
    static createClient(port: number | string, host: string, options?: RedisOptions): Redis;
    static createClient(port: number, options?: RedisOptions): Redis;
    static createClient(address: string, options?: RedisOptions): Redis;
    static createClient(options?: RedisOptions): Redis;
    static readonly Cluster: typeof Cluster;
    static readonly Command: typeof Command;
    static readonly ReplyError: typeof ReplyError;
    static readonly print: typeof print;

    readonly status: Status;
    readonly isCluster: false;
    readonly mode: 'normal' | 'subscriber' | 'monitor';
    /** With `enableAutoPipelining`: commands of this turn that are not sent yet. Otherwise 0. */
    readonly autoPipelineQueueSize: number;
    /** The application has closed the client. */
    readonly manuallyClosing: boolean;
    /** New values count from the next connection on. */
    readonly options: RedisOptions & { keyPrefix?: string };

    on<E extends keyof RedisEvents>(event: E, listener: (...args: RedisEvents[E]) => void): this;
    on(event: string | symbol, listener: Listener): this;
    once<E extends keyof RedisEvents>(event: E, listener: (...args: RedisEvents[E]) => void): this;
    once(event: string | symbol, listener: Listener): this;
    off<E extends keyof RedisEvents>(event: E, listener: (...args: RedisEvents[E]) => void): this;
    off(event: string | symbol, listener: Listener): this;

    /** Resolves when the client is ready. Rejects if the first attempt fails; the client keeps trying. */
    connect(callback?: Callback<undefined>): Promise<void>;
    /** Logs in again, also on later connections. */
    auth(password: string, callback?: Callback<'OK'>): Promise<'OK'>;
    auth(username: string, password: string, callback?: Callback<'OK'>): Promise<'OK'>;
    /**
     * Closes after submitted commands have finished, or if none of them was answered for two seconds. Rejects
     * if it is called again.
     */
    quit(callback?: Callback<'OK'>): Promise<'OK'>;
    /**
     * Closes when the commands that were sent are answered, after two seconds at the latest, and rejects the
     * others. `true`: reconnects instead, and keeps the others for the new connection.
     */
    disconnect(reconnect?: boolean): void;
    /** node_redis' name for `disconnect()`. */
    end(flush?: boolean): void;
    /** Another client with the same options, except for these. */
    duplicate(overrides?: RedisOptions): Redis;
    /** Another client that reads from a replica of the same master; its data may be older. */
    replica(overrides?: RedisOptions): Redis;
    /** The same client with other retry rules or another deadline, for example for single commands. */
    withOptions(contract: { retry?: Retry; deadline?: number }): this;
    /** The present state of the connection, the Sentinels and the queue, for probes. */
    health(): Health;
    /** Counters since the client was created. `@jambonz/redis-native/metrics` formats them for Prometheus. */
    stats(): Stats;

    /**
     * Adds a Lua script as a method to this client, its pipelines and its duplicates, together with a variant
     * that ends in `Buffer`. It is called by its digest, and loaded if the server does not know it. To
     * declare its type: `declare module '@jambonz/redis-native' { interface RedisCommander<Context> { ... } }`,
     * where a method returns `Result<string, Context>`.
     * @throws ConfigurationError
     */
    defineCommand(name: string, definition: ScriptDefinition): void;

    /** The keys of the database, page by page. `keyPrefix` is not added to `match`. */
    scanStream(options?: ScanStreamOptions & { type?: string }): ScanStream<string>;
    scanBufferStream(options?: ScanStreamOptions & { type?: string }): ScanStream<Buffer>;
    /** Alternating fields and values, or with `noValues` (Redis 7.4) only fields. */
    hscanStream(key: Key, options?: ScanStreamOptions & { noValues?: boolean }): ScanStream<string>;
    hscanBufferStream(key: Key, options?: ScanStreamOptions & { noValues?: boolean }): ScanStream<Buffer>;
    sscanStream(key: Key, options?: ScanStreamOptions): ScanStream<string>;
    sscanBufferStream(key: Key, options?: ScanStreamOptions): ScanStream<Buffer>;
    /** Alternating members and scores. */
    zscanStream(key: Key, options?: ScanStreamOptions): ScanStream<string>;
    zscanBufferStream(key: Key, options?: ScanStreamOptions): ScanStream<Buffer>;

    /** Commands that are sent together. Others may be executed between them. */
    pipeline(commands?: readonly QueuedCommand[]): Pipeline;
    /** A transaction: commands that are executed together or not at all. */
    multi(commands?: readonly QueuedCommand[]): Pipeline;
    /** Queues the commands that are called on this client until `exec()` or `discard()`. */
    multi(options: { pipeline: false }): Promise<'OK'>;
    /** Executes what was queued since `multi({ pipeline: false })`. */
    exec(callback?: Callback<Outcome[] | null>): Promise<Outcome[] | null>;
    /** Another client, which emits `monitor` for every command that the server executes. */
    monitor(callback?: Callback<Redis>): Promise<Redis>;
    /** Sends a `Command` object and settles its promise. */
    sendCommand(command: Command): Promise<unknown>;
    /** The names of all commands that are methods. */
    getBuiltinCommands(): string[];
    /** The functions for a command, to be added as methods to a client or a pipeline. */
    createBuiltinCommand(name: string): { string: OtherCommand<'promise'>; buffer: OtherCommand<'promise'> };
    /** Adds a command of a module or of a newer server as a method to this client and its pipelines. */
    addBuiltinCommand(name: string): void;
    /** `using`: as `disconnect()`. */
    [Symbol.dispose](): void;
    /** `await using`: as `quit()`. */
    [Symbol.asyncDispose](): Promise<void>;
    /** Any command by its name. */
    call<T = unknown>(name: string, ...args: Loose): Promise<T>;
    call<T = unknown>(name: string, ...args: [...args: Loose, callback: Callback<T>]): Promise<T>;
    /** The same with Buffers in place of strings. */
    callBuffer<T = unknown>(name: string, ...args: Loose): Promise<T>;
    callBuffer<T = unknown>(name: string, ...args: [...args: Loose, callback: Callback<T>]): Promise<T>;
  }

  export interface Redis extends Commands<'promise'>, RedisCommander {}

  /**
   * A command as an object. Without `replyEncoding`, strings in the reply are Buffers.
   *
   * @example
   * const command = new Redis.Command('echo', ['hi'], { replyEncoding: 'utf8' });
   * console.log(await client.sendCommand(command)); // hi
   */
  export class Command {
    constructor(
      name: string,
      args?: Loose,
      options?: { replyEncoding?: string | null; keyPrefix?: Key },
      callback?: Callback<unknown>
    );
    readonly name: string;
    args: Value[];
    readonly promise: Promise<unknown>;
    /** The keys among the arguments, with their prefix. */
    getKeys(): Array<string | Buffer>;
    /** For all clients of the process: receives the flat list of arguments and returns those to send. */
    static setArgumentTransformer<A = Value>(command: string, transform: (args: A[]) => unknown[]): void;
    /** For all clients of the process: gets what the server replied, and makes what the caller gets. */
    static setReplyTransformer<R = unknown>(command: string, transform: (reply: R) => unknown): void;
  }

  /**
   * There is no Cluster client: the constructor throws `ERR_REDIS_NOT_SUPPORTED`. The type is for functions that take
   * `Redis | Cluster`.
   */
  export class Cluster {
    constructor(nodes?: ClusterNode[], options?: ClusterOptions);
    readonly isCluster: true;
    readonly options: ClusterOptions;
    nodes(role?: NodeRole): Redis[];
    duplicate(nodes?: ClusterNode[], options?: ClusterOptions): Cluster;
  }

  /** What a Redis alone has. */
  type Single = 'isCluster' | 'options' | 'duplicate' | 'replica' | 'withOptions' | 'health' | 'stats';
  export interface Cluster extends Omit<Redis, Single> {}

  /** `highWaterMark` counts pages. */
  export interface ScanStreamOptions extends ReadableOptions {
    /** Glob pattern. */
    match?: Key;
    /** Approximate number of elements in a page; the server decides. */
    count?: number | string;
  }

  /**
   * Each chunk is a page, which may be empty. The next page is requested when the reader asks for it.
   *
   * @example
   * await client.mset({ 'user:1': 'a', 'user:2': 'b' });
   * let count = 0;
   * for await (const keys of client.scanStream({ match: 'user:*' })) count += keys.length;
   * console.log(count); // 2
   */
  export interface ScanStream<T extends Key> extends Readable {
    /** Ends the stream after the page that was already requested. */
    close(): void;
    [Symbol.asyncIterator](): NodeJS.AsyncIterator<T[]>;
  }

  /** Name and arguments; a callback may follow. */
  export type QueuedCommand =
    | readonly [name: string, ...args: Loose]
    | readonly [name: string, ...args: [...args: Loose, callback: Callback<unknown>]];

  /** Result of one command of a pipeline or transaction. */
  export type Outcome = [error: Error | null, value: unknown];

  /**
   * Commands that are sent together, by `pipeline()`, or executed together, by `multi()`.
   *
   * @example
   * console.log(await client.multi().set('visits', 1).incr('visits').exec()); // [ [ null, 'OK' ], [ null, 2 ] ]
   */
  export interface Pipeline extends Commands<'chain'>, RedisCommander<{ type: 'pipeline' }> {
    readonly length: number;
    /** What `exec()` returns; it may be awaited before. */
    readonly promise: Promise<Outcome[] | null>;
    /** Resolves to null if a watched key has changed; nothing was executed then. */
    exec(callback?: Callback<Outcome[] | null>): Promise<Outcome[] | null>;
    /** Same as `exec()`: each command chooses between strings and Buffers by its name. */
    execBuffer(callback?: Callback<Outcome[] | null>): Promise<Outcome[] | null>;
    /** Starts a transaction inside the pipeline. Its `exec()` ends it, and sends nothing yet. */
    multi(): InnerTransaction;
    /** Adds commands from a list. */
    addBatch(commands: readonly QueuedCommand[]): Pipeline;
    call(name: string, ...args: [...args: Loose, callback: Callback<unknown>] | Loose): Pipeline;
    callBuffer(name: string, ...args: [...args: Loose, callback: Callback<unknown>] | Loose): Pipeline;
  }

  /** A transaction among the commands of a pipeline. */
  export interface InnerTransaction extends Commands<'inner'> {
    readonly length: number;
    /** Ends the transaction, and returns to the pipeline. */
    exec(callback?: Callback<unknown[] | null>): Pipeline;
  }

  /** A callback for trying things out: writes the error or the reply to the console. */
  export function print(error: unknown, reply?: unknown): void;

  // ---- names of ioredis ------------------------------------------------------------------------------------

  export type ChainableCommander = Pipeline;
  export type RedisKey = Key;
  export type RedisValue = Value;
  export type CommonRedisOptions = RedisOptions;
  export type StandaloneConnectionOptions = RedisOptions;
  export type SentinelConnectionOptions = RedisOptions;
  export type SentinelAddress = NonNullable<RedisOptions['sentinels']>[number];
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
  /** For packages that name this type; see `Cluster`. */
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
  /** Commands that an application declares for the client and its pipelines at once. */
  // biome-ignore lint/suspicious/noEmptyInterface: applications add to it
  export interface RedisCommander<Context extends ClientContext = { type: 'default' }> {}

  // ---- errors ----------------------------------------------------------------------------------------------

  /**
   * Base of the errors below. Thrown itself if the client cannot do what was asked.
   *
   * @example
   * await client.set('name', 'alice');
   * const error = await client.incr('name').catch((error) => error);
   * console.log(error.name, error.code, error.command.name); // ReplyError ERR incr
   */
  export class RedisError extends Error {
    constructor(message: string, code?: string);
    code?: RedisErrorCode | CommandErrorCode | ConnectionErrorCode | (string & {});
  }

  export type RedisErrorCode =
    /** The client was closed. */
    | 'ERR_REDIS_CLOSED'
    /** `connect()` was called on a client that is already connecting or connected. */
    | 'ERR_REDIS_CONNECTING'
    /** The command would break the shared connection: HELLO, RESET, CLIENT REPLY ... */
    | 'ERR_REDIS_NOT_SUPPORTED'
    /** The client has subscriptions and takes no other commands until it has unsubscribed. */
    | 'ERR_REDIS_SUBSCRIBER_MODE'
    /** The client came from `monitor()` and takes no commands. */
    | 'ERR_REDIS_MONITORING';

  /** An error reply of the server. Contains no arguments, because they may be secrets. */
  export class ReplyError extends RedisError {
    constructor(message: string, command?: string);
    /** The first word of the reply: `ERR`, `WRONGTYPE`, `NOSCRIPT`, `NOPERM`, `OOM`, `EXECABORT` ... */
    code?: string;
    command?: { name: string };
    /** Why a transaction was aborted. */
    previousErrors?: ReplyError[];
  }

  /**
   * A command failed without an error reply of the server.
   *
   * @example
   * const impatient = client.duplicate({ enableOfflineQueue: false });
   * const error = await impatient.get('key').catch((error) => error);
   * console.log(error.code, error.executed); // ERR_REDIS_OFFLINE no
   * impatient.disconnect();
   */
  export class CommandError extends RedisError {
    constructor(message: string, code: CommandErrorCode, executed: 'no' | 'maybe' | 'yes', command: string);
    code: CommandErrorCode;
    /**
     * `no`: safe to try again. `maybe`: it was sent, but no reply arrived. `yes`: executed; `code` says what
     * failed.
     */
    executed: 'no' | 'maybe' | 'yes';
    command: { name: string };
  }

  export type CommandErrorCode =
    /** The client was closed. */
    | 'ERR_REDIS_CLOSED'
    /** `commandDeadline` or `answerDeadline` has passed; the message says what the command waited for. */
    | 'ERR_REDIS_DEADLINE'
    /** The connection was lost before the reply, and the command is not safe to repeat. */
    | 'ERR_REDIS_MAYBE_EXECUTED'
    /**
     * The server closed the connection repeatedly instead of answering: the reply probably exceeds its limit.
     */
    | 'ERR_REDIS_NO_REPLY'
    /** `queueMaxCommands` or `queueMaxBytes` was reached. */
    | 'ERR_REDIS_QUEUE_FULL'
    /** There is no connection, and `enableOfflineQueue` is false. */
    | 'ERR_REDIS_OFFLINE'
    /** The server refuses the credentials. */
    | 'ERR_REDIS_AUTH'
    /** Not used: scans continue at the next server by themselves. */
    | 'ERR_REDIS_CURSOR_LOST'
    /** `maxRetriesPerRequest` attempts to connect failed while the command waited. */
    | 'ERR_REDIS_MAX_RETRIES'
    /** Executed, but fewer than `waitReplicas` replicas confirmed it in time. */
    | 'ERR_REDIS_NOT_REPLICATED';

  /** The client gave up on the command, for example because it was closed. */
  export class AbortError extends CommandError {}

  /** `maxRetriesPerRequest` attempts to connect failed while the command waited. */
  export class MaxRetriesPerRequestError extends AbortError {}

  /** The connection to a node or to the Sentinels failed. */
  export class ConnectionError extends RedisError {
    constructor(message: string, code: ConnectionErrorCode, node?: Address);
    code: ConnectionErrorCode;
    /** `errno` and `syscall` are set for errors of the operating system, as Node.js does. */
    errno?: number;
    syscall?: 'connect' | 'read' | 'getaddrinfo';
    /** Address of the node, or the path of its socket. */
    address?: string;
    port?: number;
    /** The name that could not be resolved. */
    hostname?: string;
  }

  export type ConnectionErrorCode =
    | 'ECONNREFUSED'
    | 'ECONNRESET'
    | 'ETIMEDOUT'
    | 'ENOTFOUND'
    | 'EAI_AGAIN'
    | 'EHOSTUNREACH'
    | 'EIO'
    | 'ENOENT'
    /** The TLS handshake failed, or the certificate is not trusted. */
    | 'ERR_REDIS_TLS'
    /** The other side does not speak the Redis protocol. */
    | 'ERR_REDIS_PROTOCOL'
    /** The server refuses the credentials. */
    | 'ERR_REDIS_AUTH'
    /** The server refuses another step of the handshake. */
    | 'ERR_REDIS_HANDSHAKE'
    /** No Sentinel answers. */
    | 'ERR_REDIS_SENTINELS_UNREACHABLE'
    /** Sentinels answer, and none knows the name of the master. */
    | 'ERR_REDIS_MASTER_UNKNOWN'
    /** The node that Sentinels name has another role than they say. */
    | 'ERR_REDIS_WRONG_ROLE'
    | 'ERR_REDIS_CONFIGURATION'
    /** A bug in this package: please report it. */
    | 'ERR_REDIS_INTERNAL';

  /** An option or a variable is missing or malformed. Thrown by constructors. */
  export class ConfigurationError extends Error {
    constructor(variable: string, explanation: string, options?: { cause?: unknown });
    code: 'ERR_REDIS_CONFIGURATION';
    /** The variable, or `option NAME`. */
    variable: string;
  }

  // ---- commands --------------------------------------------------------------------------------------------

  export type Key = string | Buffer;
  /** Converted by `String()`, except for bytes. */
  export type Value = string | number | bigint | boolean | Uint8Array;
  export type Callback<T> = (error: Error | null, value?: T) => void;
  /** Arrays among the arguments are flattened by one level. */
  export type Loose = (Value | readonly Value[])[];
  /** As separate arguments, or in one array. */
  export type Many<T> = T[] | [list: readonly T[]];
  /** Fields or keys with their values. */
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

  /** Arguments as documented, or all of them in one array; a callback may follow. */
  interface Method<A extends unknown[], T, C extends Context> {
    (...args: A): Answer<T, C>;
    (...args: [...args: A, callback: Callback<T>]): Answer<T, C>;
    (args: readonly (Value | readonly Value[])[], callback?: Callback<T>): Answer<T, C>;
  }

  /** A command without a signature; `R` is its usual reply. */
  interface OtherCommand<C extends Context, R = unknown> {
    <T = R>(...args: Loose): Answer<T, C>;
    <T = R>(...args: [...args: Loose, callback: Callback<T>]): Answer<T, C>;
  }

  type ReplyOf<K> = K extends keyof Replies ? Replies[K] : unknown;

  /** The reply of the method whose name ends in `Buffer`. */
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

  /** One `Method` for each form, because TypeScript drops overloads if two of them take a union of forms. */
  type Overloads<U, C extends Context, B extends boolean> = Intersection<
    U extends [infer A, infer T]
      ? A extends unknown[]
        ? Method<A, B extends true ? Bytes<T> : T, C>
        : never
      : never
  >;

  /** `RedisCommands` has what is called without a callback, because editors show no sentence for a mapped method. */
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
  /** Of a command that waits for this many seconds. */
  type Keys = [...keys: Key[], seconds: number | string] | [keys: readonly Key[], seconds: number | string];
  type ExpireCondition = [] | [condition: 'NX' | 'XX' | 'GT' | 'LT'];
  type Side = 'LEFT' | 'RIGHT' | 'left' | 'right';
  type Score = number | string;
  type WithScores = 'WITHSCORES' | 'withscores';
  type Limit = [] | ['LIMIT' | 'limit', offset: number, count: number];

  /** Arguments and reply of the commands that are used most; a union where there are several forms. */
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

    // blocking commands: seconds, 0 for as long as it takes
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

    // subscriptions: how many there are now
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

  /** Key, and cursor and options in an array. */
  type ScanList = [key: Key, cursorAndOptions: readonly Value[]];

  // biome-ignore format: one name a line would be a hundred lines
  /** What commands without a signature reply, unless it depends on their arguments. */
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

  // Written by scripts/generate-types.js from lib/commands/command-table.js and scripts/command-sentences.js: all
  // commands, with what editors show of them.
  // <generated>
  // biome-ignore format: a command a line
  interface RedisCommands<C extends Context> {
    /** Manages the users of the server and their permissions. */ acl<T = ReplyOf<'acl'>>(...args: Loose): Answer<T, C>;
    /** Appends to a string, and returns its new length. */ append(key: Key, value: Value): Answer<number, C>;
    /** Counts the elements of an array that are set. */ arcount<T = ReplyOf<'arcount'>>(...args: Loose): Answer<T, C>;
    /** Deletes elements of an array by index. */ ardel<T = ReplyOf<'ardel'>>(...args: Loose): Answer<T, C>;
    /** Deletes the elements of an array in ranges of indices. */ ardelrange<T = ReplyOf<'ardelrange'>>(...args: Loose): Answer<T, C>;
    /** Returns an element of an array, or null. */ arget<T = ReplyOf<'arget'>>(...args: Loose): Answer<T, C>;
    /** Returns the elements of an array in a range of indices. */ argetrange<T = ReplyOf<'argetrange'>>(...args: Loose): Answer<T, C>;
    /** Searches the elements of an array for text. */ argrep<T = ReplyOf<'argrep'>>(...args: Loose): Answer<T, C>;
    /** Describes an array: its length, and how it is stored. */ arinfo<T = ReplyOf<'arinfo'>>(...args: Loose): Answer<T, C>;
    /** Adds values to an array at its next indices. */ arinsert<T = ReplyOf<'arinsert'>>(...args: Loose): Answer<T, C>;
    /** Returns the elements that were added to an array last. */ arlastitems<T = ReplyOf<'arlastitems'>>(...args: Loose): Answer<T, C>;
    /** Returns the length of an array: its highest index plus one. */ arlen<T = ReplyOf<'arlen'>>(...args: Loose): Answer<T, C>;
    /** Returns several elements of an array. */ armget<T = ReplyOf<'armget'>>(...args: Loose): Answer<T, C>;
    /** Sets several elements of an array. */ armset<T = ReplyOf<'armset'>>(...args: Loose): Answer<T, C>;
    /** Returns the index at which ARINSERT adds the next value. */ arnext<T = ReplyOf<'arnext'>>(...args: Loose): Answer<T, C>;
    /** Calculates a sum, a minimum or the like over a range of an array. */ arop<T = ReplyOf<'arop'>>(...args: Loose): Answer<T, C>;
    /** Adds values to an array of limited size, which overwrites its oldest ones. */ arring<T = ReplyOf<'arring'>>(...args: Loose): Answer<T, C>;
    /** Returns the elements of a range that are set, with their indices. */ arscan<T = ReplyOf<'arscan'>>(...args: Loose): Answer<T, C>;
    /** Sets the index at which ARINSERT adds the next value. */ arseek<T = ReplyOf<'arseek'>>(...args: Loose): Answer<T, C>;
    /** Sets elements of an array, from an index on. */ arset<T = ReplyOf<'arset'>>(...args: Loose): Answer<T, C>;
    /** For clients of a Cluster that were redirected by ASK. */ asking<T = ReplyOf<'asking'>>(...args: Loose): Answer<T, C>;
    /** Creates a backup of the running server. */ backup<T = ReplyOf<'backup'>>(...args: Loose): Answer<T, C>;
    /** Rewrites the append-only file in the background. */ bgrewriteaof<T = ReplyOf<'bgrewriteaof'>>(...args: Loose): Answer<T, C>;
    /** Saves the data to disk in the background. */ bgsave<T = ReplyOf<'bgsave'>>(...args: Loose): Answer<T, C>;
    /** Counts the bits of a string that are 1. */ bitcount<T = ReplyOf<'bitcount'>>(...args: Loose): Answer<T, C>;
    /** Reads and changes integers of any width within a string. */ bitfield<T = ReplyOf<'bitfield'>>(...args: Loose): Answer<T, C>;
    /** Reads integers of any width within a string. */ bitfield_ro<T = ReplyOf<'bitfield_ro'>>(...args: Loose): Answer<T, C>;
    /** Combines strings bit by bit (AND, OR, XOR, NOT ...), and stores the result. */ bitop<T = ReplyOf<'bitop'>>(...args: Loose): Answer<T, C>;
    /** Returns the position of the first bit that is 0 or 1. */ bitpos<T = ReplyOf<'bitpos'>>(...args: Loose): Answer<T, C>;
    /** Returns the positions of the bits in a range that are 0 or 1. */ bitrangeintarray<T = ReplyOf<'bitrangeintarray'>>(...args: Loose): Answer<T, C>;
    /** Protects a key from eviction. */ bless<T = ReplyOf<'bless'>>(...args: Loose): Answer<T, C>;
    /** Moves an item from one list to another, and returns it. Waits while the first is empty. */ blmove(source: Key, destination: Key, from: Side, to: Side, seconds: number | string): Answer<string | null, C>;
    /** Moves several items from one list to another. Waits until there are some. */ blmovem<T = ReplyOf<'blmovem'>>(...args: Loose): Answer<T, C>;
    /** Removes items from the first list that has any. Waits while all are empty. */ blmpop<T = ReplyOf<'blmpop'>>(...args: Loose): Answer<T, C>;
    /** Removes the first item of a list. Waits while all of the lists are empty. */ blpop(...args: Keys): Answer<[key: string, item: string] | null, C>;
    /** Removes the last item of a list. Waits while all of the lists are empty. */ brpop(...args: Keys): Answer<[key: string, item: string] | null, C>;
    /** Moves the last item of a list to the front of another. Waits while the first is empty. */ brpoplpush(source: Key, destination: Key, seconds: number | string): Answer<string | null, C>;
    /** Moves members from one sorted set to another. Waits while the first is empty. */ bzmove<T = ReplyOf<'bzmove'>>(...args: Loose): Answer<T, C>;
    /** Removes members with the lowest or highest scores. Waits while all sorted sets are empty. */ bzmpop<T = ReplyOf<'bzmpop'>>(...args: Loose): Answer<T, C>;
    /** Removes the member with the highest score. Waits while all of the sorted sets are empty. */ bzpopmax(...args: [...keys: Key[], seconds: number | string]): Answer<[key: string, member: string, score: string] | null, C>;
    /** Removes the member with the lowest score. Waits while all of the sorted sets are empty. */ bzpopmin(...args: [...keys: Key[], seconds: number | string]): Answer<[key: string, member: string, score: string] | null, C>;
    /** Lists, names, pauses or closes connections of the server. */ client<T = ReplyOf<'client'>>(...args: Loose): Answer<T, C>;
    /** Examines and configures the nodes of a Cluster. */ cluster<T = ReplyOf<'cluster'>>(...args: Loose): Answer<T, C>;
    /** Returns some keys of a Cluster, and the cursor for the next ones. */ clusterscan<T = ReplyOf<'clusterscan'>>(...args: Loose): Answer<T, C>;
    /** Describes the commands of the server. */ command<T = ReplyOf<'command'>>(...args: Loose): Answer<T, C>;
    /** Returns commands that were slow or large (Valkey). */ commandlog<T = ReplyOf<'commandlog'>>(...args: Loose): Answer<T, C>;
    /** Reads and changes the configuration of the running server. */ config<T = ReplyOf<'config'>>(...args: Loose): Answer<T, C>;
    /** Copies a key. Returns 1, or 0 if the new key already exists. */ copy<T = ReplyOf<'copy'>>(...args: Loose): Answer<T, C>;
    /** Returns the number of keys in the database. */ dbsize(): Answer<number, C>;
    /** For tests of the server itself. */ debug<T = ReplyOf<'debug'>>(...args: Loose): Answer<T, C>;
    /** Subtracts 1 from a number, and returns the result. */ decr(key: Key): Answer<number, C>;
    /** Subtracts from a number, and returns the result. */ decrby(key: Key, by: number | string): Answer<number, C>;
    /** Deletes keys, and returns how many of them existed. */ del(...args: Many<Key>): Answer<number, C>;
    /** Deletes a key if its value, or the digest of its value, is as given. */ delex<T = ReplyOf<'delex'>>(...args: Loose): Answer<T, C>;
    /** Deletes a key if its value is as given (Valkey). */ delifeq<T = ReplyOf<'delifeq'>>(...args: Loose): Answer<T, C>;
    /** Returns a hash of a string, for DELEX and SET. */ digest<T = ReplyOf<'digest'>>(...args: Loose): Answer<T, C>;
    /** Drops the commands that were queued since MULTI. */ discard<T = ReplyOf<'discard'>>(...args: Loose): Answer<T, C>;
    /** Returns a value in the form that RESTORE takes. */ dump<T = ReplyOf<'dump'>>(...args: Loose): Answer<T, C>;
    /** Returns its argument. */ echo(message: Value): Answer<string, C>;
    /** Runs a Lua script. */ eval(...args: [script: string, keyCount: number | string, ...keysAndArguments: Loose]): Answer<unknown, C>;
    /** Runs a Lua script that only reads. */ eval_ro<T = ReplyOf<'eval_ro'>>(...args: Loose): Answer<T, C>;
    /** Runs a Lua script that the server has already loaded, by its SHA-1 digest. */ evalsha(...args: [sha1: string, keyCount: number | string, ...keysAndArguments: Loose]): Answer<unknown, C>;
    /** Runs a loaded Lua script that only reads, by its SHA-1 digest. */ evalsha_ro<T = ReplyOf<'evalsha_ro'>>(...args: Loose): Answer<T, C>;
    /** Returns how many of the keys exist. */ exists(...args: Many<Key>): Answer<number, C>;
    /** Lets a key expire after a number of seconds. Returns 1, or 0 if nothing was changed. */ expire(...args: [key: Key, seconds: number | string, ...ExpireCondition]): Answer<number, C>;
    /** Lets a key expire at a time, in seconds since 1970. */ expireat(...args: [key: Key, seconds: number | string, ...ExpireCondition]): Answer<number, C>;
    /** Returns when a key expires, in seconds since 1970; -1: never, -2: no such key. */ expiretime<T = ReplyOf<'expiretime'>>(...args: Loose): Answer<T, C>;
    /** Hands the role of master over to a replica. Not for servers behind Sentinels. */ failover<T = ReplyOf<'failover'>>(...args: Loose): Answer<T, C>;
    /** Calls a function of a library that the server has loaded. */ fcall<T = ReplyOf<'fcall'>>(...args: Loose): Answer<T, C>;
    /** Calls a function of a loaded library that only reads. */ fcall_ro<T = ReplyOf<'fcall_ro'>>(...args: Loose): Answer<T, C>;
    /** Deletes all keys of all databases. */ flushall(): Answer<'OK', C>;
    /** Deletes all keys of all databases. */ flushall(...args: ['ASYNC' | 'SYNC']): Answer<'OK', C>;
    /** Deletes all keys of the database. */ flushdb(): Answer<'OK', C>;
    /** Deletes all keys of the database. */ flushdb(...args: ['ASYNC' | 'SYNC']): Answer<'OK', C>;
    /** Loads, lists and deletes libraries of functions. */ function<T = ReplyOf<'function'>>(...args: Loose): Answer<T, C>;
    /** Adds places with their longitude and latitude. */ geoadd<T = ReplyOf<'geoadd'>>(...args: Loose): Answer<T, C>;
    /** Returns the distance between two places, or null. */ geodist<T = ReplyOf<'geodist'>>(...args: Loose): Answer<T, C>;
    /** Returns the geohashes of places. */ geohash<T = ReplyOf<'geohash'>>(...args: Loose): Answer<T, C>;
    /** Returns the longitude and latitude of places. */ geopos<T = ReplyOf<'geopos'>>(...args: Loose): Answer<T, C>;
    /** Finds places within a radius of a position. Newer: GEOSEARCH. */ georadius<T = ReplyOf<'georadius'>>(...args: Loose): Answer<T, C>;
    /** Finds places within a radius of a position. Newer: GEOSEARCH. */ georadius_ro<T = ReplyOf<'georadius_ro'>>(...args: Loose): Answer<T, C>;
    /** Finds places within a radius of another place. Newer: GEOSEARCH. */ georadiusbymember<T = ReplyOf<'georadiusbymember'>>(...args: Loose): Answer<T, C>;
    /** Finds places within a radius of another place. Newer: GEOSEARCH. */ georadiusbymember_ro<T = ReplyOf<'georadiusbymember_ro'>>(...args: Loose): Answer<T, C>;
    /** Finds places within a circle or a rectangle. */ geosearch<T = ReplyOf<'geosearch'>>(...args: Loose): Answer<T, C>;
    /** Stores the places within a circle or a rectangle. */ geosearchstore<T = ReplyOf<'geosearchstore'>>(...args: Loose): Answer<T, C>;
    /** Returns the string at a key, or null if there is none. */ get(key: Key): Answer<string | null, C>;
    /** Returns a bit of a string. */ getbit<T = ReplyOf<'getbit'>>(...args: Loose): Answer<T, C>;
    /** Returns a string and deletes it. */ getdel(key: Key): Answer<string | null, C>;
    /** Returns a string, and changes when it expires. */ getex<T = ReplyOf<'getex'>>(...args: Loose): Answer<T, C>;
    /** Returns a part of a string. Negative positions count from its end. */ getrange(key: Key, start: number, end: number): Answer<string, C>;
    /** Sets a string, and returns the old one. */ getset(key: Key, value: Value): Answer<string | null, C>;
    /** Deletes fields of a hash, and returns how many of them existed. */ hdel(...args: [key: Key, ...fields: Many<Value>]): Answer<number, C>;
    /** Returns 1 if a hash has the field, otherwise 0. */ hexists(key: Key, field: Value): Answer<number, C>;
    /** Lets fields of a hash expire after a number of seconds. */ hexpire<T = ReplyOf<'hexpire'>>(...args: Loose): Answer<T, C>;
    /** Lets fields of a hash expire at a time, in seconds since 1970. */ hexpireat<T = ReplyOf<'hexpireat'>>(...args: Loose): Answer<T, C>;
    /** Returns when fields of a hash expire, in seconds since 1970. */ hexpiretime<T = ReplyOf<'hexpiretime'>>(...args: Loose): Answer<T, C>;
    /** Returns the value of a field, or null. */ hget(key: Key, field: Value): Answer<string | null, C>;
    /** Returns all fields of a hash with their values; {} if there is no such hash. */ hgetall(key: Key): Answer<Record<string, string>, C>;
    /** Returns fields of a hash and deletes them. */ hgetdel<T = ReplyOf<'hgetdel'>>(...args: Loose): Answer<T, C>;
    /** Returns fields of a hash, and changes when they expire. */ hgetex<T = ReplyOf<'hgetex'>>(...args: Loose): Answer<T, C>;
    /** Creates many hashes with the same fields, whose names are sent only once. */ himport<T = ReplyOf<'himport'>>(...args: Loose): Answer<T, C>;
    /** Adds to the number in a field, and returns the result. */ hincrby(key: Key, field: Value, by: number | string): Answer<number, C>;
    /** Adds to the decimal number in a field, and returns the result. */ hincrbyfloat(key: Key, field: Value, by: number | string): Answer<string, C>;
    /** Returns the names of all fields of a hash. */ hkeys(key: Key): Answer<string[], C>;
    /** Returns the number of fields of a hash. */ hlen(key: Key): Answer<number, C>;
    /** Returns the values of several fields; null for those that do not exist. */ hmget(...args: [key: Key, ...fields: Many<Value>]): Answer<(string | null)[], C>;
    /** Sets fields of a hash. Newer: HSET. */ hmset(...args: [key: Key, ...fields: Pairs]): Answer<'OK', C>;
    /** Records which keys are used most. */ hotkeys<T = ReplyOf<'hotkeys'>>(...args: Loose): Answer<T, C>;
    /** Removes the expiry of fields of a hash. */ hpersist<T = ReplyOf<'hpersist'>>(...args: Loose): Answer<T, C>;
    /** Lets fields of a hash expire after a number of milliseconds. */ hpexpire<T = ReplyOf<'hpexpire'>>(...args: Loose): Answer<T, C>;
    /** Lets fields of a hash expire at a time, in milliseconds since 1970. */ hpexpireat<T = ReplyOf<'hpexpireat'>>(...args: Loose): Answer<T, C>;
    /** Returns when fields of a hash expire, in milliseconds since 1970. */ hpexpiretime<T = ReplyOf<'hpexpiretime'>>(...args: Loose): Answer<T, C>;
    /** Returns how many milliseconds fields of a hash have left. */ hpttl<T = ReplyOf<'hpttl'>>(...args: Loose): Answer<T, C>;
    /** Returns random fields of a hash. */ hrandfield<T = ReplyOf<'hrandfield'>>(...args: Loose): Answer<T, C>;
    /** Returns some fields of a hash with their values, and the cursor for the next ones. */ hscan(...args: [key: Key, cursor: number | string, ...options: Many<Value>]): Answer<[cursor: string, pairs: string[]], C>;
    /** Returns some fields of a hash with their values, and the cursor for the next ones. */ hscan(...args: ScanList): Answer<[cursor: string, pairs: string[]], C>;
    /** Sets fields of a hash, and returns how many of them are new. */ hset(...args: [key: Key, ...fields: Pairs]): Answer<number, C>;
    /** Sets fields of a hash and when they expire. */ hsetex<T = ReplyOf<'hsetex'>>(...args: Loose): Answer<T, C>;
    /** Sets a field of a hash unless it exists. Returns 1 if it did not. */ hsetnx(key: Key, field: Value, value: Value): Answer<number, C>;
    /** Sets a field of a hash unless it exists. Returns 1 if it did not. */ hsetnx(key: Key, pair: readonly [Value, Value]): Answer<number, C>;
    /** Returns the length of the value of a field. */ hstrlen<T = ReplyOf<'hstrlen'>>(...args: Loose): Answer<T, C>;
    /** Returns how many seconds fields of a hash have left. */ httl<T = ReplyOf<'httl'>>(...args: Loose): Answer<T, C>;
    /** Returns the values of all fields of a hash. */ hvals(key: Key): Answer<string[], C>;
    /** Adds 1 to a number, and returns the result. A missing key counts as 0. */ incr(key: Key): Answer<number, C>;
    /** Adds to a number, and returns the result. A missing key counts as 0. */ incrby(key: Key, by: number | string): Answer<number, C>;
    /** Adds to a decimal number, and returns the result. */ incrbyfloat(key: Key, by: number | string): Answer<string, C>;
    /** Adds to a number and sets when it expires. */ increx<T = ReplyOf<'increx'>>(...args: Loose): Answer<T, C>;
    /** Returns the server's own description: version, memory, replication ... */ info(...args: Many<string>): Answer<string, C>;
    /** Returns all keys that match a pattern. Blocks the server while it searches; use SCAN. */ keys(pattern: string): Answer<string[], C>;
    /** Returns when the data were last saved to disk, in seconds since 1970. */ lastsave<T = ReplyOf<'lastsave'>>(...args: Loose): Answer<T, C>;
    /** Returns delays that the server has noticed. */ latency<T = ReplyOf<'latency'>>(...args: Loose): Answer<T, C>;
    /** Returns the longest common subsequence of two strings. */ lcs<T = ReplyOf<'lcs'>>(...args: Loose): Answer<T, C>;
    /** Returns an item of a list by its position, or null. */ lindex(key: Key, index: number): Answer<string | null, C>;
    /** Inserts an item before or after another one. */ linsert<T = ReplyOf<'linsert'>>(...args: Loose): Answer<T, C>;
    /** Returns the length of a list. */ llen(key: Key): Answer<number, C>;
    /** Moves an item from one list to another, and returns it. */ lmove<T = ReplyOf<'lmove'>>(...args: Loose): Answer<T, C>;
    /** Moves several items from one list to another, and returns them. */ lmovem<T = ReplyOf<'lmovem'>>(...args: Loose): Answer<T, C>;
    /** Removes items from the first list that has any. */ lmpop<T = ReplyOf<'lmpop'>>(...args: Loose): Answer<T, C>;
    /** Returns a drawing and the version of the server. */ lolwut<T = ReplyOf<'lolwut'>>(...args: Loose): Answer<T, C>;
    /** Removes the first items of a list and returns them; null if there are none. */ lpop(key: Key): Answer<string | null, C>;
    /** Removes the first items of a list and returns them; null if there are none. */ lpop(key: Key, count: number): Answer<string[] | null, C>;
    /** Returns the position of an item in a list, or null. */ lpos<T = ReplyOf<'lpos'>>(...args: Loose): Answer<T, C>;
    /** Adds items at the front of a list, and returns its new length. */ lpush(...args: [key: Key, ...items: Many<Value>]): Answer<number, C>;
    /** Adds items at the front of a list, if it exists. */ lpushx<T = ReplyOf<'lpushx'>>(...args: Loose): Answer<T, C>;
    /** Returns a part of a list. Negative positions count from its end: 0, -1 is all of it. */ lrange(key: Key, start: number, stop: number): Answer<string[], C>;
    /** Removes items that are equal to one, and returns how many there were. */ lrem(key: Key, count: number, item: Value): Answer<number, C>;
    /** Replaces the item at a position of a list. */ lset(key: Key, index: number, item: Value): Answer<'OK', C>;
    /** Keeps only a part of a list. */ ltrim(key: Key, start: number, stop: number): Answer<'OK', C>;
    /** Returns how much memory a key or the server uses. */ memory<T = ReplyOf<'memory'>>(...args: Loose): Answer<T, C>;
    /** Returns several strings; null for those that do not exist. */ mget(...args: Many<Key>): Answer<(string | null)[], C>;
    /** Moves keys to another server. */ migrate<T = ReplyOf<'migrate'>>(...args: Loose): Answer<T, C>;
    /** Loads, lists and unloads modules of the server. */ module<T = ReplyOf<'module'>>(...args: Loose): Answer<T, C>;
    /** Moves a key to another database. */ move<T = ReplyOf<'move'>>(...args: Loose): Answer<T, C>;
    /** Sets several strings at once. */ mset(...args: Pairs): Answer<'OK', C>;
    /** Sets several strings at once, and when they expire. */ msetex<T = ReplyOf<'msetex'>>(...args: Loose): Answer<T, C>;
    /** Sets several strings, unless one of them exists. Returns 1 if they were set. */ msetnx(...args: Pairs): Answer<number, C>;
    /** Describes how a value is stored, and when it was last used. */ object<T = ReplyOf<'object'>>(...args: Loose): Answer<T, C>;
    /** Removes the expiry of a key. */ persist(key: Key): Answer<number, C>;
    /** Lets a key expire after a number of milliseconds. */ pexpire(...args: [key: Key, milliseconds: number | string, ...ExpireCondition]): Answer<number, C>;
    /** Lets a key expire at a time, in milliseconds since 1970. */ pexpireat(...args: [key: Key, milliseconds: number | string, ...ExpireCondition]): Answer<number, C>;
    /** Returns when a key expires, in milliseconds since 1970; -1: never, -2: no such key. */ pexpiretime<T = ReplyOf<'pexpiretime'>>(...args: Loose): Answer<T, C>;
    /** Adds elements to a HyperLogLog. */ pfadd<T = ReplyOf<'pfadd'>>(...args: Loose): Answer<T, C>;
    /** Returns about how many different elements HyperLogLogs have seen. */ pfcount<T = ReplyOf<'pfcount'>>(...args: Loose): Answer<T, C>;
    /** For tests of the server itself. */ pfdebug<T = ReplyOf<'pfdebug'>>(...args: Loose): Answer<T, C>;
    /** Merges HyperLogLogs into one. */ pfmerge<T = ReplyOf<'pfmerge'>>(...args: Loose): Answer<T, C>;
    /** For tests of the server itself. */ pfselftest<T = ReplyOf<'pfselftest'>>(...args: Loose): Answer<T, C>;
    /** Returns PONG, or the message. */ ping(): Answer<'PONG', C>;
    /** Returns PONG, or the message. */ ping(message: string): Answer<string, C>;
    /** No command: the server closes the connection, because it takes this for HTTP. */ post<T = ReplyOf<'post'>>(...args: Loose): Answer<T, C>;
    /** Sets a string that expires after a number of milliseconds. */ psetex(key: Key, milliseconds: number | string, value: Value): Answer<'OK', C>;
    /** Subscribes to all channels that match patterns. Messages are 'pmessage' events. */ psubscribe(...args: Many<Key>): Answer<number, C>;
    /** Returns how many milliseconds a key has left; -1: no expiry, -2: no such key. */ pttl(key: Key): Answer<number, C>;
    /** Sends a message to a channel, and returns how many subscribers of this server got it. */ publish(channel: Key, message: Value): Answer<number, C>;
    /** Returns channels that have subscribers, and how many. */ pubsub<T = ReplyOf<'pubsub'>>(...args: Loose): Answer<T, C>;
    /** Ends subscriptions to patterns; all of them if none is given. */ punsubscribe(...args: Many<Key>): Answer<number, C>;
    /** Returns a random key, or null if the database is empty. */ randomkey(): Answer<string | null, C>;
    /** Allows reads from a replica of a Cluster. */ readonly<T = ReplyOf<'readonly'>>(...args: Loose): Answer<T, C>;
    /** Ends READONLY. */ readwrite<T = ReplyOf<'readwrite'>>(...args: Loose): Answer<T, C>;
    /** Renames a key, and replaces the one that had the new name. */ rename(key: Key, newKey: Key): Answer<'OK', C>;
    /** Renames a key, unless the new name is taken. Returns 1 if it was renamed. */ renamenx(key: Key, newKey: Key): Answer<number, C>;
    /** Makes the server a replica of another, or a master. Behind Sentinels, they do this. */ replicaof<T = ReplyOf<'replicaof'>>(...args: Loose): Answer<T, C>;
    /** Creates a key from what DUMP has returned. */ restore<T = ReplyOf<'restore'>>(...args: Loose): Answer<T, C>;
    /** For moving keys within a Cluster. */ 'restore-asking'<T = ReplyOf<'restore-asking'>>(...args: Loose): Answer<T, C>;
    /** Returns whether the server is a master or a replica, and of which one. */ role<T = ReplyOf<'role'>>(...args: Loose): Answer<T, C>;
    /** Removes the last items of a list and returns them; null if there are none. */ rpop(key: Key): Answer<string | null, C>;
    /** Removes the last items of a list and returns them; null if there are none. */ rpop(key: Key, count: number): Answer<string[] | null, C>;
    /** Moves the last item of a list to the front of another. Newer: LMOVE. */ rpoplpush<T = ReplyOf<'rpoplpush'>>(...args: Loose): Answer<T, C>;
    /** Adds items at the end of a list, and returns its new length. */ rpush(...args: [key: Key, ...items: Many<Value>]): Answer<number, C>;
    /** Adds items at the end of a list, if it exists. */ rpushx<T = ReplyOf<'rpushx'>>(...args: Loose): Answer<T, C>;
    /** Adds members to a set, and returns how many of them are new. */ sadd(...args: [key: Key, ...members: Many<Value>]): Answer<number, C>;
    /** Adds members to a set, and sets when they expire. */ saddex<T = ReplyOf<'saddex'>>(...args: Loose): Answer<T, C>;
    /** Saves the data to disk. Blocks the server meanwhile; use BGSAVE. */ save<T = ReplyOf<'save'>>(...args: Loose): Answer<T, C>;
    /** Returns some keys, and the cursor for the next ones; '0' at the end. */ scan(...args: [cursor: number | string, ...options: Many<Value>]): Answer<[cursor: string, keys: string[]], C>;
    /** Returns the number of members of a set. */ scard(key: Key): Answer<number, C>;
    /** Loads, finds and stops Lua scripts. */ script<T = ReplyOf<'script'>>(...args: Loose): Answer<T, C>;
    /** Returns the members of the first set that are in none of the others. */ sdiff(...args: Many<Key>): Answer<string[], C>;
    /** Returns how many members SDIFF would return. */ sdiffcard<T = ReplyOf<'sdiffcard'>>(...args: Loose): Answer<T, C>;
    /** Stores the members of the first set that are in none of the others. */ sdiffstore<T = ReplyOf<'sdiffstore'>>(...args: Loose): Answer<T, C>;
    /** Changes the database for all commands of this client that are called from now on. */ select(database: number | string): Answer<'OK', C>;
    /** Asks a Sentinel, on a connection to its port. */ sentinel<T = ReplyOf<'sentinel'>>(...args: Loose): Answer<T, C>;
    /** Sets a string. EX, PX: when it expires. NX, XX: only if it is new, or exists. GET: returns the old one. */ set(key: Key, value: Value): Answer<'OK', C>;
    /** Sets a string. EX, PX: when it expires. NX, XX: only if it is new, or exists. GET: returns the old one. */ set(...args: [key: Key, value: Value, ...Expiry]): Answer<'OK', C>;
    /** Sets a string. EX, PX: when it expires. NX, XX: only if it is new, or exists. GET: returns the old one. */ set(key: Key, value: Value, condition: Condition): Answer<'OK' | null, C>;
    /** Sets a string. EX, PX: when it expires. NX, XX: only if it is new, or exists. GET: returns the old one. */ set(...args: [key: Key, value: Value, condition: Condition, ...Expiry]): Answer<'OK' | null, C>;
    /** Sets a string. EX, PX: when it expires. NX, XX: only if it is new, or exists. GET: returns the old one. */ set(...args: [key: Key, value: Value, ...Expiry, condition: Condition]): Answer<'OK' | null, C>;
    /** Sets a string. EX, PX: when it expires. NX, XX: only if it is new, or exists. GET: returns the old one. */ set(...args: [key: Key, value: Value, 'GET' | 'get']): Answer<string | null, C>;
    /** Sets a string. EX, PX: when it expires. NX, XX: only if it is new, or exists. GET: returns the old one. */ set(...args: [key: Key, value: Value, ...Expiry, 'GET' | 'get']): Answer<string | null, C>;
    /** Sets a string. EX, PX: when it expires. NX, XX: only if it is new, or exists. GET: returns the old one. */ set(...args: [key: Key, value: Value, condition: Condition, 'GET' | 'get']): Answer<string | null, C>;
    /** Sets a string. EX, PX: when it expires. NX, XX: only if it is new, or exists. GET: returns the old one. */ set(...args: [key: Key, value: Value, ...Expiry, condition: Condition, 'GET' | 'get']): Answer<string | null, C>;
    /** Sets a bit of a string, and returns the old one. */ setbit<T = ReplyOf<'setbit'>>(...args: Loose): Answer<T, C>;
    /** Sets a string that expires after a number of seconds. */ setex(key: Key, seconds: number | string, value: Value): Answer<'OK', C>;
    /** Sets a string unless the key exists. Returns 1 if it was set. */ setnx(key: Key, value: Value): Answer<number, C>;
    /** Overwrites a part of a string, and returns its length. */ setrange<T = ReplyOf<'setrange'>>(...args: Loose): Answer<T, C>;
    /** Lets members of a set expire after a number of seconds. */ sexpire<T = ReplyOf<'sexpire'>>(...args: Loose): Answer<T, C>;
    /** Lets members of a set expire at a time, in seconds since 1970. */ sexpireat<T = ReplyOf<'sexpireat'>>(...args: Loose): Answer<T, C>;
    /** Returns when members of a set expire, in seconds since 1970. */ sexpiretime<T = ReplyOf<'sexpiretime'>>(...args: Loose): Answer<T, C>;
    /** Saves the data and ends the server. */ shutdown<T = ReplyOf<'shutdown'>>(...args: Loose): Answer<T, C>;
    /** Returns the members that are in all of the sets. */ sinter(...args: Many<Key>): Answer<string[], C>;
    /** Returns how many members are in all of the sets. */ sintercard<T = ReplyOf<'sintercard'>>(...args: Loose): Answer<T, C>;
    /** Stores the members that are in all of the sets. */ sinterstore<T = ReplyOf<'sinterstore'>>(...args: Loose): Answer<T, C>;
    /** Returns 1 if the set has the member, otherwise 0. */ sismember(key: Key, member: Value): Answer<0 | 1, C>;
    /** As REPLICAOF, which has replaced it. */ slaveof<T = ReplyOf<'slaveof'>>(...args: Loose): Answer<T, C>;
    /** Returns commands that took the server long. */ slowlog<T = ReplyOf<'slowlog'>>(...args: Loose): Answer<T, C>;
    /** Returns all members of a set. */ smembers(key: Key): Answer<string[], C>;
    /** Returns 1 or 0 for each member: whether the set has it. */ smismember(...args: [key: Key, ...members: Many<Value>]): Answer<number[], C>;
    /** Moves a member from one set to another. */ smove<T = ReplyOf<'smove'>>(...args: Loose): Answer<T, C>;
    /** Returns the items of a list or set in order, or stores them. */ sort<T = ReplyOf<'sort'>>(...args: Loose): Answer<T, C>;
    /** Returns the items of a list or set in order. */ sort_ro<T = ReplyOf<'sort_ro'>>(...args: Loose): Answer<T, C>;
    /** Removes the expiry of members of a set. */ spersist<T = ReplyOf<'spersist'>>(...args: Loose): Answer<T, C>;
    /** Lets members of a set expire after a number of milliseconds. */ spexpire<T = ReplyOf<'spexpire'>>(...args: Loose): Answer<T, C>;
    /** Lets members of a set expire at a time, in milliseconds since 1970. */ spexpireat<T = ReplyOf<'spexpireat'>>(...args: Loose): Answer<T, C>;
    /** Returns when members of a set expire, in milliseconds since 1970. */ spexpiretime<T = ReplyOf<'spexpiretime'>>(...args: Loose): Answer<T, C>;
    /** Removes random members of a set, and returns them. */ spop(key: Key): Answer<string | null, C>;
    /** Removes random members of a set, and returns them. */ spop(key: Key, count: number): Answer<string[], C>;
    /** Returns how many milliseconds members of a set have left. */ spttl<T = ReplyOf<'spttl'>>(...args: Loose): Answer<T, C>;
    /** Sends a message to a shard channel. */ spublish<T = ReplyOf<'spublish'>>(...args: Loose): Answer<T, C>;
    /** Returns random members of a set. */ srandmember(key: Key): Answer<string | null, C>;
    /** Returns random members of a set. */ srandmember(key: Key, count: number): Answer<string[], C>;
    /** Removes members of a set, and returns how many there were. */ srem(...args: [key: Key, ...members: Many<Value>]): Answer<number, C>;
    /** Returns some members of a set, and the cursor for the next ones. */ sscan(...args: [key: Key, cursor: number | string, ...options: Many<Value>]): Answer<[cursor: string, members: string[]], C>;
    /** Returns some members of a set, and the cursor for the next ones. */ sscan(...args: ScanList): Answer<[cursor: string, members: string[]], C>;
    /** Subscribes to shard channels. Messages are 'smessage' events. */ ssubscribe(...args: Many<Key>): Answer<number, C>;
    /** As LCS, which has replaced it. */ stralgo<T = ReplyOf<'stralgo'>>(...args: Loose): Answer<T, C>;
    /** Returns the length of a string in bytes. */ strlen(key: Key): Answer<number, C>;
    /** Returns how many seconds members of a set have left. */ sttl<T = ReplyOf<'sttl'>>(...args: Loose): Answer<T, C>;
    /** Subscribes to channels. Messages are 'message' events. */ subscribe(...args: Many<Key>): Answer<number, C>;
    /** As GETRANGE, which has replaced it. */ substr<T = ReplyOf<'substr'>>(...args: Loose): Answer<T, C>;
    /** Returns the members of all of the sets. */ sunion(...args: Many<Key>): Answer<string[], C>;
    /** Returns how many different members the sets have together. */ sunioncard<T = ReplyOf<'sunioncard'>>(...args: Loose): Answer<T, C>;
    /** Stores the members of all of the sets. */ sunionstore<T = ReplyOf<'sunionstore'>>(...args: Loose): Answer<T, C>;
    /** Ends subscriptions to shard channels; all of them if none is given. */ sunsubscribe(...args: Many<Key>): Answer<number, C>;
    /** Exchanges the data of two databases. */ swapdb<T = ReplyOf<'swapdb'>>(...args: Loose): Answer<T, C>;
    /** Returns the server's time: seconds since 1970, and microseconds. */ time(): Answer<[seconds: string, microseconds: string], C>;
    /** Marks keys as used, and returns how many of them exist. */ touch(...args: Many<Key>): Answer<number, C>;
    /** For moving slots within a Cluster. */ trimslots<T = ReplyOf<'trimslots'>>(...args: Loose): Answer<T, C>;
    /** Returns how many seconds a key has left; -1: no expiry, -2: no such key. */ ttl(key: Key): Answer<number, C>;
    /** Returns the type of a value: string, hash, list, set, zset, stream ... or none. */ type(key: Key): Answer<string, C>;
    /** Deletes keys like DEL, and frees their memory in the background. */ unlink(...args: Many<Key>): Answer<number, C>;
    /** Ends subscriptions to channels; all of them if none is given. */ unsubscribe(...args: Many<Key>): Answer<number, C>;
    /** Ends WATCH. */ unwatch(): Answer<'OK', C>;
    /** Adds an element with its vector to a vector set. */ vadd<T = ReplyOf<'vadd'>>(...args: Loose): Answer<T, C>;
    /** Returns the number of elements of a vector set. */ vcard<T = ReplyOf<'vcard'>>(...args: Loose): Answer<T, C>;
    /** Returns how many dimensions the vectors have. */ vdim<T = ReplyOf<'vdim'>>(...args: Loose): Answer<T, C>;
    /** Returns the vector of an element. */ vemb<T = ReplyOf<'vemb'>>(...args: Loose): Answer<T, C>;
    /** Returns the JSON attributes of an element. */ vgetattr<T = ReplyOf<'vgetattr'>>(...args: Loose): Answer<T, C>;
    /** Describes a vector set. */ vinfo<T = ReplyOf<'vinfo'>>(...args: Loose): Answer<T, C>;
    /** Returns 1 if the vector set has the element, otherwise 0. */ vismember<T = ReplyOf<'vismember'>>(...args: Loose): Answer<T, C>;
    /** Returns the neighbours of an element in the graph of a vector set. */ vlinks<T = ReplyOf<'vlinks'>>(...args: Loose): Answer<T, C>;
    /** Returns random elements of a vector set. */ vrandmember<T = ReplyOf<'vrandmember'>>(...args: Loose): Answer<T, C>;
    /** Returns the elements of a vector set in alphabetical order. */ vrange<T = ReplyOf<'vrange'>>(...args: Loose): Answer<T, C>;
    /** Removes an element from a vector set. */ vrem<T = ReplyOf<'vrem'>>(...args: Loose): Answer<T, C>;
    /** Sets the JSON attributes of an element. */ vsetattr<T = ReplyOf<'vsetattr'>>(...args: Loose): Answer<T, C>;
    /** Returns the elements whose vectors are most similar. */ vsim<T = ReplyOf<'vsim'>>(...args: Loose): Answer<T, C>;
    /** Waits until replicas have all writes that this client was answered. Returns how many have. */ wait(replicas: number | string, milliseconds: number | string): Answer<number, C>;
    /** Waits until writes are in the append-only files of the server and its replicas. */ waitaof<T = ReplyOf<'waitaof'>>(...args: Loose): Answer<T, C>;
    /** Lets the next transaction be executed only if none of the keys has changed until then. */ watch(...args: Many<Key>): Answer<'OK', C>;
    /** Confirms messages of a stream for a consumer group. */ xack<T = ReplyOf<'xack'>>(...args: Loose): Answer<T, C>;
    /** Confirms messages of a stream for a consumer group, and deletes them. */ xackdel<T = ReplyOf<'xackdel'>>(...args: Loose): Answer<T, C>;
    /** Adds a message to a stream, and returns its id. */ xadd<T = ReplyOf<'xadd'>>(...args: Loose): Answer<T, C>;
    /** Takes over messages that another consumer has left unconfirmed for long. */ xautoclaim<T = ReplyOf<'xautoclaim'>>(...args: Loose): Answer<T, C>;
    /** Configures how long a stream recognises messages that are sent twice. */ xcfgset<T = ReplyOf<'xcfgset'>>(...args: Loose): Answer<T, C>;
    /** Takes over unconfirmed messages of another consumer. */ xclaim<T = ReplyOf<'xclaim'>>(...args: Loose): Answer<T, C>;
    /** Deletes messages of a stream. */ xdel<T = ReplyOf<'xdel'>>(...args: Loose): Answer<T, C>;
    /** Deletes messages of a stream, and decides what happens to them in consumer groups. */ xdelex<T = ReplyOf<'xdelex'>>(...args: Loose): Answer<T, C>;
    /** Creates, changes and deletes consumer groups of a stream. */ xgroup<T = ReplyOf<'xgroup'>>(...args: Loose): Answer<T, C>;
    /** For the server's own append-only file. */ xidmprecord<T = ReplyOf<'xidmprecord'>>(...args: Loose): Answer<T, C>;
    /** Describes a stream, its consumer groups or their consumers. */ xinfo<T = ReplyOf<'xinfo'>>(...args: Loose): Answer<T, C>;
    /** Returns the number of messages in a stream. */ xlen<T = ReplyOf<'xlen'>>(...args: Loose): Answer<T, C>;
    /** Gives unconfirmed messages back to their consumer group. */ xnack<T = ReplyOf<'xnack'>>(...args: Loose): Answer<T, C>;
    /** Returns messages that were delivered to a consumer group and not confirmed. */ xpending<T = ReplyOf<'xpending'>>(...args: Loose): Answer<T, C>;
    /** Returns the messages of a stream between two ids; - and + are its ends. */ xrange<T = ReplyOf<'xrange'>>(...args: Loose): Answer<T, C>;
    /** Returns newer messages of streams. With BLOCK, waits for them. */ xread<T = ReplyOf<'xread'>>(...args: Loose): Answer<T, C>;
    /** Returns newer messages of streams for a consumer of a group. With BLOCK, waits for them. */ xreadgroup<T = ReplyOf<'xreadgroup'>>(...args: Loose): Answer<T, C>;
    /** Returns the messages of a stream between two ids, newest first. */ xrevrange<T = ReplyOf<'xrevrange'>>(...args: Loose): Answer<T, C>;
    /** For replication within the server. */ xsetid<T = ReplyOf<'xsetid'>>(...args: Loose): Answer<T, C>;
    /** Deletes the oldest messages of a stream. */ xtrim<T = ReplyOf<'xtrim'>>(...args: Loose): Answer<T, C>;
    /** Adds members with their scores to a sorted set, or changes the scores. */ zadd(...args: [key: Key, ...scoresAndMembers: Many<Value>]): Answer<number, C>;
    /** Returns the number of members of a sorted set. */ zcard(key: Key): Answer<number, C>;
    /** Returns how many members have a score within a range. */ zcount(key: Key, min: Score, max: Score): Answer<number, C>;
    /** Returns the members of the first sorted set that are in none of the others. */ zdiff<T = ReplyOf<'zdiff'>>(...args: Loose): Answer<T, C>;
    /** Stores the members of the first sorted set that are in none of the others. */ zdiffstore<T = ReplyOf<'zdiffstore'>>(...args: Loose): Answer<T, C>;
    /** Adds to the score of a member, and returns the new one. */ zincrby(key: Key, by: Score, member: Value): Answer<string, C>;
    /** Returns the members that are in all of the sorted sets. */ zinter<T = ReplyOf<'zinter'>>(...args: Loose): Answer<T, C>;
    /** Returns how many members are in all of the sorted sets. */ zintercard<T = ReplyOf<'zintercard'>>(...args: Loose): Answer<T, C>;
    /** Stores the members that are in all of the sorted sets. */ zinterstore<T = ReplyOf<'zinterstore'>>(...args: Loose): Answer<T, C>;
    /** Returns how many members are within an alphabetical range. */ zlexcount<T = ReplyOf<'zlexcount'>>(...args: Loose): Answer<T, C>;
    /** Moves members from one sorted set to another, by score. */ zmove<T = ReplyOf<'zmove'>>(...args: Loose): Answer<T, C>;
    /** Moves members from one sorted set to another, by name. */ zmovemember<T = ReplyOf<'zmovemember'>>(...args: Loose): Answer<T, C>;
    /** Removes members with the lowest or highest scores from the first sorted set that has any. */ zmpop<T = ReplyOf<'zmpop'>>(...args: Loose): Answer<T, C>;
    /** Returns the scores of several members; null for those that do not exist. */ zmscore<T = ReplyOf<'zmscore'>>(...args: Loose): Answer<T, C>;
    /** Removes the members with the highest scores, and returns them with these. */ zpopmax(key: Key): Answer<string[], C>;
    /** Removes the members with the highest scores, and returns them with these. */ zpopmax(key: Key, count: number): Answer<string[], C>;
    /** Removes the members with the lowest scores, and returns them with these. */ zpopmin(key: Key): Answer<string[], C>;
    /** Removes the members with the lowest scores, and returns them with these. */ zpopmin(key: Key, count: number): Answer<string[], C>;
    /** Returns random members of a sorted set. */ zrandmember<T = ReplyOf<'zrandmember'>>(...args: Loose): Answer<T, C>;
    /** Returns members by position, or with BYSCORE or BYLEX by score or name. */ zrange(...args: [key: Key, start: Score, stop: Score, ...options: Many<Value>]): Answer<string[], C>;
    /** Returns the members within an alphabetical range. */ zrangebylex<T = ReplyOf<'zrangebylex'>>(...args: Loose): Answer<T, C>;
    /** Returns the members with a score within a range, lowest first. */ zrangebyscore(...args: [key: Key, min: Score, max: Score, ...Limit]): Answer<string[], C>;
    /** Returns the members with a score within a range, lowest first. */ zrangebyscore(...args: [key: Key, min: Score, max: Score, WithScores, ...Limit]): Answer<string[], C>;
    /** Stores a range of a sorted set in another key. */ zrangestore<T = ReplyOf<'zrangestore'>>(...args: Loose): Answer<T, C>;
    /** Returns the position of a member, lowest score first, or null. */ zrank(key: Key, member: Value): Answer<number | null, C>;
    /** Removes members of a sorted set, and returns how many there were. */ zrem(...args: [key: Key, ...members: Many<Value>]): Answer<number, C>;
    /** Removes the members within an alphabetical range. */ zremrangebylex<T = ReplyOf<'zremrangebylex'>>(...args: Loose): Answer<T, C>;
    /** Removes the members between two positions. */ zremrangebyrank(key: Key, start: number, stop: number): Answer<number, C>;
    /** Removes the members with a score within a range. */ zremrangebyscore(key: Key, min: Score, max: Score): Answer<number, C>;
    /** Returns members by position, highest score first. */ zrevrange(key: Key, start: number, stop: number): Answer<string[], C>;
    /** Returns members by position, highest score first. */ zrevrange(...args: [key: Key, start: number, stop: number, WithScores]): Answer<string[], C>;
    /** Returns the members within an alphabetical range, in reverse order. */ zrevrangebylex<T = ReplyOf<'zrevrangebylex'>>(...args: Loose): Answer<T, C>;
    /** Returns the members with a score within a range, highest first. */ zrevrangebyscore<T = ReplyOf<'zrevrangebyscore'>>(...args: Loose): Answer<T, C>;
    /** Returns the position of a member, highest score first, or null. */ zrevrank(key: Key, member: Value): Answer<number | null, C>;
    /** Returns some members of a sorted set with their scores, and the cursor for the next ones. */ zscan(...args: [key: Key, cursor: number | string, ...options: Many<Value>]): Answer<[cursor: string, pairs: string[]], C>;
    /** Returns some members of a sorted set with their scores, and the cursor for the next ones. */ zscan(...args: ScanList): Answer<[cursor: string, pairs: string[]], C>;
    /** Returns the score of a member as a string, or null. */ zscore(key: Key, member: Value): Answer<string | null, C>;
    /** Returns the members of all of the sorted sets. */ zunion<T = ReplyOf<'zunion'>>(...args: Loose): Answer<T, C>;
    /** Stores the members of all of the sorted sets. */ zunionstore<T = ReplyOf<'zunionstore'>>(...args: Loose): Answer<T, C>;
  }
  // </generated>
}

/** With `new`, and as a type, it is the client, like the default export of ioredis. */
// biome-ignore lint/suspicious/noRedeclare: TypeScript merges a function and a class
declare class createHelpers {
  constructor(port: number | string, host: string, options?: createHelpers.RedisOptions);
  constructor(address: number | string, options?: createHelpers.RedisOptions);
  constructor(options?: createHelpers.RedisOptions);
}
interface createHelpers extends createHelpers.Redis {}

export = createHelpers;
