'use strict';

const { describe } = require('node:test');
const { compareAll } = require('../support/side-by-side');

/** Resolves to the monitor event of a command. It skips earlier events, such as AUTH and ROLE. */
const seen = (monitor, name) =>
  new Promise((resolve) => {
    monitor.on('monitor', (time, args, source, database) => {
      if (args[0] === name) resolve([/^\d+\.\d+$/.test(time), args, typeof source, database]);
    });
  });

describe('monitor()', () => {
  compareAll({
    'resolves to a client that emits the commands of the server': async (c, context) => {
      const monitor = context.keep(await c.monitor());
      const told = seen(monitor, 'set');
      await context.create({ db: 2 }).set('key', 'value');
      return told;
    },
    'calls a callback': async (c, context) => {
      const monitor = await new Promise((resolve, reject) => {
        c.monitor((error, value) => (error ? reject(error) : resolve(value)));
      });
      context.keep(monitor);
      context.note('is a client', monitor instanceof context.Redis, monitor.status);
    },
    'unescapes arguments with quotes and control characters': {
      run: async (c, context) => {
        const monitor = context.keep(await c.monitor());
        const got = new Promise((resolve) => {
          monitor.on('monitor', (_time, args) => args[0].toLowerCase() === 'echo' && resolve(args));
        });
        await c.echo('a "b" \\ c\n\x01');
        return got;
      },
      differs: 'monitor-unescaped',
      ours: [['end', ['echo', 'a "b" \\ c\n\x01']]]
    },
    'rejects other commands': async (c, context) => {
      const monitor = context.keep(await c.monitor());
      await context.outcome('get', monitor.get('k'));
    },
    'does not affect the original client': async (c, context) => {
      context.keep(await c.monitor());
      return c.set('k', 'v');
    }
  });
});
