'use strict';

// A configured address leads to another Sentinel, while the connections to the old one stay open. That happens when a
// DNS name or a Kubernetes Service is changed.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { clientFor, proxiesFor, sentinelsFor } = require('../support/fixtures');
const { LONG, longOnly } = require('../support/long-tests');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

/** Connects a client to `old` through `count` addresses. `moveTo` sends their new connections to other servers. */
async function behindAddresses(t, old, count, options) {
  const { proxies } = await proxiesFor(t, old.sentinels.slice(0, count));
  const sentinels = proxies.map(({ host, port }) => ({ host, port }));
  const { client } = clientFor(t, old, { sentinels, commandDeadline: 90_000, ...options });
  await client.set('k', 'old');
  await pollUntil(() => client.health().sentinels.filter(({ names }) => names).length === 3);

  const moveTo = (servers) => {
    for (const [i, proxy] of proxies.entries()) proxy.target = { host: '127.0.0.1', port: servers[i].port };
  };
  return { client, proxies, moveTo };
}

describe('Sentinel addresses that move', { concurrency: true }, () => {
  const OLD = { replicas: 1, downAfter: 1000 };
  const QUERIES = ['get-master-addr-by-name', 'myid', 'replicas', 'sentinels'].map((it) => `+sentinel|${it}`);
  const HIDDEN = { sentinelUsers: [`app on >secret &* -@all +auth +ping +psubscribe ${QUERIES.join(' ')}`] };
  const LOGIN = { sentinelUsername: 'app', sentinelPassword: 'secret' };

  async function assertFollows(t, count, acl, login) {
    const [old, next] = await Promise.all([
      sentinelsFor(t, { ...OLD, ...acl }),
      sentinelsFor(t, { replicas: 1, ...acl })
    ]);
    const { client, moveTo } = await behindAddresses(t, old, count, login);

    moveTo(next.sentinels);
    const closed = nextEvent(client, 'close');
    for (const node of old.nodes) node.kill();
    await closed;

    await client.set('k', 'new');
    assert.equal(await next.master.cli('GET', 'k'), 'new');

    // The old Sentinels are forgotten, so they cannot call the client back.
    const names = () => new Set(client.health().sentinels.map((it) => it.names));
    await pollUntil(() => names().size === 1 && names().has(`127.0.0.1:${next.master.port}`));
  }

  it('are followed when the old Sentinels have given up their nodes', (t) => assertFollows(t, 1));

  it('are followed if there are three', LONG, (t) => assertFollows(t, 3));

  it('are followed if the ACL hides the state of the master', LONG, (t) =>
    assertFollows(t, 3, HIDDEN, LOGIN)
  );

  it('do not move a client whose master works, because another client fails', LONG, async (t) => {
    const [old, next] = await Promise.all([
      sentinelsFor(t, { replicas: 0, password: 'right', ...HIDDEN }),
      sentinelsFor(t, { replicas: 0, password: 'right', ...HIDDEN })
    ]);
    const { client, moveTo } = await behindAddresses(t, old, 1, LOGIN);
    moveTo(next.sentinels);
    const failing = client.duplicate({ password: 'wrong' }).on('error', () => undefined);
    t.after(() => failing.disconnect());

    // The addresses would be checked after ten seconds of failures.
    await sleep(14_000);
    assert.equal(await client.get('k'), 'old');
  });

  for (const [what, count, others, choose] of [
    ['a lone Sentinel', 1, { sentinels: 1 }, (other) => other.sentinels],
    ...longOnly(['a server that is no Sentinel', 1, { sentinels: 1 }, (other) => other.nodes]),
    [
      'another deployment in a minority',
      3,
      {},
      (other, old) => [other.sentinels[0], ...old.sentinels.slice(1)]
    ]
  ]) {
    it(`to ${what} do not keep the client from its restarted master`, async (t) => {
      const [old, other] = await Promise.all([
        sentinelsFor(t, { ...OLD, replicas: 0 }),
        sentinelsFor(t, { replicas: 0, ...others })
      ]);
      const { client, proxies, moveTo } = await behindAddresses(t, old, count);
      const [proxy] = proxies;

      moveTo(choose(other, old));
      const before = proxy.accepted;
      const connections = [...proxy.open];
      old.master.kill();
      await pollUntil(() => proxy.accepted > before);

      // Each check opens two connections. The client keeps its Sentinel during two more of them.
      const written = client.set('k', 'new');
      const start = performance.now();
      await pollUntil(() => {
        assert.ok(connections.every((connection) => proxy.open.has(connection)));
        // On a busy machine a reply may be late, and the Sentinel has no master in `health()` until then.
        const { names } = client.health().sentinels[0];
        if (names === undefined) return false;
        assert.equal(names, `127.0.0.1:${old.master.port}`);
        return proxy.accepted >= before + 6;
      });
      const seconds = (performance.now() - start) / 1000;
      assert.ok(seconds > 2, `two more checks in ${seconds} s`);

      await old.master.start();
      await written;
      assert.equal(await old.master.cli('GET', 'k'), 'new');
    });
  }
});
