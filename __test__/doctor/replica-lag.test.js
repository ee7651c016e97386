'use strict';

// The table of servers, the finding `replica-lags` and the exit code follow one measurement.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { exitCode, runChecks } = require('../../cli/checks');
const { collect } = require('../../cli/facts');
const { collectReplicaLag } = require('../../cli/facts/replica-lag');
const { healthyFacts } = require('../support/doctor-facts');
const { examine } = require('../support/examine');
const { redisFor, sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { reportOn, rowsIn } = require('./reports');

const MB = 2 ** 20;
const at = ({ host, port }) => `${host}:${port}`;
const stateIn = (facts, address) => rowsIn(reportOn(facts)).find(([server]) => server === address)[2];
const lagWarnings = (findings) => findings.filter(({ id }) => id === 'replica-lags');

describe('the lag of a replica', () => {
  for (const [title, [replica, acknowledged, state, code]] of Object.entries({
    'keeps up with 30 MB a second': [{}, { offset: 60 * MB }, 'in sync', 0],
    'is two seconds behind at that rate': [{ missingBytes: 30 * MB }, { offset: 0 }, 'lags 30 MB behind', 0],
    'is over five seconds behind with few writes': [
      { missingBytes: 300, isOverdue: true },
      {},
      'lags 300 bytes behind',
      1
    ],
    'cannot be asked, and has acknowledged little': [
      { missingBytes: undefined, offset: undefined },
      { offset: 60 * MB },
      'lags 30 MB behind',
      1
    ],
    'cannot be asked, and is silent': [{ missingBytes: undefined }, { lag: 12 }, 'lags 12 s behind', 1],
    'cannot be asked, and keeps up': [{ missingBytes: undefined }, { offset: 89 * MB }, 'in sync', 0]
  })) {
    it(`that ${title}`, () => {
      const facts = healthyFacts();
      const [master, { address }] = facts.nodes;
      for (const one of [master, ...master.replicas]) one.offset = 90 * MB;
      Object.assign(facts.nodes[1], replica);
      Object.assign(master.replicas[0], acknowledged);

      const findings = runChecks(facts);
      assert.deepEqual(
        [stateIn(facts, address), lagWarnings(findings).length, exitCode(findings)],
        [state, code, code]
      );
    });
  }
});

describe('the lag of a real replica', { concurrency: true }, () => {
  it('is a warning after five seconds, although the replica sends its acknowledgements', async (t) => {
    const { master, replicas, env } = await sentinelsFor(t, { replicas: 1, downAfter: 60_000 });
    // The pause holds the replication stream, as a slow link does.
    await replicas[0].cli('CLIENT', 'PAUSE', 120_000, 'WRITE');
    await master.cli('SET', 'call', 'x'.repeat(200 * 1024));
    const late = await examine(env);
    assert.match(stateIn(late.facts, at(replicas[0])), /^lags 2\d\d kB behind$/);
    assert.match(lagWarnings(late.findings)[0].text, /bytes and more than 5 s behind/);

    await replicas[0].cli('CLIENT', 'UNPAUSE');
    await pollUntil(async () => {
      const { facts, findings } = await examine(env);
      return stateIn(facts, at(replicas[0])) === 'in sync' && lagWarnings(findings).length === 0;
    });
  });

  it('is no warning if the replica catches up within five seconds', async (t) => {
    const { master, replicas, env } = await sentinelsFor(t, { replicas: 1, downAfter: 60_000 });
    await replicas[0].cli('CLIENT', 'PAUSE', 120_000, 'WRITE');
    await master.cli('SET', 'call', 'x'.repeat(200 * 1024));
    const { facts, options } = await collect(env);

    // The test starts the measurement again, so that the pause ends at a known time after its start.
    facts.nodes[0].offsetReadAt = performance.now();
    const measured = collectReplicaLag(facts, options);
    await sleep(1800);
    await replicas[0].cli('CLIENT', 'UNPAUSE');
    await measured;
    assert.deepEqual([facts.nodes[1].isOverdue, lagWarnings(runChecks(facts))], [false, []]);
  });

  it('is not measured against a master with another replication id', async (t) => {
    const [{ master, replicas, env }, other] = await Promise.all([
      sentinelsFor(t, { replicas: 1, downAfter: 60_000, failoverTimeout: 180_000 }),
      redisFor(t)
    ]);
    await replicas[0].cli('REPLICAOF', other.host, other.port);
    await pollUntil(async () => (await replicas[0].cli('ROLE'))[3] === 'connected');
    await master.cli('SET', 'call', 'x'.repeat(200 * 1024));

    const { facts, findings } = await examine(env);
    assert.ok(findings.some(({ id }) => id === 'replica-foreign'));
    assert.deepEqual([facts.nodes[1].missingBytes, lagWarnings(findings)], [undefined, []]);
  });
});
