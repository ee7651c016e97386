import { createCache, createStorage } from 'async-cache-dedupe';
import { Redis } from 'ioredis';

const client = new Redis();
export const cache = createCache({ ttl: 5, storage: { type: 'redis', options: { client } } });
export const storage = createStorage('redis', { client, invalidation: true });
