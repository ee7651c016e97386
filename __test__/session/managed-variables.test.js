// test: quick
'use strict';

// An app that passes no options, with the variables of docs/managed.md.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { it } = require('node:test');
const { parseEnv } = require('node:util');
const createHelpers = require('../..');
const { sectionOf, textOf } = require('../support/docs');
const { proxiesFor, redisFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

const blocks = [...textOf('docs/managed.md').matchAll(/^```ini\n(.*?)^```$/gms)];
const VARIABLES = parseEnv(blocks.map(([, text]) => text).join(''));
const CALL = { accountSid: 'a', callSid: 'c', callId: 'id', sipStatus: 100, callStatus: 'trying' };

it("the migration guide's table and example set the same timeout for ElastiCache", () => {
  const step = sectionOf('MIGRATION.md', '4. Set the variables');
  const values = Array.from(step.matchAll(/JAMBONES_REDIS_SOCKET_TIMEOUT[=: ]+(\d+)/g), ([, value]) => value);
  assert.deepEqual(values, Array(2).fill(VARIABLES.JAMBONES_REDIS_SOCKET_TIMEOUT));
});

it('the helpers and a subscriber leave a hung primary for the one at its address', async (t) => {
  const [old, next] = await Promise.all([redisFor(t), redisFor(t)]);
  const [address] = (await proxiesFor(t, [old])).proxies;
  Object.assign(process.env, VARIABLES, { JAMBONES_REDIS_HOST: `${address.host}:${address.port}` });

  const { client, incrKey, updateCallStatus } = createHelpers({});
  const subscriber = client.duplicate();
  t.after(() => [client, subscriber].map((each) => each.disconnect()));
  await Promise.all([client.ping(), subscriber.subscribe('news')]);

  old.pause();
  address.target = next;
  assert.deepEqual(await Promise.all([updateCallStatus(CALL, 'http://10.0.0.1'), incrKey('calls')]), [
    true,
    1
  ]);
  assert.deepEqual([await next.cli('EXISTS', 'call:a:c'), await next.cli('GET', 'calls')], [1, '1']);

  const message = once(subscriber, 'message');
  await pollUntil(() => client.publish('news', 'moved'));
  assert.deepEqual(await message, ['news', 'moved']);
});
