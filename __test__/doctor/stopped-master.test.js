'use strict';

// A master that has crashed loads its last snapshot, and its replicas copy that. In no state of a stopped master may
// doctor's advice erase a write that a running replica has.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { runChecks } = require('../../cli/checks');
const { failedReach, healthyFacts, standaloneFacts } = require('../support/doctor-facts');
const { examine } = require('../support/examine');
const { sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { adviceIn, stopServer } = require('./reports');

const LEAVE_STOPPED = /Do not start or restart the master until a replica is promoted: .* older data/;
const STARTS = /(?<!not |not start or )\b(?:start|restart|restore) (?:the|that|it|\d)|and a restart/i;

const viewsOf = ({ sentinels, nodes }, index) =>
  sentinels.flatMap(({ replicas = [] }) =>
    replicas.filter(({ address }) => address === nodes[index].address)
  );
const eachMasterView = (change) => (facts) => {
  for (const { master } of facts.sentinels) if (master) change(master);
};

const FAULTS = {
  'is killed': failedReach('ECONNREFUSED'),
  hangs: failedReach('ETIMEDOUT', 'the login timed out: connected, but the server does not reply', {
    failedStep: 'login'
  }),
  'has lost power': { ...failedReach('ETIMEDOUT'), dropped: { from: '10.0.0.5', to: '10.0.0.1:6379' } },
  'has no route': failedReach('EHOSTUNREACH'),
  'has lost its name': failedReach('ENOTFOUND')
};

const MOMENTS = {
  'a moment ago': () => {},
  'before down-after-milliseconds has passed': eachMasterView((view) => (view.silence = 9000)),
  'and is flagged': eachMasterView((view) => view.flags.push('s_down')),
  'and is being replaced': eachMasterView((view) => view.flags.push('s_down', 'failover_in_progress'))
};

const running = { hasWrites: true, isRunning: true, priority: 100, linkDownFor: 3000 };
const restarted = { ...running, hasWrites: false, linkDownFor: -1000 };
const REPLICAS = {
  running,
  'running with priority 0': { ...running, priority: 0 },
  stopped: { ...restarted, isRunning: false, linkDownFor: 0 },
  restarted,
  'restarted on Redis 6.2': { ...restarted, linkDownFor: Date.now() },
  'restarted and preferred': { ...restarted, priority: 10 }
};

/** The indexes of the Sentinels that are stopped. The first one is on the master's host. */
const STOPPED_SENTINELS = [[], [0], [0, 2]];

function factsOf({ reach, moment, replicas, stoppedSentinels }) {
  const facts = healthyFacts();
  facts.nodes[0] = { address: facts.nodes[0].address, expected: 'master', reach, denied: [], unseen: [] };
  moment(facts);

  for (const [i, { isRunning, priority, linkDownFor }] of replicas.entries()) {
    const state = isRunning
      ? { link: 'down', priority }
      : { link: undefined, reach: failedReach('ECONNREFUSED') };
    Object.assign(facts.nodes[i + 1], state);
    const flags = isRunning ? ['slave'] : ['slave', 's_down'];
    for (const view of viewsOf(facts, i + 1))
      Object.assign(view, { flags, link: 'err', priority, linkDownFor });
  }

  for (const index of stoppedSentinels) {
    const { address } = facts.sentinels[index];
    facts.sentinels[index] = { address, configured: true, reach: failedReach('ECONNREFUSED'), denied: [] };
    for (const peer of facts.sentinels.flatMap(({ peers = [] }) => peers))
      if (peer.address === address) peer.flags.push('s_down');
  }
  return facts;
}

/** @returns {object | undefined} the replica that becomes the master if an operator follows the advice */
function promotedAfter(advice, { replicas, stoppedSentinels, moment }) {
  const nodes = replicas.map((replica, i) => ({ ...replica, address: `10.0.0.${i + 2}:6379` }));
  for (const [, priority, list] of advice.matchAll(/CONFIG SET replica-priority (\d+) on (.*?)[,.] /g))
    for (const node of nodes) if (list.includes(node.address)) node.priority = Number(priority);

  const isUnderWay = moment === MOMENTS['and is being replaced'];
  if (stoppedSentinels.length > 1 && !isUnderWay && !/SENTINEL FAILOVER/.test(advice)) return undefined;
  return nodes
    .filter(({ isRunning, priority }) => isRunning && priority > 0)
    .sort((a, b) => a.priority - b.priority || b.hasWrites - a.hasWrites)[0];
}

describe('the advice for a stopped master', () => {
  for (const [fault, reach] of Object.entries(FAULTS)) {
    for (const [when, moment] of Object.entries(MOMENTS)) {
      it(`leads to a master with every replicated write, if it ${fault} ${when}`, () => {
        for (const first of [REPLICAS.running, REPLICAS['running with priority 0']]) {
          for (const [name, second] of Object.entries(REPLICAS)) {
            for (const stoppedSentinels of STOPPED_SENTINELS) {
              const state = { reach, moment, replicas: [first, second], stoppedSentinels };
              const facts = factsOf(state);
              const [advice] = adviceIn(facts);
              const context = `${name}, ${stoppedSentinels.length} Sentinels stopped: ${advice}`;

              assert.match(advice, LEAVE_STOPPED, context);
              assert.equal(promotedAfter(advice, state)?.hasWrites, true, context);
              for (const { id, advice: other = '' } of runChecks(facts)) {
                assert.doesNotMatch(other, /start the (?:server|master)\b(?! until)|restart it/i, id);
                if (STARTS.test(other)) assert.match(other, LEAVE_STOPPED, id);
              }
            }
          }
        }
      });
    }
  }

  const killed = (replicas) =>
    factsOf({
      reach: FAULTS['is killed'],
      moment: MOMENTS['and is flagged'],
      replicas,
      stoppedSentinels: []
    });

  it('assumes that a replica has newer data if the Sentinels do not list their replicas', () => {
    for (const hidden of [
      { replicas: undefined },
      { replicas: [] },
      { replicas: undefined, master: undefined }
    ]) {
      const facts = killed([running, running]);
      facts.nodes.splice(1);
      for (const sentinel of facts.sentinels) Object.assign(sentinel, hidden);
      assert.match(adviceIn(facts)[0], LEAVE_STOPPED);
    }
  });

  it('does not promise a failover if the Sentinels cannot reach the running replica', () => {
    const facts = killed([running, REPLICAS.stopped]);
    for (const view of viewsOf(facts, 1)) view.flags.push('s_down');
    const [advice] = adviceIn(facts);
    assert.match(advice, LEAVE_STOPPED);
    assert.match(advice, /cannot promote 10\.0\.0\.2:6379 now.* SAVE on 10\.0\.0\.2:6379/);
  });

  it('names the risk if no Sentinel shows what state the nodes are in', () => {
    const facts = healthyFacts();
    for (const index of [0, 1, 2]) stopServer(facts, index);
    facts.nodes = [];
    assert.match(adviceIn(facts)[0], /leave it stopped until that replica is promoted/);
  });

  it('keeps the data of the new nodes during a migration, and enables no failover', () => {
    for (const moment of Object.values(MOMENTS).slice(0, 3)) {
      const replicas = Array(2).fill(REPLICAS['running with priority 0']);
      const facts = factsOf({ reach: FAULTS['is killed'], moment, replicas, stoppedSentinels: [] });
      for (const node of facts.nodes.slice(1)) node.migratesFrom = facts.nodes[0].address;
      const [advice] = adviceIn(facts);
      assert.match(advice, /^Do not start the old Redis yet.* SAVE on 10\.0\.0\.2:6379.* Start it again/);
      assert.doesNotMatch(advice, /replica-priority|SENTINEL FAILOVER/);
    }
  });

  it('does not restart a master that hangs or runs a script, even before the Sentinels notice', () => {
    for (const reach of [FAULTS.hangs, failedReach('ERR_REDIS_HANDSHAKE', 'BUSY Redis is busy')]) {
      const facts = healthyFacts();
      facts.nodes[0].reach = reach;
      assert.match(adviceIn(facts)[0], /until a replica is promoted/);
      assert.doesNotMatch(adviceIn(facts)[0], STARTS);
    }
  });

  it('is to start it if it has no replica, or no Sentinels', () => {
    const alone = healthyFacts();
    alone.nodes.splice(1);
    for (const sentinel of alone.sentinels) {
      sentinel.replicas = [];
      Object.assign(sentinel.master, { replicas: 0, flags: ['master', 's_down'] });
    }
    for (const facts of [alone, standaloneFacts()]) {
      facts.nodes[0].reach = FAULTS['is killed'];
      assert.match(adviceIn(facts)[0], /^Nothing listens on this address: start the server/);
    }
  });
});

describe('following the advice for a killed master keeps every write', { concurrency: true }, () => {
  const at = ({ host, port }) => `${host}:${port}`;

  for (const [title, { priorities, stoppedSentinels = 0 }] of Object.entries({
    'before the Sentinels have noticed': {},
    'without enough Sentinels': { stoppedSentinels: 2 },
    'if the replica has the priority 0': { priorities: [0] }
  })) {
    it(title, async (t) => {
      const deployment = await sentinelsFor(t, { replicas: 1, priorities, downAfter: 60_000 });
      const { master, replicas, sentinels, name, env } = deployment;
      const [replica] = replicas;
      await master.cli('SAVE');
      await master.cli('SET', 'late', 'write');
      await pollUntil(async () => (await replica.cli('GET', 'late')) === 'write');
      await Promise.all(sentinels.splice(0, stoppedSentinels).map((sentinel) => sentinel.stop()));
      master.kill();
      await master.exited;
      await pollUntil(async () => (await replica.cli('ROLE'))[3] !== 'connected');

      const [advice] = adviceIn((await examine(env)).facts);
      assert.match(advice, LEAVE_STOPPED);
      if (advice.includes(`CONFIG SET replica-priority 100 on ${at(replica)}`))
        await replica.cli('CONFIG', 'SET', 'replica-priority', 100);
      // This only shortens the wait.
      for (const sentinel of sentinels)
        await sentinel.cli('SENTINEL', 'SET', name, 'down-after-milliseconds', 2000);
      if (advice.includes(`SENTINEL FAILOVER ${name} on Sentinel ${at(sentinels[0])}`))
        await pollUntil(() => sentinels[0].cli('SENTINEL', 'FAILOVER', name).catch(() => false));

      await pollUntil(async () => (await deployment.masterPort()) === replica.port);
      await master.restart();
      assert.deepEqual(
        [(await replica.cli('ROLE'))[0], await replica.cli('GET', 'late')],
        ['master', 'write']
      );
    });
  }
});
