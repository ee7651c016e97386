'use strict';

// Publish and subscribe. As with ioredis, a client that has subscribed accepts no other commands, so another one publishes.
//   REDIS_URL=redis://localhost:6379 node examples/pub-sub.js

const { once } = require('node:events');
const { Redis } = require('@jambonz/redis-native');

const client = new Redis(process.env.REDIS_URL ?? 'redis://localhost:6379');
const publisher = client.duplicate();

async function main() {
  await client.subscribe('news');
  await client.psubscribe('call:*');

  const message = once(client, 'message');
  const event = once(client, 'pmessage');
  console.log(await publisher.publish('news', 'it rains'), 'subscriber');
  await publisher.publish('call:42', 'answered');
  console.log(await message);
  console.log(await event);

  // After a failover the client subscribes again. Messages published meanwhile are lost, because Redis keeps none.
  await client.unsubscribe();
  await Promise.all([client.quit(), publisher.quit()]);
}

main();
