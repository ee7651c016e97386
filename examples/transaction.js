'use strict';

// A pipeline, a transaction, and two ways to update a value that depends on a read.
//   REDIS_URL=redis://localhost:6379 node examples/transaction.js

const { Redis } = require('@jambonz/redis-native');

const client = new Redis(process.env.REDIS_URL ?? 'redis://localhost:6379');

// A script runs atomically, so any number of callers can share the client. Prefer this.
const WITHDRAW = `
  if tonumber(redis.call('get', KEYS[1]) or 0) < tonumber(ARGV[1]) then return 0 end
  redis.call('decrby', KEYS[1], ARGV[1])
  return 1`;

/**
 * @param {string} key
 * @param {number} amount
 */
async function withdrawWithScript(key, amount) {
  return (await client.eval(WITHDRAW, 1, key, amount)) === 1;
}

/**
 * With `sharedWatch: false`, WATCH belongs to the connection, so each caller uses a client of its own. It retries
 * if the balance changes between the read and the write.
 * @param {string} key
 * @param {number} amount
 */
async function withdrawWithWatch(key, amount) {
  const own = client.duplicate({ sharedWatch: false });
  try {
    for (;;) {
      await own.watch(key);
      const balance = Number(await own.get(key));
      if (balance < amount) return false;

      const results = await own.multi().decrby(key, amount).exec();
      if (results !== null) return true;
    }
  } finally {
    own.disconnect();
  }
}

async function main() {
  // A pipeline sends its commands together, but is not atomic. Each result is [error, value].
  const results = await client.pipeline().set('word', 'hello').get('word').exec();
  console.log(results?.[1][1]);

  for (const withdraw of [withdrawWithScript, withdrawWithWatch]) {
    // A transaction is atomic: no other client sees one write without the other.
    await client.multi().set('balance', 100).incr('changes').exec();

    // Only one of these succeeds.
    const outcomes = await Promise.all([withdraw('balance', 70), withdraw('balance', 70)]);
    console.log(outcomes, await client.get('balance'));
  }

  await client.del('word', 'balance', 'changes');
  await client.quit();
}

main();
