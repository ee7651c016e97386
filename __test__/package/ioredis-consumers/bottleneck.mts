import Bottleneck from 'bottleneck';
import { Redis } from 'ioredis';

const client = new Redis();
export const limiters = [
  new Bottleneck({ id: 'calls', connection: new Bottleneck.IORedisConnection({ client }) }),
  new Bottleneck({ id: 'calls', datastore: 'ioredis', Redis, clientOptions: client.options })
];
