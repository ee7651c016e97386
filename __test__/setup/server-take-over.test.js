// test: quick no-server
'use strict';

// When `server.sh take-over` has its Sentinel promote a replica. stopped-master.test.js does that with real servers.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { GNU, NODE, NOW, PreparedServer, REPLICA, SENTINEL, info, pairs } = require('./prepared-server');

/** The master 10.0.0.12 has been lost for 60 seconds. */
const LINK = {
  uptime_in_seconds: 500,
  master_host: '10.0.0.12',
  master_port: 6379,
  master_link_status: 'down',
  master_last_io_seconds_ago: -1,
  master_link_down_since_seconds: 60,
  slave_repl_offset: 900,
  master_replid: 'id',
  master_replid2: 'previous'
};
const LOST_AT = NOW - 60;
const VIEW = {
  runid: 'id',
  flags: 's_down,master',
  'last-ok-ping-reply': 60_000,
  'down-after-milliseconds': 3000
};
const OTHER_REPLICA = { flags: 'slave', 'last-ping-reply': 5, 'slave-priority': 100 };

const RECORD = 'echo failover >>$STATE/changes';
const PROMOTE = "sed -i '/monitor/s/10.0.0.12/10.0.0.11/' $ROOT/installed/sentinel/sentinel.conf";

function takeOver({
  link,
  view,
  replicas = [OTHER_REPLICA],
  priority = 100,
  snapshots = '',
  replies,
  ...preparation
}) {
  const server = new PreparedServer({
    conf: [REPLICA],
    running: ['redis', 'sentinel'],
    replies: {
      [`${NODE} INFO`]: info({ ...LINK, ...link }),
      [`${NODE} INFO replication`]: info({ ...LINK, ...link }),
      [`${NODE} CONFIG GET replica-priority`]: `replica-priority\n${priority}`,
      [`${SENTINEL} SENTINEL MASTER mymaster`]: pairs({ ...VIEW, ...view }),
      [`${SENTINEL} SENTINEL REPLICAS mymaster`]: pairs(...replicas),
      [`${SENTINEL} SENTINEL FAILOVER mymaster`]: { script: `${RECORD}; ${PROMOTE}; echo OK` },
      ...replies
    },
    ...preparation
  });
  const file = 'installed/sentinel/sentinel.conf';
  server.write(file, server.read(file).replace('mymaster 10.0.0.11', 'mymaster 10.0.0.12'));
  // The uploaded settings may be newer than the running node.
  server.write('upload/server.env', `${server.read('upload/server.env')}TLS_PORT=1\n`);

  const result = server.run('take-over', '10.0.0.12', '6379', snapshots);
  return { ...result, seconds: server.read('state/clock') - NOW };
}

const failover = (script) => ({
  replies: { [`${SENTINEL} SENTINEL FAILOVER mymaster`]: { script: `${RECORD}; ${script}` } }
});

describe('server.sh take-over promotes a replica', GNU, () => {
  for (const [name, situation, changes = 'failover'] of [
    ['that has replicated until the master was lost', {}],
    ['whose Sentinel was stopped', { running: ['redis'] }, 'start sentinel, failover'],
    ['that has not noticed the loss', { link: { master_link_down_since_seconds: 0 } }],
    ['whose link broke as it started', { link: { uptime_in_seconds: 59 } }],
    ["whose link broke just before the master's last reply", { view: { 'last-ok-ping-reply': 58_000 } }],
    ['whose Sentinel started soon after the loss', { view: { runid: '', 'last-ok-ping-reply': 33_000 } }],
    ['that has all saved writes', { snapshots: ` 900 99:id:${NOW}` }],
    ['beside a snapshot of its previous history', { snapshots: `1000:previous:${NOW}` }],
    ['that has replicated after another history was saved', { snapshots: `1000:other:${LOST_AT - 1}` }],
    [
      'beside replicas that are down or never promoted',
      {
        replicas: [
          { flags: 's_down,slave', 'slave-priority': 1 },
          { ...OTHER_REPLICA, 'slave-priority': 0 }
        ]
      }
    ],
    ['whose Sentinel has begun a failover by itself', failover(`${PROMOTE}; echo INPROG`)],
    [
      'at the second attempt',
      failover(
        `if [ -e $STATE/tried ]; then ${PROMOTE}; echo OK; else touch $STATE/tried; echo NOGOODSLAVE; fi`
      ),
      'failover, failover'
    ]
  ]) {
    it(name, () => {
      const result = takeOver(situation);
      assert.deepEqual(
        [result.code, result.changes, result.lines],
        [0, changes, ['10.0.0.11:6379 replaces the master 10.0.0.12:6379.']],
        result.errors
      );
    });
  }
});

describe('server.sh take-over promotes no replica', GNU, () => {
  const LATER_WRITES = /10\.0\.0\.11:6379 is not promoted, because a stopped node has saved later writes/;
  const STILL_UP = {
    master_link_status: 'up',
    master_last_io_seconds_ago: 60,
    master_link_down_since_seconds: 0
  };
  for (const [name, situation, reason = /^$/] of [
    ['of another master', { link: { master_host: '10.0.0.13' } }],
    ['of a master on another port', { link: { master_port: 6479 } }],
    ['that has not replicated since its start', { link: { master_link_down_since_seconds: -1 } }],
    ['that has not replicated since its start, on Redis 6.2', { link: { uptime_in_seconds: 58 } }],
    ['that does not reply', { replies: { [`${NODE} INFO`]: '' } }],
    ["whose link broke before the master's last reply", { view: { 'last-ok-ping-reply': 57_999 } }],
    ['whose Sentinel started long after the loss', { view: { runid: '', 'last-ok-ping-reply': 32_999 } }],
    ['with the priority 0', { priority: 0 }],
    [
      'if the Sentinel would prefer another',
      { replicas: [{ ...OTHER_REPLICA, 'slave-priority': 99 }, OTHER_REPLICA] }
    ],
    ["behind the master's snapshot", { snapshots: '1000 5' }, LATER_WRITES],
    ["behind another replica's snapshot", { snapshots: '5 901:id:0' }, LATER_WRITES],
    ['behind a later snapshot of a new history', { snapshots: `1000:other:${LOST_AT}` }, LATER_WRITES],
    [
      'behind such a snapshot, if it has not noticed the loss',
      { link: STILL_UP, snapshots: `1000:other:${LOST_AT}` },
      LATER_WRITES
    ],
    ['behind one snapshot, beside an abandoned one', { snapshots: '1000 2000:previous:0' }, LATER_WRITES]
  ]) {
    it(name, () => {
      const { code, changes, errors, seconds } = takeOver(situation);
      assert.match(errors, reason);
      assert.deepEqual([code, changes, seconds], [1, '', 0]);
    });
  }
});

describe('server.sh take-over waits', GNU, () => {
  for (const [name, situation, changes] of [
    ['while its Sentinel reaches the master', { view: { flags: 'master' } }, ''],
    ['while its Sentinel does not reply', { replies: { [`${SENTINEL} SENTINEL MASTER mymaster`]: '' } }, ''],
    ['for the one failover that it has requested', failover('echo OK'), 'failover']
  ]) {
    it(`${name}, and then fails`, () => {
      const result = takeOver(situation);
      assert.deepEqual([result.code, result.changes, result.seconds], [1, changes, 60]);
    });
  }

  it('for an election that is under way, and reports no promotion of its own', () => {
    const { code, changes, lines } = takeOver({
      replies: { [`${SENTINEL} SENTINEL MASTER mymaster`]: { script: PROMOTE } }
    });
    assert.deepEqual([code, changes, lines], [0, '', []]);
  });

  for (const [name, after, seconds] of [
    ['no longer once its Sentinel reaches the new master', { flags: 'master' }, 20],
    ['while the failover continues', { flags: 'master,failover_in_progress' }, 60],
    ['until the new master has replied', { flags: 'master', runid: '' }, 60]
  ]) {
    it(name, () => {
      const script = `if [ -s $STATE/changes ]; then echo '${pairs({ ...VIEW, ...after })}'; else echo '${pairs(VIEW)}'; fi`;
      const result = takeOver({ replies: { [`${SENTINEL} SENTINEL MASTER mymaster`]: { script } } });
      assert.deepEqual([result.code, result.seconds], [0, seconds]);
    });
  }
});
