'use strict';

// The log output of an app. ../doctor/faults.test.js covers more faults.

const assert = require('node:assert/strict');
const { after, before, describe, it } = require('node:test');
const { startRedis } = require('../../scripts/servers/redis-server');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { startApp } = require('../support/logging-app');
const { environmentNotes } = require('../../lib/options/environment');

const ERROR = '@jambonz/realtimedb-helpers - redis error';

/** Starts a standalone server and an app, and waits until the app is connected. */
async function appOfOne(t) {
  const server = await startRedis();
  t.after(() => server.stop());
  const app = startApp(t, {
    JAMBONES_REDIS_HOST: server.host,
    JAMBONES_REDIS_PORT: String(server.port)
  });
  await app.line(new RegExp(`connected to ${server.host}:${server.port}"`), 'info');
  return { server, app };
}

it('logs the name of a host that does not resolve', async (t) => {
  // A name with an empty label fails without a query to a name server.
  const app = startApp(t, { JAMBONES_REDIS_HOST: 'no..such-host' });
  const line = await app.line(/no\.\.such-host/, 'error');
  assert.match(line, /ENOTFOUND|EAI_AGAIN/);
  assert.ok(line.includes(ERROR));
});

it('notes the default address if no variable is set', () => {
  assert.deepEqual(environmentNotes({}), [
    'no JAMBONES_REDIS_* variable is set, so Redis is expected at localhost:6379'
  ]);
});

it('logs the first error of an outage, a summary every ten seconds, and the reconnect', async (t) => {
  const { server, app } = await appOfOne(t);

  server.kill('SIGTERM');
  const more = await app.line(new RegExp(`${ERROR}, \\d+ times in 1\\d s"`), 'error');
  assert.match(more, /"message":"connect ECONNREFUSED .*"count":\d+/);
  assert.equal(app.lines('error').filter((line) => line.includes('ECONNREFUSED')).length, 2, app.output);
  await server.restart();
  await app.line(/connected again after \d+ s, to /, 'info');
  assert.equal(app.lines('info').filter((line) => line.includes('connected again')).length, 1, app.output);
});

it('logs that a paused Redis does not reply, and that it has recovered', async (t) => {
  const { server, app } = await appOfOne(t);
  server.pause();
  await app.line(new RegExp(`${server.port} has not replied for \\d+ m?s: it may be paused`), 'info');
  server.resume();
  await app.line(new RegExp(`${server.port} replies again after \\d+ m?s`), 'info');
  assert.deepEqual(app.lines('error'), []);
});

describe('with Sentinels', () => {
  /** @type {import('../../scripts/servers/sentinel-deployment').SentinelDeployment} */
  let deployment;
  before(async () => {
    deployment = await startSentinelDeployment({ replicas: 1, downAfter: 10_000 });
  });
  after(() => deployment.stop());

  it('logs that the standalone variables are ignored', async (t) => {
    const app = startApp(t, { ...deployment.env, JAMBONES_REDIS_HOST: '10.0.0.11' });
    await app.line(/JAMBONES_REDIS_SENTINELS is set, so JAMBONES_REDIS_HOST has no effect/, 'info');
    await app.line(/connected to 127\.0\.0\.1/, 'info');
  });

  it('logs the old and the new master of a failover, and how long writes waited', async (t) => {
    const app = startApp(t, deployment.env);
    await app.line(/connected to/);
    const before = await deployment.masterPort();
    await deployment.failover();
    const line = await app.line(/redis failover/, 'info');
    assert.match(
      line,
      new RegExp(
        `from 127\\.0\\.0\\.1:${before} to 127\\.0\\.0\\.1:(?!${before})\\d+(?:, writes waited [\\d.]+ m?s)?"`
      )
    );
    assert.match(line, /"failover":\{.*"moments":\[/);
  });

  it('logs one lost Sentinel as info, and a lost majority as an error', async (t) => {
    const app = startApp(t, deployment.env);
    await app.line(/connected to/);
    const [, second, third] = deployment.sentinels;
    third.kill();
    await app.line(new RegExp(`Sentinel 127\\.0\\.0\\.1:${third.port}.*2 of 3 Sentinels answer"`), 'info');
    assert.deepEqual(app.lines('error'), []);
    second.kill();
    await app.line(/1 of 3 Sentinels answer: too few to replace a master that fails"/, 'error');
    await Promise.all([second.restart(), third.restart()]);
    await app.line(/answers again; 3 of 3 Sentinels answer"/, 'info');
  });
});
