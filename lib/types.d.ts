// Types that the modules of lib/ share.

import type { Address, FailoverReport, RedisOptions, ScriptDefinition, WarningCode } from '../index.js';

type Defaults = typeof import('./options').DEFAULTS;

/** Options after `lib/options/index.js` has checked them and added the defaults. */
export interface Options extends Omit<RedisOptions, keyof Defaults | 'sentinels'> {
  host: string;
  port: number;
  db: number;
  family: 0 | 4 | 6;
  keepAlive: number;
  noDelay: boolean;
  keyPrefix: string | Buffer;
  lazyConnect: boolean;
  enableOfflineQueue: boolean;
  stringNumbers: boolean;
  readOnly: boolean;
  updateSentinels: boolean;
  disableClientInfo: boolean;
  role: 'master' | 'replica' | 'slave' | 'slave-master';
  protocol: 2 | 3;
  replyMapping: 'legacy' | 'resp3';
  connectTimeout: number;
  suspectAfter: number;
  holdLimit: number;
  reconnectDelay: number;
  reconnectDelayMax: number;
  queueMaxBytes: number;
  followPromotion: 'early' | 'announced';
  retry: 'idempotent' | 'always' | 'never';
  waitReplicas: number;
  waitTimeout: number;
  slowCommand: number;
  showFriendlyErrorStack: boolean;
  scripts: Record<string, ScriptDefinition>;
  autoResubscribe: boolean;
  /** `null` without Sentinels. */
  sentinels: Address[] | null;
  /** Where a password came from, for error messages; only if it was read from the environment. */
  origins?: Record<string, string>;
}

/** Strings and bytes of replies, by arena; a single string if one chunk of ASCII holds all of them. */
export type Texts =
  | string
  | [ascii: string[], utf16: string[], bytes: Buffer[], large: (string | Buffer)[], words?: Uint32Array]
  | null
  | undefined;

/** User name and password for data nodes or Sentinels. */
export interface Login {
  username?: string;
  password?: string;
  source?: string;
  /** The password comes from a function: ask for it with a notice. */
  ask: boolean;
}

/** A client of the native half: `NativeClient` in `src/binding/client.rs`. */
export interface Native {
  listen(wake: (texts?: Texts) => void): void;
  connect(): void;
  reconnect(): void;
  askRetry(): void;
  retryIn(milliseconds: number): void;
  close(): void;
  expire(): void;
  submit(count: number): void;
  submitLarge(parts: (string | Uint8Array)[]): void;
  drain(): Texts;
  fieldsOfShape(number: number): string[];
  takeNotices(): Notice[];
  settleBeforeExit(milliseconds: number): boolean;
  translate(announced: Address, reachable: Address): void;
  setLogin(sentinels: boolean, login: Login): void;
  /** Whether it may have to repeat acknowledged writes at another master. */
  isFailingOver(): boolean;
  /** Which server process it is connected to, the id that CLIENT LIST shows there, and what the server is. */
  identity(): [server: string, connection: string, product?: 'redis' | 'valkey'] | null;
  /** False if the server rejects PING, or closes the connection at it. */
  supportsPing(): boolean;
  /** The earliest expiry date for each kind of certificate in use, in seconds since 1970. */
  certificateExpiry(): Record<string, number>;
  checkHealth(): void;
  health(): import('../index.js').CoreHealth;
}

/** What the native half reports about a connection. Created in `src/binding/objects.rs`. */
export type Notice =
  | { kind: 'connecting' }
  /** `message`: the node, `host:port`. */
  | { kind: 'ready'; message: string }
  /** `message`: the reason. */
  | { kind: 'disconnected'; message: string }
  /** `delay`: milliseconds until the next attempt. */
  | { kind: 'reconnecting'; delay: number }
  /** Asks for the delay before the next attempt; answered by `retryIn`. */
  | { kind: 'retry'; failures: number; sentinels?: boolean }
  | { kind: 'error'; code: string; message: string; node?: Address }
  | { kind: 'warning'; code: WarningCode; message: string }
  | { kind: 'failover'; failover: FailoverReport }
  /** Asks where an announced address leads; answered by `translate`. */
  | { kind: 'translate'; node: Address }
  /** Asks for the password of the data nodes or of the Sentinels; answered by `setLogin`. */
  | { kind: 'login'; sentinels?: boolean }
  | { kind: 'ended' };

/** The notice of one kind. */
export type NoticeOf<K extends Notice['kind']> = Extract<Notice, { kind: K }>;
