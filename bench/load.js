'use strict';

/**
 * One client under a load and nothing else, for tools that look at a process from outside:
 *   redis-server --port 6390 --save '' &
 *   strace -f -c node bench/load.js --port 6390 --in-flight 100
 *   valgrind --tool=callgrind node bench/load.js --port 6390 --commands 20000
 */

const { parseArgs } = require('node:util');
const { connect } = require('./clients');
const { ascii } = require('./data');

const KEY = 'bench:load';

async function main() {
  const text = (/** @type {string} */ otherwise) => ({
    type: /** @type {const} */ ('string'),
    default: otherwise
  });
  const { values } = parseArgs({
    options: {
      port: text('6379'),
      client: text('redis-native'),
      clients: text('1'),
      'in-flight': text('1'),
      commands: text('100000'),
      bytes: text('64'),
      set: { type: 'boolean', default: false }
    }
  });
  const { port, clients, commands, bytes, set: isSet, 'in-flight': inFlight } = values;
  const client = await connect(values.client, { host: '127.0.0.1', port: Number(port) }, Number(clients));
  const value = ascii(Number(bytes), 0);
  await client.set(KEY, value);
  const one = isSet ? () => client.set(KEY, value) : () => client.get(KEY);
  let left = Number(commands);
  const begin = performance.now();
  await Promise.all(
    Array.from({ length: Number(inFlight) }, async () => {
      while (left-- > 0) await one();
    })
  );
  const seconds = (performance.now() - begin) / 1000;
  process.stdout.write(`${commands} commands in ${seconds.toFixed(2)} s\n`, () => process.exit());
}

main().catch((error) => {
  process.stderr.write(`${error.message}\n`);
  process.exit(1);
});
