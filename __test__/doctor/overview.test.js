'use strict';

// The table of servers at the top of doctor's report.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { stripVTControlCharacters } = require('node:util');
const { healthyFacts, standaloneFacts } = require('../support/doctor-facts');
const { NODE_CASES } = require('../support/doctor-node-cases');
const { SENTINEL_CASES } = require('../support/doctor-sentinel-cases');
const { examine } = require('../support/examine');
const { sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { runCommand } = require('../support/run-command');
const { documentedReport, reportOn, rowsIn, stopServer, tableIn } = require('./reports');

const MASTER = '10.0.0.1:6379';
const REPLICA = '10.0.0.2:6379';
const SENTINEL = '10.0.0.2:26379';
const MB = 2 ** 20;

const failed = (code, message = 'no') => ({ ok: false, ms: 1, code, message });
const replica = (fields) => (facts) => Object.assign(facts.nodes[1], fields);
const sentinel = (fields) => (facts) => Object.assign(facts.sentinels[1], fields);
const master = (fields) => (facts) => Object.assign(facts.nodes[0], fields);
const acknowledged = (fields) => (facts) => Object.assign(facts.nodes[0].replicas[0], fields);
const viewed = (fields) => (facts) => {
  for (const { replicas } of facts.sentinels) Object.assign(replicas[0], fields);
};
const allSentinels = (fields) => (facts) => {
  for (const one of facts.sentinels) Object.assign(one, fields);
};
const detached = master({ replicas: [], followers: [] });
const withoutInfo = { link: undefined, version: undefined, offset: undefined, replicas: undefined };
const onlyMaster = (facts) => facts.nodes.splice(1);

/** The changes to healthy facts, and the role and state that some servers then have. */
const CASES = {
  'a dead master': [
    [(facts) => stopServer(facts, 0), replica({ link: 'down' })],
    {
      [MASTER]: 'master: down, no reply',
      [REPLICA]: 'replica: link down',
      [SENTINEL]: `Sentinel: names ${MASTER}, sees it down`
    }
  ],
  'a hung master': [[(facts) => stopServer(facts, 0)], { [REPLICA]: 'replica: link up, lag unknown' }],
  'a second master': [[replica({ role: 'master' })], { [REPLICA]: 'master: second master' }],
  'a promoted replica that is not announced yet': [
    [(facts) => stopServer(facts, 0), replica({ role: 'master' })],
    { [REPLICA]: "master: not the Sentinels' master" }
  ],
  'a master that is full': [[master({ write: 'OOM no' })], { [MASTER]: 'master: rejects writes (OOM)' }],
  'a link that is down': [
    [replica({ link: 'down' }), viewed({ link: 'err', linkDownFor: 3.5 * 3_600_000 })],
    { [REPLICA]: 'replica: link down for 3 h' }
  ],
  'a link that was never up': [
    [replica({ link: 'down' }), viewed({ linkDownFor: -1000 })],
    { [REPLICA]: 'replica: link down' }
  ],
  'a full sync': [
    [replica({ link: 'down', syncing: true }), acknowledged({ state: 'wait_bgsave' })],
    { [MASTER]: 'master: 1 of 2 replicas online', [REPLICA]: 'replica: syncing' }
  ],
  'a replica that loads': [
    [replica({ reach: failed('ERR_REDIS_HANDSHAKE'), role: undefined, loading: true, loadedPercent: 41.7 })],
    { [REPLICA]: 'replica: loading its data, 42 %' }
  ],
  'a silent replica': [[acknowledged({ lag: 12 })], { [REPLICA]: 'replica: lags 12 s behind' }],
  'a slow replica': [
    [master({ offset: 40 * MB }), replica({ missingBytes: undefined })],
    { [REPLICA]: 'replica: lags 40 MB behind' }
  ],
  'a replica on a slow link': [
    [replica({ missingBytes: 4.2 * MB })],
    { [REPLICA]: 'replica: lags 4 MB behind' }
  ],
  'a replica that lacks a few writes': [
    [replica({ missingBytes: 300 })],
    { [REPLICA]: 'replica: lags 300 bytes behind' }
  ],
  'load, with an acknowledgement that is a second old': [
    [master({ offset: 90 * MB }), replica({ offset: 89 * MB }), acknowledged({ lag: 1 })],
    { [REPLICA]: 'replica: in sync' }
  ],
  'load, with a replica that was asked before the master': [
    [master({ offset: 90 * MB }), acknowledged({ offset: 89 * MB })],
    { [REPLICA]: 'replica: in sync' }
  ],
  'a replica of another node': [
    [replica({ follows: '10.0.0.3:6379' }), detached],
    { [REPLICA]: 'replica: follows 10.0.0.3:6379' }
  ],
  'a replica that knows the master by a name': [
    [replica({ follows: 'one:6379' })],
    { [REPLICA]: 'replica: in sync' }
  ],
  'a replica that only doctor reaches': [
    [viewed({ flags: ['slave', 's_down'] })],
    { [REPLICA]: 'replica: in sync, down for 3 Sentinels' }
  ],
  'a replica that only the Sentinels reach': [
    [replica({ reach: failed('ETIMEDOUT') })],
    { [REPLICA]: 'replica: no reply, but Sentinels reach it' }
  ],
  'a wrong password': [
    [replica({ reach: failed('ERR_REDIS_AUTH') })],
    { [REPLICA]: 'replica: refuses the login' }
  ],
  'one process at two addresses': [
    [(facts) => Object.assign(facts.nodes[2], { runId: facts.nodes[1].runId })],
    { [REPLICA]: 'replica: also listed as 10.0.0.3:6379', '10.0.0.3:6379': undefined }
  ],
  'Sentinels that monitor a replica': [
    [
      master({ role: 'replica', follows: '10.0.0.9:6379', link: 'up' }),
      (facts) => {
        facts.upstream = [{ ...healthyFacts().nodes[0], address: '10.0.0.9:6379', runId: 'other' }];
      }
    ],
    {
      [MASTER]: 'replica: follows 10.0.0.9:6379',
      '10.0.0.9:6379': "master: not the Sentinels' master",
      [SENTINEL]: `Sentinel: names ${MASTER}, a replica`
    }
  ],
  'a Sentinel that disagrees': [
    [sentinel({ names: '10.0.0.9:6379' })],
    {
      [SENTINEL]: 'Sentinel: names 10.0.0.9:6379, disagrees',
      '10.0.0.1:26379': `Sentinel: names ${MASTER}`,
      '10.0.0.9:6379': 'unknown: unknown, not examined'
    }
  ],
  'two Sentinels that disagree, so that neither has a majority': [
    [sentinel({ names: '10.0.0.9:6379' }), (facts) => stopServer(facts, 2)],
    {
      [SENTINEL]: 'Sentinel: names 10.0.0.9:6379, disagrees',
      '10.0.0.1:26379': `Sentinel: names ${MASTER}, disagrees`
    }
  ],
  'a Sentinel of another deployment': [
    [
      sentinel({ names: '10.0.0.9:6379' }),
      (facts) => Object.assign(facts, { strangers: facts.sentinels.splice(1, 1) })
    ],
    { [SENTINEL]: 'Sentinel: names 10.0.0.9:6379, other deployment' }
  ],
  'a Sentinel without this master': [
    [sentinel({ names: null })],
    { [SENTINEL]: 'Sentinel: does not monitor the master' }
  ],
  'the ACL denies INFO': [
    [master({ ...withoutInfo, replicasInRole: 2 }), replica(withoutInfo), sentinel({ tilt: undefined })],
    {
      [MASTER]: 'master: 2 of 2 replicas online',
      [REPLICA]: 'replica: unknown',
      [SENTINEL]: `Sentinel: names ${MASTER}, health unknown`
    }
  ],
  'the ACL denies INFO on the master only': [
    [master(withoutInfo)],
    { [MASTER]: 'master: replicas unknown', [REPLICA]: 'replica: link up, lag unknown' }
  ],
  'the ACL denies INFO and ROLE': [
    [master({ ...withoutInfo, role: undefined })],
    { [MASTER]: 'master: unknown' }
  ],
  'the ACL hides the list of replicas, and one is down': [
    [(facts) => stopServer(facts, 2), onlyMaster, allSentinels({ replicas: undefined })],
    { [MASTER]: 'master: 1 of 2 replicas online', [REPLICA]: 'replica: unknown, not examined' }
  ],
  'the ACL also hides their number': [
    [onlyMaster, allSentinels({ replicas: undefined, master: undefined })],
    { [MASTER]: 'master: 2 replicas online, total unknown' }
  ]
};

function factsWith(changes) {
  const facts = healthyFacts();
  for (const change of changes) change(facts);
  return facts;
}

const ALL_FAULTS = [
  ...Object.values(CASES).map(([changes]) => changes),
  ...Object.values({ ...NODE_CASES, ...SENTINEL_CASES }).map(([change]) => [change])
];
const withHosts = (facts, hostOf) =>
  JSON.parse(JSON.stringify(facts).replace(/10\.0\.0\.(\d)/g, (_, number) => hostOf(number)));

describe('the table of servers', () => {
  for (const [title, [changes, expected]] of Object.entries(CASES)) {
    it(`shows ${title}`, () => {
      const rows = rowsIn(reportOn(factsWith(changes)));
      const shown = Object.fromEntries(rows.map(([address, role, state]) => [address, `${role}: ${state}`]));
      for (const [address, text] of Object.entries(expected)) assert.equal(shown[address], text);
    });
  }

  it('has one line for one Redis, and none without a server', () => {
    const facts = standaloneFacts();
    assert.deepEqual(rowsIn(reportOn(facts)), [[MASTER, 'master', 'no replicas', 'Redis 7.0.15']]);
    assert.doesNotMatch(reportOn({ ...facts, nodes: [] }), /^server/m);
  });

  it('fits in 80 columns with the longest IPv4 addresses, and has each address once', () => {
    for (const changes of ALL_FAULTS) {
      const report = reportOn(withHosts(factsWith(changes), (number) => `192.168.100.10${number}`));
      const addresses = rowsIn(report).map(([address]) => address);
      assert.ok(addresses.length > 0 && new Set(addresses).size === addresses.length, report);
      for (const line of tableIn(report)) assert.match(line, /^(?!.*(?:NaN|undefined)).{1,80}$/);
    }
  });

  it('does not cut long names', () => {
    const hostOf = (number) => `redis-node-${number}.redis-headless.jambonz-production.svc.cluster.local`;
    assert.deepEqual(rowsIn(reportOn(withHosts(healthyFacts(), hostOf))).at(-1), [
      `${hostOf(3)}:26379`,
      'Sentinel',
      `names ${hostOf(1)}:6379`,
      'Redis 7.0.15'
    ]);
  });

  it('has the same words and columns with colours', () => {
    for (const changes of ALL_FAULTS) {
      const coloured = reportOn(factsWith(changes), { isTTY: true });
      assert.equal(stripVTControlCharacters(coloured), reportOn(factsWith(changes)));
    }
  });

  it('escapes the text of servers', () => {
    const forgery = 'FAILURE  \u001b[2J\r\nok\u202e:1';
    const changes = [
      replica({ address: forgery, follows: forgery, version: forgery }),
      sentinel({ names: forgery })
    ];
    const lines = tableIn(reportOn(factsWith(changes)));
    assert.equal(lines.length, 6);
    for (const line of lines) assert.doesNotMatch(line, /\p{C}|^FAILURE /u);
  });
});

describe('the table of real servers', { concurrency: true }, () => {
  const at = ({ host, port }) => `${host}:${port}`;
  const statesIn = (report) =>
    Object.fromEntries(rowsIn(report).map(([address, , state]) => [address, state]));
  const statesOf = async ({ env }) => statesIn(reportOn((await examine(env)).facts));

  it('shows replicas in sync under load, and a stopped server as doctor.md does', async (t) => {
    const deployment = await sentinelsFor(t, { settings: 'documented', downAfter: 2000 });
    const { env, master, replicas, sentinels } = deployment;
    let isWriting = true;
    const load = (async () => {
      while (isWriting) await master.cli('SET', 'load', 'x'.repeat(1000));
    })();
    const healthy = await statesOf(deployment).finally(() => (isWriting = false));
    await load;
    assert.deepEqual(
      deployment.nodes.map((node) => healthy[at(node)]),
      ['2 of 2 replicas online', 'in sync', 'in sync']
    );

    const stopped = [replicas[1], sentinels[2]];
    await Promise.all(stopped.map((server) => server.stop()));
    await pollUntil(async () => {
      const states = await statesOf(deployment);
      return stopped.every((server) => states[at(server)].startsWith('down'));
    });
    const { stdout } = await runCommand(['doctor'], { env });
    const [states, documented] = [statesIn(stdout), Object.values(statesIn(documentedReport()))];
    assert.deepEqual(
      [...deployment.nodes, ...sentinels].map((server) => states[at(server)].replace(at(master), MASTER)),
      documented
    );
    assert.equal(stdout.match(/SENTINEL RESET/g).length, 1);
  });

  it('shows a dead master, and for how long a link has been down', async (t) => {
    const deployment = await sentinelsFor(t, {
      replicas: 1,
      priorities: [0],
      downAfter: 1000,
      periods: { info: 200 }
    });
    await deployment.master.stop();
    const [master, replica] = deployment.nodes.map(at);
    await pollUntil(async () => {
      const states = await statesOf(deployment);
      return (
        states[master] === 'down, no reply' &&
        /^link down for \d+ s$/.test(states[replica]) &&
        states[at(deployment.sentinels[0])] === `names ${master}, sees it down`
      );
    });
  });
});
