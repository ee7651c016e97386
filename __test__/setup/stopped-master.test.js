// test: early download:servers
'use strict';

// While the last master is stopped, servers.sh must not let the Sentinels promote a replica that lacks writes.

const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');
const { describe, it } = require('node:test');
const { ONE_PER_CORE, SERVERS, Site, noSite } = require('./site');

const [MASTER, SECOND, LAST] = SERVERS;
const REFUSAL = /was not started, because the last known master 10\.0\.0\.11:6379 is stopped or unreachable/;

it('servers.sh waits for a stopped master, unless it is gone for good', { skip: noSite }, async (t) => {
  const site = await Site.installed(t);
  const refuses = async (command) => {
    const output = await site.sh(`./servers.sh ${command}`, 1);
    assert.match(output, REFUSAL);
    for (const host of [SECOND, LAST]) assert.equal(await site.sh(`ssh ${host} ss -Hltn`), '');
    return output;
  };

  // Only the master has this write.
  await site.sh(`./servers.sh stop ${LAST} ${SECOND}; cli -h ${MASTER} set last write; ./servers.sh stop`);
  for (const command of [`install ${SECOND}`, `install ${LAST} ${SECOND}`, `restart ${LAST}`])
    await refuses(command);
  await site.sh(`./servers.sh install ${MASTER}; ./servers.sh install ${SECOND}`);

  // A master that runs need not be reachable with ssh.
  await site.sh(`mv $SITE/${MASTER}.pid ~; ./servers.sh install ${LAST}; mv ~/${MASTER}.pid $SITE`);
  for (const host of SERVERS) assert.equal(await site.sh(`cli -h ${host} get last`), 'write');

  // A master that is named, but does not start, counts as stopped.
  await site.sh(`./servers.sh stop; ssh ${MASTER} ip link set eth0 down; rm $SITE/${MASTER}.pid`);
  const [wayOn] = /\.\/servers\.sh install --without-master .*/.exec(await refuses('install'));
  await site.sh(wayOn);
  assert.match(await site.sh(`cli -h ${SECOND} role; cli -h ${LAST} role`), /master/);
  assert.equal(await site.sh(`cli -h ${SECOND} get last`), 'write');
});

describe('a server is stopped for maintenance, and the master dies', { concurrency: ONE_PER_CORE }, () => {
  /** The master and one replica have the key `last`, and the stopped server lacks it. */
  async function setUp(t, server, option) {
    const site = await Site.installed(t, option, server);
    await site.sh(`./servers.sh stop ${SECOND}; ${WRITE}`);
    return site;
  }

  const WRITE = `printf 'set last write\\nwait 1 0\\n' | cli -h ${MASTER}`;
  const KILL = `ssh ${MASTER} 'kill -9 $(cat /run/redis-node.pid /run/redis-watch.pid)'`;
  const UNPLUG = `ssh ${MASTER} ip link set eth0 down; rm $SITE/${MASTER}.pid`;

  async function assertKept(site) {
    await site.until(`cli -h ${SECOND} role`, /^slave 10\.0\.0\.13 6379 connected/);
    assert.equal(await site.sh(`cli -h ${SECOND} get last; cli -h ${LAST} get last`), 'write write');
  }

  it('the replica that kept running becomes the master, also much later', { skip: noSite }, async (t) => {
    const site = await setUp(t);
    await site.sh(`${KILL}; ${UNPLUG}`);
    // A Sentinel that starts after ten times down-after-milliseconds regards that replica as outdated.
    await sleep(35_000);
    assert.match(await site.sh('./servers.sh install', 1), /^(?!.*loss).* install failed on 10\.0\.0\.11\.$/);
    await assertKept(site);
  });

  it('also if it has not noticed the loss, and its Sentinel is stopped', { skip: noSite }, async (t) => {
    const site = await setUp(t);
    await site.sh(`./servers.sh stop-sentinel ${LAST}; ${UNPLUG}; ./servers.sh install ${SECOND}`);
    await assertKept(site);
  });

  it("also if the master's host still runs", { skip: noSite }, async (t) => {
    const site = await setUp(t, 'valkey-9.1', '--compose');
    // Valkey promotes no replica after ten times this setting. A busy machine needs more than the default's 30 s.
    await site.sh(`cli -h ${LAST} -p 26379 sentinel set mymaster down-after-milliseconds 10000`);
    await site.sh(`cli -h ${MASTER} save; ssh ${MASTER} 'kill -9 $(cat /run/redis.pid /run/sentinel.pid)'`);
    assert.match(await site.sh(`ssh ${MASTER} sh /etc/jambonz-redis/server.sh status`), /node-stopped \d+/);
    await site.sh(`./servers.sh install ${SECOND}`);
    await assertKept(site);
  });

  it('also if the crashed master is started together with the others', { skip: noSite }, async (t) => {
    const site = await Site.installed(t);
    await site.sh(
      `cli -h ${MASTER} save; ./servers.sh stop ${SECOND}; ${WRITE}; ${KILL}; ./servers.sh install`
    );
    await assertKept(site);
    assert.equal(await site.sh(`cli -h ${MASTER} get last`), 'write');
  });

  it('the crashed master stays stopped if that replica cannot be promoted', { skip: noSite }, async (t) => {
    const site = await setUp(t);
    await site.sh(`cli -h ${LAST} config set replica-priority 0; ${KILL}`);
    const output = await site.sh('./servers.sh install', 1);
    assert.match(output, /10\.0\.0\.11 was not started, because the replica on 10\.0\.0\.13 has newer data/);
    assert.equal(await site.sh(`ssh ${MASTER} ss -Hltn; cli -h ${LAST} get last`), 'write');

    await site.sh(/ssh \S+ sudo sh \S+ restart/.exec(output)[0]);
    assert.match(await site.sh(`cli -h ${MASTER} role`), /^master/);
  });

  it('also if the stopped server has no snapshot', { skip: noSite }, async (t) => {
    const site = await setUp(t);
    await site.sh(`ssh ${SECOND} rm /var/lib/redis-node/dump.rdb; ${KILL}`);
    assert.doesNotMatch(await site.sh(`./servers.sh install ${SECOND}`), /does not reply/);
    await assertKept(site);
  });

  it('also if the stopped server has a higher offset from before a restore', { skip: noSite }, async (t) => {
    const site = await Site.installed(t);
    await site.sh(`./servers.sh backup-data ~/data.rdb
      head -c 1000000 /dev/zero | cli -h ${MASTER} -x set large`);
    await site.until(`cli -h ${SECOND} exists large`, /^1$/);
    await site.sh(`./servers.sh stop ${SECOND}; ./servers.sh restore-data ~/data.rdb
      ./servers.sh stop-sentinel ${SECOND}; ${WRITE}; ${KILL}; ${UNPLUG}; ./servers.sh install ${SECOND}`);
    await assertKept(site);
  });

  it('also if the stopped server is a former master with a higher offset', { skip: noSite }, async (t) => {
    const site = await Site.installed(t);
    await site.sh(`for host in ${SECOND} ${LAST}; do ssh $host ip route add blackhole ${MASTER}; done
      head -c 1000000 /dev/zero | cli -h ${MASTER} -x set large`);
    await site.until(`cli -h ${SECOND} role; cli -h ${LAST} role`, /slave 10\.0\.0\.1[23] 6379 connected/);
    const isSecond = /^master/.test(await site.sh(`cli -h ${SECOND} role`));
    const [promoted, replica] = isSecond ? [SECOND, LAST] : [LAST, SECOND];

    // After a restart, the replica no longer knows the replication id of the former master.
    await site.sh(`ssh ${replica} systemctl restart redis-node`);
    await site.until(`cli -h ${replica} role`, /connected/);
    await site.sh(`${[WRITE, KILL, UNPLUG].join('; ').replaceAll(MASTER, promoted)}; sleep 2
      ./servers.sh stop ${MASTER}; ssh ${replica} ip route del blackhole ${MASTER}
      ./servers.sh install ${MASTER}`);
    assert.match(await site.sh(`cli -h ${replica} role`), /^master/);
    assert.equal(await site.sh(`cli -h ${replica} get last`), 'write');
  });

  for (const [name, fault, server] of [
    ['has restarted since', `${KILL}; ssh ${LAST} systemctl restart redis-node`, 'redis-6.2'],
    [
      'had lost its link before',
      `cli -h ${LAST} config set masterauth wrong; cli -h ${LAST} client kill type master; sleep 6; ${KILL}`
    ],
    [
      'was cut off while the master saved a later write',
      `ssh ${LAST} ip route add blackhole ${MASTER}; ssh ${MASTER} ip route add blackhole ${LAST}
        cli -h ${MASTER} set later write; cli -h ${MASTER} save; ${KILL}`
    ],
    [
      'was cut off while the master appended a later write to its file',
      `cli -h ${MASTER} config set appendonly yes; cli -h ${MASTER} config rewrite
        ssh ${LAST} ip route add blackhole ${MASTER}; ssh ${MASTER} ip route add blackhole ${LAST}
        cli -h ${MASTER} set later write; ${KILL}`
    ]
  ]) {
    it(`but not a replica that ${name}`, { skip: noSite }, async (t) => {
      const site = await setUp(t, server);
      await site.sh(fault);
      assert.match(await site.sh(`./servers.sh install ${SECOND}`, 1), REFUSAL);
      assert.match(await site.sh(`ssh ${SECOND} ss -Hltn; cli -h ${LAST} role`), /^slave /);
    });
  }

  for (const [name, meanwhile, server] of [
    ['', ''],
    [
      ', under a new replication id',
      `ssh ${MASTER} 'kill $(cat /run/redis-node.pid)
        while kill -0 $(cat /run/redis-node.pid); do sleep 0.1; done; systemctl enable --now redis-node'`,
      'valkey-9.1'
    ]
  ]) {
    it(`nor a replica that lacks writes of the stopped server${name}`, { skip: noSite }, async (t) => {
      const site = await Site.installed(t, '', server);
      await site.sh(`ssh ${LAST} ip route add blackhole ${MASTER}; ssh ${MASTER} ip route add blackhole ${LAST}
        ./servers.sh stop-sentinel ${SECOND}
        ${meanwhile}
        cli -h ${MASTER} set last write`);
      await site.until(`cli -h ${SECOND} get last`, /^write$/);
      await site.sh(`./servers.sh stop ${SECOND}; ${KILL}; ${UNPLUG}`);

      const output = await site.sh(`./servers.sh install ${SECOND}`, 1);
      assert.match(
        output,
        /10\.0\.0\.13:6379 is not promoted, because a stopped node has saved later writes/
      );
      assert.match(await site.sh(`ssh ${SECOND} ss -Hltn; cli -h ${LAST} role`), /^slave /);

      await site.sh(`${/\.\/servers\.sh install --without-master .*/.exec(output)[0]} || true`);
      await site.until(`cli -h ${LAST} role`, /^slave 10\.0\.0\.12 6379 connected/);
      assert.equal(await site.sh(`cli -h ${LAST} get last`), 'write');
    });
  }

  it('nor a restarted replica that the Sentinel would prefer', { skip: noSite }, async (t) => {
    const site = await setUp(t);
    await site.sh(`${KILL}; ssh ${SECOND} 'echo replica-priority 10 >> /etc/jambonz-redis/redis/redis.conf
      systemctl enable --now redis-node'`);
    await site.until(`cli -h ${LAST} -p 26379 sentinel replicas mymaster`, /slave-priority 10 /);

    assert.match(await site.sh(`./servers.sh install ${SECOND}`, 1), REFUSAL);
    assert.match(await site.sh(`cli -h ${SECOND} role; cli -h ${LAST} role`), /^slave .* slave /);
  });

  it('no replica is promoted if the stopped server reaches the master', { skip: noSite }, async (t) => {
    const site = await setUp(t);
    await site.sh(`rm $SITE/${MASTER}.pid; ssh ${LAST} ip route add blackhole ${MASTER}`);
    await site.sh(`./servers.sh install ${SECOND} || true`);
    await site.until(`cli -h ${SECOND} role`, /^slave 10\.0\.0\.11 6379 connected/);
    assert.match(await site.sh(`cli -h ${LAST} role`), /^slave /);
  });
});
