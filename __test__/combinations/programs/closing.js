'use strict';

// Programs that close their client.

const assert = require('node:assert/strict');
const { nextEvent } = require('../../support/next-event');
const { outcome, soon, times, until } = require('../checks');
const { QUEUES } = require('./exceptions');

/** `quit()` waits at most this long for a command that gets no reply. */
const QUIT_MS = 4000;

/** @type {(context: import('../run').Context) => Promise<void>} */
const untilClosed = ({ client, network }) =>
  until('all connections are closed', () => client.status === 'end' && network.proxy.connections === 0);

/** @type {Record<string, import('.').Program>} */
module.exports = {
  quit: {
    rule: 'quit() lets earlier commands finish, and closes all connections',
    async run(context) {
      const { client, expect } = context;
      await times(2, (n) => client.watch(`k${n}`));
      const transactions = times(2, (n) => outcome(client.multi().incr(`k${n}`).exec()));
      const write = outcome(client.incr('n'));
      expect(await soon(client.quit(), QUIT_MS), 'OK');
      expect([(await transactions)[0], await write], [[[null, 1]], 1]);
      await untilClosed(context);
      await assert.rejects(client.get('n'), /Connection is closed/);
    }
  },

  'quit-beside-blpop': {
    rule: 'quit() ends a client whose blocking command gets no reply',
    isOwn: true,
    async run(context) {
      const { client, untilBlocked, expect } = context;
      const popped = outcome(client.blpop('jobs', 0));
      await untilBlocked();
      await client.set('k', 1);
      expect(await soon(client.quit(), QUIT_MS), 'OK');
      expect(await soon(popped), 'ERR_REDIS_CLOSED');
      await untilClosed(context);
    }
  },

  'disconnect-in-outage': {
    rule: 'disconnect() rejects the queued commands, which never run',
    isOwn: true,
    except: QUEUES,
    async run({ client, network, expect }) {
      await times(3, (n) => client.watch(`k${n}`));
      await network.down();
      const queued = [client.incr('n'), client.blpop('jobs', 0), client.wait(1, 0)].map(outcome);
      const transactions = times(3, (n) => outcome(client.multi().incr(`k${n}`).incr('n').exec()));
      await Promise.all([nextEvent(client, 'end'), client.disconnect()]);
      expect(await soon(Promise.all(queued)), Array(3).fill('ERR_REDIS_CLOSED'));
      for (const result of await soon(transactions))
        assert.match(String(result), /^(null|ERR_REDIS_CLOSED)$/);
      await network.proxy.listen();
      await client.connect();
      expect(await client.get('n'), null);
    }
  }
};
