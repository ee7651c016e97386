// test: download:servers
'use strict';

// servers.sh starts no master that has lost its data, because the replicas would copy it. An installation is slow, so
// the faults share one, and each is undone before the next.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { textOf } = require('../support/docs');
const { SERVERS, SUPERVISORS, Site, blocksOf, noSite } = require('./site');

const [MASTER, SECOND, LAST] = SERVERS;
const [SYSTEMD, COMPOSE] = SUPERVISORS;
const INSTALLED = '/etc/jambonz-redis';
const NEWER_DATA = /10\.0\.0\.11 was not started, because the replica on 10\.0\.0\.12 has newer data/;

/** All three snapshots have the key `last`. The master also has older.rdb, which lacks it. */
async function stoppedSite(t, { option, data }) {
  const site = await Site.installed(t, option);
  await site.sh(`mkdir $SITE/wrappers
    for name in systemctl docker; do ln -s ${__dirname}/automatic-starts.sh $SITE/wrappers/$name; done
    echo PATH=/run/broken:$SITE/wrappers:$PATH | tee -a */server.env
    cli -h ${MASTER} save; ssh ${MASTER} cp -p ${data}/dump.rdb ${data}/older.rdb
    printf 'set last write\\nwait 2 0\\n' | cli -h ${MASTER}
    ./servers.sh stop
    for host in ${SERVERS.join(' ')}; do ssh $host tar -cf /run/stopped.tar ${data} ${INSTALLED}; done`);

  const undo = `./servers.sh stop || true
    for host in ${SERVERS.join(' ')}; do ssh $host 'rm -rf /run/broken ${data} ${INSTALLED}; tar -C / -xf /run/stopped.tar'; done`;
  const check = (name, test) => t.test(name, () => test().finally(() => site.sh(undo)));
  return { site, check };
}

async function assertRefused(site, reason, command = './servers.sh install') {
  assert.match(await site.sh(command, 1), reason);
  assert.equal(await site.sh(`ssh ${MASTER} ss -Hltn sport = :6379`), '');
}

async function assertNotRetried(site, { data }) {
  await site.sh(`ssh ${MASTER} truncate -s -15 ${data}/dump.rdb`);
  await assertRefused(site, /will not start at boot until .*install failed on 10\.0\.0\.11/);
  assert.equal(
    await site.sh(`ssh ${MASTER} find /run/retried /run/at-boot -name redis -o -name redis-node`),
    ''
  );

  await site.sh(`ssh ${MASTER} rm ${data}/dump.rdb`);
  await assertRefused(site, NEWER_DATA);
}

/** @param {string} pattern of the shell, for the arguments with which ssh fails */
const installWithFailingSsh = (pattern) => `mkdir -p ~/failing
  printf '#!/bin/sh\\ncase "$*" in ${pattern}) exit 255 ;; esac; exec /usr/bin/ssh "$@"' > ~/failing/ssh
  chmod +x ~/failing/ssh; PATH=~/failing:$PATH ./servers.sh install`;

it('servers.sh install with systemd', { skip: noSite }, async (t) => {
  const { data } = SYSTEMD;
  const { site, check } = await stoppedSite(t, SYSTEMD);
  const loseData = `ssh ${MASTER} rm -r ${data}`;

  await check('refuses a master without its data folder', async () => {
    await site.sh(loseData);
    await assertRefused(site, NEWER_DATA);
  });

  await check('keeps a master stopped that has failed to start', () => assertNotRetried(site, SYSTEMD));

  const loseLastWrite = `ssh ${MASTER} mv ${data}/older.rdb ${data}/dump.rdb`;
  const conf = `${INSTALLED}/redis/redis.conf`;
  const breakCheck = (host) => `ssh ${host} install -D /bin/false /run/broken/redis-check-rdb`;
  for (const [name, fault] of [
    ['without its append-only file', `ssh ${MASTER} 'echo appendonly yes >> ${conf}'`],
    ['without data or a "save" line', `${loseData}; ssh ${MASTER} sed -i /^save/d ${conf}`],
    ['without data if no snapshot can be read', [loseData, ...[SECOND, LAST].map(breakCheck)].join('\n')],
    ['whose outdated snapshot cannot be read', `${loseLastWrite}; ${breakCheck(MASTER)}`]
  ]) {
    await check(`refuses a master ${name}`, async () => {
      await site.sh(fault);
      await assertRefused(site, NEWER_DATA);
    });
  }

  await check('refuses a master whose status is unknown', async () => {
    await site.sh(loseData);
    await assertRefused(site, /install failed on 10\.0\.0\.11/, installWithFailingSsh(`*${MASTER}*status`));
  });

  await check("refuses a master without data if the replicas' status is unknown", async () => {
    await site.sh(loseData);
    await assertRefused(site, /may have newer data/, installWithFailingSsh('*10.0.0.1[23]*status'));
  });

  await check('starts a master without data if a running replica has none either', async () => {
    await site.sh(`${loseData}; ssh ${SECOND} 'rm -r ${data}; systemctl start redis-node'`);
    await site.sh(`${installWithFailingSsh(`*${LAST}*`)} ${MASTER} ${SECOND}`);
  });

  await check('refuses a master whose append-only file was truncated after its stop', async () => {
    await site.sh(`for host in ${SERVERS.join(' ')}; do
        ssh $host 'echo appendonly yes >> ${conf}; systemctl start redis-node'
      done`);
    for (const host of [SECOND, LAST]) await site.until(`cli -h ${host} role`, /connected/);
    await site.sh(`printf 'set last write\\nwait 2 0\\n' | cli -h ${MASTER}
      ./servers.sh stop; ./servers.sh install; ./servers.sh stop`);

    await site.sh(`ssh ${MASTER} 'find ${data} -name "*.aof" | xargs truncate -s -5'`);
    await assertRefused(site, NEWER_DATA);

    // Once the operator has accepted the loss, the shorter file is no reason to refuse.
    await site.sh(`ssh ${MASTER} 'sh ${INSTALLED}/server.sh restart; systemctl stop redis-node'
      ./servers.sh install ${MASTER}`);
  });

  await check('refuses a crashed master if a running replica cannot be compared', async () => {
    await site.sh(`${loseLastWrite}
      for host in ${SECOND} ${LAST}; do ssh $host systemctl start redis-node; done`);
    await assertRefused(site, /may have newer data/, installWithFailingSsh('*is-ahead*'));

    await site.sh(`for host in ${SECOND} ${LAST}; do cli -h $host acl setuser operator -info; done`);
    await assertRefused(site, /may have newer data/);
  });

  await check('refuses a master without its installation while no Sentinel runs', async () => {
    await site.sh(`${loseData} ${INSTALLED}`);
    await assertRefused(site, /lost its installation/, `./servers.sh install ${MASTER}`);
  });

  await check('keeps the replicas from a master that was installed by hand without data', async () => {
    const byHand = (host) =>
      `tar -C ${host} -cf - . | ssh ${host} 'cd $(mktemp -d) && tar -xf - && sh server.sh install'`;
    await site.sh(loseData);
    await assertRefused(site, /it has lost its data.*recovery\.md/, byHand(MASTER));

    // A server without its installation cannot tell that the deployment is not new.
    await site.sh(`ssh ${MASTER} rm -r ${INSTALLED}; ${byHand(MASTER)}; cli -h ${MASTER} set later write`);
    for (const command of [byHand(SECOND), './servers.sh install'])
      assert.match(await site.sh(command, 1), /has started without data.*recovery\.md/);

    await site.sh(`cli -h ${MASTER} del later; ./servers.sh stop`);
    await assertRefused(site, NEWER_DATA);
  });

  await t.test('enables the start at boot as the last step of recovery.md', async () => {
    const step = (heading, index = 0) => blocksOf('recovery.md', heading)[index];
    // The indentation keeps the page's `cd` and `cli` out of the operator's own shell.
    const paste = (host, ...blocks) =>
      site.sh(
        `ssh ${host} bash <<'END'\n${[step('Prepare', 1), ...blocks].join('\n').replace(/^/gm, ' ')}\nEND`
      );

    await site.sh(`${loseData}; for host in ${SERVERS.join(' ')}; do ssh $host rm -rf /run/at-boot; done`);
    await paste(SECOND, step('5.'), step('6.'));
    for (const host of [MASTER, LAST]) await paste(host, step('5.'), step('5.', 1), step('6.'));
    for (const host of [MASTER, LAST]) await site.until(`cli -h ${host} role`, /connected/);
    for (const host of SERVERS) await paste(host, step('7.'));

    const [lastStep] = textOf('docs/recovery.md').split('### 7.')[1].split('\n## ');
    for (const command of new Set(lastStep.match(/\.\/servers\.sh install/g))) await site.sh(command);

    for (const host of SERVERS) {
      assert.equal(await site.sh(`ssh ${host} ls /run/at-boot`), 'redis-node redis-watch');
      assert.equal(await site.sh(`cli -h ${host} get last`), 'write');
    }
  });
});

it('servers.sh install with Docker Compose', { skip: noSite }, async (t) => {
  const { data } = COMPOSE;
  const { site, check } = await stoppedSite(t, COMPOSE);

  await check('starts a master without a snapshot if no node saves', async () => {
    const output = await site.sh(`ssh ${MASTER} rm ${data}/dump.rdb
      for host in ${SERVERS.join(' ')}; do
        ssh $host sed -i /^save/d ${INSTALLED}/redis/redis.conf
        echo 's,--pidfile /data/redis.pid,& --save "",' | ssh $host sed -i -f - ${INSTALLED}/compose.yaml
      done
      ./servers.sh install`);
    assert.doesNotMatch(output, /Container/, "Compose's status lines would hide the script's own");
  });

  // This container stays for the remaining checks too.
  await check('starts a node although a container of docker compose run is open', async () => {
    await site.sh(`ssh ${MASTER} touch /run/redis.one-off; ./servers.sh install ${MASTER}`);
    assert.equal(await site.sh(`cli -h ${MASTER} get last`), 'write');
  });

  await site.sh(`sed -i 's/^TIMEOUT_SECONDS=.*/TIMEOUT_SECONDS=1/' */verify.sh`);
  await check('leaves a crashed master running whose restart delay outlasts the check', async () => {
    await site.sh(`ssh ${MASTER} install -o 999 /dev/null ${data}/redis.pid
      ssh ${MASTER} "sed -i 's,sleep 10,until test -e /data/go; do sleep 0.1; done,' ${INSTALLED}/compose.yaml"`);
    assert.match(await site.sh(`./servers.sh install ${MASTER}`, 1), /The data node is running/);

    await site.sh(`ssh ${MASTER} touch ${data}/go`);
    await site.until(`cli -h ${MASTER} get last`, /write/);
  });

  await t.test('keeps a master stopped that has failed to start', () => assertNotRetried(site, COMPOSE));
});
