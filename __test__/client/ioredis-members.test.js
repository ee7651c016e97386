'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const own = require('../..');
const { nextEvent } = require('../support/next-event');
const { withServer } = require('../support/fixtures');
const { compareAll } = require('../support/side-by-side');

const { Redis, Cluster } = own;

describe('members that other packages use, as in ioredis', () => {
  const MEMBERS = [
    'pipeline multi exec call callBuffer send_command connect disconnect end quit duplicate monitor',
    'defineCommand scanStream sscanStream hscanStream zscanStream scanBufferStream',
    'getBuiltinCommands createBuiltinCommand addBuiltinCommand sendCommand',
    'subscribe psubscribe ssubscribe on once off emit'
  ];

  compareAll({
    'has isCluster, mode, status and options': async (c) => {
      await c.ping();
      return [c.isCluster ?? false, c.mode, c.status, typeof c.options.keyPrefix, c.options.db];
    },
    'has the same methods': (c) =>
      MEMBERS.flatMap((line) => line.split(' ')).map((name) => [name, typeof c[name]]),
    'rejects with instances of Redis.ReplyError': async (c, { Redis }) => {
      const error = await c.set('k').catch((caught) => caught);
      return [error instanceof Redis.ReplyError, error instanceof Error, error.constructor.name];
    },
    'does not expose the internals of ioredis': {
      run: async (_, context) => {
        const client = context.create();
        const waiting = client.ping();
        const { offlineQueue, commandQueue, connector, condition } = client;
        context.note([offlineQueue, commandQueue, connector, condition].map((inner) => typeof inner));
        await waiting;
      },
      differs: 'internals-hidden',
      ours: [[Array(4).fill('undefined')], ['end', undefined]]
    },
    createClient: (_, context) =>
      context.keep(context.Redis.createClient(context.server.port, context.server.host)).ping(),
    'has a method for every command of ioredis': (c, context) => {
      const known = context.Redis.prototype.getBuiltinCommands.call(c).includes('hset');
      const theirs = require('ioredis').prototype.getBuiltinCommands();
      const missing = (object) => theirs.filter((name) => typeof object[name] !== 'function');
      context.note(known, missing(c), missing(c.pipeline()));
    },
    'calls callbacks in the order of the commands': (c, context) =>
      Promise.all([
        c.call('SET', 'k', 'v', context.callback('by its name')),
        c.xread('STREAMS', 's', 0, context.callback('one that might have blocked')),
        c.client('GETNAME', context.callback('one about the connection')),
        c.unwatch(context.callback('unwatch')),
        c.get('k', context.callback('a plain one'))
      ]),
    'supports send_command()': (c, context) =>
      c
        .send_command('SET', 'k', 'v')
        .then(() => c.pipeline().send_command('get', 'k').exec(context.callback('exec'))),
    'adds an unknown command with addBuiltinCommand()': async (c) => {
      c.addBuiltinCommand('json.get');
      await c.set('k', 'v');
      const { string, buffer } = c.createBuiltinCommand('get');
      return [
        await c['json.get']('k').catch(({ message }) => message.slice(0, 30)),
        typeof c['json.getBuffer'],
        (await c.pipeline()['json.get']('k').exec()).length,
        await string.call(c, 'k'),
        await buffer.call(c, 'k')
      ];
    },
    'sends a Command object': async (c, { Redis: { Command } }) => {
      const replies = [];
      replies.push(await c.sendCommand(new Command('SET', ['k', 'v'], { replyEncoding: 'utf8' })));
      const noted = new Promise((resolve) => {
        c.sendCommand(new Command('get', [['k']], {}, (error, reply) => resolve([error, reply])));
      });
      replies.push(await noted, await c.sendCommand(new Command('get', [['k']], { replyEncoding: null })));
      const command = new Command('get', ['k'], { replyEncoding: 'utf8', keyPrefix: 'p:' });
      replies.push(await c.sendCommand(command), await command.promise);
      return replies;
    },
    'prints a reply or an error with Redis.print': async (c, context) => {
      const { log } = console;
      console.log = (text) => context.note(text);
      try {
        await c.set('k', 'v', context.Redis.print);
        await c.incr('k', context.Redis.print).catch(() => undefined);
      } finally {
        console.log = log;
      }
    },
    'returns the keys of a Command object': (_, { Redis: { Command } }) => [
      new Command('mget', ['a', 'b']).getKeys(),
      new Command('eval', ['return 1', 1, 'a', 'b']).getKeys(),
      new Command('mset', ['a', 1, 'b', 2], { keyPrefix: 'p:' }).getKeys(),
      new Command('ping').getKeys()
    ],
    'lets an overridden sendCommand() resolve a command with a Buffer': async (_, context) => {
      const c = context.create();
      await c.ping();
      c.sendCommand = (command) => {
        command.resolve(Buffer.from('v'));
      };
      return c.pipeline().get('k').getBuffer('k').exec();
    },
    'rejects a Command object with the error reply': (c, { Redis: { Command } }) =>
      c.sendCommand(new Command('incr', ['k', 'l']))
  });
});

describe('a client', () => {
  let server;
  withServer((started) => {
    server = started.server;
  });

  it('calls quit() for Symbol.asyncDispose', async () => {
    const client = new Redis(server.port, server.host);
    const written = client.set('k', 'last');
    await client[Symbol.asyncDispose]();
    assert.equal(await written, 'OK');
    assert.equal(client.manuallyClosing, true);
  });

  it('calls disconnect() for Symbol.dispose', async () => {
    const client = new Redis(server.port, server.host);
    const ended = nextEvent(client, 'end');
    client[Symbol.dispose]();
    await ended;
    assert.equal(client.status, 'end');
  });

  it('throws for Redis.Cluster', () => {
    assert.equal(Redis.Cluster, Cluster);
    assert.throws(() => new Redis.Cluster([{ port: 7000 }]), {
      code: 'ERR_REDIS_NOT_SUPPORTED',
      message: /Cluster is not supported/
    });
  });

  it('can be constructed from the package export, as an alias of ioredis needs', () => {
    class Mine extends own {}
    const made = [new own(1234, 'host', { lazyConnect: true }), new Mine({ lazyConnect: true, port: 1234 })];
    assert.deepEqual(
      made.map((client) => [client instanceof own, client instanceof Redis, client.options.port]),
      Array(2).fill([true, true, 1234])
    );
    assert.ok(made[1].duplicate() instanceof own);
    assert.equal(own.createClient({ lazyConnect: true }).status, 'wait');
  });

  it('is available under every export name of ioredis', () => {
    assert.equal(own.default, own);
    assert.equal(own.Redis, Redis);
    assert.equal(own.Command, Redis.Command);
    assert.equal(own.ReplyError, Redis.ReplyError);
    const made = [new own.Redis({ lazyConnect: true }), Redis.createClient({ lazyConnect: true })];
    assert.ok(made.every((client) => client instanceof Redis && client.status === 'wait'));
  });
});
