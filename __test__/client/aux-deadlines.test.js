'use strict';

// In an outage, a command behind a blocking one waits as long as it would on the main connection.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { createHelpers } = require('../..');
const { DEFAULT_DEADLINES_MS } = require('../../lib/options/deadlines');
const { redisFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { untilLate } = require('../support/until-late');

/** The deadline at a closed port. Its default is a minute, and an option would change all kinds of outage alike. */
const LIMIT_MS = 6000;
Object.assign(DEFAULT_DEADLINES_MS, { refused: 1000, connection: LIMIT_MS });

describe('behind a blocking command', { concurrency: true }, () => {
  /** Returns helpers whose server has saved its data and ended. */
  async function inOutage(t, server, options) {
    const errors = [];
    const logger = { debug() {}, info() {}, error: (error) => errors.push(error) };
    const helpers = createHelpers(
      { host: server.host, port: server.port, retryStrategy: () => 50, ...options },
      logger
    );
    t.after(() => helpers.client.disconnect());
    await helpers.addToSortedSet('queue', 'caller');
    await server.cli('SAVE');
    await Promise.all([nextEvent(helpers.client, 'close'), server.kill(), server.exited]);

    const block = () => void helpers.client.xread('BLOCK', 0, 'STREAMS', 'none', 0).catch(() => {});
    return { client: helpers.client, errors, block, pop: () => helpers.retrieveFromSortedSet('queue') };
  }

  for (const options of [{}, { answerDeadline: LIMIT_MS }])
    it(`a joined pop ends at its deadline with ${JSON.stringify(options)}`, async (t) => {
      const { errors, block, pop } = await inOutage(t, await redisFor(t), options);
      pop();
      await untilLate();
      const start = performance.now();
      const joined = pop();
      block();

      assert.equal(await joined, undefined);
      const waited = performance.now() - start;
      assert.ok(waited > LIMIT_MS - 500 && waited < LIMIT_MS + 2500, `${waited} ms`);
      assert.match(
        errors.findLast(({ code }) => code === 'ERR_REDIS_DEADLINE').message,
        /^EVAL was not sent: no connection.*ECONNREFUSED/
      );
    });

  for (const selects of [false, true])
    it(`a joined pop gets its caller if Redis returns in time${selects ? ', despite a later SELECT' : ''}`, async (t) => {
      const server = await redisFor(t);
      const { client, errors, block, pop } = await inOutage(t, server);
      pop();
      await sleep(LIMIT_MS - 1500);
      const joined = pop();
      block();

      while (!errors.some(({ code }) => code === 'ERR_REDIS_DEADLINE')) await nextEvent(client, 'close');
      await nextEvent(client, 'close');
      if (selects) client.select(1).catch(() => {});
      await server.start();
      assert.equal(await joined, 'caller');
    });

  it('a command waits for a restarted server that loads its data', async (t) => {
    const server = await redisFor(t, { args: ['rdbcompression no'] });
    const [setting] = await server.cli('CONFIG', 'GET', 'loading-process-events-interval-bytes');
    if (!setting) return t.skip('not applicable: this server does not reply while it loads');
    const keys = 100;
    await server.cli('MSET', ...Array.from({ length: keys }, (_, n) => [n, 'x'.repeat(1100)]).flat());
    fs.appendFileSync(
      server.config,
      `key-load-delay ${((LIMIT_MS + 1500) * 1000) / keys}\n${setting} 1024\n`
    );

    const { client, block } = await inOutage(t, server);
    const replies = Promise.all([client.get('k'), block(), client.set('k', 'v')]);
    for (let attempt = 0; attempt < 2; attempt++) await nextEvent(client, 'close');
    await server.start();
    assert.deepEqual(await replies, [null, undefined, 'OK']);
  });
});
