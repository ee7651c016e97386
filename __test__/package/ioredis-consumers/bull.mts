import Queue from 'bull';
import { Redis, type RedisOptions } from 'ioredis';

declare const options: RedisOptions;
const client = new Redis(options);

export const queues = [
  new Queue('mail', { redis: options }),
  new Queue('mail', { redis: client.options }),
  new Queue('mail', { redis: { sentinels: [{ host: 'one' }], name: 'main', maxRetriesPerRequest: null } }),
  new Queue('mail', { createClient: (type, given) => (type === 'client' ? client : new Redis(given ?? {})) })
];
export const clients: Redis[] = [queues[0].client, ...queues[0].clients];
export const outcomes = await queues[0].multi().get('key').exec();
