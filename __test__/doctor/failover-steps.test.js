'use strict';

// The rules of each step, on facts. truth.test.js and promotion.test.js compare them with real failovers.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { toText } = require('../../cli/doctor/report');
const { exitCode, runChecks, verdict } = require('../../cli/checks');
const { coloursFor } = require('../../cli/terminal/colours');
const { healthyFacts } = require('../support/doctor-facts');
const { inOneLine } = require('../support/run-command');

const DOWN = { ok: false, ms: 1, code: 'ECONNREFUSED', message: 'refused' };

/** Server i runs on host 10.0.0.(i + 1), and the master is node 0. */
function factsWith(...changes) {
  let facts = healthyFacts();
  for (const node of facts.nodes) node.minReplicas = 0;
  for (const change of changes) facts = change(facts) ?? facts;
  return facts;
}

const moved = (from, to) => (facts) => JSON.parse(JSON.stringify(facts).replaceAll(from, to));
const onOneHost = (facts) =>
  moved('10.0.0.3:26379', '10.0.0.1:26381')(moved('10.0.0.2:26379', '10.0.0.1:26380')(facts));
const node = (i, fields) => (facts) => void Object.assign(facts.nodes[i], fields);
const promotion = (i, fields) => (facts) => void Object.assign(facts.nodes[i].promotion, fields);
const sentinel = (i, fields) => (facts) => void Object.assign(facts.sentinels[i], fields);
const quorum = (count) => (facts) => {
  for (const { master } of facts.sentinels) master.quorum = count;
};
const minReplicas = (facts) => {
  for (const one of facts.nodes) one.minReplicas = 1;
};
/** Changes how the Sentinels see node i. */
const view =
  (i, fields, sentinels = [0, 1, 2]) =>
  (facts) => {
    for (const k of sentinels) Object.assign(facts.sentinels[k].replicas[i - 1], fields);
  };
const outOfReach = (i) => (facts) => {
  facts.sentinels[i] = { address: facts.sentinels[i].address, configured: true, reach: DOWN, denied: [] };
};
const sentinelDown = (i) => (facts) => {
  outOfReach(i)(facts);
  for (const peer of facts.sentinels.flatMap(({ peers = [] }) => peers))
    if (peer.address === facts.sentinels[i].address) peer.flags.push('s_down');
};
const LOST = { flags: ['slave', 's_down'] };
const UNLINKED = { link: 'err', linkDownFor: 5000 };
const deniedTo = (id) => ({ denied: [{ user: 'watcher', sentinels: [id], commands: ['SLAVEOF'] }] });
const FOREIGN = { link: 'up', follows: '10.9.9.9:6379', replicationId: 'theirs' };
const promotedFrom = (id) => node(0, { previousHistory: { id, offset: 900 } });
/** Lists node i under a second address too. */
const listedTwice =
  (i, fields = {}, sentinels = [0, 1, 2]) =>
  (facts) => {
    const address = `192.0.2.${i + 1}:6379`;
    facts.nodes.push({ ...facts.nodes[i], address, expected: 'replica' });
    for (const { master, replicas } of sentinels.map((k) => facts.sentinels[k])) {
      replicas.push({ ...replicas[Math.max(0, i - 1)], address, ...fields });
      master.replicas++;
    }
  };

/** The changes to healthy facts, the verdict, and the finding that explains it. */
const CASES = {
  'a quorum of 3 of 3': [[quorum(3)], false, /^quorum-too-large: .*host 10\.0\.0\.1 fails, 2 of 3 /],
  'a quorum of 3 of 3 on one host': [[quorum(3), onOneHost], true, /^quorum-too-large: quorum 3 with 3/],
  'one host, and a Sentinel that hides its id and is reached at a second address': [
    [onOneHost, sentinel(1, { id: undefined, address: '192.0.2.1:26380' })],
    true
  ],
  'a full cache that may evict any key': [
    [1, 2].map((i) => node(i, { maxmemory: 1e8, usedMemory: 1.01e8, policy: 'allkeys-lru' })),
    true
  ],
  "a quorum of 3 of 3, and no Sentinel on the master's host": [
    [quorum(3), moved('10.0.0.1:26379', '10.0.0.4:26379')],
    true
  ],
  "a quorum of 3 of 3, and the master's host has a name": [
    [
      quorum(3),
      moved('10.0.0.1:26379', 'one:26379'),
      (f) => ({ ...f, hosts: [{ name: 'one', addresses: ['10.0.0.1'] }] })
    ],
    false,
    /^quorum-too-large/
  ],
  'a Sentinel on another host is down': [
    [sentinelDown(2)],
    false,
    /^no-majority: .* 1 of 3 Sentinels can vote/
  ],
  "the Sentinel on the master's host is down": [[sentinelDown(0)], true],
  "two Sentinels are on the master's host": [
    [moved('10.0.0.2:26379', '10.0.0.1:26380')],
    false,
    /^no-majority/
  ],
  'only doctor cannot reach a Sentinel': [[outOfReach(2)], null, /^failover-unknown: Sentinel 10\.0\.0\.3/],
  'the quorum needs a Sentinel in TILT mode': [
    [sentinel(2, { tilt: true })],
    null,
    /^failover-unknown: .*TILT/
  ],
  'the majority needs a Sentinel in TILT mode': [[sentinel(2, { tilt: true }), quorum(1)], true],
  'one leader reaches no replica': [
    [view(1, LOST, [2]), view(2, LOST, [2])],
    false,
    /^no-candidate: if Sentinel 10\.0\.0\.3:26379 leads/
  ],
  "the Sentinel on the master's host reaches no replica": [
    [view(1, LOST, [0]), view(2, LOST, [0])],
    true,
    /^replica-lost/
  ],
  'the replicas have been silent for six seconds': [
    [view(1, { silence: 6000 }), view(2, { silence: 6000 })],
    false,
    /^no-candidate/
  ],
  "the only candidate is on the master's host": [
    [view(2, { priority: 0 }), moved('10.0.0.2:6379', '10.0.0.1:6380')],
    false,
    /^no-candidate: .*6380 is on the master's host/
  ],
  'the priorities have just become 0': [
    [node(1, { priority: 0 }), node(2, { priority: 0 })],
    false,
    /^no-candidate/
  ],
  'the preferred replica has just lost its link': [
    [view(1, { ...UNLINKED, priority: 1 })],
    false,
    /^promoted-lacks-data/
  ],
  'the preferred replica lost its link long ago': [
    [view(1, { ...UNLINKED, priority: 1, linkDownFor: 31_000 })],
    true
  ],
  'a replica of equal priority has lost its link': [[view(1, UNLINKED)], true],
  'a replica denies one leader SLAVEOF': [
    [promotion(1, deniedTo('10.0.0.3'))],
    false,
    /^promotion-impossible/
  ],
  "a replica denies the Sentinel on the master's host SLAVEOF": [[promotion(1, deniedTo('10.0.0.1'))], true],
  'one leader cannot reach the replica that has to follow': [
    [minReplicas, view(2, LOST, [1])],
    false,
    /^promoted-rejects-writes: .*0 replicas \(10\.0\.0\.3:6379 is down, or/
  ],
  'the replica that has to follow cannot log in': [
    [minReplicas, promotion(1, { refuses: [{ address: '10.0.0.3:6379', reason: 'no' }] })],
    false,
    /^promoted-rejects-writes: .*could not log in/
  ],
  'a chained replica follows': [
    [minReplicas, view(2, LOST), node(1, { followers: ['10.0.0.3:6379'] })],
    true
  ],
  'a replica cannot save': [
    [node(1, { lastSave: 'err' }), promotion(1, { stopsAfterFailedSave: true })],
    false,
    /^promoted-rejects-writes: .*cannot save/
  ],
  'a replica cannot save, and ignores that': [
    [node(1, { lastSave: 'err' }), promotion(1, { stopsAfterFailedSave: false })],
    true
  ],
  'a replica cannot save, and its settings are hidden': [
    [node(1, { lastSave: 'err' })],
    null,
    /^failover-unknown: .*stop-writes/
  ],
  'a replica allows too few clients': [
    [node(1, { maxClients: 9, clients: 4 })],
    false,
    /^promoted-rejects-writes: .*maxclients/
  ],
  'the apps cannot reach a replica that no leader prefers': [
    [view(1, { priority: 1 }), node(2, { reach: DOWN })],
    true
  ],
  'a replica follows another master': [[node(1, FOREIGN)], false, /^replica-foreign/],
  'a replica that no leader prefers follows another master': [
    [node(1, FOREIGN), view(2, { priority: 1 })],
    true,
    /^replica-foreign/
  ],
  'a replica has lost its link to another master, with a higher offset': [
    [node(1, { ...FOREIGN, link: 'down', offset: 2000 }), view(1, UNLINKED)],
    false,
    /^promoted-lacks-data/
  ],
  'a replica follows a copy that was split from the master': [
    [node(1, { ...FOREIGN, previousHistory: { id: 'ours', offset: 900 } })],
    false,
    /^replica-foreign/
  ],
  'a replica follows the master from which this one was split': [
    [node(1, FOREIGN), promotedFrom('theirs')],
    false,
    /^replica-foreign/
  ],
  'a replica has not noticed yet that the old master is dead': [
    [node(1, { ...FOREIGN, offset: 900 }), promotedFrom('theirs')],
    true
  ],
  'a replica still follows the old master': [
    [node(1, FOREIGN), node(2, { role: 'master', replicationId: 'theirs' }), promotedFrom('theirs')],
    true
  ],
  'the replication ids are hidden': [[node(1, { ...FOREIGN, replicationId: undefined })], true],
  'a replica is listed twice': [[listedTwice(1)], false, /^node-listed-twice/],
  'one remaining Sentinel lists a replica twice': [[listedTwice(1, {}, [2])], false, /^node-listed-twice/],
  "only the Sentinel on the master's host lists a replica twice": [[listedTwice(1, {}, [0])], true],
  'the Sentinels cannot reach the second address of a replica': [[listedTwice(1, LOST)], true],
  'a replica that no leader prefers is listed twice': [
    [listedTwice(1), view(2, { priority: 1 })],
    true,
    /^node-listed-twice/
  ],
  "a replica on the master's host is listed twice": [
    [listedTwice(1), moved('10.0.0.2:6379', '10.0.0.1:6380')],
    true
  ],
  'a replica that is listed twice counts once': [
    [listedTwice(1), view(2, { priority: 1 }), node(2, { minReplicas: 2 })],
    false,
    /^promoted-rejects-writes: .* would have 1 replica/
  ],
  'the master is also listed as a replica': [
    [listedTwice(0)],
    false,
    /^node-listed-twice: .* make the master/
  ]
};

describe('the steps of a failover', () => {
  for (const [title, [changes, survives, reason]] of Object.entries(CASES)) {
    it(`${title}: ${survives ?? 'cannot tell'}`, () => {
      const facts = factsWith(...changes);
      const untouched = structuredClone(facts);
      const findings = runChecks(facts);
      const lines = findings.filter(({ level }) => level !== 'ok').map(({ id, text }) => `${id}: ${text}`);
      assert.deepEqual(verdict(facts, findings), { works: true, survives }, lines.join('\n'));
      assert.equal(exitCode(findings) === 2, survives === false, lines.join('\n'));
      if (reason)
        assert.ok(
          lines.some((line) => reason.test(line)),
          lines.join('\n')
        );
      assert.deepEqual(facts, untouched);
    });
  }

  it('the verdict names a chained replica that no Sentinel lists', () => {
    const findings = runChecks(factsWith(node(1, { followers: ['10.0.0.9:6379'] })));
    const unchecked = findings.find(({ id }) => id === 'failover-unchecked');
    assert.match(unchecked?.text ?? '', /the settings of the chained replica 10\.0\.0\.9:6379/);
  });

  it("a planned failover does not need to survive the loss of the master's host", () => {
    for (const change of [quorum(3), sentinelDown(2)])
      assert.equal(exitCode(runChecks(factsWith(change), {})), 1);
  });

  it('a planned failover to a sound replica is possible despite the others', () => {
    const to = '10.0.0.3:6379';
    for (const change of [node(1, FOREIGN), listedTwice(1), listedTwice(0)])
      assert.notEqual(exitCode(runChecks(factsWith(change), { to })), 2);
  });
});

describe('a failover is announced only if one is possible', () => {
  const flagged =
    (...sentinels) =>
    (facts) => {
      for (const k of sentinels) facts.sentinels[k].master.flags.push('disconnected');
    };
  const masterDown = [node(0, { reach: DOWN, role: undefined }), flagged(0, 1, 2)];
  for (const [title, changes, isAnnounced] of [
    ['the master is down', masterDown, true],
    ['the master and both replicas are down', [...masterDown, view(1, LOST), view(2, LOST)], false],
    ['the master and two Sentinels are down', [...masterDown, sentinelDown(0), sentinelDown(1)], false],
    ['one Sentinel has lost the master', [flagged(1)], false],
    ['a replica was detached', [node(1, { role: 'master' })], false]
  ]) {
    it(`${title}: ${isAnnounced}`, () => {
      assert.equal(/about to start/.test(JSON.stringify(runChecks(factsWith(...changes)))), isAnnounced);
    });
  }
});

describe('the headline', () => {
  function reportOn(...changes) {
    const facts = factsWith(...changes);
    const findings = runChecks(facts);
    return inOneLine(toText({ facts, findings, verdict: verdict(facts, findings) }, coloursFor({}, {})));
  }

  it('says if only the process of the master is assumed to fail', () => {
    assert.match(reportOn(onOneHost), /would survive a failover\. .* only the master's process fails/);
    assert.doesNotMatch(reportOn(), /process/);
  });

  it('says if it depends on DNS', () => {
    for (const change of [moved('10.0.0.1:6379', 'one:6379'), sentinel(1, { resolvesNames: true })])
      assert.match(reportOn(change), /would survive a failover\. .* assumes that DNS replies at once/);
    assert.doesNotMatch(reportOn(), /DNS/);
  });

  it('says if the old master could not rejoin', () => {
    const refusal = promotion(1, { refuses: [{ address: '10.0.0.1:6379', reason: 'it has no masterauth' }] });
    assert.match(reportOn(refusal), /would survive a failover, but not every node could follow .* FAILURE/);
  });

  it('says if doctor cannot tell', () => {
    assert.match(reportOn(outOfReach(2)), /^jambonz works with this Redis, but doctor cannot tell/);
  });
});
