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

async function assertAppendOnlyOptionIsRefused(site) {
  const editStart = (command) => `ssh ${FIRST} "sed -i '${command}' /etc/jambonz-redis/compose.yaml"`;
  await site.sh(`cli -h ${FIRST} set key later; ${editStart('s,--pidfile,--appendonly yes &,')}`);
  // After a full synchronization, a replica can lag by a second.
  await site.until(`cli -h ${SECOND} get key`, /^later$/);
  assert.match(await site.sh(RESTORE, 1), /Nothing was changed.* has --appendonly yes/);
  assert.equal(await site.sh(`cli -h ${FIRST} get key; cli -h ${SECOND} get key`), 'later later');

  await site.sh(`${editStart('s,--appendonly yes ,,')}
    cli -h ${FIRST} config set appendonly yes; cli -h ${FIRST} config rewrite`);
}

async function assertIncludedAppendOnlyIsReported(site) {
  const included = '/etc/jambonz-redis/redis/own.conf';
  await site.sh(`cli -h ${FIRST} set key later; cli -h ${FIRST} config set appendonly yes
    ssh ${FIRST} 'echo appendonly yes > ${included}; echo include ${included} >> ${CONFIGURATION}'`);
  await site.until(`cli -h ${FIRST} info persistence`, /aof_rewrite_in_progress:0 aof_rewrite_scheduled:0/);
  assert.match(await site.sh(RESTORE, 1), /Nothing was restored.* appendonly yes/);

  // The operator follows the first half of the advice, and tries again. That line must stay.
  await site.sh(`ssh ${FIRST} "sed -i '/^appendonly /d; /^include /i appendonly yes' ${CONFIGURATION}"`);
  assert.match(await site.sh(RESTORE, 1), /Nothing was restored/);
  assert.equal(await site.sh(`cli -h ${FIRST} get key`), 'later');

  await site.sh(`ssh ${FIRST} sed -i /^include/d ${CONFIGURATION}`);
}

for (const { name, option, data } of SUPERVISORS) {
  /** For a decision that the scripts make in the same way under both supervisors. */
  const itShared = option ? itRepeats : it;

  describe(`backup-data and restore-data with ${name}`, { concurrency: ONE_PER_CORE }, () => {
    it('follow dir, dbfilename and appendonly, or refuse', { skip: noSite }, async (t) => {
      const site = await Site.installed(t, option);
      const moveFolder = option
        ? 'sed -i "s,--dir /data,&/moved," /etc/jambonz-redis/compose.yaml'
        : `echo dir ${data}/moved >> ${CONFIGURATION}`;
      await site.sh(`./servers.sh stop
        ssh ${FIRST} 'cp -a ${data} /run/moved; mv /run/moved/dump.rdb "/run/moved/my data.rdb"; mv /run/moved ${data}
          ${moveFolder}; echo dbfilename \\"my data.rdb\\" >> ${CONFIGURATION}'
        ./servers.sh install`);
      await assertRoundTrip(site, FIRST, SECOND);

      // Each of these ends by following the advice of the message.
      await (option ? assertAppendOnlyOptionIsRefused : assertIncludedAppendOnlyIsReported)(site);
      await site.sh(RESTORE);
      assert.equal(
        await site.sh(`cli -h ${FIRST} get key; cli -h ${FIRST} config get appendonly`),
        'saved appendonly yes'
      );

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
      const restoreOver = (value) => site.sh(`cli -h ${FIRST} set key ${value}; ${RESTORE}`);
      await restoreOver('first');
      await restoreOver('second');

      // Such a node saves no snapshot when it stops.
      await site.sh(`cli -h ${FIRST} config set save ''; cli -h ${FIRST} config rewrite`);
      // A replica's synchronization could make the script's BGSAVE fail, and the script would then only warn.
      await site.until(`cli -h ${FIRST} role`, /^master \d+(?: \S+ 6379 \d+){2}$/);
      assert.match(await restoreOver('third'), /^OK (?!.*WARNING)/);
      assert.equal(await site.sh(`cli -h ${FIRST} config get save`), 'save');

      for (const [value, file] of Object.entries(copies))
        assert.equal(await site.sh(`ssh ${FIRST} grep -rl ${value} ${data}`), `${data}/${file}.rdb`);
    });
  });
}
