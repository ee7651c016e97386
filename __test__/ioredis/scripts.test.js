'use strict';

const { describe } = require('node:test');
const { nextEvent } = require('../support/next-event');
const { compareAll } = require('../support/side-by-side');

const ECHO = 'return {KEYS, ARGV}';
const LIBRARY = `#!lua name=lib
redis.register_function('mine', function(keys, args) return {keys, args} end)
redis.register_function{function_name='looks', callback=function(keys) return keys end, flags={'no-writes'}}`;

/** Runs a scenario on a new client, because defined commands stay on their client. */
const withScripts = (run, options) => async (_, context) => {
  const client = context.create(options);
  client.defineCommand('echoes', { lua: ECHO, numberOfKeys: 1 });
  client.defineCommand('spreads', { lua: ECHO });
  client.defineCommand('fails', { lua: 'return redis.error_reply("MY own words")', numberOfKeys: 0 });
  client.defineCommand('breaks', { lua: 'return redis.call("incr", KEYS[1])', numberOfKeys: 1 });
  client.defineCommand('reads', {
    lua: 'return redis.call("get", KEYS[1])',
    numberOfKeys: 1,
    readOnly: true
  });
  // Waits for the connection, because a new one reloads all scripts and would hide the effect of SCRIPT
  // FLUSH.
  await client.ping();
  return run(client, context);
};

describe('eval and evalsha', () => {
  compareAll({
    'keys and arguments': (c) => c.eval(ECHO, 2, 'a', 'b', 'c', 1, Buffer.from([0xc3, 0xa9])),
    'an array of keys and arguments': (c) => c.eval(ECHO, 1, ['a', 'b']),
    'the number of keys as a string': (c) => c.eval(ECHO, '0', 'x'),
    'types of replies': (c) => c.eval('return {1, 3.99, "s", true, false, {ok="fine"}, {1, nil, 3}}', 0),
    'an unknown digest': (c) => c.evalsha('0'.repeat(40), 0),
    'load, exists and call': async (c) => {
      const sha = await c.script('LOAD', ECHO);
      return [sha, await c.script('EXISTS', sha, 'x'), await c.evalsha(sha, 1, 'k', 'v')];
    },
    'a script that fails': (c) => c.eval('return redis.call("get")', 0),
    'a script that does not compile': (c) => c.eval('return return', 0),
    Buffers: (c) => c.evalBuffer(ECHO, 1, 'k', 'v')
  });
});

describe('defineCommand', () => {
  compareAll({
    'accepts a fixed number of keys': withScripts((c) => c.echoes('k', 'a', 2)),
    'accepts the number of keys as the first argument': withScripts((c) => c.spreads(2, 'k', 'l', 'a')),
    'accepts arrays of arguments': withScripts((c) => c.echoes(['k', 'a', 'b'])),
    'goes through an overridden sendCommand()': withScripts(async (c) => {
      await c.echoes('k');
      const { sendCommand } = c;
      const seen = [];
      c.sendCommand = function (command) {
        seen.push(command.name, command.args);
        return sendCommand.call(this, command);
      };
      return [await c.echoes('k', 'v'), await c.echoesBuffer('k'), seen];
    }),
    Buffers: withScripts((c) => c.echoesBuffer('k', Buffer.from([255, 0]))),
    'calls a callback': withScripts(async (c, context) => {
      const done = context.callback('callback');
      c.echoes('k', 'a', done);
      await done.called;
    }),
    'rejects with the error of the script': withScripts(async (c, context) => {
      // On the first call, ioredis sends the script and this package sends its digest.
      await Promise.allSettled([c.fails(), c.breaks('n')]);
      await context.outcome('own words', c.fails());
      await c.set('text', 'x');
      await context.outcome('of a command', c.breaks('text'));
    }),
    'recovers from SCRIPT FLUSH with concurrent calls': withScripts(async (c) => {
      await c.echoes('k', 1);
      await c.script('FLUSH');
      return Promise.all([c.echoes('k', 2), c.set('x', 1), c.echoes('k', 3), c.get('x')]);
    }),
    'in a pipeline': withScripts(async (c) => {
      await c.fails().catch(() => undefined);
      return c.pipeline().set('k', 1).echoes('k', 'a').breaks('k').fails().exec();
    }),
    'in a pipeline after SCRIPT FLUSH': withScripts(async (c) => {
      await c.echoes('k', 1);
      await c.script('FLUSH');
      return c.pipeline().echoes('k', 2).set('k', 1).breaks('k').exec();
    }),
    'in a list of commands': withScripts((c) =>
      c
        .pipeline([
          ['echoes', 'k', 'a'],
          ['get', 'k']
        ])
        .exec()
    ),
    'in a transaction': withScripts((c) => c.multi().set('k', 1).echoes('k', 'a').breaks('k').fails().exec()),
    'in a transaction after SCRIPT FLUSH': {
      run: withScripts(async (c) => {
        await c.multi().echoes('k', 1).exec();
        await c.script('FLUSH');
        return c.multi().echoes('k', 2).set('l', 5).exec();
      }),
      differs: 'transaction-scripts-recovered',
      ours: [
        [
          'end',
          [
            [null, [['k'], ['2']]],
            [null, 'OK']
          ]
        ]
      ]
    },
    'in a transaction within a pipeline': withScripts((c) =>
      c.pipeline().multi().breaks('n').exec().get('n').exec()
    ),
    'keeps its order among other commands': withScripts((c) =>
      Promise.all([c.reads('n'), c.set('n', 1), c.breaks('n'), c.get('n'), c.breaks('n')])
    ),
    'replaces an earlier definition': withScripts(async (c) => {
      const before = await c.echoes('k');
      c.defineCommand('echoes', { lua: 'return 2', numberOfKeys: 0 });
      return [before, await c.echoes(), await c.pipeline().echoes().exec()];
    }),
    'with a prefix, in a pipeline and a transaction': withScripts(
      (c) => Promise.all([c.pipeline().echoesBuffer('k', 'a').exec(), c.multi().echoes('k', 'a').exec()]),
      { keyPrefix: 'p:' }
    ),
    'with a prefix': withScripts((c) => Promise.all([c.echoes('k', 'a'), c.spreads(2, 'k', 'l', 'a')]), {
      keyPrefix: 'p:'
    }),
    'accepts zero keys': withScripts((c) => c.spreads(0)),
    'takes scripts from the options, including in a duplicate': async (_, context) => {
      const client = context.create({ scripts: { echoes: { lua: ECHO, numberOfKeys: 1 } } });
      return [await client.echoes('k', 'a'), await context.keep(client.duplicate()).echoes('k', 'a')];
    },
    'in multi({ pipeline: false })': withScripts(async (c, context) => {
      await c.multi({ pipeline: false });
      const queued = [c.set('k', 'v'), c.echoes('k', 'a'), c.reads('k'), c.get('k')];
      context.note('queued', await Promise.all(queued));
      return c.exec();
    }),
    'in multi({ pipeline: false }), the second time': withScripts(async (c) => {
      await c.echoes('k');
      await c.multi({ pipeline: false });
      await c.echoes('k', 'a');
      return c.exec();
    }),
    'accepts names such as add and queue as pipeline methods': async (_, context) => {
      const client = context.create();
      for (const name of ['add', 'enqueue', 'open', 'queue', 'run', 'sent'])
        client.defineCommand(name, { lua: `return '${name}'`, numberOfKeys: 0 });
      const pipeline = client.pipeline().set('k', 'v').add().enqueue().open().queue().run().sent();
      return [await pipeline.exec(), await client.multi().get('k').add().exec()];
    },
    'after a reconnect': withScripts(async (c, context) => {
      await c.echoes('k', 1);
      const back = nextEvent(c, 'ready');
      await context.server.cli('SCRIPT', 'FLUSH');
      c.disconnect(true);
      await back;
      return c.echoes('k', 2);
    })
  });
});

describe('functions', () => {
  compareAll({
    'are loaded and called': async (c) => [
      await c.function('LOAD', 'REPLACE', LIBRARY),
      await c.fcall('mine', 1, 'k', 'a'),
      await c.fcall_ro('looks', 1, 'k'),
      await c.fcall('mine', 0),
      await c.function('DELETE', 'lib')
    ],
    'reject if they do not exist': (c) => c.fcall('nosuch', 0),
    'accept an array of arguments': async (c) => [
      await c.function('LOAD', 'REPLACE', LIBRARY),
      await c.fcall('mine', 2, ['a', 'b', 'c']),
      await c.pipeline().fcall('mine', 1, 'k').exec()
    ]
  });
  compareAll(
    {
      'apply keyPrefix': async (c) => [
        await c.function('LOAD', 'REPLACE', LIBRARY),
        await c.fcall('mine', 1, 'k', 'a')
      ]
    },
    { keyPrefix: 'p:' }
  );
});
