'use strict';

// Programs in which several callers use WATCH on one client.

const assert = require('node:assert/strict');
const { range, times } = require('../checks');

/** @typedef {import('../run').Context} Context */

const SHARES = { plainWatch: 'as in ioredis, the next transaction of any caller ends all watches' };

const CALLERS = 30;
/** In each direction. The transactions of all callers then take longer than the 0.9 s that a watch lasts. */
const DELAY_MS = 20;

/**
 * Lets many callers watch keys of their own, far from the server.
 * @param {Context} context
 * @returns {Promise<() => Promise<unknown>[]>} sends their transactions
 */
async function manyWatchers({ client, network }) {
  await client.ping();
  await network.delay(DELAY_MS);
  await times(CALLERS, (n) => client.watch(`k${n}`));
  return () => range(CALLERS, (n) => client.multi().set(`k${n}`, 1).exec());
}

/** @type {Record<string, import('.').Program>} */
module.exports = {
  'watch-loops': {
    rule: 'a transaction has run exactly if exec() does not return null',
    async run({ client, server, key, expect }) {
      await times(8, async () => {
        do await client.watch('n');
        while ((await client.multi().incr('n').exec()) === null);
      });
      expect(await server('GET', key('n')), '8');
    }
  },

  'watch-beside-helpers': {
    rule: "a helper's transaction neither fails by a watch nor ends it",
    isOwn: true,
    except: SHARES,
    async run({ client, bindHelpers, server, key, expect }) {
      await client.watch('n');
      await server('SET', key('n'), 10);
      expect(await bindHelpers().createSet('other', ['x']), 1);
      expect(await client.multi().incr('n').exec(), null);
      expect(await server('GET', key('n')), '10');
    }
  },

  'read-beside-watchers': {
    rule: 'a read of another key does not wait for watched transactions',
    except: SHARES,
    async run(context) {
      const transactions = (await manyWatchers(context))();
      let finished = 0;
      for (const transaction of transactions) transaction.then(() => finished++);
      const start = performance.now();
      context.expect(await context.client.get('other'), null);
      // Either proves the rule. A busy machine can spoil only the first.
      const isQuick = performance.now() - start < CALLERS * DELAY_MS;
      assert.ok(isQuick || finished < CALLERS - 5, `the read waited for ${finished} transactions`);
      await context.network.delay(0);
      await Promise.all(transactions);
    }
  },

  'watch-in-long-queue': {
    rule: "time in the client's own queue does not expire a watch",
    isOwn: true,
    except: SHARES,
    async run(context) {
      const { client, server, key, expect } = context;
      const sendOthers = await manyWatchers(context);
      await times(2, () => client.watch('n'));
      const others = Promise.all(sendOthers()).then(() => context.network.delay(0));
      const results = await times(2, async () => {
        const value = Number(await client.get('n'));
        return client
          .multi()
          .set('n', value + 1)
          .exec();
      });
      await others;
      expect(Number(await server('GET', key('n'))), results.filter((result) => result !== null).length);
    }
  }
};
