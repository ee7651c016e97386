import { Redlock } from '@sesamecare-oss/redlock';
import { Redis } from 'ioredis';

const redlock = new Redlock([new Redis(), new Redis(6380)], { retryCount: 3 });
const lock = await redlock.acquire(['resource'], 5000);
await lock.release();
