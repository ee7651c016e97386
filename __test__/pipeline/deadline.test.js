'use strict';

const assert = require('node:assert/strict');
const { after, afterEach, describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { withServer } = require('../support/one-server');
const { clientMaker } = require('../support/client-maker');

describe('a server that is connected and does not answer', () => {
  let server;
  const { create, disconnectAll } = clientMaker();
  withServer((own) => {
    server = own.server;
  });
  const connected = async (options) => {
    const client = create({ host: server.host, port: server.port, ...options });
    await client.ping();
    return client;
  };
  afterEach(() => server.resume());
  after(disconnectAll);

  it('is waited for longer than a connection', async () => {
    const client = await connected({ commandDeadline: 200, answerDeadline: 60_000 });
    server.pause();
    const answers = Promise.all([client.incr('n'), client.multi().incr('n').exec(), client.get('n')]);
    await sleep(1000);
    server.resume();
    assert.deepEqual(await answers, [1, [[null, 2]], '2']);
  });

  it('is not waited for without end', async () => {
    const client = await connected({ commandDeadline: 100, answerDeadline: 300 });
    server.pause();
    await assert.rejects(client.incr('n'), { code: 'ERR_REDIS_DEADLINE', executed: 'maybe' });
  });

  it('has no more time than the application names', async () => {
    const client = await connected({ commandTimeout: 200 });
    const patient = await connected();
    server.pause();
    await assert.rejects(client.get('n'), { code: 'ERR_REDIS_DEADLINE' });
    await assert.rejects(patient.withOptions({ deadline: 100 }).get('n'), { code: 'ERR_REDIS_DEADLINE' });
  });

  it('is judged by a clock that fake timers do not move', async (t) => {
    const client = await connected();
    server.pause();
    const answer = client.ping();
    t.mock.timers.enable({ apis: ['setInterval', 'setTimeout', 'Date'] });
    t.mock.timers.tick(86_400_000);
    t.mock.timers.reset();
    server.resume();
    assert.equal(await answer, 'PONG');
  });
});
