'use strict';

// index.js runs these tests. The connection name of a client selects where it panics (src/faults.rs).

const assert = require('node:assert/strict');
const { after, afterEach, before, describe, it } = require('node:test');
const { startRedis } = require('../../scripts/servers/redis-server');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { PACKAGE } = require('.');
const { Redis } = require(PACKAGE);

const INTERNAL = 'ERR_REDIS_INTERNAL';
/**
 * The number of commands in one batch. Each reply is distinct, so that a reply for the wrong promise is
 * detected.
 */
const BATCH = 50;
/** The runtime thread reads replies of this size, instead of the event loop. */
const LARGE = 200_000;
/** This size exceeds the socket buffers, so the runtime thread writes the remainder. */
const HUGE = 16_000_000;

let redis;
let other;
let injected;

before(async () => {
  redis = await startRedis();
  other = new Redis({ host: redis.host, port: redis.port });
});
after(() => {
  other.disconnect();
  return redis.stop();
});
afterEach(async () => {
  assert.equal(await other.echo('other'), 'other', 'another client of the process goes on');
  injected.client.disconnect();
});

/** @param {string} point @param {number | string} passes @param {object} [options] */
function clientThatPanics(point, passes, options = { host: redis.host, port: redis.port }) {
  const client = new Redis({ ...options, connectionName: `panic:${point}:${passes}` });
  const errors = [];
  const errored = new Promise((resolve) => {
    client.on('error', (error) => {
      errors.push(error);
      if (error.code === INTERNAL) resolve(error);
    });
  });
  const end = new Promise((resolve) => client.on('end', resolve));
  injected = { client, errors, errored, end };
  return injected;
}

/**
 * Sends batches until a command is rejected or an error is emitted.
 * @param {number} [size] the size of each echoed value
 */
async function askUntilPanic({ client, errored }, size = 0) {
  const length = size === HUGE ? 2 : BATCH;
  let hasErrored = false;
  errored.then(() => {
    hasErrored = true;
  });
  const outcomes = [];
  for (let round = 0; !hasErrored && outcomes.every(({ reason }) => !reason); round++) {
    const texts = Array.from({ length }, (_, i) => `${round}:${i}:${'x'.repeat(size)}`);
    const calls = texts.flatMap((text) => [client.echo(text), client.incr('counter')]);
    const neighbours = Promise.all(texts.map((text) => other.echo(text)));
    const settled = await Promise.allSettled(calls);
    for (const [i, text] of texts.entries()) {
      const { status, value } = settled[2 * i];
      if (status === 'fulfilled') assert.equal(value, text, 'a reply was given to the wrong promise');
    }
    assert.deepEqual(await neighbours, texts);
    outcomes.push(...settled);
  }
  return outcomes.map(({ reason }) => reason).filter(Boolean);
}

describe('a panic on a connection is an error, and the connection is replaced', () => {
  const cases = [
    ['while connecting', 'dial', 0, 0],
    ['while replies are decoded by the event loop', 'decode', 7, 0],
    ['while replies are decoded by the runtime', 'decode', 70, LARGE],
    ['while replies settle requests', 'settle', 2, 0],
    ['while replies settle requests, on the runtime', 'settle', 20, LARGE],
    ['while the runtime writes', 'write', 1, HUGE]
  ];
  for (const [when, point, passes, size] of cases) {
    it(when, async () => {
      const panicking = clientThatPanics(point, passes);
      const rejections = await askUntilPanic(panicking, size);
      const { message } = await panicking.errored;
      assert.match(message, /internal error, please report it: injected panic/);
      // Idempotent commands were retried. An INCR may or may not have been executed.
      for (const { code } of rejections) assert.equal(code, 'ERR_REDIS_MAYBE_EXECUTED');
      assert.equal(await panicking.client.echo('again'), 'again');
    });
  }
});

describe('a panic that is unrecoverable closes the client and rejects every promise', () => {
  it('in the session loop', async () => {
    const panicking = clientThatPanics('driver', 5);
    const rejections = await askUntilPanic(panicking);
    await panicking.errored;
    await panicking.end;
    for (const { code } of rejections) assert.equal(code, 'ERR_REDIS_CLOSED');
    await assert.rejects(panicking.client.get('key'), { code: 'ERR_REDIS_CLOSED' });
  });

  for (const [when, point, passes] of [
    ['while commands are passed to the addon', 'submit', 3],
    ['while replies are passed to JavaScript', 'drain', 6],
    ['while notices are passed to JavaScript', 'notices', 0]
  ]) {
    it(when, async () => {
      const panicking = clientThatPanics(point, passes);
      const rejections = await askUntilPanic(panicking);
      assert.ok(rejections.length > 0);
      // If no command was in flight, the next commands find the client closed.
      for (const { code, message } of rejections.filter(({ code }) => code !== 'ERR_REDIS_CLOSED')) {
        assert.equal(code, INTERNAL);
        assert.match(message, /internal error, please report it/);
      }
      await panicking.end;
    });
  }

  it('while a command that is too large for a batch is passed to the addon', async () => {
    const panicking = clientThatPanics('submit', 4);
    await panicking.client.ping();
    const rejections = await askUntilPanic(panicking, 1_100_000);
    const codes = new Set(rejections.map(({ code }) => code));
    // Later calls in the same tick find the client closed.
    assert.deepEqual([...codes], [INTERNAL, 'ERR_REDIS_CLOSED']);
    await panicking.end;
  });
});

describe('a panic on a Sentinel connection', () => {
  let deployment;
  before(async () => {
    deployment = await startSentinelDeployment({ replicas: 1 });
  });
  after(() => deployment.stop());

  it('restarts that connection, and the client still follows a failover', async () => {
    const sentinels = deployment.sentinels.map(({ host, port }) => ({ host, port }));
    const { client } = clientThatPanics('sentinel', 0, { sentinels, name: 'mymaster' });
    assert.equal(await client.set('key', 'value'), 'OK');
    const followed = new Promise((resolve) => client.on('failover', resolve));
    await deployment.failover();
    await followed;
    assert.equal(await client.set('key', 'other'), 'OK');
    assert.ok(client.health().sentinels.every(({ reachable }) => reachable));
  });
});
