// test: slow
'use strict';

// A few histories of `npm run recovery`. None of them needs an exemption.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { Deployment, end, writesOn } = require('../recovery/deployment');
const { startServers } = require('../recovery/operator');
const { runRound } = require('../recovery/round');
const { longOnly } = require('../support/long-tests');

const SEEDS = [
  [8, 'page'],
  [9, 'page'],
  [1, 'promotion'],
  ...longOnly([2, 'page'], [13, 'page'], [18, 'page'], [4, 'promotion'])
];
const skip = process.platform !== 'linux' && 'needs the GNU versions of sed and find';

describe('following the advice for a deployment without a master', { concurrency: 4, skip }, () => {
  for (const [seed, expectedWay] of SEEDS) {
    it(`seed ${seed}: the ${expectedWay} keeps the newest data`, async () => {
      const { way, result, story } = await runRound(seed);
      assert.deepEqual([way, result], [expectedWay, 'newest data'], story);
    });
  }

  it('starting the last master first is enough after a normal shutdown', async (t) => {
    const deployment = new Deployment({ appendOnly: false, priorities: [100, 100, 100] });
    t.after(() => deployment.stop());
    await deployment.start();
    const { hosts } = deployment;
    const [master, ...replicas] = hosts;
    await Promise.all(
      [...hosts.map(({ sentinel }) => sentinel), ...replicas.map(({ node }) => node)].map((server) =>
        end(server)
      )
    );
    await deployment.write(master.node);
    await end(master.node);

    await startServers(hosts, master);
    await deployment.healthyMaster();
    for (const { node } of hosts) assert.deepEqual(await writesOn(node), ['1']);
  });
});
