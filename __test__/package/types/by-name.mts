// Commands that are given by name: lists of commands, and `call()`. Compiled only.

import type { Loose, Outcome, Pipeline, QueuedCommand, Redis } from '@jambonz/redis-native';
import { resolvesTo } from './assert-type.mjs';

declare const redis: Redis;
declare const transaction: Pipeline | undefined;
declare const keys: string[];

// As in ioredis, a list need not consist of tuples.
redis.multi(keys.map((key) => ['del', key])).exec();
redis.pipeline(keys.map((key) => ['expire', key, 60])).exec();
declare const lists: string[][] | (string | number)[][] | unknown[][] | undefined;
resolvesTo<Outcome[] | null>()(redis.pipeline(lists).exec());
resolvesTo<Outcome[] | null>()(redis.multi(lists).exec());
redis.pipeline().addBatch(lists ?? []);
// @ts-expect-error each command is a list of its own
redis.pipeline(['get', 'key']);

// Callbacks get their types.
redis.pipeline([['get', 'key', (error, value) => [error?.message, value]]]);
redis.multi([['get', 'key', (error, value) => [error?.message, value]]]);
redis.pipeline().addBatch([['get', 'key', (error, value) => [error?.message, value]]]);
redis.pipeline().call('get', 'key', (error, value) => [error?.message, value]);
redis.call<string>('get', 'key', (error, value) => [error?.message, value?.length]);
resolvesTo<string>()(redis.call('get', 'key', (_error: Error | null, _value?: string) => undefined));

// `call()` works on the client, on a pipeline, and on a value that may be either.
export const inferred: Promise<string> = redis.call('get', 'key');
resolvesTo<unknown>()(redis.call('get', 'key'));
redis.pipeline().call('get', 'key').callBuffer('get', 'key').exec();
export const either: Promise<unknown> | Pipeline = (transaction ?? redis).call('JSON.SET', 'doc', '$', '1');
(transaction ?? redis).callBuffer('get', 'key', (error, value) => [error?.message, value]);

// Wrappers and mocks take their parameters from these methods.
export const queued = (...[list]: Parameters<Redis['pipeline']>): readonly QueuedCommand[] => list ?? [];
export const atomic = (...[list]: Parameters<Redis['multi']>): readonly QueuedCommand[] => list ?? [];
export const added = (...[list]: Parameters<Pipeline['addBatch']>): readonly QueuedCommand[] => list;
export const direct = (...[, ...args]: Parameters<Redis['call']>): Loose => args;
export const chained = (...[, ...args]: Parameters<Pipeline['call']>): Loose => args;
export const reply: ReturnType<Redis['call']> = Promise.resolve('OK');
export const fake: Partial<Redis> = {
  call: (name, ...args) => Promise.reject(new Error(`${name.toUpperCase()} ${args.length}`)),
  pipeline: (commands) => redis.pipeline(commands?.filter(([name]) => name.startsWith('h')))
};
export const fakePipeline: Partial<Pipeline> = {
  call: (name, ...args) => redis.pipeline().set(name.toUpperCase(), args.length)
};
