'use strict';

// Programs whose commands the server refuses for a while.

const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');
const { isServerOlderThan, unlessScriptsNeedReplicas } = require('../../support/server-version');
const { outcome, range, soon, times } = require('../checks');
const { RETRIES, SUBSCRIBES } = require('./exceptions');
const { acceptWrites, countRefusals, refuseWrites, untilRefused } = require('./refuse-writes');

/**
 * Fails if the server refuses more than about 40 commands a second. A busy machine only lowers the rate.
 * @param {import('../run').Server} server
 * @param {() => Promise<unknown>} action
 */
async function assertPaced(server, action) {
  const start = performance.now();
  await server('CONFIG', 'RESETSTAT');
  await action();
  const count = await countRefusals(server);
  const ms = Math.round(performance.now() - start);
  assert.ok(count <= 10 + ms / 25, `${count} attempts in ${ms} ms`);
}

/**
 * @param {any} client
 * @param {import('../run').Server} server refuses writes
 */
async function callMislabelledScript(client, server) {
  const lua = "return redis.call('incr', KEYS[1])";
  client.defineCommand('mislabelled', { numberOfKeys: 1, readOnly: true, lua });
  await assertPaced(server, async () => {
    outcome(client.mislabelled('n'));
    await untilRefused(server);
    await sleep(300);
  });
}

/** @type {Record<string, import('.').Program>} */
module.exports = {
  'refused-writes': {
    rule: 'refused writes wait in order and run once, and reads of other keys go ahead',
    isOwn: true,
    unless: unlessScriptsNeedReplicas,
    except: RETRIES,
    async run({ client, bindHelpers, server, key, expect }) {
      await client.set('other', 'v');
      await refuseWrites(server);
      const writes = Promise.all([
        client.incr('n'),
        client.multi().incr('n').exec(),
        client.eval("return redis.call('incr', KEYS[1])", 1, 'n'),
        bindHelpers().incrKey('n', 60)
      ]);
      await untilRefused(server);
      expect(await soon(client.get('other')), 'v');
      await acceptWrites(server);
      expect(await soon(writes), [1, [[null, 2]], 3, 4]);
      expect(await server('GET', key('n')), '4');
    }
  },

  'refused-watch': {
    rule: 'a refused transaction under WATCH is not retried',
    async run({ client, server, key, expect }) {
      await client.watch('n');
      await refuseWrites(server);
      const result = await soon(client.multi().incr('n').exec());
      assert.match(String(result), /^(null|NOREPLICAS|EXECABORT)$/);
      await acceptWrites(server);
      await client.watch('n');
      expect(await client.multi().incr('n').exec(), [[null, 1]]);
      expect(await server('GET', key('n')), '1');
    }
  },

  'wait-while-refused': {
    rule: "a refusal of the client's own commands does not decide the result of wait()",
    async run({ client, server }) {
      await Promise.all([client.blpop('jobs', 0.01), client.set('k', 'v')]);
      await refuseWrites(server);
      await assertPaced(server, async () => assert.match(String(await soon(client.wait(2, 100))), /^[01]$/));
    }
  },

  'retries-paced': {
    rule: 'every retry is paced, also that of a readOnly script that writes',
    unless: unlessScriptsNeedReplicas,
    async run({ client, server }) {
      await refuseWrites(server);
      await callMislabelledScript(client, server);
    }
  },

  'retries-paced-on-replica': {
    rule: 'retries are also paced if the address has come to lead to a replica',
    unless: async () =>
      (await isServerOlderThan('7')) &&
      'not applicable: Redis 6 counts a refused script like any other error',
    except: { sentinels: 'the client then connects only to a master' },
    async run({ client, network, replica, replicaAddress }) {
      await client.ping();
      network.proxy.target = replicaAddress;
      await network.interrupt();
      await callMislabelledScript(client, replica);
    }
  },

  'refused-write-and-auth': {
    rule: 'a refused write is not sent again as the user of a later auth()',
    async run({ client, server, expect }) {
      await server('ACL', 'SETUSER', 'reader', 'on', '>secret', '~*', '&*', '+@all', '-set');
      await client.ping();
      await refuseWrites(server);
      const write = outcome(client.set('k', 'v'));
      const login = outcome(client.auth('reader', 'secret'));
      await untilRefused(server);
      // Gives the client the time to send the write again.
      await Promise.race([login, sleep(100)]);
      await acceptWrites(server);
      assert.match(await soon(write), /^(OK|NOREPLICAS)$/);
      expect([await soon(login), await soon(client.set('k', 'v'))], ['OK', 'NOPERM']);
    }
  },

  'refused-write-and-select': {
    rule: 'a refused write is not sent again to the database of a later select()',
    async run({ client, server, key, expect }) {
      await client.ping();
      await refuseWrites(server);
      const replies = Promise.all([client.set('k', 'v'), client.select(7)].map(outcome));
      await untilRefused(server);
      await acceptWrites(server);
      const [write, select] = await soon(replies);
      assert.match(write, /^(OK|NOREPLICAS)$/);
      expect([select, await server('EXISTS', key('k'))], ['OK', Number(write === 'OK')]);
      await server('SELECT', 7);
      expect(await server('EXISTS', key('k')), 0);
    }
  },

  'refused-subscribe': {
    rule: 'a refused SUBSCRIBE of two channels leaves the other callers their own replies',
    except: { ...SUBSCRIBES, tls: 'the proxy cannot change an encrypted reply' },
    async run({ client, network, server, expect }) {
      await client.ping();
      for (const user of ['default', 'app']) await server('ACL', 'SETUSER', user, 'resetchannels', '&news*');
      // Redis accepts SUBSCRIBE while it loads its data. This stands in for a server that does not.
      const loading = Buffer.from('-LOADING Redis is loading the dataset in memory\r\n');
      network.proxy.rewriteReply = (reply) => {
        if (!/^-NOPERM.*channel/.test(String(reply)) || String(reply).includes('redis-native')) return reply;
        network.proxy.rewriteReply = (later) => later;
        return loading;
      };
      const subscribed = outcome(client.subscribe('one', 'two'));
      const replies = await times(10, (n) => soon(client.incrby(`k${n}`, 100 + n)));
      expect(
        replies,
        range(10, (n) => 100 + n)
      );
      assert.match(await soon(subscribed), /^(LOADING|NOPERM)$/);
    }
  }
};
