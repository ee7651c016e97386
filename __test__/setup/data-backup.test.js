// test: download:servers
'use strict';

// `servers.sh backup-data` and `restore-data` use the Sentinels' master and its real file.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { itRepeats } = require('../support/long-tests');
const { ONE_PER_CORE, SERVERS, SUPERVISORS, Site, noSite } = require('./site');

const [FIRST, SECOND, LAST] = SERVERS;
const CONFIGURATION = '/etc/jambonz-redis/redis/redis.conf';
const BACK_UP = './servers.sh backup-data ~/data.rdb';
const RESTORE = './servers.sh restore-data ~/data.rdb';

async function assertRoundTrip(site, master, replica) {
  await site.sh(`cli -h ${master} set key saved; ${BACK_UP}; grep -q saved ~/data.rdb
    printf 'set key later\\nwait 1 0\\n' | cli -h ${master}; ${RESTORE}`);
  assert.equal(await site.sh(`cli -h ${master} get key`), 'saved');
  await site.until(`cli -h ${replica} get key`, /^saved$/);
}

for (const { name, option, data } of SUPERVISORS) {
  /** For a decision that the scripts make in the same way under both supervisors. */
  const itShared = option ? itRepeats : it;

  describe(`backup-data and restore-data with ${name}`, { concurrency: ONE_PER_CORE }, () => {
    it('follow dir and dbfilename, or refuse', { skip: noSite }, async (t) => {
      const site = await Site.installed(t, option);
      const moveFolder = option
        ? 'sed -i "s,--dir /data,&/moved," /etc/jambonz-redis/compose.yaml'
        : `echo dir ${data}/moved >> ${CONFIGURATION}`;
      await site.sh(`./servers.sh stop
        ssh ${FIRST} 'cp -a ${data} /run/moved; mv /run/moved/dump.rdb "/run/moved/my data.rdb"; mv /run/moved ${data}
          ${moveFolder}; echo dbfilename \\"my data.rdb\\" >> ${CONFIGURATION}'
        ./servers.sh install`);
      await assertRoundTrip(site, FIRST, SECOND);

      await site.sh(`ssh ${FIRST} 'echo dbfilename next.rdb >> ${CONFIGURATION}'`);
      assert.match(await site.sh(RESTORE, 1), /Nothing was changed.* another dir or dbfilename/);
    });

    itShared('pass over a replaced master that still runs', { skip: noSite }, async (t) => {
      const site = await Site.installed(t, option);
      await site.sh(`for host in ${SECOND} ${LAST}; do ssh $host ip route add blackhole ${FIRST}; done`);
      const roles = await site.until(
        `cli -h ${SECOND} role; cli -h ${LAST} role`,
        /slave 10\.0\.0\.1[23] 6379 connected/
      );
      assert.match(await site.sh(`cli -h ${FIRST} role`), /^master/);
      await assertRoundTrip(site, ...(roles.startsWith('master') ? [SECOND, LAST] : [LAST, SECOND]));
    });

    itShared('keep the data from before each restore', { skip: noSite }, async (t) => {
      const site = await Site.installed(t, option);
      const copies = { first: 'before-restore-1', second: 'before-restore-2', third: 'before-restore' };
      await site.sh(BACK_UP);
      for (const value of Object.keys(copies)) await site.sh(`cli -h ${FIRST} set key ${value}; ${RESTORE}`);

      for (const [value, file] of Object.entries(copies))
        assert.equal(await site.sh(`ssh ${FIRST} grep -rl ${value} ${data}`), `${data}/${file}.rdb`);
    });
  });
}
