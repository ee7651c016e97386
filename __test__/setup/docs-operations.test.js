'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { checkResource, readYaml } = require('../support/yaml');
const { AS_OPERATOR, ORIGINAL, OURS, SERVERS, Site, blocksOf, noSite } = require('./site');

const FOLDER = path.join(__dirname, '../../docs/operations');
const page = fs.readFileSync(`${FOLDER}.md`, 'utf8');
const [SET_UP, CHECK] = blocksOf('operations.md', 'Set it up');
const [FAILOVER] = blocksOf('operations.md', 'Failover without');
const APP = '. ./app.env';
const LOGIN = `${AS_OPERATOR} REDISCLI_AUTH=$JAMBONES_REDIS_SENTINEL_PASSWORD CLI_OPTIONS='--user operator --tls --cacert ca.crt';`;
const CLI = `${LOGIN} redis-cli $CLI_OPTIONS`;

async function setUp(t, server, commands = SET_UP) {
  const site = await Site.start(t, server);
  // One server has no Redis yet.
  if (commands === SET_UP) await site.sh('ssh 10.0.0.13 rm /run/installed');
  await site.sh(commands);
  await site.healthy();
  await site.app(OURS, APP);
  return site;
}

async function serversWereDeniedNothing(site) {
  const logs = SERVERS.flatMap((host) => [6379, 26379].map((port) => `${CLI} -h ${host} -p ${port} acl log`));
  assert.doesNotMatch(await site.sh(logs.join('\n')), /username (?:sentinel|replication|peer)/);
}

describe('the deployment of docs/operations.md', { concurrency: true }, () => {
  it('is set up, patched and given a new certificate, and no write is lost', { skip: noSite }, async (t) => {
    const site = await setUp(t, 'redis-7.0');
    assert.match(
      await site.sh(`set -a; ${APP}; redis-native failover --yes`, 2),
      /NOPERM .*sentinel\|failover/
    );
    await site.sh(blocksOf('operations.md', 'Renew')[0]);
    await site.patch();
    await site.audit(APP);
  });

  for (const server of ['redis-8.8', 'valkey-9.1']) {
    it(`starts again after a failover, with names and compose.yaml: ${server}`, {
      skip: noSite
    }, async (t) => {
      const commands = SET_UP.replace('--out', '--compose --out').replace(/10\.0\.0\.(\d+)/g, 'redis$1.test');
      const site = await setUp(t, server, commands);
      // Valkey closes connections by itself then, which may fail a write; this is about the rights of its users.
      if (server === 'valkey-9.1') {
        await site.audit(APP);
        await site.until(`${CLI} -h 10.0.0.11 -p 26379 sentinel failover mymaster coordinated`, /OK/);
      } else await site.sh(FAILOVER.replace('failover', '$& --yes'));
      await site.until(`${CLI} -h 10.0.0.11 role`, /^slave .* connected/);
      await site.healthy();
      await serversWereDeniedNothing(site);
      await site.audit(APP);
      await site.sh('./servers.sh stop; ./servers.sh install');
      await site.healthy();
      await site.audit(APP);
    });
  }

  it('tries a failover, and hands the role of master over before a pod ends', {
    skip: noSite
  }, async (t) => {
    const site = await setUp(t, 'redis-7.0');
    await site.sh(CHECK.replace(/$/gm, ' || [ $? = 1 ]'));
    const master = await site.master();
    assert.notEqual(master, SERVERS[0]);
    const preStop = (host) =>
      site.sh(
        `${LOGIN} NODE=${host}:6379 SENTINELS=$JAMBONES_REDIS_SENTINELS MASTER_NAME=mymaster sh ${FOLDER}/prestop.sh`
      );
    await preStop(SERVERS[0]);
    assert.equal(await site.master(), master, 'a replica has nothing to hand over');
    await site.app(ORIGINAL, APP);
    await preStop(master);
    await serversWereDeniedNothing(site);
    await site.sh(`./servers.sh stop ${master}`);
    await site.audit(APP, 1);
  });

  it('mentions every file of its folder', () => {
    for (const name of fs.readdirSync(FOLDER)) assert.ok(page.includes(`(operations/${name})`), name);
  });
});

describe('the snippets for Kubernetes', () => {
  const snippets = [...page.matchAll(/^```yaml\n(.*?)^```$/gms)].map(([, text]) => text);
  /** @param {object} spec of a pod */
  const podOf = (spec) => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'redis-0' }, spec });

  it('fit the schema of a pod', async () => {
    await checkResource(podOf(await readYaml(snippets[0])));
  });

  it('fit it also where the values of a chart put them', async () => {
    const { replica, sentinel } = await readYaml(snippets[1]);
    const containers = [
      { name: 'redis', lifecycle: replica.lifecycleHooks, volumeMounts: replica.extraVolumeMounts },
      { name: 'sentinel', lifecycle: sentinel.lifecycleHooks }
    ];
    await checkResource(podOf({ containers, volumes: replica.extraVolumes }));
    assert.equal(snippets.length, 2);
  });
});
