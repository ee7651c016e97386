import { Redis } from 'ioredis';
import { Mutex, RedlockMutex, Semaphore } from 'redis-semaphore';

const client = new Redis();
export const locks = [
  new Mutex(client, 'resource'),
  new Semaphore(client, 'resource', 5),
  new RedlockMutex([client, client.duplicate()], 'resource')
];
