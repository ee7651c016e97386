// test: sensitive
'use strict';

// A slow read makes its replica look down. If the client sent it on, it would stall each node in turn.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { SHORT_PERIODS, clientFor, proxiesFor, sentinelsFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

/** No event marks a client that stays on its node. It polls the Sentinels several times within this time. */
const POLLS_MS = 3000;

describe('a client that reads from replicas', { concurrency: true }, () => {
  async function reader(t, replicas) {
    const shape = { replicas, sentinels: 1, quorum: 1, downAfter: 1500, periods: SHORT_PERIODS };
    const deployment = await sentinelsFor(t, shape);
    const [sentinel] = deployment.sentinels;
    // One Sentinel cannot reach this quorum, so the master stays the same.
    await sentinel.cli('SENTINEL', 'SET', deployment.name, 'quorum', 2);

    // A read of the key `slow` stalls each replica that gets it, without using a processor.
    const { proxies, natMap } = await proxiesFor(t, deployment.replicas);
    for (const [i, proxy] of proxies.entries())
      proxy.faultFor = ([, key]) => {
        if (key === 'slow') deployment.replicas[i].pause();
      };

    const { client } = clientFor(t, deployment, { role: 'slave', natMap });
    const nodes = [];
    client.on('node', (address) =>
      nodes.push(deployment.replicas.find(({ port }) => address.endsWith(`:${port}`)))
    );
    await pollUntil(async () => (await client.call('ROLE'))[0] === 'slave');
    nodes.splice(0, nodes.length - 1);

    const downCount = async () =>
      String(await sentinel.cli('SENTINEL', 'REPLICAS', deployment.name)).split('s_down').length - 1;
    return { client, nodes, downCount, master: deployment.master };
  }

  it('waits for its only replica, instead of sending the read to the master', async (t) => {
    const { client, nodes, downCount } = await reader(t, 1);
    nodes[0].pause();
    const role = client.call('ROLE');
    await pollUntil(downCount);
    await sleep(POLLS_MS);

    nodes[0].resume();
    assert.equal((await role)[0], 'slave');
  });

  it('takes a read that stalls its replica to only one other replica', async (t) => {
    const { client, nodes, downCount } = await reader(t, 3);
    const reply = client.get('slow');
    await pollUntil(async () => (await downCount()) >= 2);
    await sleep(POLLS_MS);
    assert.equal(nodes.length, 2);

    nodes[1].resume();
    assert.equal(await reply, null);
  });

  it('takes a blocking read away from a second hung replica', async (t) => {
    const { client, nodes, master } = await reader(t, 2);
    const entries = client.xread('BLOCK', 0, 'STREAMS', 'stream', 0);
    await Promise.all([nextEvent(client, 'node'), nodes[0].pause()]);
    nodes[0].resume();

    nodes[1].pause();
    await pollUntil(() => nodes.length > 2, { timeout: 30_000 });
    await master.cli('XADD', 'stream', '1-1', 'field', 'value');
    assert.deepEqual(await entries, [['stream', [['1-1', ['field', 'value']]]]]);
  });

  for (const [state, between] of Object.entries({
    'has had a reply': (client) => client.get('k'),
    'was idle': () => sleep(POLLS_MS)
  }))
    it(`leaves a second hung replica if it ${state} there`, async (t) => {
      const { client, nodes } = await reader(t, 2);
      await Promise.all([nextEvent(client, 'node'), nodes[0].pause()]);
      nodes[0].resume();
      await between(client);

      nodes[1].pause();
      assert.equal(await client.withOptions({ deadline: 30_000 }).get('k'), null);
    });
});
