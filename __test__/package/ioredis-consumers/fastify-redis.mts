import fastifyRedis from '@fastify/redis';
import fastify from 'fastify';
import { Redis, type RedisOptions } from 'ioredis';

// With `exactOptionalPropertyTypes`, the plugin rejects the `clientInfoTag` of ioredis itself.
declare const options: Omit<RedisOptions, 'clientInfoTag'>;
const client = new Redis(options);
const app = fastify();

app.register(fastifyRedis, options);
app.register(fastifyRedis, { ...options, namespace: 'copy' });
app.register(fastifyRedis, { url: 'redis://localhost', namespace: 'url', connectTimeout: 500 });
app.register(fastifyRedis, { sentinels: [{ host: 'one' }], name: 'main', namespace: 'sentinels' });
app.register(fastifyRedis, { client, closeClient: true, namespace: 'own' });

export const clients: Redis[] = [app.redis, app.redis.own];
export const value: string | null = await app.redis.get('key');
