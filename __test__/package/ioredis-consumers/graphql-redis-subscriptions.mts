import { RedisPubSub } from 'graphql-redis-subscriptions';
import { Redis, type RedisOptions } from 'ioredis';

declare const options: RedisOptions;
const client = new Redis(options);

export const engines = [
  new RedisPubSub({ publisher: client, subscriber: client.duplicate() }),
  new RedisPubSub({ connection: options }),
  new RedisPubSub({ connection: client.options }),
  new RedisPubSub({ connection: { host: 'redis', retryStrategy: (failures) => failures * 50 } })
];
export const receivers: number = await engines[0].getPublisher().publish('channel', 'message');
engines[0].getSubscriber().on('error', (error: Error) => error.message);
