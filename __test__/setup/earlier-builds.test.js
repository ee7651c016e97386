'use strict';

// Installs servers with the files that an earlier build wrote, and continues with this build.

const assert = require('node:assert/strict');
const { execSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { ROOT } = require('../../scripts/lib');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { OURS, SERVERS, Site, blocksOf, noSite } = require('./site');

const COMMITS = [
  '938bfc32900950871fe815c94301f7abaf96b92f',
  'a6968264d7b8f502f7b8813d0755c64da53f0b37',
  'cb5b646d3c482142d3757cde3c901c19051892d2',
  '7388108ee617f3bf143aea10b7d6c0941a03af4e',
  '65c416e52a8f7b42eb23863c89aedbbee6ce2496'
];
const APP = '. ./app.env';
const block = (heading, index = 0) => blocksOf('operations.md', heading)[index];

/** Writes a deployment folder with the code and the templates of that commit. */
function writeFolder(commit, folder) {
  const build = temporaryFolder('earlier-build-');
  const script = `git cat-file -e ${commit} || git fetch --depth 1 origin ${commit}
    git archive ${commit} package.json cli lib docs/operations | tar -xf - -C "$BUILD"`;
  execSync(script, { cwd: ROOT, env: { ...process.env, BUILD: build } });
  const { serversOf } = require(path.join(build, 'cli/setup/addresses'));
  const { filesOf } = require(path.join(build, 'cli/setup/files'));
  for (const [name, text] of Object.entries(filesOf({ servers: serversOf(SERVERS) }))) {
    fs.mkdirSync(path.join(folder, name, '..'), { recursive: true });
    fs.writeFileSync(path.join(folder, name), text, { mode: 0o700 });
  }
}

describe('a deployment of an earlier build', { concurrency: true }, () => {
  for (const commit of COMMITS) {
    it(`is updated without a restart: ${commit.slice(0, 7)}`, { skip: noSite }, async (t) => {
      const site = await Site.start(t, 'redis-7.0');
      writeFolder(commit, path.join(site.folder, 'deployment'));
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
});
