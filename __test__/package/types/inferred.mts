// What TypeScript infers from a method: its last overload, which must be like the one in ioredis. Compiled only.

import { promisify } from 'node:util';
import type { Pipeline, Redis } from '@jambonz/redis-native';
import type { ChainableCommander, Redis as IORedis, RedisCommander } from 'ioredis';
import { type None, resolvesTo } from './assert-type.mjs';

type Method = (...args: never) => unknown;
type ArgumentsOf<F> = F extends (...args: infer A) => unknown ? WithoutCallback<Required<A>> : never;
type WithoutCallback<A> = A extends [...infer Before, Method] ? Before : A;
type ResultOf<F> = F extends (...args: never) => infer R ? Awaited<R> : never;

type Name = keyof RedisCommander & keyof Redis;

/** A wrapper with `Parameters<Redis[K]>` takes the arguments that it takes with ioredis. */
type RejectingWrappers<Ours, Theirs> = {
  [K in Name & keyof Ours & keyof Theirs]: ArgumentsOf<Theirs[K]> extends
    | ArgumentsOf<Ours[K]>
    | Optional<Ours[K]>
    ? never
    : K;
}[Name & keyof Ours & keyof Theirs];
type Optional<F> = F extends (...args: infer A) => unknown ? A : never;
export type Wrappers = None<RejectingWrappers<Redis, IORedis>>;
export type PipelineWrappers = None<RejectingWrappers<Pipeline, ChainableCommander>>;

/** Commands without a typed signature take any arguments. */
type IsTyped<F> = [name: string, list: bigint[]] extends ArgumentsOf<F> ? false : true;

/** A mock whose parameters have the types of ioredis implements the method. */
type RejectingMocks<Ours, Theirs> = {
  [K in Name & keyof Ours & keyof Theirs]: IsTyped<Ours[K]> extends false
    ? never
    : ArgumentsOf<Ours[K]> extends ArgumentsOf<Theirs[K]>
      ? never
      : K;
}[Name & keyof Ours & keyof Theirs];
export type Mocks = None<RejectingMocks<Redis, IORedis>>;
export type PipelineMocks = None<RejectingMocks<Pipeline, ChainableCommander>>;

/** A mock may resolve to what it resolves to with ioredis. */
type RejectingResults = {
  [K in Name]: [ResultOf<IORedis[K]>] extends [ResultOf<Redis[K]>] ? never : K;
}[Name];
export type Results = None<RejectingResults>;

declare const redis: Redis;

resolvesTo<string | null | undefined>()(promisify(redis.get).bind(redis)('key'));
resolvesTo<'OK' | undefined>()(promisify(redis.setex).bind(redis)('key', 60, 'value'));
resolvesTo<string | null>()(((...args: Parameters<Redis['get']>) => redis.get(...args))('key'));
resolvesTo<number>()(((...args: Parameters<Redis['xlen']>) => redis.xlen(...args))('stream'));
export const anyReply: ReturnType<Redis['xrange']> = Promise.resolve([['1-0', { field: 'value' }]]);
export const transaction: ReturnType<Redis['multi']> = redis.pipeline();

export const fake: Partial<Redis> = {
  get: async (key) => String(key),
  set: async () => 'OK' as const,
  setex: async (_key) => 'OK' as const,
  del: async () => 1,
  hgetall: async () => ({ field: 'value' })
};
