'use strict';

// A Sentinel in TILT mode accepts SENTINEL FAILOVER, and acts up to 30 seconds later, when no writes are paused.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const net = require('node:net');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const IORedis = require('ioredis');
const { watchSentinels } = require('../../scripts/servers/sentinel-events');
const { sentinelsFor } = require('../support/fixtures');
const { LONG, unlessLongRun } = require('../support/long-tests');
const { pollUntil } = require('../support/poll-until');
const { inOneLine, runCommand } = require('../support/run-command');
const { prestop, unlessLinux } = require('./prestop');

/** A little more than SENTINEL_TILT_TRIGGER. */
const STALL_MS = 2300;
const OPTIONS = { downAfter: 10_000, failoverTimeout: 8000 };

const at = ({ host, port }) => `${host}:${port}`;

async function stall(sentinel, ms = STALL_MS) {
  sentinel.pause();
  await sleep(ms);
  sentinel.resume();
}

async function enterTilt(sentinel) {
  await stall(sentinel);
  await pollUntil(async () => /sentinel_tilt:1/.test(await sentinel.cli('INFO', 'sentinel')));
}

/** @returns {Promise<string[]>} the Sentinels that have a failover in progress */
async function leaders({ sentinels, name }) {
  const states = await Promise.all(sentinels.map((sentinel) => sentinel.cli('SENTINEL', 'MASTER', name)));
  return sentinels.filter((_, i) => /failover_in_progress/.test(states[i].join())).map(at);
}

async function failover(env, ...flags) {
  const { code, stdout, stderr } = await runCommand(['failover', ...flags], { env });
  return { code, text: inOneLine(stdout + stderr) };
}

/**
 * Calls `fault` with the leader, just before SENTINEL FAILOVER reaches it.
 * @returns {Promise<Record<string, string>>} the variables for the command
 */
async function beforeRequest(t, deployment, fault) {
  const routes = deployment.sentinels.map(async (sentinel) => {
    const proxy = net.createServer((client) => {
      const server = net.connect(sentinel.port, sentinel.host);
      client.on('data', (data) => /failover\r\n\$8\r\nmymaster/.test(data) && fault(sentinel));
      client.on('error', () => server.destroy()).pipe(server);
      server.on('error', () => client.destroy()).pipe(client);
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    t.after(() => proxy.close());
    return `${at(sentinel)}=127.0.0.1:${proxy.address().port}`;
  });
  return { ...deployment.env, JAMBONES_REDIS_NAT_MAP: (await Promise.all(routes)).join() };
}

describe('redis-native failover', { concurrency: 3 }, () => {
  it('refuses while all Sentinels are in TILT mode', async (t) => {
    const deployment = await sentinelsFor(t, OPTIONS);
    await Promise.all(deployment.sentinels.map(enterTilt));

    for (const flag of ['--dry-run', '--yes']) {
      const { code, text } = await failover(deployment.env, flag);
      assert.match(text, /No failover was started: .*TILT mode/);
      assert.equal(code, 2);
    }
    assert.deepEqual(await leaders(deployment), []);
  });

  for (const isChosen of [false, true]) {
    it(
      `uses the one Sentinel that is not in TILT mode${isChosen ? ', with --to' : ''}`,
      isChosen ? LONG : {},
      async (t) => {
        const deployment = await sentinelsFor(t, OPTIONS);
        const [first, second, working] = deployment.sentinels;
        await Promise.all([first, second].map(enterTilt));

        const to = isChosen ? ['--to', at(deployment.replicas[1])] : [];
        const { code, text } = await failover(deployment.env, '--yes', ...to);
        assert.ok(text.includes(`${at(working)} has started the failover`), text);
        assert.equal(code, 0, text);
      }
    );
  }

  for (const [when, ms] of [
    ['after', STALL_MS],
    ['without', 4000]
  ]) {
    it(
      `cancels the failover of a leader that enters TILT mode ${when} a timely reply`,
      when === 'after' ? {} : LONG,
      async (t) => {
        const deployment = await sentinelsFor(t, OPTIONS);
        const env = await beforeRequest(t, deployment, (leader) => stall(leader, ms));

        const { code, text } = await failover(env, '--yes');
        assert.deepEqual(await leaders(deployment), []);
        assert.match(text, /failover was cancelled/);
        assert.doesNotMatch(text, /may still happen/);
        assert.equal(code, 2);

        await deployment.waitUntilReady();
        assert.equal(await deployment.masterPort(), deployment.master.port);
        assert.equal(await deployment.master.cli('SET', 'key', 'value'), 'OK');
      }
    );
  }

  it('leaves no failover behind, and loses no write, if the leader stalls after its selection', async (t) => {
    const deployment = await sentinelsFor(t, OPTIONS);
    const watch = await watchSentinels(deployment);
    t.after(() => watch.close());
    const ioredis = new IORedis(deployment.clientOptions).on('error', () => {});
    t.after(() => ioredis.disconnect());

    let outcome;
    const command = failover(deployment.env, '--yes').then((ended) => (outcome = ended));
    const stalled = watch
      .first(({ channel }) => channel === '+selected-slave')
      .then(({ sentinel }) => stall(deployment.sentinels.find(({ port }) => port === sentinel)));
    let count = 0;
    const counting = pollUntil(async () => assert.equal(await ioredis.incr('count'), ++count) ?? outcome);
    await Promise.all([command, stalled, counting]);

    // On a busy machine, the leader may have announced the new master before it stalls.
    if (outcome.code === 2) assert.deepEqual(await leaders(deployment), [], outcome.text);
    assert.equal(await (await deployment.masterNode()).cli('GET', 'count'), String(count), outcome.text);
  });

  it('says that the failover may still happen if the leader stays stalled', LONG, async (t) => {
    const deployment = await sentinelsFor(t, { ...OPTIONS, failoverTimeout: 2000 });
    const env = await beforeRequest(t, deployment, (leader) => leader.pause());

    const { code, text } = await failover(env, '--yes');
    assert.match(text, /may still happen, without a write pause.* Sentinel 127\.0\.0\.1:\d+ .* Restart/);
    assert.doesNotMatch(text, /\\n/);
    assert.equal(code, 2);
  });
});

describe('prestop.sh', { concurrency: 2 }, () => {
  const skip = unlessLinux;

  it('hands over through a Sentinel that is not in TILT mode', { skip }, async (t) => {
    const deployment = await sentinelsFor(t, OPTIONS);
    await enterTilt(deployment.sentinels[0]);
    assert.match(await prestop(deployment), /Handed over/);
  });

  it('hands over if TILT mode ends within a few seconds', { skip: skip || unlessLongRun }, async (t) => {
    const deployment = await sentinelsFor(t, OPTIONS);
    const setPeriod = (ms) =>
      Promise.all(deployment.sentinels.map((one) => one.cli('SENTINEL', 'DEBUG', 'tilt-period', ms)));
    if (
      await setPeriod(30_000).then(
        () => false,
        () => true
      )
    )
      return t.skip('not applicable before Redis 7');
    await Promise.all(deployment.sentinels.map(enterTilt));

    const output = prestop(deployment);
    await sleep(2500);
    await setPeriod(1);
    assert.match(await output, /Handed over/);
  });

  it('starts no failover while all Sentinels are in TILT mode', {
    skip: skip || unlessLongRun
  }, async (t) => {
    const deployment = await sentinelsFor(t, OPTIONS);
    await Promise.all(deployment.sentinels.map(enterTilt));
    const output = await prestop(deployment);
    assert.deepEqual(await leaders(deployment), []);
    assert.match(output, /No hand-over: .*TILT mode/);
  });
});
