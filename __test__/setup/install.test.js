'use strict';

// `servers.sh install` checks that each server has joined the deployment, and repairs one that has not.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { OURS, Site, blocksOf, noSite } = require('./site');

const APP = '. ./app.env';
const block = (heading, index = 0) => blocksOf('operations.md', heading)[index];

async function setUp(t) {
  const site = await Site.start(t, 'redis-7.0');
  assert.match(
    await site.sh(block('Set it up')),
    /11:6379 is the master.* 10\.0\.0\.12:6379 replicates from .* 10\.0\.0\.13:6379 replicates from/
  );
  await site.sh(block('Log in with'));
  return site;
}

describe('servers.sh install', { concurrency: true }, () => {
  it('repairs a server whose disk has an old address or old passwords', { skip: noSite }, async (t) => {
    const site = await setUp(t);
    const saveDisk = (host) => `ssh ${host} tar -C / -cf - etc/jambonz-redis var/lib/redis-node > ~/disk.tar`;
    const restoreDisk = (host) => `ssh ${host} tar -C / -xpf - < ~/disk.tar`;
    await site.sh(`cli -h 10.0.0.12 config set maxmemory 1gb; cli -h 10.0.0.12 config rewrite
      ./servers.sh stop 10.0.0.12; ${saveDisk('10.0.0.12')}; ${restoreDisk('10.0.0.14')}`);
    const app = await site.app(OURS, APP);
    assert.match(
      await site.sh(block('Replace a lost', 1).replace('redis-native move forget', '')),
      /announces 10\.0\.0\.12 instead of 10\.0\.0\.14.* Repairing .* 10\.0\.0\.14:6379 replicates from/
    );
    assert.equal(await site.sh('cli -h 10.0.0.14 config get maxmemory'), `maxmemory ${2 ** 30}`);

    await app.end();
    await site.sh(`${block('Change the passwords')}\n${block('Change the passwords', 1)}`);
    await site.app(OURS, APP);
    await site.wipe('10.0.0.14');
    await site.sh(restoreDisk('10.0.0.14'));
    assert.match(
      await site.sh('./servers.sh install 10.0.0.14'),
      /Repairing .* 10\.0\.0\.14:6379 replicates/
    );
    await site.audit(APP);
  });

  it('waits for a slow synchronization, and stops at a node that does not replicate', {
    skip: noSite
  }, async (t) => {
    const site = await setUp(t);
    // The snapshot takes twice as long as install waits without progress.
    await site.sh(`sed -i 's/^TIMEOUT_SECONDS=.*/TIMEOUT_SECONDS=6/' 10.0.0.12/verify.sh
      cli -h 10.0.0.11 eval 'for i = 1, 120 do redis.call("set", i, i) end' 0
      cli -h 10.0.0.11 config set rdb-key-save-delay 100000`);
    await site.wipe('10.0.0.12');
    assert.match(
      await site.sh('./servers.sh install 10.0.0.12'),
      /writing a snapshot for \d+ s.* 10\.0\.0\.12:6379 replicates from/
    );

    await site.wipe('10.0.0.12');
    await site.sh(`cli -h 10.0.0.11 config set rdb-key-save-delay 0
      sed -i 's/^masterauth .*/masterauth mistyped/' 10.0.0.12/redis/redis.conf`);
    const output = await site.sh('./servers.sh install', 1);
    assert.match(output, /does not replicate from 10\.0\.0\.11:6379.* The servers after it were not changed/);
    assert.doesNotMatch(output, /10\.0\.0\.13: install/);
    await site.sh(
      'sed -i "s/^masterauth .*/$(grep ^masterauth 10.0.0.11/redis/redis.conf)/" 10.0.0.12/redis/redis.conf'
    );
    // The repaired Sentinel may need ten seconds to discover the node.
    await site.sh("sed -i 's/^TIMEOUT_SECONDS=.*/TIMEOUT_SECONDS=15/' 10.0.0.12/verify.sh");
    assert.match(
      await site.sh('./servers.sh install 10.0.0.12'),
      /Repairing .* 10\.0\.0\.12:6379 replicates/
    );
  });

  it('takes a folder with CRLF line ends, and starts a master that comes last', {
    skip: noSite
  }, async (t) => {
    const site = await setUp(t);
    const variables = await site.sh('cksum app.env');
    await site.sh(`redis-native setup --renew; ./servers.sh install
      find . -type f ! -name '*.sh' -exec sed -i 's/$/\\r/' {} +; ./servers.sh install
      sed -i 's/$/\\r/' *.sh */*.sh; ${block('Update the scripts')}`);
    assert.equal(await site.sh('cksum app.env'), variables);

    await site.sh('./servers.sh stop');
    assert.match(
      await site.sh('./servers.sh install 10.0.0.12', 1),
      /master 10\.0\.0\.11:6379 does not reply/
    );
    assert.match(
      await site.sh('./servers.sh install 10.0.0.13 10.0.0.11'),
      /(?:is the master|replicates).* 10\.0\.0\.13: install .*10\.0\.0\.13:6379 (?:replicates|is the master)/
    );

    await site.sh(block('Remove a server'));
    await site.sh('ssh 10.0.0.12 "test ! -e /etc/jambonz-redis && test ! -e /run/redis-node.pid"');
  });
});
