// test: cli download:servers
'use strict';

// Compares the lists that are written by hand with what real servers say about their commands.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { blockingTimeoutOf, runBlocking } = require('../../lib/client/handlers/blocking');
const { routeOf } = require('../../lib/client/handlers/routes');
const table = require('../../lib/commands/command-table');
const { keyPositions } = require('../../lib/commands/key-positions');
const { condaServer } = require('../../scripts/servers/conda-forge');
const { connectResp, toObject } = require('../../scripts/servers/resp-client');
const { seeded } = require('../../scripts/servers/seeded');
const { redisFor } = require('../support/fixtures');
const { CommandGenerator } = require('../support/generated-commands');

const ROUNDS = 12;
const TIMEOUT = 77;

const none = () => [];
const patternsToo = (args, keys) => [...keys, ...args.filter((arg) => arg.startsWith('pattern'))];

/**
 * The deliberate differences. Each function gets a command and the server's keys, and returns the client's keys.
 * @type {Record<string, (args: string[], keys: string[]) => string[]>}
 */
const DIFFERENCES = {
  // As in ioredis, the key of a subcommand gets no prefix.
  memory: none,
  object: none,
  xgroup: none,
  xinfo: none,
  // The patterns after BY and GET name keys, so they get the prefix.
  sort: patternsToo,
  sort_ro: patternsToo,
  // As in ioredis, shard channels get the prefix.
  spublish: (args) => [args[1]],
  ssubscribe: (args) => args.slice(1),
  sunsubscribe: (args) => args.slice(1),
  // COMMAND, from which the table is made, lists the cursor as a key. The client does not support clusters.
  clusterscan: (args) => [args[1]],
  // An empty string only announces KEYS.
  migrate: (_, keys) => keys.filter((key) => key !== '')
};

/** Gives each key and pattern its own name, so that a name identifies a position. */
class DistinctArguments extends CommandGenerator {
  count = 0;

  value(argument) {
    const { name, type, token } = argument;
    if (name === 'timeout' || token === 'BLOCK') return [String(TIMEOUT)];
    if (token === 'BY' || token === 'GET')
      return type === 'pure-token' ? [token] : [`pattern${this.count++}`];
    return type === 'key' ? [`key${this.count++}`] : super.value(argument);
  }

  /** @returns {string[][]} calls of a command, or of a subcommand such as `object|freq` */
  examples(name) {
    return Array.from({ length: ROUNDS }, () => [...name.split('|'), ...this.make(name).slice(1)]);
  }
}

/** @returns {Promise<{ask: Function, generator: DistinctArguments}>} */
async function start(t, name) {
  const connection = await connectResp(await redisFor(t, { binary: await condaServer(name) }));
  t.after(() => connection.close());
  const ask = (...args) => connection.command(...args);
  const docs = Object.entries(toObject(await ask('COMMAND', 'DOCS')));
  const withSubcommands = docs.flatMap(([command, doc]) => toObject(doc).subcommands ?? [command, doc]);
  return { ask, generator: new DistinctArguments(seeded(1), withSubcommands) };
}

/** @returns {Promise<string[] | undefined>} undefined if the server finds the generated arguments invalid */
const keysOnServer = (ask, args) =>
  ask('COMMAND', 'GETKEYS', ...args).catch(({ message }) =>
    /no key arguments/.test(message) ? [] : undefined
  );

/** WAIT and WAITAOF block too, but they have their own handler. */
const waitsForKeys = (name) => !name.startsWith('wait');

it('each blocking command of the table has its handler, and no other command has it', () => {
  const names = Object.keys(table);
  const blocking = names.filter((name) => table[name][0] === 'b');
  assert.deepEqual(
    names.filter((name) => routeOf(name).run === runBlocking),
    blocking.filter(waitsForKeys)
  );
  for (const name of blocking) assert.ok(routeOf(name).run, name);
});

for (const server of ['redis-8.8', 'valkey-9.1'])
  describe(`on ${server}`, () => {
    it('the keys of every command are those of COMMAND GETKEYS, except for the listed differences', async (t) => {
      const { ask, generator } = await start(t, server);
      assert.ok(generator.known.size > 300);
      for (const name of generator.known.keys()) {
        const examples = generator.examples(name);
        const replies = await Promise.all(examples.map((args) => keysOnServer(ask, args)));
        assert.ok(replies.some(Boolean), `the server has accepted no example of ${name}`);

        for (const [i, args] of examples.entries()) {
          if (replies[i] === undefined) continue;
          const expected = DIFFERENCES[args[0]]?.(args, replies[i]) ?? replies[i];
          const found = keyPositions(args[0], args).map((at) => args[at]);
          const advice = `${args.join(' ')} has the keys [${expected}], not [${found}]: see lib/commands/key-positions.js`;
          assert.deepEqual(found.toSorted(), expected.toSorted(), advice);
        }
      }
    });

    it('the table has the blocking commands, and the client finds their timeouts', async (t) => {
      const { ask, generator } = await start(t, server);
      const blocking = (await ask('COMMAND')).filter(([, , flags]) => flags.includes('blocking'));
      assert.ok(blocking.length >= 10);
      for (const name of blocking.map(([command]) => command).filter(waitsForKeys)) {
        assert.equal(table[name]?.[0], 'b', name);
        for (const args of generator.examples(name)) {
          // Only XREAD and XREADGROUP take milliseconds, and may have no timeout.
          const ms = args.includes('BLOCK') ? TIMEOUT : TIMEOUT * 1000;
          const expected = args.includes(String(TIMEOUT)) ? ms : undefined;
          assert.equal(blockingTimeoutOf(name, args), expected, `${args.join(' ')}: see TIMEOUT_POSITION`);
        }
      }
    });
  });
