// test: slow
'use strict';

// A few histories of `npm run recovery`.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { Deployment, RDB, end, isLinked, start, waitFor, writesOn } = require('../recovery/deployment');
const { WAYS } = require('../recovery/operator');
const { runRound } = require('../recovery/round');
const { blocksOf, paste } = require('../recovery/shell');
const { longOnly } = require('../support/long-tests');

const SEEDS = [
  [8, 'page'],
  [9, 'page'],
  [1, 'promotion'],
  ...longOnly([2, 'page'], [13, 'page'], [18, 'page'], [4, 'promotion'])
];
const SCENARIOS = [
  ['all servers were shut down normally', 'newest data'],
  ['a replica has started on an empty disk', 'newest data'],
  ['the newest snapshot is damaged', 'newest data'],
  ['the master has dropped its offset', 'newest data'],
  ['the newest node has replicaof in an included file', 'newest data'],
  ['the quick way starts a master with an old snapshot', 'restored from a copy'],
  ['the append-only file lacks what the memory has', 'restored from a copy'],
  ['the master is empty, and its replicas are stopped', 'restored from a copy'],
  ...longOnly(
    ['no node has any data', 'newest data'],
    ['SAVE replaces the only good snapshot', 'restored from a copy'],
    ['the master is outdated, and its replicas have a wrong masterauth', 'restored from a copy'],
    ['there are two masters', 'restored from a copy']
  )
];
const skip = process.platform !== 'linux' && 'needs the GNU versions of sed and find';

describe('following the advice for a deployment without a master', { concurrency: 4, skip }, () => {
  for (const [seed, expectedWay] of SEEDS) {
    it(`seed ${seed}: the ${expectedWay} keeps the newest data`, async () => {
      const { way, result, story } = await runRound(seed, 'random faults');
      assert.deepEqual([way, result], [expectedWay, 'newest data'], story);
    });
  }

  for (const [title, expected] of SCENARIOS) {
    it(`${title}: ${expected}`, async () => {
      const { result, story } = await runRound(1, title);
      assert.equal(result, expected, story);
    });
  }

  it('a master that returns after the recovery does not bring back its old snapshot', async (t) => {
    const deployment = new Deployment({ appendOnly: false, priorities: [100, 100, 100] });
    t.after(() => deployment.stop());
    await deployment.start();
    const [away] = deployment.hosts;
    await deployment.write(away.node);
    await away.node.cli('SAVE');
    await Promise.all([end(away.node, 'SIGKILL'), end(away.sentinel, 'SIGKILL')]);
    deployment.hosts.shift();

    await WAYS.page(deployment, '');
    const chosen = await deployment.healthyMaster();
    await deployment.write(chosen);

    deployment.hosts.push(away);
    await Promise.all([start(away.node), start(away.sentinel)]);
    await waitFor('there are two masters', async () =>
      (await isLinked(away.node)) || (await isLinked(chosen)) ? undefined : 'neither follows the other'
    );
    assert.deepEqual(await writesOn(chosen), ['1', '2']);
    assert.equal(await deployment.healthyMaster(), chosen);
  });

  it('no block saves after a failed copy, or stops a node after a failed SAVE', async (t) => {
    const deployment = new Deployment({ appendOnly: false, priorities: [100, 100, 100] });
    t.after(() => deployment.stop());
    await deployment.start();
    const [host] = deployment.hosts;
    const snapshot = path.join(host.node.dir, RDB);
    fs.rmSync(snapshot, { force: true });

    assert.match(await paste(host, `DATA=$DATA/missing\n${blocksOf('2.')[0]}`), /^cp: /);
    assert.ok(!fs.existsSync(snapshot));

    fs.mkdirSync(snapshot);
    for (const step of ['2.', '3.']) assert.match(await paste(host, blocksOf(step)[0]), /^ERR/);
    assert.equal(await host.node.cli('DBSIZE'), 0);
  });
});
