'use strict';

// servers.sh starts no server while the last master is stopped, because a replica that lacks writes could be promoted.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { SERVERS, Site, blocksOf, noSite } = require('./site');

const [MASTER, SECOND, LAST] = SERVERS;
const REFUSAL = /was not started, because the last known master 10\.0\.0\.11:6379 is stopped or unreachable/;

it('servers.sh waits for a stopped master, unless it is gone for good', { skip: noSite }, async (t) => {
  const site = await Site.start(t, 'redis-7.0');
  await site.sh(blocksOf('operations.md', 'Set it up')[0]);
  await site.sh(blocksOf('operations.md', 'Log in with')[0]);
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
