import { type ConnectionOptions, FlowProducer, Queue, QueueEvents, Worker } from 'bullmq';
import { Redis, type RedisOptions } from 'ioredis';

declare const options: RedisOptions;
const client = new Redis(options);

// BullMQ 5 derives the type of a connection from the types of ioredis.
const connections: ConnectionOptions[] = [
  client,
  client.options,
  options,
  { ...options, maxRetriesPerRequest: null },
  { url: 'redis://localhost', skipVersionCheck: true, retryStrategy: (failures: number) => failures * 50 },
  { sentinels: [{ host: 'one' }], name: 'main' }
];

export const parts = connections.map((connection) => [
  new Worker('mail', async (job) => job.name, { connection }),
  new QueueEvents('mail', { connection }),
  new FlowProducer({ connection })
]);
export const status: string = (await new Queue('mail', { connection: client }).client).status;
