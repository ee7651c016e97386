'use strict';

// Deadlines and queue limits hold wherever a request waits.

const assert = require('node:assert/strict');
const { outcome, range, soon, times, until } = require('../checks');
const { QUEUES, RETRIES } = require('./exceptions');
const { refuseWrites, untilRefused } = require('./refuse-writes');

/** @typedef {import('../run').Context} Context */
/** @typedef {import('.').Program} Program */
/** @typedef {{except?: Program['except'], begin: (context: Context) => Promise<unknown>}} Obstacle */

/** @type {Record<string, Obstacle>} what makes the next write wait */
const OBSTACLES = {
  'in-outage': {
    except: QUEUES,
    async begin({ client, network }) {
      await client.ping();
      await network.down();
    }
  },
  'behind-watchers': {
    except: QUEUES,
    async begin({ client, network }) {
      await times(5, (n) => client.watch(`k${n}`));
      await network.down();
      outcome(client.get('earlier'));
      for (let n = 0; n < 5; n++) outcome(client.multi().set(`k${n}`, 1).exec());
    }
  },
  'behind-refusal': {
    except: RETRIES,
    async begin({ client, server }) {
      await refuseWrites(server);
      outcome(client.set('earlier', 1));
      await untilRefused(server);
      // The client has seen the refusal when it has the reply to a later command.
      await client.ping();
    }
  }
};

/**
 * @param {string} name
 * @param {Program} program
 * @returns {Record<string, Program>} the program behind each obstacle
 */
function behindEach(name, program) {
  const entries = Object.entries(OBSTACLES).map(([obstacle, { except, begin }]) => {
    const run = (/** @type {Context} */ context) => begin(context).then(() => program.run(context));
    return [`${name}-${obstacle}`, { ...program, isOwn: true, except, run }];
  });
  return Object.fromEntries(entries);
}

const QUEUE_LIMIT = 20;
/** Long enough to tell one timeout from two on a busy machine. */
const BLOCKING_TIMEOUT_MS = 2500;

/** @type {Record<string, Program>} */
module.exports = {
  ...behindEach('deadline', {
    rule: 'a command that waits fails at its deadline',
    async run({ client }) {
      const view = client.withOptions({ deadline: 200 });
      const results = await Promise.all([soon(view.incr('n')), soon(view.multi().incr('m').exec())]);
      for (const result of results)
        assert.match(String(result), /^(ERR_REDIS_DEADLINE|NOREPLICAS|EXECABORT)$/);
    }
  }),

  ...behindEach('queue-limit', {
    rule: 'commands beyond queueMaxCommands are rejected',
    options: { queueMaxCommands: QUEUE_LIMIT },
    async run({ client }) {
      /** @type {unknown[]} */
      const results = [];
      for (const reply of range(100, () => client.incr('n'))) outcome(reply).then((it) => results.push(it));
      await until('the excess is rejected', () => results.length >= 100 - QUEUE_LIMIT);
      assert.deepEqual(new Set(results), new Set(['ERR_REDIS_QUEUE_FULL']));
    }
  }),

  'retry-limit': {
    rule: 'maxRetriesPerRequest rejects all queued commands together, also behind watched transactions',
    options: { maxRetriesPerRequest: 2 },
    isOwn: true,
    except: QUEUES,
    async run({ client, network, expect }) {
      await times(5, (n) => client.watch(`k${n}`));
      await network.down();
      const first = soon(client.get('earlier'));
      for (let n = 0; n < 5; n++) outcome(client.multi().set(`k${n}`, 1).exec());
      const last = outcome(client.incr('n'));
      expect(await first, 'ERR_REDIS_MAX_RETRIES');
      await network.proxy.listen();
      expect(await soon(last), 'ERR_REDIS_MAX_RETRIES');
    }
  },

  'deadline-on-hung-server': {
    rule: 'a command without a reply fails at its deadline, and the late reply reaches nobody',
    isOwn: true,
    except: QUEUES,
    async run({ client, network, expect }) {
      await client.mset('a', 'first', 'b', 'second');
      await network.hang();
      expect(await soon(client.withOptions({ deadline: 200 }).get('a')), 'ERR_REDIS_DEADLINE');
      await network.delay(0);
      expect(await soon(client.get('b')), 'second');
    }
  },

  'blocking-timeout': {
    rule: 'blockingTimeout is one timeout, however many connections are tried',
    options: { blockingTimeout: BLOCKING_TIMEOUT_MS },
    async run({ client, network, expect }) {
      await client.ping();
      await network.hang();
      const start = performance.now();
      expect(await soon(client.blpop('jobs', 0), BLOCKING_TIMEOUT_MS), null);
      const ms = Math.round(performance.now() - start);
      assert.ok(ms < 1.95 * BLOCKING_TIMEOUT_MS, `a timeout of ${BLOCKING_TIMEOUT_MS} ms took ${ms} ms`);
    }
  }
};
