// test: sensitive download:servers
'use strict';

// Continues with this build where an earlier one wrote the folder, and installed the servers.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { serversOf } = require('../../cli/setup/addresses');
const { filesOf } = require('../../cli/setup/files');
const { writeFiles } = require('../../cli/deployment/file-access');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { LONG } = require('../support/long-tests');
const { runCommand } = require('../support/run-command');
const { COMMITS, WITHOUT_DELAY, unlessInHistory, writeFolder } = require('./earlier-builds');
const { ONE_PER_CORE, OURS, SERVERS, Site, blocksOf, noSite } = require('./site');

const APP = '. ./app.env';
const block = (heading, index = 0) => blocksOf('maintenance.md', heading)[index];

/**
 * An update replaces the scripts, so only a server's settings, units and set of files matter. These builds have every
 * variant: no server.env and no repl-diskless-sync-delay; that delay set to 0; and today's files.
 */
const INSTALLED = COMMITS.filter((commit) => /^(?:938bfc3|cb5b646|0f2bced)/.test(commit));

describe('the folder of an earlier build', LONG, () => {
  const hosts = ['127.0.0.41', '127.0.0.42', '127.0.0.43'];

  function folderOf(commit) {
    const cwd = temporaryFolder('earlier-folder-');
    writeFolder(commit, cwd, { hosts: hosts.map((host) => `${host}:1`) });
    const server = path.join(cwd, hosts[0]);
    const read = (name) => fs.readFileSync(path.join(server, name), 'utf8');
    return { cwd, read, names: () => fs.readdirSync(server, { recursive: true }).sort() };
  }

  const withoutPasswords = (text) => text.replace(/[\da-f]{48}/g, '');

  function traitsOf(commit) {
    const { names, read } = folderOf(commit);
    const settingsIn = (name) => withoutPasswords(read(name)).replace(/^(?:#.*)?\n/gm, '');
    const kept = names().filter((name) => /\.(?:conf|env|service)$/.test(name));
    return [names().join(), ...kept.map((name) => `${name}:\n${settingsIn(name)}`)];
  }

  it('has nothing that the installed builds lack', { skip: unlessInHistory(...COMMITS) }, () => {
    const covered = INSTALLED.flatMap(traitsOf);
    for (const commit of COMMITS) {
      const uncovered = traitsOf(commit).filter((trait) => !covered.includes(trait));
      assert.deepEqual(uncovered, [], `${commit} must be installed too`);
    }
  });

  for (const commit of COMMITS) {
    it(`gets the current files, and keeps its passwords: ${commit.slice(0, 7)}`, {
      skip: unlessInHistory(commit)
    }, async () => {
      const { cwd, names, read } = folderOf(commit);
      const [, password] = /^user operator on >(\w+)/m.exec(read('redis/redis.conf'));
      const current = temporaryFolder('current-folder-');
      writeFiles(filesOf({ servers: serversOf(hosts.map((host) => `${host}:1`)) }), current);

      assert.equal((await runCommand(['setup', '--update'], { cwd })).code, 0);
      assert.deepEqual(names(), fs.readdirSync(path.join(current, hosts[0]), { recursive: true }).sort());
      for (const name of [
        ...names().filter((one) => /\.(?:env|service|sh)$/.test(one)),
        '../servers.sh',
        '../proxy/haproxy.cfg',
        '../proxy/haproxy.lua'
      ]) {
        const expected = fs.readFileSync(path.join(current, hosts[0], name), 'utf8');
        assert.equal(withoutPasswords(read(name)), withoutPasswords(expected), name);
      }
      assert.ok(read('server.env').includes(`REDISCLI_AUTH=${password}\n`));
      assert.match(read('redis/redis.conf'), /^repl-diskless-sync-delay 1$/m);
    });
  }
});

describe('a deployment of an earlier build', { concurrency: ONE_PER_CORE }, () => {
  for (const commit of INSTALLED) {
    it(`is updated without a restart: ${commit.slice(0, 7)}`, {
      skip: noSite || unlessInHistory(commit)
    }, async (t) => {
      const site = await Site.start(t, 'redis-7.0');
      writeFolder(commit, path.join(site.folder, 'deployment'), { hosts: SERVERS });
      await site.sh(`PATH="$PWD/node_modules/.bin:$PATH"
cd deployment
        ./servers.sh install; install -D ca.crt /etc/jambonz-redis/ca.crt; cp -R . ~/backup; cp -R . ~/untouched`);
      await site.sh(blocksOf('operations.md', 'Log in with')[0]);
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

      // These commands must also be harmless for a build that does not need them.
      for (const commands of blocksOf('earlier-builds.md', 'Older deployments'))
        assert.match(await site.sh(commands), /^OK(?: OK)+$/);
      const saved = (text) =>
        onEach(`ssh $host cat /etc/jambonz-redis/sentinel/sentinel.conf | grep -c '${text}'`);
      assert.equal(await saved('failover-timeout mymaster 20000'), '1 1 1');
      assert.equal(await saved('^user app .*+sentinel|info-cache'), '1 1 1');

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

  const skip = noSite || unlessInHistory(WITHOUT_DELAY.at(-1));
  it('gets the restart delay with Docker Compose, and then survives a crash', { skip }, async (t) => {
    const site = await Site.start(t, 'redis-7.0');
    writeFolder(WITHOUT_DELAY.at(-1), path.join(site.folder, 'deployment'), {
      hosts: SERVERS,
      compose: true
    });
    await site.sh(`PATH="$PWD/node_modules/.bin:$PATH"
cd deployment
      ./servers.sh install; install -D ca.crt /etc/jambonz-redis/ca.crt`);
    await site.sh(blocksOf('operations.md', 'Log in with')[0]);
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
