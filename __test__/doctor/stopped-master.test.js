'use strict';

// A master that has crashed loads its last snapshot, and its replicas copy that. In no state of a stopped master may
// doctor's advice erase a write that a running replica has.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { runChecks } = require('../../cli/checks');
const { RECOVERY_PAGE } = require('../../cli/checks/commands');
const { withoutInternalFields } = require('../../cli/doctor/report/json');
const { failedReach, healthyFacts, standaloneFacts } = require('../support/doctor-facts');
const { NODE_CASES } = require('../support/doctor-node-cases');
const { SENTINEL_CASES } = require('../support/doctor-sentinel-cases');
const { examine } = require('../support/examine');
const { sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { inOneLine } = require('../support/run-command');
const { adviceIn, reportOn, stopServer } = require('./reports');

const LEAVE_STOPPED = /Do not start or restart the master until a replica is promoted\. .* older data/;
const PROCEDURE = /^Do not start or restart any node or Sentinel yet\. .*\/recovery\.md .*doctor cannot tell/;
const STARTS = /(?<!not |not start or )\b(?:start|restart|restore) (?:the|that|it|\d)|and a restart/i;
const CHANGES_ROLE = /SENTINEL (?:FAILOVER|RESET)|REPLICAOF|replica-priority|promot/i;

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

const running = { hasWrites: true, isRunning: true, priority: 100, linkDownFor: 1000 };
const restarted = { ...running, hasWrites: false, linkDownFor: -1000 };
const REPLICAS = {
  running,
  'running with priority 0': { ...running, priority: 0 },
  stopped: { ...restarted, isRunning: false, linkDownFor: 0 },
  restarted,
  'restarted on Redis 6.2': { ...restarted, linkDownFor: Date.now() },
  'restarted and preferred': { ...restarted, priority: 10 },
  'cut off earlier': { ...restarted, linkDownFor: 20_000 },
  'cut off earlier and preferred': { ...restarted, linkDownFor: 20_000, priority: 10 }
};

/** The indexes of the Sentinels that are stopped. The first one is on the master's host. */
const STOPPED_SENTINELS = [[], [0], [0, 2]];

function factsOf({ reach, moment, replicas, stoppedSentinels }) {
  const facts = healthyFacts();
  facts.nodes[0] = { address: facts.nodes[0].address, expected: 'master', reach, denied: [], unseen: [] };
  moment(facts);

  for (const [i, { isRunning, hasWrites, priority, linkDownFor }] of replicas.entries()) {
    const state = isRunning
      ? { link: 'down', priority, offset: hasWrites ? 1000 : 500, secondsWithoutLink: linkDownFor / 1000 }
      : { link: undefined, offset: undefined, reach: failedReach('ECONNREFUSED') };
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

/** @returns {object | undefined} the replica that the Sentinels would promote */
const preferredOf = (replicas) =>
  replicas
    .filter(({ isRunning, priority, linkDownFor }) => isRunning && priority > 0 && linkDownFor < 30_000)
    .sort((a, b) => a.priority - b.priority || b.hasWrites - a.hasWrites)[0];

function assertOthersChangeNothing(facts) {
  const [first, ...others] = runChecks(facts);
  assert.equal(first.id, 'node-unreachable');
  assert.doesNotMatch(first.advice, STARTS);
  for (const { id, advice = '' } of others)
    for (const pattern of [STARTS, CHANGES_ROLE]) assert.doesNotMatch(advice, pattern, id);
}

describe('the advice for a stopped master', () => {
  for (const [fault, reach] of Object.entries(FAULTS)) {
    for (const [when, moment] of Object.entries(MOMENTS)) {
      it(`is a promotion only if that keeps every replicated write, if it ${fault} ${when}`, () => {
        const pairs = Object.keys(REPLICAS).flatMap((one, i, all) =>
          all.slice(i).map((other) => [one, other])
        );
        for (const names of pairs) {
          for (const stoppedSentinels of STOPPED_SENTINELS) {
            const replicas = names.map((name) => REPLICAS[name]);
            // The Sentinels have only just had a reply, and no replica contradicts them.
            if (moment === MOMENTS['a moment ago'] && !replicas.some(({ isRunning }) => isRunning)) continue;

            const facts = factsOf({ reach, moment, replicas, stoppedSentinels });
            const [advice] = adviceIn(facts);
            const context = `${names}, ${stoppedSentinels.length} Sentinels stopped: ${advice}`;
            assertOthersChangeNothing(facts);
            if (!preferredOf(replicas)?.hasWrites) {
              assert.match(advice, PROCEDURE, context);
              assert.doesNotMatch(advice, /SENTINEL FAILOVER|promot|about to start/, context);
              continue;
            }

            const canElect = stoppedSentinels.length < 2 || moment === MOMENTS['and is being replaced'];
            const step = canElect
              ? /Wait until the Sentinels have promoted/
              : /not just cut off.* \.\/servers\.sh install.* SENTINEL FAILOVER mymaster on Sentinel 10\.0\.0\.2:26379.* NOGOODSLAVE/;
            for (const pattern of [LEAVE_STOPPED, step, /last seconds can be lost/])
              assert.match(advice, pattern, context);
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

  const eachSentinel = (fields) => (facts) => {
    for (const sentinel of facts.sentinels) Object.assign(sentinel, fields);
  };
  const eachReplica = (fields) => (facts) => {
    for (const node of facts.nodes.slice(1)) Object.assign(node, fields);
  };
  const unlisted = (fields) => (facts) => {
    facts.nodes.splice(1);
    eachSentinel(fields)(facts);
  };

  for (const [title, change] of Object.entries({
    'the Sentinels deny the list of replicas': unlisted({ replicas: undefined }),
    'the Sentinels deny all details': unlisted({ replicas: undefined, master: undefined }),
    'a replica is not announced': eachMasterView((view) => view.replicas++),
    'the Sentinels have forgotten the replicas': (facts) => {
      unlisted({ replicas: [] })(facts);
      eachMasterView((view) => (view.replicas = 0))(facts);
    },
    'the Sentinels have started after the master stopped': eachMasterView(
      (view) => (view.hasNeverReplied = true)
    ),
    'the Sentinels cannot reach the replicas': (facts) => {
      for (const view of [1, 2].flatMap((index) => viewsOf(facts, index))) view.flags.push('s_down');
    },
    "the Sentinels' time limit, which counts from s_down, has passed": (facts) => {
      eachMasterView((view) => Object.assign(view, { silence: 60_000, flaggedFor: 5000 }))(facts);
      for (const view of [1, 2].flatMap((index) => viewsOf(facts, index))) view.linkDownFor = 60_000;
    },
    'the replicas follow another node': eachReplica({ follows: '10.0.0.9:6379' }),
    'a replica with the priority 0 has more data': (facts) =>
      Object.assign(facts.nodes[2], { priority: 0, offset: 1001 }),
    'a replica has data from before a restart of the master': (facts) =>
      Object.assign(facts.nodes[2], { replicationId: 'earlier', offset: 500 }),
    'a stopped node last reported more data': eachSentinel({
      lastSeen: [{ runId: 'stopped', replicationId: 'ours', offset: 1001 }]
    })
  })) {
    it(`is the procedure if ${title}`, () => {
      const facts = killed([running, running]);
      change(facts);
      assert.match(adviceIn(facts)[0], PROCEDURE);
    });
  }

  for (const [title, change] of Object.entries({
    'one Sentinel has started after the master stopped': (facts) => {
      eachMasterView((view) => (view.silence = 20_000))(facts);
      eachReplica({ secondsWithoutLink: 20 })(facts);
      Object.assign(facts.sentinels[0].master, { silence: 4000, hasNeverReplied: true });
    },
    'the replicas know the master by its name': eachReplica({ follows: 'redis-0:6379' }),
    'a stopped node has data from before the last failover': (facts) => {
      eachReplica({ previousHistory: { id: 'earlier', offset: 700 } })(facts);
      eachSentinel({ lastSeen: [{ runId: 'stopped', replicationId: 'earlier', offset: 500 }] })(facts);
    },
    'a failover has promoted a replica': (facts) => {
      MOMENTS['and is being replaced'](facts);
      Object.assign(facts.nodes[1], {
        role: 'master',
        follows: undefined,
        link: undefined,
        replicationId: 'new'
      });
    }
  })) {
    it(`is to wait if ${title}`, () => {
      const facts = killed([running, running]);
      change(facts);
      assert.match(adviceIn(facts)[0], /Wait until the Sentinels have promoted/);
    });
  }

  it('calls only those replicas promotable that a Sentinel would select', () => {
    for (const [linkDownFor, flaggedFor, isSelected] of [
      [30_000, 0, true],
      [31_000, 0, false],
      [90_000, 60_000, true],
      [91_000, 60_000, false]
    ]) {
      const facts = killed(Array(2).fill({ ...running, linkDownFor }));
      eachMasterView((view) => Object.assign(view, { flaggedFor, silence: linkDownFor }))(facts);
      const report = inOneLine(reportOn(facts, { verbose: true }));
      for (const promise of [/2 replicas can be promoted/, /Wait until the Sentinels/, /about to start/])
        assert.equal(promise.test(report), isSelected, report);
      assert.equal(/no replica can be promoted: .* for too long/.test(report), !isSelected, report);
    }
  });

  it('does not replace the data of the old Redis with that of replicas which the Sentinels find outdated', () => {
    const facts = killed(Array(2).fill({ ...restarted, linkDownFor: 60_000 }));
    eachReplica({ migratesFrom: facts.nodes[0].address })(facts);
    assert.match(adviceIn(facts)[0], PROCEDURE);
  });

  it('comes first, and no other fault adds advice that starts or promotes a server', () => {
    for (const [change] of Object.values({ ...NODE_CASES, ...SENTINEL_CASES })) {
      const facts = healthyFacts();
      change(facts);
      if (!facts.sentinels.some(({ master }) => master) || facts.nodes[0].loading) continue;
      facts.nodes[0] = killed([]).nodes[0];
      MOMENTS['and is flagged'](facts);
      assert.match(adviceIn(facts)[0], /^Do not start/);
      assertOthersChangeNothing(facts);
    }
  });

  it("is the same behind a proxy that closes connections, such as Docker's", () => {
    for (const code of ['ECONNRESET', 'EPIPE']) {
      const facts = killed([running, running]);
      facts.nodes[0].reach = failedReach(code);
      assert.match(adviceIn(facts)[0], LEAVE_STOPPED, code);
    }
  });

  it('begins with the addresses if no Sentinel replies, and starts them only beside a running master', () => {
    const facts = healthyFacts();
    for (const index of [0, 1, 2]) stopServer(facts, index);
    facts.nodes = [];
    const [first, ...others] = adviceIn(facts);
    assert.match(
      first,
      /^Check the Sentinels' addresses.* master is running, start the Sentinels.*recovery\.md/
    );
    assert.doesNotMatch(others.join(' '), STARTS);
  });

  it('keeps the data of the new nodes during a migration, and enables no failover', () => {
    for (const moment of Object.values(MOMENTS).slice(0, 3)) {
      const replicas = Array(2).fill(REPLICAS['running with priority 0']);
      const facts = factsOf({ reach: FAULTS['is killed'], moment, replicas, stoppedSentinels: [] });
      for (const node of facts.nodes.slice(1)) node.migratesFrom = facts.nodes[0].address;
      const [advice] = adviceIn(facts);
      assert.match(
        advice,
        /^Do not start the old Redis yet.* First copy .* SAVE on 10\.0\.0\.2:6379.* Start it again/
      );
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

  it('calls a server hung that accepts connections, and does not say to start it', () => {
    const facts = healthyFacts();
    stopServer(facts, 2);
    facts.nodes[2].reach = facts.sentinels[2].reach = FAULTS.hangs;
    const report = inOneLine(reportOn(facts, { verbose: true }));
    assert.match(report, /10\.0\.0\.3:6379 is hung/);
    assert.doesNotMatch(report, /\bstart th/i);
  });

  it('does not blame the TLS settings if the master hangs in the handshake', () => {
    const facts = killed([running, running]);
    facts.nodes[0].reach = failedReach('ETIMEDOUT', 'the TLS handshake timed out', { failedStep: 'tls' });
    facts.tls[0] = { address: facts.nodes[0].address, ok: false, failure: 'no handshake within 2000 ms' };
    assert.match(adviceIn(facts)[0], /^Do not start .* The server is hung/);
    assert.doesNotMatch(adviceIn(facts).join(' '), /plain text/);
  });

  it('is to start it if it has no Sentinels', () => {
    const facts = standaloneFacts();
    facts.nodes[0].reach = FAULTS['is killed'];
    assert.match(adviceIn(facts)[0], /^Nothing listens on this address: start the server/);
  });

  it('is not given if only this machine cannot use the master', () => {
    for (const reach of [
      ...Object.values(FAULTS),
      failedReach('ERR_REDIS_AUTH'),
      failedReach('ECONNRESET')
    ]) {
      const facts = healthyFacts();
      facts.nodes[0].reach = reach;
      assert.doesNotMatch(inOneLine(reportOn(facts)), /recovery\.md|Do not start/, reach.code);
    }
  });
});

describe('the layout of the advice for a stopped master', () => {
  const killed = (replica, stoppedSentinels = []) =>
    factsOf({
      reach: FAULTS['is killed'],
      moment: MOMENTS['and is flagged'],
      replicas: [replica, replica],
      stoppedSentinels
    });
  const linesFor = (facts) => /^ +-> (.*(?:\n {12}.*)*)/m.exec(reportOn(facts))[1].split(/\n {12}/);

  it('has the prohibition and each command on a line of their own, before the reasons', () => {
    const lines = linesFor(killed(running, [0, 2]));
    assert.deepEqual(lines.slice(0, 6), [
      'Do not start or restart the master until a replica is promoted.',
      'If the master is down or hung, and not just cut off from here, run',
      '  ./servers.sh install',
      'in the folder that setup wrote, or run',
      '  SENTINEL FAILOVER mymaster',
      'on Sentinel 10.0.0.2:26379 as an operator.'
    ]);
    assert.match(lines.slice(6).join(' '), /would load older data/);
  });

  it('says in the second line to wait', () => {
    assert.equal(linesFor(killed(running))[1], 'Wait until the Sentinels have promoted a running replica.');
  });

  it('links the procedure before the reasons', () => {
    assert.deepEqual(linesFor(killed(restarted)).slice(0, 3), [
      'Do not start or restart any node or Sentinel yet.',
      'To get a master again, follow',
      `  ${RECOVERY_PAGE}`
    ]);
  });

  it('begins a line with each step during a migration', () => {
    const facts = killed(REPLICAS['running with priority 0']);
    for (const node of facts.nodes.slice(1)) node.migratesFrom = facts.nodes[0].address;
    assert.match(
      linesFor(facts).join('\n'),
      /^Do not start.*\nFirst copy.*\nThen run SAVE.*\nStart it.*older/s
    );
  });

  it("keeps a command on one line, and escapes the master's name in it", () => {
    const facts = killed(running, [0, 2]);
    const words = 'long name '.repeat(8);
    facts.configuration.masterName = `${words}\n\u001b[2J`;
    assert.equal(linesFor(facts)[4], `  SENTINEL FAILOVER '${words}\\n\\u001b[2J'`);
  });

  it('does not reach the JSON, which has the same words in one line', () => {
    const facts = killed(running, [0, 2]);
    const [finding] = withoutInternalFields(runChecks(facts));
    assert.deepEqual(Object.keys(finding), ['id', 'level', 'topic', 'concerns', 'text', 'advice']);
    assert.equal(finding.advice, adviceIn(facts)[0]);
  });
});

describe('following the advice for a killed master keeps every write', { concurrency: true }, () => {
  const at = ({ host, port }) => `${host}:${port}`;

  for (const [title, { stoppedSentinels = 0 }] of Object.entries({
    'before the Sentinels have noticed': {},
    'without enough Sentinels': { stoppedSentinels: 2 }
  })) {
    it(title, async (t) => {
      const deployment = await sentinelsFor(t, { replicas: 1, downAfter: 60_000 });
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
