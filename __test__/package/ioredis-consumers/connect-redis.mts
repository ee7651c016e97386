import { RedisStore } from 'connect-redis';
import type { Store } from 'express-session';
import { Redis } from 'ioredis';

export const store: Store = new RedisStore({ client: new Redis(), prefix: 'session:' });
