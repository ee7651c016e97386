'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { ORIGINAL, OURS, Site, blocksOf, noSite, notNightly } = require('./site');

const OLD = 'JAMBONES_REDIS_HOST=10.0.0.11 JAMBONES_REDIS_PORT=6379';
const NEW = '. ./app.env';
const TLS = `${NEW}; . ./tls.env`;
/** Longer than down-after-milliseconds, so that Sentinels act on what they dislike. */
const HOLD_MS = process.env.LONG_TESTS ? 4000 : 0;

const step = (heading) => blocksOf('high-availability.md', heading);
const [DOCTOR] = step('4.');

async function play(site, heading, block = 0) {
  await site.sh(step(heading)[block]);
  await sleep(HOLD_MS);
}

/** Restarts an app with other variables. */
async function replace(site, app, library, variables) {
  const next = await site.app(library, variables);
  await app.end();
  await sleep(HOLD_MS);
  return next;
}

/** A Redis as Debian installs it, with data. */
async function oneRedis(t, ...versions) {
  const site = await Site.start(t, ...versions);
  await site.sh(`ssh 10.0.0.11 'install -d -o redis /etc/redis
    printf "%s\\n" "bind 127.0.0.1" "dir /var/lib/redis" "maxmemory 3gb" > /etc/redis/redis.conf
    printf "%s\\n" User=redis Group=redis StateDirectory=redis "ExecStart=redis-server /etc/redis/redis.conf" \
      > /etc/systemd/system/redis-server.service
    systemctl enable --now redis-server
    seq 20000 | sed "s/.*/set call:& active ex 3600/" | redis-cli --pipe'`);
  await play(site, 'What you need');
  return site;
}

/** Steps 1 to 7, and each of them too early. */
async function moveOver(site, flag = '') {
  const refuses = async (script, reason) => assert.match(await site.sh(script, 2), reason);
  let [ours, original] = [await site.app(OURS, OLD), await site.app(ORIGINAL, OLD)];
  await site.until(`${OLD} node_modules/.bin/redis-native doctor`, /to three.* \S+high-availability\.md/);
  await site.sh(step('1.')[0].replace('--out', `${flag} --out`));
  await play(site, '2.');
  await site.until(`${OLD} redis-native doctor`, /Next: \.\/servers\.sh install/);
  await refuses(step('5.')[0], /Nothing was changed.*10\.0\.0\.12:6480 cannot be used/);
  await play(site, '3.');
  original = await replace(site, original, ORIGINAL, NEW);
  const forgotten = /old variables.* 10\.0\.0\.20 \(1 connection: port \d+/;
  assert.doesNotMatch(await site.until(DOCTOR, forgotten), /replica-priority/);
  await refuses(step('5.')[0], forgotten);
  await refuses(step('6.')[0], forgotten);
  await refuses('redis-native move users --back', /These use the new users/);
  ours = await replace(site, ours, OURS, NEW);
  await site.until(DOCTOR, /Next: redis-native move lock/);
  await play(site, '5.');
  assert.match(await site.sh('redis-cli -h 10.0.0.11 set late app'), /NOAUTH/);
  await site.until(DOCTOR, /would survive.*Next: redis-native failover/);
  await refuses('redis-native move forget', /failover first/);
  await play(site, '6.');
  await site.until(DOCTOR, /Next: stop it/);
  await refuses('redis-native move forget', /Stop the old Redis/);
  await refuses('redis-native move lock --back', /failover --to 10\.0\.0\.11:6379/);
  await play(site, '7.');
  await site.healthy();
  const [ttl, memory] = await site.ask(NEW, ['ttl', 'call:20000'], ['info', 'memory']);
  assert.ok(ttl > 0 && ttl < 3600);
  assert.match(memory, /maxmemory_human:3\.00G/);
  return [ours, original];
}

async function turnOnTls(site, [first, second]) {
  await play(site, '8.');
  const apps = [await replace(site, first, OURS, TLS)];
  await site.until(step('8.')[1], /plain text is still used by 10\.0\.0\.20 \(1 /);
  assert.match(await site.sh('redis-native move tls', 2), /still use plain text/);
  apps.push(await replace(site, second, OURS, TLS));
  assert.match(await site.sh('redis-native move tls', 2), /stop-sentinel/);
  await play(site, '8.', 2);
  await site.healthy();
  for (const port of [6380, 26379])
    assert.match(await site.sh(`redis-cli -h 10.0.0.12 -p ${port} ping`, 1), /refused/);
  return apps;
}

describe('docs/high-availability.md, while apps write and count', { concurrency: true }, () => {
  it('leads from one Redis to a failover between three, with TLS', { skip: noSite }, async (t) => {
    const site = await oneRedis(t, 'redis-7.0');
    await turnOnTls(site, await moveOver(site));
    await play(site, '6.');
    await site.audit(NEW, 1);
  });

  for (const server of ['redis-6.2', 'redis-8.8', 'valkey-9.1']) {
    it(`leads back from each step: ${server}`, { skip: notNightly }, async (t) => {
      const site = await oneRedis(t, server);
      let [ours, original] = await turnOnTls(
        site,
        await moveOver(site, server === 'redis-8.8' ? '--compose' : '')
      );
      await play(site, 'Back from step 8');
      ours = await replace(site, ours, OURS, NEW);
      original = await replace(site, original, ORIGINAL, NEW);
      await play(site, 'Back from step 7');
      await site.until(step('Back from step 6')[0], /10\.0\.0\.11:6379 is the master, /);
      await play(site, 'Back from step 5');
      await replace(site, ours, OURS, OLD);
      await replace(site, original, ORIGINAL, OLD);
      await play(site, 'Back from steps 4');
      assert.equal(await site.sh('redis-cli -h 10.0.0.11 acl users'), 'default');
      await site.audit(OLD, 1);
    });
  }

  it('leads from Redis 6.2 to 8.8, and back before the last server', { skip: notNightly }, async (t) => {
    const site = await oneRedis(t, 'redis-6.2', 'redis-8.8');
    await moveOver(site);
    await site.patch({ back: true });
    assert.match(String(await site.ask(NEW, ['info', 'server'])), /redis_version:6\.2/);
    await site.patch();
    assert.match(String(await site.ask(NEW, ['info', 'server'])), /redis_version:8\.8/);
    await site.audit(NEW, 4);
  });
});
