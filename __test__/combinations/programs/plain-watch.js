'use strict';

// Programs that need `sharedWatch: false`.

const { soon, until } = require('../checks');
const { QUEUES } = require('./exceptions');

const PLAIN = {
  options: { sharedWatch: false },
  except: { sharedWatch: 'the program sets this option', plainWatch: 'the program sets this option' }
};

/** @type {Record<string, import('.').Program>} */
module.exports = {
  'abandoned-watch': {
    ...PLAIN,
    rule: 'any transaction ends all watches, also one that its caller has abandoned',
    async run({ client, server, key, expect }) {
      await client.watch('n', 'other');
      for (const count of [1, 2, 3]) {
        await client.watch('n');
        expect(await client.multi().incr('n').exec(), [[null, count]]);
      }

      await client.watch('n');
      expect(await client.multi().incr('unrelated').exec(), [[null, 1]]);
      await server('INCR', key('n'));
      expect(await client.multi().incr('n').exec(), [[null, 5]]);
    }
  },

  'watch-through-failover': {
    ...PLAIN,
    rule: 'a failover makes exactly one transaction return null',
    isOwn: true,
    isSlow: true,
    except: { ...PLAIN.except, ...QUEUES },
    async run({ client, failOver, expect }) {
      await client.watch('first');
      await failOver();
      await until('the client uses the new master', () => client.set('k', 1).catch(() => false));

      await client.watch('k');
      expect(await soon(client.multi().incr('n').exec()), null);
      await client.set('k', 2);
      expect(await soon(client.multi().incr('n').exec()), [[null, 1]]);
    }
  }
};
