'use strict';

// An app that writes and counts until stdin closes, and then prints what was acknowledged.

const { setTimeout: sleep } = require('node:timers/promises');

/** Shorter than a Sentinel's timer of about 100 ms, so that writes arrive during each step of a failover. */
const WRITE_INTERVAL_MS = 50;

const [library, key] = process.argv.slice(2);
const failed = [];
const logger = {
  debug() {},
  info() {},
  error: (error) => void (error instanceof Error && failed.push(error.message))
};
// realtimedb-helpers has no variables for TLS to the Sentinels or for their user name, so it needs options.
const needsOptions = library.includes('realtimedb-helpers') && process.env.ENABLE_JAMBONES_REDIS_TLS;
const options = needsOptions && {
  ...require(`${process.env.ROOT}/lib/options/environment`).optionsFromEnvironment(process.env),
  enableTLSForSentinelMode: true
};
const { client, incrKey } = require(library)(options || {}, logger);

async function main() {
  process.stdin.resume();
  const acknowledged = { written: 0, counted: 0 };
  const repeat = async (what, command) => {
    while (!process.stdin.readableEnded) {
      if (await command().catch(logger.error)) acknowledged[what]++;
      await sleep(WRITE_INTERVAL_MS);
    }
  };
  await client.get(key);
  process.stdout.write('ready\n');
  await Promise.all([
    repeat('written', () => client.rpush(`${key}:list`, 'x')),
    repeat('counted', () => (process.env.NO_TRANSACTIONS ? client.incr(key) : incrKey(key, 3600)))
  ]);
  process.stdout.write(JSON.stringify({ ...acknowledged, failed }));
  client.disconnect();
}
main();
