import { Redis } from 'ioredis';
import { RateLimiterRedis } from 'rate-limiter-flexible';

const limiter = new RateLimiterRedis({ storeClient: new Redis(), points: 5, duration: 1 });
export const remaining: number = (await limiter.consume('caller')).remainingPoints;
