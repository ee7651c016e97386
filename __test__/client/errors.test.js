// test: quick
'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { inspect } = require('node:util');
const { Redis, ConfigurationError, RedisError, ReplyError } = require('../..');
const { withClient } = require('../support/fixtures');

describe('error replies', () => {
  let client;
  withClient((own) => {
    client = own.client;
    return client.set('text', 'x');
  });

  it('are ReplyErrors with message, code and the name of the command', async () => {
    const error = await client.incr('text').catch((e) => e);
    assert.ok(error instanceof ReplyError && error instanceof RedisError && error instanceof Error);
    assert.equal(error.name, 'ReplyError');
    assert.equal(error.message, 'ERR value is not an integer or out of range');
    assert.equal(error.code, 'ERR');
    assert.deepEqual(error.command, { name: 'incr' });
  });

  it('have the first word of the reply as their code', async () => {
    await assert.rejects(client.lpush('text', 1), { code: 'WRONGTYPE' });
    await assert.rejects(client.eval('return {err="OWN code"}', 0), { code: 'OWN' });
    await assert.rejects(client.evalsha('0'.repeat(40), 0), {
      code: 'NOSCRIPT',
      command: { name: 'evalsha' }
    });
  });

  it('point at the caller with showFriendlyErrorStack', async () => {
    const friendly = client.duplicate({ showFriendlyErrorStack: true });
    const error = await friendly.incr('text').catch((e) => e);
    const [message, first] = error.stack.split('\n');
    assert.equal(message, `ReplyError: ${error.message}`);
    assert.match(first, /errors\.test\.js/);
    friendly.disconnect();
  });

  for (const name of ['hello', 'reset', 'multi', 'psync', 'sync', 'replconf', 'monitor', 'MONITOR']) {
    it(`${name} is rejected, because it would break the shared connection`, async () => {
      const refused = { name: 'RedisError', code: 'ERR_REDIS_NOT_SUPPORTED' };
      await assert.rejects(client.call(name, 'x', 0), refused);
      if (name !== 'multi') {
        const [[error], [, reply]] = await client.pipeline().call(name).echo('x').exec();
        assert.deepEqual([error.code, reply], [refused.code, 'x']);
        await assert.rejects(client.multi().call(name).exec(), refused);
      }
    });
  }

  it('the error for MONITOR recommends monitor()', () =>
    assert.rejects(client.call('monitor'), /use monitor\(\)/));

  it('CLIENT REPLY is rejected in any spelling', async () => {
    const refused = { code: 'ERR_REDIS_NOT_SUPPORTED' };
    await assert.rejects(client.client('reply', 'off'), refused);
    await assert.rejects(client.call('Client', Buffer.from('REPLY'), 'SKIP'), refused);
    assert.equal(await client.echo('x'), 'x');
  });
});

describe('invalid options', () => {
  const REFUSED = {
    'a port out of range': { port: 70_000 },
    'a non-numeric port': { port: 'x' },
    'a negative database': { db: -1 },
    'a non-numeric duration': { holdLimit: 'soon' },
    'a duration out of range': { suspectAfter: 0 },
    'an unknown role': { sentinels: [{ host: 'h' }], name: 'm', role: 'slaves' },
    'an unknown retry': { retry: 'sometimes' },
    'an empty list of Sentinels': { sentinels: [], name: 'm' },
    'Sentinels without a name': { sentinels: [{ host: 'h' }] },
    'a Sentinel with a wrong port': { sentinels: [{ host: 'h', port: -1 }], name: 'm' },
    'a passphrase with an invalid key': { tls: { key: 'CANARY', passphrase: 'CANARY' } },
    'an invalid certificate': { tls: { ca: 'CANARY' } },
    'a URL with a wrong scheme': { url: 'http://:CANARY@localhost' },
    'a malformed URL': { url: 'redis://:CANARY@loc alhost:x' }
  };

  for (const [title, options] of Object.entries(REFUSED)) {
    it(`throws for ${title}`, () => {
      assert.throws(
        () => new Redis({ ...options, lazyConnect: true }),
        (error) => {
          assert.ok(error instanceof ConfigurationError);
          assert.equal(error.code, 'ERR_REDIS_CONFIGURATION');
          assert.doesNotMatch(inspect(error, { depth: 9, showHidden: true }), /CANARY/);
          return true;
        }
      );
    });
  }

  it('treats undefined as not set', () => {
    const { options } = new Redis({ host: undefined, port: undefined, db: undefined, lazyConnect: true });
    assert.deepEqual([options.host, options.port, options.db], ['localhost', 6379, 0]);
  });
});
