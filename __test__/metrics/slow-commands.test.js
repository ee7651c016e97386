'use strict';

const assert = require('node:assert/strict');
const { after, afterEach, before, beforeEach, describe, it } = require('node:test');
const { Redis } = require('../..');
const { metricsText } = require('../../lib/metrics');
const { SlowCommands } = require('../../lib/metrics/slow-commands');
const { startRedis } = require('../../scripts/servers/redis-server');
const { nextEvent } = require('../support/next-event');
const { setTimeout: sleep } = require('node:timers/promises');

describe('commands slower than slowCommand', () => {
  let redis;
  let client;
  before(async () => {
    redis = await startRedis();
  });
  after(() => redis.stop());
  beforeEach(async () => {
    client = new Redis({ host: redis.host, port: redis.port, slowCommand: 100 });
    await nextEvent(client, 'ready');
  });
  afterEach(() => client.quit());

  /**
   * Delays the commands of `send` by pausing the server.
   * @param {() => Promise<unknown>} send
   */
  async function slowly(send) {
    redis.pause();
    const reply = send();
    await sleep(150);
    redis.resume();
    await reply;
  }

  it('are counted by name and key prefix, without the key or a value', async () => {
    const warned = nextEvent(client, 'warning');
    await slowly(() => client.set('call:4711-token', 'hunter2'));
    await slowly(() => client.get('justakey'));
    const { slow } = client.stats();
    assert.deepEqual(
      slow.map(({ command, keys, count }) => [command, keys, count]),
      [
        ['SET', 'call', 1],
        ['GET', '', 1]
      ]
    );
    assert.ok(slow[0].longest >= 0.1);
    const { code, message } = await warned;
    assert.equal(code, 'REDIS_SLOW_COMMAND');
    assert.match(message, /^SET call took \d+ ms; /);
    assert.match(
      metricsText([client]),
      /^redis_native_slow_commands_total\{client="\d+",command="SET",keys="call"\} 1$/m
    );
  });

  it('include one that waits for a second connection beside a blocking command', async () => {
    await slowly(() => Promise.all([client.ping(), client.blpop('none', 0.2), client.get('beside:1')]));
    assert.ok(client.stats().slow.some(({ keys }) => keys === 'beside'));
  });

  it('are reported at once the first time, and then in the next interval', () => {
    const warnings = [];
    const slow = new SlowCommands({ warn: (_code, message) => warnings.push(message) }, 100);
    for (const [name, key] of [
      ['set', 'call:1'],
      ['get', 'account:1'],
      ['get', 'account:2']
    ])
      slow.note(name, [name, key], 250);
    slow.note('ping', ['ping'], 99);
    assert.equal(slow.found.has('PING '), false);
    assert.equal(warnings.length, 1);
    assert.match(warnings[0], /^SET call took 250 ms; /);
    // A timer calls this method every ten seconds while there are slow commands to report.
    slow.warn();
    assert.match(warnings[1], /^GET account took 250 ms; /);
    slow.warn();
    assert.equal(warnings.length, 2);
  });

  it('are still reported and counted after more key prefixes than it keeps', () => {
    const warnings = [];
    const slow = new SlowCommands({ warn: (_code, message) => warnings.push(message) }, 100);
    for (let n = 0; n < 1000; n++) slow.note('get', ['get', `tenant${n}:plan`], 200);
    slow.note('get', ['get', 'slowest:plan'], 900);
    slow.warn();
    assert.match(warnings[1], /^GET slowest took 900 ms, .*, at least 95 more; /);

    slow.note('hgetall', ['hgetall', 'call:1'], 150);
    slow.warn();
    assert.match(warnings[2], /^HGETALL call took 150 ms; /);

    const groups = [...slow.found.values()];
    assert.equal(groups.length, 100);
    assert.deepEqual(groups.at(-1), { command: '_OTHER', keys: '_OTHER', count: 903, longest: 0.9 });
  });

  it('do not include blocking commands', async () => {
    await client.blpop('call:none', 0.3);
    assert.deepEqual(client.stats().slow, []);
  });
});
