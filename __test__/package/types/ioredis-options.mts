// A program in which the options have the types of ioredis.

import type { ConnectionOptions } from 'node:tls';
import {
  type Address,
  type ClientOptions,
  type ReconnectOnError,
  Redis,
  type RedisOptions,
  type RetryStrategy,
  type SentinelAddress,
  type TlsOptions
} from '@jambonz/redis-native';
import type { Same } from './assert-type.mjs';

const client = new Redis({ lazyConnect: true, url: null });
const { options } = client;

/** The parameter of a package that is typed for ioredis. */
interface OptionsOfIoredis {
  port?: number;
  family?: number;
  password?: string;
  keyPrefix?: string;
  role?: 'master' | 'slave';
  tls?: ConnectionOptions;
  sentinels?: Array<Partial<Address>>;
  retryStrategy?: RetryStrategy;
  sentinelRetryStrategy?: NonNullable<RetryStrategy>;
  sentinelReconnectStrategy?: NonNullable<RetryStrategy>;
  reconnectOnError?: ReconnectOnError | null;
  natMap?: Record<string, Address> | ((key: string) => Address | null);
  maxLoadingRetryTime?: number;
  scripts?: Record<string, { lua: string; numberOfKeys?: number }>;
}
export const passed: OptionsOfIoredis[] = [options, { ...options, port: 1 }, { port: 1, ...options }];
export const taken = (given: OptionsOfIoredis): Redis['options'] => ({ ...given, sentinels: [] });
export const isPortNumber: Same<typeof options.port, number | undefined> = true;
export const role: 'master' | 'slave' | undefined = options.role;
export const delay = options.sentinelRetryStrategy?.(1);
export const shouldReconnect = options.reconnectOnError?.(new Error('READONLY'));
export const ports: number[] | undefined = options.sentinels?.map(({ port }) => port + 1);

export const addresses = (sentinels: SentinelAddress[]): Address[] => sentinels;
export const names = (sentinels: SentinelAddress[]) =>
  sentinels.map(({ host, port }) => `${host}:${port + 1}`);
export interface NamedSentinel extends SentinelAddress {
  name: string;
}

export const unset: RedisOptions = { url: null, host: undefined, family: Number(process.env.FAMILY) };
export const exact: ClientOptions = { url: process.env.URL ?? null, tls: { key: ['one', { pem: 'two' }] } };
export const bothWays = (tls: ConnectionOptions, own: TlsOptions): [TlsOptions, ConnectionOptions] => [
  tls,
  own
];
client.options.url = null;

export const idle = client
  .ref()
  .unref()
  .on('message', (channel, message) => channel + message);
// @ts-expect-error a URL is a string
new Redis({ url: 6379 });
// @ts-expect-error a port is a number or a string
client.options.port = true;
