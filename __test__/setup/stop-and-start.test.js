// test: download:servers
'use strict';

// `servers.sh stop` and `install` keep every acknowledged write, wherever the master is in the list.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { ONE_PER_CORE, OURS, SERVERS, Site, noSite } = require('./site');

const APP = '. ./app.env';
const [FIRST, SECOND, LAST] = SERVERS;
/** Each login takes longer than the Sentinels need to promote a replica. */
const SLOW_SSH = `mkdir ~/slow; printf '#!/bin/sh\\ncase "$*" in *install) sleep 6 ;; esac; exec /usr/bin/ssh "$@"' > ~/slow/ssh
  chmod +x ~/slow/ssh; PATH=~/slow:$PATH`;

/** Stops the app, and asserts that the master has its writes. A write whose reply was lost may be there too. */
async function assertKept(site, app) {
  const { text } = await app.end();
  const { written, counted } = JSON.parse(text.slice(text.lastIndexOf('{"written"')));
  const [length, count] = await site.ask(APP, ['llen', 'app0:list'], ['get', 'app0']);
  assert.ok(written > 0 && length >= written && count >= counted, `${length} and ${count} remain of ${text}`);
}

describe('servers.sh stop, then install', { concurrency: ONE_PER_CORE }, () => {
  for (const [name, list] of [
    ['that is last in the folder', ''],
    ['that is named last', SERVERS.join(' ')]
  ]) {
    it(`leaves the replicas every write of a master ${name}`, { skip: noSite }, async (t) => {
      const site = await Site.installed(t);
      await site.until(
        `set -a; ${APP}; . ./operator.env; redis-native failover --yes --to ${LAST}`,
        /10\.0\.0\.13:6379 is (?:already )?the master/
      );
      await site.healthy();
      const app = await site.app(OURS, APP);
      await site.sh(`./servers.sh stop ${list}`);
      // The master does not come back in time, so a replica takes over.
      await site.sh(`./servers.sh install --without-master ${FIRST} ${SECOND} || true`);
      await site.until(`cli -h ${FIRST} role; cli -h ${SECOND} role`, /master/);
      await site.sh('./servers.sh install');
      await assertKept(site, app);
    });
  }

  it('starts the master before replicas that lack writes', { skip: noSite }, async (t) => {
    const site = await Site.installed(t);
    const app = await site.app(OURS, APP);
    await site.sh(`for host in ${LAST} ${SECOND} ${FIRST}; do ./servers.sh stop $host; done`);
    await site.sh(`(${SLOW_SSH}; ./servers.sh install ${LAST} ${SECOND} ${FIRST})`);
    await assertKept(site, app);
  });

  it('does not start a master that has lost its disk before its replicas', { skip: noSite }, async (t) => {
    const site = await Site.installed(t);
    const app = await site.app(OURS, APP);
    await site.sh(`./servers.sh stop; ssh ${FIRST} rm -r /etc/jambonz-redis /var/lib/redis-node`);
    await site.until('./servers.sh install && echo installed', /installed$/);
    await assertKept(site, app);
  });
});
