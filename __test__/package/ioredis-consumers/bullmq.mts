import { type ConnectionOptions, FlowProducer, Queue, QueueEvents, Worker } from 'bullmq';
import { Redis } from 'ioredis';

const connection = new Redis({ maxRetriesPerRequest: null });

export const queue = new Queue('mail', { connection });
export const worker = new Worker('mail', async (job) => job.name, { connection: connection.duplicate() });
export const events = new QueueEvents('mail', { connection });
export const flows = new FlowProducer({ connection });

const { host = 'localhost', port = 6379 } = connection.options;
export const copy: ConnectionOptions = { host, port };
