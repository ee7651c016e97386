// Compares each option and member with its declaration in ioredis. Compiled only.

import type * as Ours from '@jambonz/redis-native';
import type * as Theirs from 'ioredis';
import type { None } from './assert-type.mjs';

/** The names of the members of `From` whose values `To` does not accept. */
type Rejected<From, To> = {
  [K in keyof From & keyof To]-?: [From[K]] extends [To[K]] ? never : K;
}[keyof From & keyof To];
type Missing<Own, Original> = Exclude<keyof Original, keyof Own>;

type Options = Omit<Theirs.RedisOptions, 'Connector' | 'preferredSlaves'>;
type Current = Ours.Redis['options'];

export type MissingOptions = None<Missing<Ours.RedisOptions, Options> | Missing<Current, Options>>;
export type ReadOptions = None<Rejected<Ours.RedisOptions, Options> | Rejected<Current, Options>>;
export type WrittenOptions = None<
  Rejected<Options, Ours.RedisOptions> | Rejected<Options, Ours.ClientOptions>
>;
export type Addresses = None<
  | Rejected<Ours.SentinelAddress, Theirs.SentinelAddress>
  | Rejected<Theirs.SentinelAddress, Ours.SentinelAddress>
>;

declare const theirs: Theirs.RedisOptions;
export const options: Ours.RedisOptions = theirs;
export const argument: Ours.OptionsArgument = theirs;
export const current: Current = options;

/** The client refuses these commands. */
type Refused = 'hello' | 'psync' | 'replconf' | 'reset' | 'sync';
/** These members belong to the implementation of ioredis, and do not exist at run time. */
type Internal =
  | `_${string}`
  | 'addedBuiltinSet'
  | 'commandQueue'
  | 'condition'
  | 'handleReconnection'
  | 'recoverFromFatalError'
  | 'scriptsSet'
  | 'silentEmit'
  | 'stream';

export type MissingMembers = None<Exclude<Missing<Ours.Redis, Theirs.Redis>, Refused | Internal>>;
export type MissingInPipelines = None<
  Exclude<Missing<Ours.ChainableCommander, Theirs.ChainableCommander>, Refused>
>;
export type MissingExports = None<Missing<typeof Ours, typeof Theirs>>;
