'use strict';

// Unreferenced clients are garbage-collected, and their file descriptors are closed. The test runs in a child
// process so that it can force a collection.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { after, before, describe, it } = require('node:test');
const { startRedis } = require('../../scripts/servers/redis-server');
const { runChild } = require('../support/child');
const { redisFor } = require('../support/fixtures');

const CLIENTS = 100;

const SCRIPT = `
  const fs = require('node:fs');
  const count = () => fs.readdirSync('/proc/self/fd').length;
  let kept = 0;
  const registry = new FinalizationRegistry(() => kept--);
  const make = () => {
    const client = new Redis({ ...options, lazyConnect: true });
    registry.register(client, undefined);
    kept++;
    return client;
  };
  const once = (client, event) => new Promise((resolve) => client.once(event, resolve));

  const kinds = {
    neverUsed: () => void make(),
    closedUnused: async () => {
      const client = make();
      client.disconnect();
      await once(client, 'end');
    },
    used: async () => {
      const client = make();
      await client.ping();
      client.disconnect();
      await once(client, 'end');
    }
  };

  // A client that was never opened does not keep the process alive.
  const awake = setInterval(() => undefined, 1_000);
  (async () => {
    // The first client creates the thread and the file descriptors that all clients share.
    const first = make();
    await first.quit();
    const before = count();
    for (const use of Object.values(kinds)) for (let i = 0; i < ${CLIENTS}; i++) await use();
    // Finalizers run in later event loop iterations, and connections close on another thread.
    for (let round = 0; round < 200 && (kept > 10 || count() - before > 10); round++) {
      gc();
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
    console.log(JSON.stringify({ kept, descriptors: count() - before, listed: require('node:v8').queryObjects(WeakRef) }));
    clearInterval(awake);
  })();
`;

describe('an unreferenced client', {
  skip: !fs.existsSync('/proc/self/fd') && 'descriptors are counted in /proc'
}, () => {
  let redis;
  before(async () => {
    redis = await startRedis();
  });
  after(() => redis.stop());

  it('is garbage-collected and leaks no file descriptor, whether it was used or not', async () => {
    const { code, stdout, stderr } = await runChild(
      SCRIPT,
      { host: redis.host, port: redis.port },
      { flags: ['--expose-gc'], limit: 60_000 }
    );
    assert.equal(code, 0, stderr);
    // The limits allow for a few clients that are still referenced from a stack.
    const { kept, descriptors, listed } = JSON.parse(stdout);
    assert.ok(
      kept <= 10 && descriptors <= 10 && listed < CLIENTS,
      `of ${3 * CLIENTS} clients are left: ${stdout}`
    );
  });
});

it('a node:vm context, as Jest has for each test file, is freed although it refers to its client', async (t) => {
  const { host, port } = await redisFor(t);
  const script = `
    const { loadInContext } = require(${JSON.stringify(require.resolve('../support/load-in-context'))});
    const { once } = require('node:events');
    const DAY = 86_400_000;

    const uses = {
      'never connected': [{ lazyConnect: true }, () => undefined],
      'commands of each kind': [{}, async (client) => {
        await client.watch('hash');
        await client.multi().hset('hash', { a: 1 }).hgetall('hash').exec();
        await client.subscribe('channel');
      }],
      'a second connection beside a blocking command': [{}, async (client) => {
        client.blpop('none', 0).catch(() => undefined);
        await client.get('key');
        client.disconnect();
      }],
      'a password function': [{ password: () => 'x', passwordRefreshInterval: DAY }, (client) => client.ping()]
    };
    const kept = new Set(Object.keys(uses));
    const registry = new FinalizationRegistry((title) => kept.delete(title));

    async function run(title) {
      const [more, use] = uses[title];
      const exported = loadInContext();
      registry.register(exported, title);
      const { client } = exported({ ...options, ...more });
      exported.client = client;
      await use(client);
      if (client.status === 'wait') return;
      await Promise.all([once(client, 'end'), client.manuallyClosing || client.quit()]);
    }

    (async () => {
      for (const title of Object.keys(uses)) await run(title);
      for (let round = 0; round < 200 && kept.size > 0; round++) {
        gc();
        await new Promise((resolve) => setTimeout(resolve, 10));
      }
      console.log(JSON.stringify([...kept]));
    })();
  `;
  // V8 frees no context while it measures coverage.
  const how = { flags: ['--expose-gc'], env: { NODE_V8_COVERAGE: '' } };
  const { code, stdout, stderr } = await runChild(script, { host, port }, how);
  assert.deepEqual([code, stdout], [0, '[]\n'], stderr);
});
