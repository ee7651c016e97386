// test: cli download:monitoring download:statsd@0.9.0
'use strict';

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { afterEach, beforeEach, describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { promisify } = require('node:util');
const { measureLatency } = require('../../lib/metrics');
const { startRedis } = require('../../scripts/servers/redis-server');
const { assertAlerts, watch } = require('../support/alert-rules');
const { clientGroup } = require('../support/fixtures');
const { findPrograms } = require('../support/monitored-failover');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

const FOLDER = path.join(__dirname, '../../docs/monitoring');

describe('the alert rules', async () => {
  const programs = await findPrograms().catch((error) => error);
  const skip = programs instanceof Error && `needs promtool from Debian: ${programs.message}`;
  const clients = clientGroup();
  let redis;
  let client;
  /** The metrics of a workload without faults. */
  let calm;
  beforeEach(async () => {
    redis = await startRedis();
    client = create();
    measureLatency(client);
    await client.ping();
    calm = await watch([client], async () => {
      for (let i = 0; i < 50; i++) await client.incr('alerts:count');
    });
  });
  afterEach(async () => {
    clients.disconnectAll();
    await redis.stop();
  });

  const create = (more) =>
    clients.create({ host: redis.host, port: redis.port, reconnectDelayMax: 50, ...more });

  it('fire for their own test data and no other', { skip }, async () => {
    const [rules, data] = ['alerts.yml', 'alerts_test.yml'].map((name) =>
      fs.readFileSync(path.join(FOLDER, name), 'utf8')
    );
    const alerts = [...rules.matchAll(/- alert: (\w+)/g)].map(([, name]) => name);
    const tested = [...data.matchAll(/- name: (\w+)/g)].map(([, name]) => name);
    assert.deepEqual([...new Set(tested)], alerts);
    await promisify(execFile)(path.join(programs, 'promtool'), ['test', 'rules', 'alerts_test.yml'], {
      cwd: FOLDER
    });
  });

  it('do not fire in normal operation', { skip }, async () => {
    const [waiting, listening, closed] = [create(), create(), create()];
    const unused = create({ lazyConnect: true });
    const monitor = clients.keep(await client.monitor());
    await listening.subscribe('alerts');
    waiting.blpop('alerts:none', 0).catch(() => undefined);
    await closed.quit();
    const all = [client, waiting, listening, unused, monitor];
    const seen = await watch(all, async () => {
      await client.set('alerts:text', 'x');
      for (let i = 0; i < 100; i++) {
        await client.get('alerts:text');
        if (i % 10 === 0) await assert.rejects(client.lpush('alerts:text', 'y'), { code: 'WRONGTYPE' });
      }
    });
    await assertAlerts(programs, [{ seen, minutes: 120 }], { 1: [], 30: [], 110: [] });
  });

  it('RedisCommandsFail fires when transactions are rejected because memory is full', { skip }, async () => {
    await redis.cli('CONFIG', 'SET', 'maxmemory', '1');
    const refused = await watch([client], async () => {
      for (let i = 0; i < 200; i++) await client.get('alerts:count');
      await assert.rejects(client.multi().incr('alerts:count').exec(), { code: 'EXECABORT' });
    });
    const phases = [
      { seen: calm, minutes: 10 },
      { seen: refused, minutes: 25 }
    ];
    await assertAlerts(programs, phases, { 9: [], 12: ['RedisCommandsFail'], 34: ['RedisCommandsFail'] });
  });

  it('RedisUnreachable fires when the server is down', { skip }, async () => {
    const closed = nextEvent(client, 'close');
    redis.kill();
    await closed;
    const away = await watch([client], () => sleep(100));
    const phases = [
      { seen: calm, minutes: 10 },
      { seen: away, minutes: 10 },
      { seen: calm, minutes: 10 }
    ];
    await assertAlerts(programs, phases, { 9: [], 12: ['RedisUnreachable'], 22: [] });
  });

  it('RedisUnreachable fires when a client has given up reconnecting', { skip }, async () => {
    const impatient = create({ retryStrategy: null });
    await impatient.ping();
    const ended = new Promise((resolve) => impatient.once('end', resolve));
    redis.kill();
    await ended;
    const seen = await watch([impatient], async () => undefined);
    await assertAlerts(programs, [{ seen, minutes: 10 }], { 2: ['RedisUnreachable'] });
  });

  it('RedisOutcomeUnknown fires when the reply to a non-idempotent command is lost', { skip }, async () => {
    redis.pause();
    const outcome = assert.rejects(client.incr('alerts:count'), { code: 'ERR_REDIS_MAYBE_EXECUTED' });
    await pollUntil(async () => client.stats().inFlight === 1);
    const ready = nextEvent(client, 'ready');
    await redis.restart();
    await Promise.all([outcome, ready]);
    const afterwards = await watch([client], () => client.ping());
    const phases = [
      { seen: calm, minutes: 10 },
      { seen: afterwards, minutes: 20 }
    ];
    // The restart has also lost the earlier writes.
    const firing = ['RedisOutcomeUnknown', 'RedisWritesPossiblyLost'];
    await assertAlerts(programs, phases, { 9: [], 12: firing, 20: [] });
  });

  it('RedisCommandsFail fires when a command reaches its deadline', { skip }, async () => {
    const impatient = create();
    await impatient.ping();
    const before = await watch([impatient], () => impatient.ping());
    redis.pause();
    await assert.rejects(impatient.withOptions({ deadline: 50 }).get('alerts:count'), {
      code: 'ERR_REDIS_DEADLINE'
    });
    redis.resume();
    await impatient.ping();
    const afterwards = await watch([impatient], () => impatient.ping());
    const phases = [
      { seen: before, minutes: 10 },
      { seen: afterwards, minutes: 20 }
    ];
    await assertAlerts(programs, phases, { 9: [], 12: ['RedisCommandsFail'], 20: [] });
  });

  it('RedisCommandsWait fires when the server does not reply', { skip }, async () => {
    redis.pause();
    const answer = client.get('alerts:count');
    const stuck = await watch([client], () => sleep(200));
    redis.resume();
    await answer;
    const phases = [
      { seen: calm, minutes: 10 },
      { seen: stuck, minutes: 2 },
      { seen: calm, minutes: 10 }
    ];
    await assertAlerts(programs, phases, { 9: [], 11: ['RedisCommandsWait'], 13: [] });
  });
});
