// test: download:servers
'use strict';

// During a migration, the master is the old Redis, which may share its host with a new server.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { SERVERS, Site, blocksOf, noSite } = require('./site');

const [SHARED, ...OTHERS] = SERVERS;

it('servers.sh starts an outdated replica on the host of the old Redis', { skip: noSite }, async (t) => {
  const site = await Site.start(t, 'redis-7.0');
  await site.sh(
    `ssh ${SHARED} redis-server --daemonize yes --protected-mode no --repl-diskless-sync-delay 0`
  );
  await site.until(`redis-cli -h ${SHARED} ping`, /PONG/);
  for (const step of ['1.', '2.', '3.']) await site.sh(blocksOf('high-availability.md', step)[0]);
  await site.sh(blocksOf('operations.md', 'Log in with')[0].split('\n')[0]);

  await site.sh(`./servers.sh stop ${SHARED}
    printf 'set last write\\nwait 2 0\\n' | redis-cli -h ${SHARED}
    ./servers.sh stop ${OTHERS.join(' ')}
    ./servers.sh install`);
  for (const host of SERVERS) assert.equal(await site.sh(`cli -h ${host} -p 6480 get last`), 'write');
});
