import { createAdapter } from '@socket.io/redis-streams-adapter';
import { Redis } from 'ioredis';

export const adapter = createAdapter(new Redis(), { streamName: 'events' });
