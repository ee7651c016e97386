// test: alone-if-long download:servers
'use strict';

// Installs servers with the files that an earlier build wrote, and continues with this build.

const assert = require('node:assert/strict');
const path = require('node:path');
const { describe, it } = require('node:test');
const { COMMITS, WITHOUT_DELAY, writeFolder } = require('./earlier-builds');
const { OURS, SERVERS, Site, blocksOf, noSite } = require('./site');

const APP = '. ./app.env';
const block = (heading, index = 0) => blocksOf('operations.md', heading)[index];

describe('a deployment of an earlier build', { concurrency: true }, () => {
  for (const commit of COMMITS) {
    it(`is updated without a restart: ${commit.slice(0, 7)}`, { skip: noSite }, async (t) => {
      const site = await Site.start(t, 'redis-7.0');
      writeFolder(commit, path.join(site.folder, 'deployment'), { hosts: SERVERS });
      await site.sh(`PATH="$PWD/node_modules/.bin:$PATH"
cd deployment
        ./servers.sh install; install -D ca.crt /etc/jambonz-redis/ca.crt; cp -R . ~/backup; cp -R . ~/untouched`);
      await site.sh(block('Log in with'));
      await site.app(OURS, APP);
      // The operator's own value is kept.
      await site.sh(
        'cli -h 10.0.0.13 config set repl-diskless-sync-delay 3; cli -h 10.0.0.13 config rewrite'
      );
      const onEach = (command) => site.sh(`for host in ${SERVERS.join(' ')}; do ${command}; done`);
      const processIds = () => onEach('ssh $host cat /run/redis-node.pid /run/redis-watch.pid');
      const delays = () => onEach('cli -h $host config get repl-diskless-sync-delay | tail -n 1');

      const before = await processIds();
      await site.sh(block('Update the scripts'));
      assert.deepEqual([await processIds(), await delays()], [before, '1 1 3']);
      await site.sh('./servers.sh restart 10.0.0.12');
      assert.equal(await delays(), '1 1 3');

      // A copy from before the update is accepted until it is out of date.
      await site.sh(`(cd ~/backup; ${block('Update the scripts')})\n${block('Change the passwords')}`);
      assert.match(await site.sh('~/backup/servers.sh install', 1), /out of date/);
      // The refused update must not leave the earlier scripts, which check nothing.
      await site.sh('(cd ~/untouched; redis-native setup --update)', 2);
      assert.match(await site.sh('~/untouched/servers.sh install', 1), /out of date/);

      // Earlier scripts left no revisions on the servers.
      await site.sh(block('Renew'));
      await onEach('ssh $host rm /etc/jambonz-redis/revisions');
      assert.match(await site.sh('~/backup/servers.sh install', 1), /newer certificate/);
      await site.audit(APP);
    });
  }

  it('gets the restart delay with Docker Compose, and then survives a crash', { skip: noSite }, async (t) => {
    const site = await Site.start(t, 'redis-7.0');
    writeFolder(WITHOUT_DELAY.at(-1), path.join(site.folder, 'deployment'), {
      hosts: SERVERS,
      compose: true
    });
    await site.sh(`PATH="$PWD/node_modules/.bin:$PATH"
cd deployment
      ./servers.sh install; install -D ca.crt /etc/jambonz-redis/ca.crt`);
    await site.sh(block('Log in with'));
    await site.app(OURS, APP);
    const installed = '/etc/jambonz-redis/compose.yaml';
    await site.sh(`ssh 10.0.0.12 sed -i s/redis:8.8/redis:7.0/ ${installed}
      ssh 10.0.0.13 "sed -i 's,--dir /data,& --loglevel verbose,' ${installed}"`);
    const processIds = () =>
      site.sh(`for host in ${SERVERS.join(' ')}; do ssh $host cat /run/redis.pid; done`);

    const before = await processIds();
    assert.match(
      await site.sh(block('Update the scripts')),
      /11: install .*servers\.sh restart.*12: install .*servers\.sh restart.*13: install .*has no restart delay/
    );
    assert.equal(await processIds(), before);
    await site.sh(`ssh 10.0.0.12 grep redis:7.0 ${installed}; ssh 10.0.0.13 grep verbose ${installed}`);

    await site.sh('./servers.sh restart 10.0.0.12 10.0.0.11');
    assert.doesNotMatch(await site.sh('./servers.sh install 10.0.0.11 10.0.0.12'), /WARNING/);
    await site.until(
      `set -a; ${APP}; . ./operator.env; redis-native failover --yes --to 10.0.0.12`,
      /10\.0\.0\.12:6379 is (?:already )?the master/
    );
    await site.healthy();
    await site.audit(APP);

    // Docker restarts a crashed container at once.
    await site.sh(`printf 'set confirmed write\\nwait 2 0\\n' | cli -h 10.0.0.12
      ssh 10.0.0.12 'kill -9 $(cat /run/redis.pid); rm /run/redis.pid
        cd /etc/jambonz-redis; docker compose up --detach redis'`);
    await site.until('cli -h 10.0.0.12 role', /^slave .* connected/);
    assert.equal(await site.sh('cli -h 10.0.0.12 get confirmed'), 'write');
  });
});
