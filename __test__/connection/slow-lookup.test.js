'use strict';

// The name server answers queries for A, but those for AAAA late or never. That takes a network and a resolver of one's
// own: this file is also the program that runs in there.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePort } = require('../../scripts/servers/free-ports');
const { clientFor, proxiesFor, redisFor, sentinelsFor } = require('../support/fixtures');
const { startNameServer } = require('../support/name-server');
const { nextEvent } = require('../support/next-event');
const { inOwnNetwork } = require('../support/own-network');
const { pollUntil } = require('../support/poll-until');

/** The resolver waits 30 s for an answer, so a client that waits for it misses this deadline. */
const PATIENCE = { commandDeadline: 20_000, connectTimeout: 20_000 };

function setUp() {
  const resolver = path.join(temporaryFolder('network-'), 'resolv.conf');
  fs.writeFileSync(resolver, 'nameserver 127.0.0.1\noptions timeout:30 attempts:1\n');
  return [`mount --bind '${resolver}' /etc/resolv.conf`];
}

function inside() {
  const names = new Map();
  const questions = [];
  const count = (question) => questions.filter((each) => each === question).length;
  let resolver;
  before(async () => {
    resolver = await startNameServer(names);
    resolver.on('question', (name, type) => questions.push(`${name} ${type}`));
  });
  after(() => resolver.close());

  describe('a name whose lookup for AAAA is slow', { concurrency: true }, () => {
    it('is reached by IPv4, and reconnections leave no further lookup waiting', async (t) => {
      names.set('four.test', { a: ['127.0.0.1'], silent: 'aaaa' });
      const { port } = await redisFor(t);
      const { client, errors } = clientFor(t, { host: 'four.test', port, ...PATIENCE });
      await client.ping();

      for (let n = 0; n < 3; n++) {
        client.disconnect(true);
        await nextEvent(client, 'ready');
      }
      assert.deepEqual([errors, count('four.test aaaa')], [[], 1]);
    });

    it('is reached by IPv4 if it is that of a Sentinel', async (t) => {
      names.set('sentinel.test', { a: ['127.0.0.1'], silent: 'aaaa' });
      const deployment = await sentinelsFor(t, { sentinels: 1, replicas: 0 });
      const sentinels = [{ host: 'sentinel.test', port: deployment.sentinels[0].port }];
      assert.equal(await clientFor(t, deployment, { sentinels, ...PATIENCE }).client.ping(), 'PONG');
    });

    it('is reached by IPv4 if its server starts meanwhile', async (t) => {
      names.set('late.test', { a: ['127.0.0.1'], silent: 'aaaa' });
      const { proxies, setMode } = await proxiesFor(t, [await redisFor(t)]);
      await setMode('refuse');
      const { client } = clientFor(t, { host: 'late.test', port: proxies[0].port, ...PATIENCE });
      const reply = client.ping();

      await pollUntil(() => count('late.test a') >= 3);
      await setMode('pass');
      assert.equal(await reply, 'PONG');
    });

    it('is followed to IPv6 later, if the server at its IPv4 address becomes a replica', async (t) => {
      let answer;
      names.set('moved.test', { a: ['127.0.0.1'], aaaaAfter: new Promise((resolve) => (answer = resolve)) });
      const four = await redisFor(t);
      const six = await redisFor(t, { host: '::1', port: four.port });
      const { client } = clientFor(t, { host: 'moved.test', port: four.port, ...PATIENCE });
      await client.ping();
      answer();

      names.set('moved.test', { a: ['127.0.0.1'], aaaa: ['::1'] });
      await four.cli('REPLICAOF', '::1', six.port);
      await client.set('k', 'six');
      assert.equal(await six.cli('GET', 'k'), 'six');
    });

    it('is awaited once it has shown an IPv6 address, because IPv4 may lead to another server', async (t) => {
      names.set('two.test', {
        a: ['127.0.0.1'],
        aaaa: ['::1'],
        get aaaaAfter() {
          return sleep(1500);
        }
      });
      const other = await redisFor(t, { password: 'other' });
      await redisFor(t, { host: '::1', port: other.port, password: 'right' });
      const { client } = clientFor(t, { host: 'two.test', port: other.port, password: 'right' });
      await nextEvent(client, 'ready');
    });

    it('is reached by IPv6 in the first attempt of each client, if IPv4 is refused', async (t) => {
      let answer;
      const aaaaAfter = new Promise((resolve) => (answer = resolve));
      names.set('six.test', { a: ['127.0.0.1'], aaaa: ['::1'], aaaaAfter });
      const { port } = await redisFor(t, { host: '::1', port: await freePort() });
      const open = () => clientFor(t, { host: 'six.test', port, retryStrategy: null, ...PATIENCE }).client;

      const first = open().ping();
      await pollUntil(() => count('six.test a') >= 3);
      const second = open().ping();
      await pollUntil(() => count('six.test a') >= 6);
      answer();
      assert.deepEqual(await Promise.all([first, second]), ['PONG', 'PONG']);
    });
  });
}

inOwnNetwork({ name: 'a slow name server', file: __filename, setUp }, inside);
