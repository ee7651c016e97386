'use strict';

// Uses the client without the helpers. It has the methods of ioredis.
//   REDIS_URL=redis://localhost:6379 node examples/client.js

const { Redis, ReplyError } = require('@jambonz/redis-native');

const client = new Redis(process.env.REDIS_URL ?? 'redis://localhost:6379');
// The client keeps trying to connect. Without a listener, the error is printed.
client.on('error', ({ code, message }) => console.error(code, message));
client.on('warning', ({ code, message }) => console.warn(code, message));

async function main() {
  await client.set('text', 'value', 'EX', 60);
  await client.hset('hash', { from: '+491234', to: '+495678' });
  console.log(await client.get('text'), await client.hgetall('hash'));

  try {
    await client.incr('text');
  } catch (error) {
    // The `code` of an error reply is its first word. Errors from the client also have `executed`, which is
    // 'no' (safe to retry), 'maybe' or 'yes'.
    if (!(error instanceof ReplyError)) throw error;
    console.log(error.name, error.code, error.command?.name);
  }
  await client.del('text', 'hash');
  await client.quit();
}

main();
