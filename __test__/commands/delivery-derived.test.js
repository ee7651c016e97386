// test: quick cli
'use strict';

// Verifies the retry classification against a real server. Each command, with each of its options, runs once
// normally and once with a lost reply. The replies and the data must be equal. REDIS_SERVER_BIN selects
// another server.

const assert = require('node:assert/strict');
const { before, describe, it } = require('node:test');
const { IDEMPOTENT, IDEMPOTENT_WRITES, deliveryFlags } = require('../../lib/commands/delivery');
const table = require('../../lib/commands/command-table');
const { Redis } = require('../..');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { seeded } = require('../../scripts/servers/seeded');
const { CommandGenerator } = require('../support/generated-commands');
const { withClient } = require('../support/fixtures');
const { STATES, commandOf, compare, loseReply } = require('../support/run-twice');

/** These commands involve other databases or servers, or have nondeterministic replies. */
const LEFT_OUT = /^(?:swapdb|migrate|restore|dump|keys|pfdebug|object|copy|spop|.*scan|.*rand.*)$/;

describe('a command whose reply was lost', () => {
  /** A fixed seed makes failures reproducible. */
  const random = seeded(1);
  /** @param {any[]} from */
  const pick = (from) => from[random(from.length)];
  let client;
  let server;
  /** @type {CommandGenerator} */
  let generator;
  withClient(async (own) => {
    ({ client, server } = own);
  });
  before(async () => {
    const docs = await client.call('COMMAND', 'DOCS').catch(() => undefined);
    if (docs !== undefined) generator = new CommandGenerator(random, docs);
  });
  /** @param {import('node:test').TestContext} t */
  const isDescribed = (t) => generator !== undefined || t.skip('not applicable before Redis 7');

  /** @param {string} group the command group, such as `hash` */
  const namesOf = (group) =>
    [...generator.known.entries()]
      .filter(([name, known]) => known.group === group && /^[wr]/.test(table[name]) && !LEFT_OUT.test(name))
      .map(([name]) => name);

  it('has the same outcome when it is retried', async (t) => {
    if (!isDescribed(t)) return;
    const repeated = new Set();
    for (const [group, states] of Object.entries(STATES)) {
      const writes = [...namesOf(group), ...namesOf('generic')].filter((name) => table[name][0] === 'w');
      for (const name of writes) {
        for (let round = 0; round < 30; round++) {
          const result = await compare(client, pick(states), [commandOf(generator.make(name))], 1);
          assert.equal(result.wrong, undefined);
          if (result.repeated.length > 0) repeated.add(name);
        }
      }
    }
    const known = [...IDEMPOTENT_WRITES].filter((name) => generator.known.has(name));
    assert.deepEqual([...repeated].sort(), known.sort(), 'each of them was sent again');
  });

  it('has the same outcome after a real disconnect', async (t) => {
    if (!isDescribed(t)) return;
    const proxy = await startProxy({ target: server });
    const victim = new Redis({ host: proxy.host, port: proxy.port, retryStrategy: () => 1 });
    victim.on('error', () => undefined);
    t.after(() => {
      victim.disconnect();
      return proxy.stop();
    });
    for (const [group, states] of Object.entries(STATES)) {
      for (const name of [...namesOf(group), ...namesOf('generic')]) {
        const command = commandOf(generator.make(name));
        assert.equal(await loseReply(client, victim, proxy, pick(states), command), undefined);
      }
    }
    assert.ok(proxy.accepted > 200, `${proxy.accepted} connections`);
  });

  it('has the same outcome in a pipeline, however much of it was executed', async (t) => {
    if (!isDescribed(t)) return;
    let judged = 0;
    for (const [group, states] of Object.entries(STATES)) {
      const [own, generic] = [namesOf(group), namesOf('generic')];
      if (own.length === 0) continue;
      const any = () => commandOf(generator.make(pick(random(4) > 0 ? own : generic)));
      const repeatable = () => {
        for (;;) {
          const command = any();
          if (deliveryFlags(command.name, command.args) & IDEMPOTENT) return command;
        }
      };
      for (let round = 0; round < 300; round++) {
        const make = round % 2 ? any : repeatable;
        const commands = Array.from({ length: 2 + random(3) }, make);
        const result = await compare(client, pick(states), commands, random(commands.length + 1));
        assert.equal(result.wrong, undefined);
        if (result.repeated.length > 1) judged++;
      }
    }
    assert.ok(judged > 500, `${judged}`);
  });
});
