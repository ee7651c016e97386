import { createAdapter, createShardedAdapter } from '@socket.io/redis-adapter';
import { Redis } from 'ioredis';

const client = new Redis();
export const adapters = [
  createAdapter(client, client.duplicate()),
  createShardedAdapter(client, client.duplicate())
];
