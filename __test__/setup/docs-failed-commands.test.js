// test: download:servers
'use strict';

// Pastes the first block of a task while one of its commands fails. The reader would then stop, so nothing may be harmed.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { ONE_PER_CORE, SERVERS, SET_UP, Site, blocksOf, noSite } = require('./site');

const [MASTER, REPLICA, OTHER_REPLICA] = SERVERS;
const APP = '. ~/app.env';
const task = (heading) => blocksOf('maintenance.md', heading);

/** Starts a deployment in which every node has a key. */
async function siteWithData(t) {
  const site = await Site.installed(t);
  await site.sh(`cp app.env ~; printf 'set kept value\\nwait 2 0\\n' | cli -h ${MASTER}`);
  return site;
}

/** Pastes a block, and asserts that it prints this error. A `cd` in the block does not last. */
async function pasteAndFail(site, commands, error) {
  const { text } = await site.spawn(commands).end();
  assert.match(text.replace(/\s+/g, ' '), error);
}

/** A new process has to read the CA and to log in, unlike a running app. */
async function assertAppStarts(site) {
  assert.match(await site.sh(`set -a; ${APP}; redis-native doctor || true`), /^jambonz works/);
  assert.deepEqual(await site.ask(APP, ['get', 'kept']), ['value']);
}

describe('after a failed command', { concurrency: ONE_PER_CORE, skip: noSite }, () => {
  it("a second setup for the same servers leaves the apps' CA", async (t) => {
    const site = await siteWithData(t);
    await site.sh('mv ~/redis-deployment ~/lost; mkdir ~/redis-deployment');

    await pasteAndFail(site, `cd $SITE\n${SET_UP}`, /install failed on/);
    await assertAppStarts(site);
  });

  it("the renewal from another deployment's folder leaves the apps' CA", async (t) => {
    const site = await siteWithData(t);
    await site.sh(`redis-native setup ${SERVERS.join(' ')} --out ~/other`);

    await pasteAndFail(site, `cd ~/other\n${task('If the folder is lost')[1]}`, /Nothing was changed/);
    await assertAppStarts(site);
  });

  it('fetching a lost folder overwrites no existing one', async (t) => {
    const site = await siteWithData(t);
    const checksums = () => site.sh('find . -type f -exec cksum {} + | sort');
    await site.sh('redis-native move passwords');
    const before = await checksums();

    await pasteAndFail(site, task('If the folder is lost')[0], /File exists/);
    assert.equal(await checksums(), before);
  });

  it('the removal deletes nothing of a server that still runs', async (t) => {
    const site = await siteWithData(t);
    await site.sh(`cli -h ${REPLICA} save`);

    await pasteAndFail(site, `cd ~\n${task('Remove a server')[0]}`, /servers\.sh: No such file/);
    await site.sh(`ssh ${REPLICA} ls /var/lib/redis-node/dump.rdb /etc/jambonz-redis/redis/redis.conf`);
  });

  it('a refused failover does not lead to the downgrade of the only good replica', async (t) => {
    const site = await siteWithData(t);
    const processOfReplica = () => site.sh(`cli -h ${REPLICA} info server | grep run_id`);
    await site.sh(task('Patch all')[0]);
    await site.sh(`./servers.sh backup; ssh ${OTHER_REPLICA} systemctl stop redis-node`);
    const before = await processOfReplica();

    // The stopped replica takes the place of the unpatched server, and the master that of the page's last server.
    const places = { [MASTER]: OTHER_REPLICA, [OTHER_REPLICA]: MASTER };
    const goBack = task('Back to the older')[0].replace(/10\.0\.0\.1[13]/g, (host) => places[host]);
    // `synced` would wait for the stopped replica.
    await pasteAndFail(site, `synced() { false; }\n${goBack}`, /No failover was started/);
    assert.equal(await processOfReplica(), before);
    assert.equal(await site.sh(`cli -h ${REPLICA} get kept`), 'value');
  });

  it("defining the patch's functions in a new shell keeps the backup for the downgrade", async (t) => {
    const site = await siteWithData(t);
    const backup = () => site.sh(`ssh ${REPLICA} cksum /etc/jambonz-redis/redis/redis.conf.backup`);
    await site.sh('./servers.sh backup');
    const before = await backup();
    // A newer Redis rewrites its file too.
    await site.sh(`cli -h ${REPLICA} config set hz 20; cli -h ${REPLICA} config rewrite`);

    await pasteAndFail(site, task('Patch all').at(-1), /upgrade: command not found/);
    await site.spawn(task('Patch all')[0]).end();
    assert.equal(await backup(), before);
  });
});
