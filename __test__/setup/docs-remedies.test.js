// test: download:servers download:faketime
'use strict';

// Provokes refusals of the server scripts, and follows the remedy that the manual gives for each.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const os = require('node:os');
const { it } = require('node:test');
const { faketime } = require('../../scripts/test-runner/downloads');
const { sectionOf } = require('../support/docs');
const { SERVERS, Site, blocksOf, noSite } = require('./site');

const [MASTER, SECOND, LAST] = SERVERS;
const SCRIPT = '/etc/jambonz-redis/server.sh';

// From version 7 on, a master keeps its offset over a restart, and so does not look as if it had started empty.
it('all servers start after all keys have expired during a stop', { skip: noSite }, async (t) => {
  const site = await Site.installed(t, '', 'redis-6.2');
  const expiresAt = Date.now() + 30_000;
  await site.sh(`printf 'set call 1 pxat ${expiresAt}\\nwait 2 0\\n' | cli -h ${MASTER}; ./servers.sh stop`);
  await site.until(`[ $(date +%s%3N) -gt ${expiresAt} ] && echo expired`, /expired/);

  // The script sees that the master is empty only if an earlier run has started it.
  await site.sh(`./servers.sh install ${MASTER}`);

  const [check] = /redis-check-rdb [^`]+/.exec(sectionOf('docs/recovery.md', 'If the script refuses'));
  let output = await site.sh('./servers.sh install', 1);
  // The master counts as empty until it has replicated a write, so a quick install refuses the last replica too.
  for (const replica of [SECOND, LAST]) {
    assert.match(output, new RegExp(`${replica} was not started, .* has started without data`));
    assert.match(
      await site.sh(`ssh ${replica} 'DATA=/var/lib/redis-node; ${check}'`),
      / 1 keys read .* 1 already expired/
    );
    await site.sh(/ssh \S+ sudo sh \S+ restart/.exec(output)[0]);
    output = await site.sh('./servers.sh install && echo succeeded || true');
    if (/ succeeded$/.test(output)) break;
  }
  assert.match(output, / succeeded$/);
  await site.healthy();
});

it('a master restarts once the replica that lacks writes is stopped', { skip: noSite }, async (t) => {
  const site = await Site.installed(t);
  await site.sh(`ssh ${MASTER} sed -i s/^SYNC_TIMEOUT_SECONDS=.*/SYNC_TIMEOUT_SECONDS=5/ ${SCRIPT}
    cli -h ${LAST} config set masterauth wrong; cli -h ${LAST} client kill type master
    cli -h ${MASTER} set last write`);
  assert.match(
    await site.sh(`./servers.sh restart ${MASTER}`, 1),
    /waits until these replicas .* 10\.0\.0\.13:6379 .* could replace this master/
  );

  await site.sh(`ssh ${MASTER} sed -i s/^SYNC_TIMEOUT_SECONDS=.*/SYNC_TIMEOUT_SECONDS=300/ ${SCRIPT}
    ./servers.sh stop ${LAST} && ./servers.sh restart ${MASTER} && ./servers.sh install`);
  assert.equal(await site.sh(`cli -h ${await site.master()} get last`), 'write');
});

it('a second renewal repairs one from a machine whose clock is ahead', { skip: noSite }, async (t) => {
  const folder = await faketime().catch(() => {});
  if (!folder) return t.skip("it needs Debian's libfaketime");
  const site = await Site.installed(t);
  const [renew] = blocksOf('maintenance.md', 'Renew');
  fs.copyFileSync(
    `${folder}/usr/lib/${os.machine()}-linux-gnu/faketime/libfaketimeMT.so.1`,
    `${site.folder}/faketime.so`
  );

  assert.match(
    await site.sh(`LD_PRELOAD=$SITE/faketime.so FAKETIME=+2d FAKETIME_DONT_FAKE_MONOTONIC=1 ${renew}`, 1),
    /The data node does not reply.* failed on 10\.0\.0\.11\. No further server was changed/
  );
  assert.match(await site.sh(`cli -h ${MASTER} ping`, 1), /certificate verify failed/);

  await site.sh(renew);
  await site.healthy();
});
