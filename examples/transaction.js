'use strict';

// A pipeline, a transaction, and a transaction that is retried after a conflict.
//   REDIS_URL=redis://localhost:6379 node examples/transaction.js

const { Redis } = require('@jambonz/redis-native');

const client = new Redis(process.env.REDIS_URL ?? 'redis://localhost:6379');

/**
 * Retries if the balance changes between the read and the write.
 * @param {string} key
 * @param {number} amount
 */
async function withdraw(key, amount) {
  for (;;) {
    await client.watch(key);
    const balance = Number(await client.get(key));
    if (balance < amount) {
      await client.unwatch();
      return false;
    }
    const results = await client
      .multi()
      .set(key, balance - amount)
      .exec();
    if (results !== null) return true;
  }
}

async function main() {
  // A pipeline sends its commands together, but is not atomic. Each result is [error, value].
  const results = await client.pipeline().set('word', 'hello').get('word').exec();
  console.log(results?.[1][1]);

  // A transaction is atomic: no other client sees one write without the other.
  await client.multi().set('balance', 100).incr('changes').exec();
  // Each `watch` only applies to the function that called it, so these two can share a client.
  console.log(
    await Promise.all([withdraw('balance', 70), withdraw('balance', 70)]),
    await client.get('balance')
  );

  await client.del('word', 'balance', 'changes');
  await client.quit();
}

main();
