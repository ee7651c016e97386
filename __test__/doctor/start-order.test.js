'use strict';

// What doctor advises while the master is down, and a replica that may lack writes could be started.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { runChecks } = require('../../cli/checks');
const { isLost } = require('../../cli/facts/server-state');
const { healthyFacts } = require('../support/doctor-facts');
const { examine } = require('../support/examine');
const { sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { inOneLine } = require('../support/run-command');
const { adviceIn, reportOn, stopServer } = require('./reports');

const RISK = /Do not start the other servers until there is a master again: \S+ may lack writes/;
const at = ({ host, port }) => `${host}:${port}`;

/** The master's host has died while the third server was stopped. */
function duringMaintenance() {
  const facts = healthyFacts();
  for (const index of [2, 0]) stopServer(facts, index);
  facts.nodes[1].link = 'down';
  return facts;
}

describe('the advice while the master and a replica are down', () => {
  it('begins with the risk, and names the Sentinel that can promote the running replica', () => {
    const [first, ...others] = adviceIn(duringMaintenance());
    assert.match(
      first,
      /^Do not start the other servers until there is a master again: 10\.0\.0\.3:6379 may lack writes/
    );
    assert.match(first, /not just cut off.* SENTINEL FAILOVER mymaster on Sentinel 10\.0\.0\.2:26379/);
    assert.match(first, /\.\/servers\.sh install/);
    assert.doesNotMatch(others.join(' '), RISK);
  });

  it('never says to start a server without naming that risk before', () => {
    const facts = duringMaintenance();
    facts.nodes[0].reach.code = 'ETIMEDOUT';
    const starts = (advice = '') => /\b(?:start|restore) th/i.test(advice);
    const complete = runChecks(facts).flatMap(({ advice }) => (starts(advice) ? advice : []));
    assert.ok(complete.length > 3);
    for (const advice of complete)
      assert.match(advice, /^Do not start the other servers until there is a master again/);
    for (const advice of adviceIn(facts).slice(1).filter(starts))
      assert.match(advice, /^First follow the steps for the master above\./);
  });

  it('still names the risk if that replica was started, and its Sentinel was not', () => {
    const facts = duringMaintenance();
    facts.nodes[2] = { ...healthyFacts().nodes[2], link: 'down' };
    Object.assign(facts.sentinels[1].replicas[1], { flags: ['slave'], linkDownFor: -1000 });
    assert.match(adviceIn(facts)[0], /: 10\.0\.0\.3:6379 may lack writes.* SENTINEL FAILOVER/);
  });

  it('says to wait if the Sentinels can replace the master themselves', () => {
    const facts = healthyFacts();
    const sentinel = facts.sentinels[2];
    for (const index of [2, 0]) stopServer(facts, index);
    facts.sentinels[2] = sentinel;
    const [first] = adviceIn(facts);
    assert.match(first, /may lack writes.* Wait until the Sentinels have promoted a running replica/);
    assert.doesNotMatch(first, /SENTINEL FAILOVER/);
  });

  it('says to start the master first if no running replica has its writes', () => {
    const restarted = duringMaintenance();
    restarted.sentinels[1].replicas[0].linkDownFor = -1000;
    const stopped = duringMaintenance();
    stopped.nodes[1].reach = stopped.nodes[2].reach;
    stopped.sentinels[1].replicas[0].flags.push('s_down');
    for (const facts of [restarted, stopped]) {
      assert.match(adviceIn(facts)[0], /may lack writes.* Start the master 10\.0\.0\.1:6379 first/);
      assert.doesNotMatch(reportOn(facts), /SENTINEL FAILOVER/);
    }
  });

  it('names no outdated replica if only the master or only a replica is down', () => {
    for (const index of [0, 2]) {
      const facts = healthyFacts();
      stopServer(facts, index);
      assert.doesNotMatch(inOneLine(reportOn(facts)), /may lack writes/);
    }
  });

  it('keeps every write on real servers', async (t) => {
    const deployment = await sentinelsFor(t, { downAfter: 2000 });
    const { master, replicas, sentinels, env } = deployment;
    await Promise.all([replicas[1], sentinels[0], sentinels[2]].map((server) => server.stop()));
    await master.cli('SET', 'late', 'write');
    await pollUntil(async () => (await replicas[0].cli('GET', 'late')) === 'write');
    await master.stop();

    let report;
    await pollUntil(async () => {
      report = await examine(env);
      const [{ master: view, replicas: views = [] }] = report.facts.sentinels.filter(({ names }) => names);
      return view.flags.includes('s_down') && views.filter(isLost).length === 1;
    });
    const [first] = adviceIn(report.facts);
    assert.match(first, RISK);

    const [, command, address] = /(SENTINEL FAILOVER \S+) on Sentinel ([\d.:]+\d)/.exec(first);
    const leader = sentinels.find((sentinel) => at(sentinel) === address);
    await pollUntil(() => leader.cli(...command.split(' ')).catch(() => false));
    // The promotion closes the replica's connections, so the Sentinel is asked instead.
    const reportedPort = async () =>
      (await leader.cli('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', deployment.name))[1];
    await pollUntil(async () => Number(await reportedPort()) === replicas[0].port);
    assert.equal(await replicas[0].cli('GET', 'late'), 'write');
  });
});
