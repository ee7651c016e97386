'use strict';

// Names and networks that fail. They take a network and a resolver of one's own: this file is also the program that
// runs in there.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { clientFor, proxiesFor, sentinelsFor } = require('../support/fixtures');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePort } = require('../../scripts/servers/free-ports');
const { startRedis } = require('../../scripts/servers/redis-server');
const { startNameServer } = require('../support/name-server');
const { nextEvent } = require('../support/next-event');
const { inOwnNetwork } = require('../support/own-network');
const { pollUntil } = require('../support/poll-until');

/** Nobody is there, and nobody says so: what is sent is lost. */
const FILTERED = '10.9.0.2';
const QUICK = { reconnectDelay: 20, reconnectDelayMax: 50 };

function setUp() {
  const resolver = path.join(temporaryFolder('network-'), 'resolv.conf');
  fs.writeFileSync(resolver, 'nameserver 127.0.0.1\noptions timeout:1 attempts:1\n');
  return [
    'ip link add void type veth peer name far',
    'ip address add 10.9.0.1/24 dev void',
    'ip link set void up',
    'ip link set far up',
    `ip neighbour add ${FILTERED} lladdr 02:00:00:00:00:01 dev void nud permanent`,
    `mount --bind '${resolver}' /etc/resolv.conf`
  ];
}

function inside() {
  const names = new Map();
  let resolver;
  let redis;
  before(async () => {
    resolver = await startNameServer(names);
    redis = await startRedis();
  });
  after(async () => {
    resolver.close();
    await redis.stop();
  });

  const open = (t, host, more) => clientFor(t, { host, port: redis.port, ...QUICK, ...more });
  const complaint = (client) => nextEvent(client, 'error');

  /** Returns a list that collects the queries for matching names, until the end of the test. */
  function questionsDuring(t, pattern) {
    const asked = [];
    const note = (name, type) => pattern.test(name) && asked.push(`${name} ${type}`);
    resolver.on('question', note);
    t.after(() => resolver.off('question', note));
    return asked;
  }

  describe('a name', () => {
    it('that does not resolve is named in the error, and used once it resolves', async (t) => {
      const { client } = open(t, 'new.test');
      const [error] = [await complaint(client)];
      assert.equal(error.code, 'ENOTFOUND');
      assert.match(error.message, /new\.test/);
      await assert.rejects(client.withOptions({ deadline: 300 }).get('k'), (rejected) => {
        assert.deepEqual([rejected.code, rejected.executed], ['ERR_REDIS_DEADLINE', 'no']);
        // Whoever called the app may get to read it, and must not learn the names of its servers.
        assert.match(rejected.message, /ENOTFOUND/);
        assert.doesNotMatch(rejected.message, /new\.test/);
        return true;
      });
      names.set('new.test', { a: ['127.0.0.1'] });
      assert.equal(await client.echo('known'), 'known');
    });

    it('whose lookup fails temporarily gives another error than one that does not exist', async (t) => {
      names.set('broken.test', { fails: true });
      const error = await complaint(open(t, 'broken.test').client);
      const { code, syscall, hostname } = error;
      assert.deepEqual([code, syscall, hostname], ['EAI_AGAIN', 'getaddrinfo', 'broken.test']);
      assert.match(error.message, /getaddrinfo EAI_AGAIN broken\.test/);
    });

    it('that resolves to a new address after a restart is followed', async (t) => {
      const port = await freePort();
      const [first, second] = await Promise.all(
        ['127.0.0.2', '127.0.0.3'].map((host) => startRedis({ host, port }))
      );
      t.after(() => Promise.all([first.stop(), second.stop()]));
      names.set('moving.test', { a: ['127.0.0.2'] });
      const { client } = open(t, 'moving.test', { port });
      await client.set('where', 'first');
      await second.cli('SET', 'where', 'second');
      names.set('moving.test', { a: ['127.0.0.3'] });
      first.kill();
      await first.exited;
      const where = await client.get('where');
      assert.equal(where, 'second');
    });

    it('that changes while its old address is silent is followed at once', async (t) => {
      names.set('pod.test', { a: [FILTERED] });
      const { client } = open(t, 'pod.test', { connectTimeout: 60_000, commandDeadline: 10_000 });
      await assert.rejects(client.withOptions({ deadline: 300 }).ping());
      names.set('pod.test', { a: ['127.0.0.1'] });
      assert.equal(await client.ping(), 'PONG');
    });

    it('that resolves slowly does not delay other clients', async (t) => {
      names.set('slow.test', { a: ['127.0.0.1'], delay: 900 });
      const other = open(t, '127.0.0.1').client;
      await other.ping();
      const { client } = open(t, 'slow.test');
      let waiting = true;
      const slow = client.echo('late').finally(() => {
        waiting = false;
      });
      let answered = 0;
      while (waiting) {
        await other.ping();
        answered++;
      }
      assert.equal(await slow, 'late');
      assert.ok(answered > 20, `${answered} answers meanwhile`);
    });

    it('whose lookup never ends causes commands to fail at their deadline', async (t) => {
      names.set('silent.test', { silent: true });
      const { client } = open(t, 'silent.test', { connectTimeout: 400 });
      await assert.rejects(client.withOptions({ deadline: 900 }).get('k'), {
        code: 'ERR_REDIS_DEADLINE',
        executed: 'no'
      });
    });

    it('whose lookup takes too long is named in the error, for a server and for a Sentinel', async (t) => {
      names.set('mute.test', { silent: true });
      const server = open(t, 'mute.test', { connectTimeout: 200 });
      const sentinel = clientFor(t, { sentinels: [{ host: 'mute.test' }], name: 'm', sentinelTimeout: 200 });
      const errors = await Promise.all([server, sentinel].map(({ client }) => complaint(client)));
      assert.equal(errors[0].code, 'ETIMEDOUT');
      for (const { message } of errors) assert.match(message, /the DNS lookup of mute\.test timed out/);
    });

    it('is looked up only in the family that is set', async (t) => {
      const six = await startRedis({ host: '::1' });
      t.after(() => six.stop());
      names.set('only4.test', { a: ['127.0.0.1'], silent: 'aaaa' });
      names.set('only6.test', { aaaa: ['::1'], silent: 'a' });
      const asked = questionsDuring(t, /^only/);

      assert.equal(await open(t, 'only4.test', { family: 4 }).client.ping(), 'PONG');
      assert.equal(await open(t, 'only6.test', { family: 6, port: six.port }).client.ping(), 'PONG');
      assert.deepEqual(new Set(asked), new Set(['only4.test a', 'only6.test aaaa']));
    });

    it('whose lookup fails because of AAAA is looked up for IPv4 alone, at once in a reconnection', async (t) => {
      names.set('alpine.test', { a: ['127.0.0.1'], failsWithAaaa: true });
      const { client, errors } = open(t, 'alpine.test');
      await client.ping();
      assert.deepEqual(errors, []);

      const asked = questionsDuring(t, /^alpine\.test$/);
      client.disconnect(true);
      await nextEvent(client, 'ready');
      assert.deepEqual(new Set(asked), new Set(['alpine.test a']));
    });

    it('that needed IPv4 alone is followed when its server moves to IPv6', async (t) => {
      const port = await freePort();
      const [four, six] = await Promise.all(['127.0.0.1', '::1'].map((host) => startRedis({ host, port })));
      t.after(() => Promise.all([four.stop(), six.stop()]));
      await six.cli('SET', 'family', 6);
      const moved = { 'stale-a.test': { a: ['127.0.0.1'], aaaa: ['::1'] }, 'no-a.test': { aaaa: ['::1'] } };
      const clients = Object.keys(moved).map((name) => {
        names.set(name, { a: ['127.0.0.1'], failsWithAaaa: true });
        return open(t, name, { port }).client;
      });
      await Promise.all(clients.map((client) => client.ping()));

      for (const [name, records] of Object.entries(moved)) names.set(name, records);
      await four.stop();
      assert.deepEqual(await Promise.all(clients.map((client) => client.get('family'))), ['6', '6']);
    });

    it('that does not exist costs three queries in an attempt', async (t) => {
      const asked = questionsDuring(t, /^missing\.test$/);
      await complaint(open(t, 'missing.test', { retryStrategy: null }).client);
      assert.deepEqual(asked.sort(), ['missing.test a', 'missing.test a', 'missing.test aaaa']);
    });

    it('with a refusing address and one without a route counts as refused', async (t) => {
      names.set('docker.test', { a: ['127.0.0.1'], aaaa: ['2001:db8::1'] });
      const { client } = open(t, 'docker.test', { port: await freePort() });
      assert.equal((await complaint(client)).code, 'ECONNREFUSED');
    });

    it('of a Sentinel that is gone is looked up once a second, and more often if no other answers', async (t) => {
      const deployment = await sentinelsFor(t, { sentinels: 1, quorum: 1, replicas: 0, downAfter: 10_000 });
      const [{ host, port }] = deployment.sentinels;
      const gone = { host: 'gone.test', port };
      const { client } = clientFor(t, deployment, { sentinels: [{ host, port }, gone] });
      await client.ping();
      const asked = questionsDuring(t, /^gone\.test$/);
      const lookupsPerSecond = async (ms) => {
        const start = performance.now();
        asked.length = 0;
        await sleep(ms);
        // Each lookup asks for A. The two lookups of the first attempt begin the first interval.
        const lookups = asked.filter((question) => question.endsWith(' a')).length;
        return ((lookups - 2) * 1000) / (performance.now() - start);
      };

      const beside = await lookupsPerSecond(6_000);
      assert.ok(beside > 0 && beside <= 1, `${beside} lookups a second`);

      deployment.sentinels[0].kill();
      const alone = await lookupsPerSecond(2_000);
      assert.ok(alone > 1, `${alone} lookups a second`);
    });

    it('that has only an IPv6 address', async (t) => {
      names.set('six.test', { aaaa: ['::1'] });
      const server = await startRedis({ host: '::1' });
      t.after(() => server.stop());
      for (const host of ['six.test', '::1%lo']) {
        const { client } = open(t, host, { port: server.port });
        assert.equal(await client.echo('six'), 'six');
      }
      const four = open(t, 'six.test', { port: server.port, family: 4 });
      assert.equal((await complaint(four.client)).code, 'ENOTFOUND');
    });

    it('whose first address is unreachable is soon tried at the next one', async (t) => {
      names.set('two.test', { a: [FILTERED, '127.0.0.1'] });
      // A resolver sorts addresses by its own rules: both orders occur.
      names.set('one.test', { a: ['127.0.0.1', FILTERED] });
      for (const name of ['two.test', 'one.test']) {
        const { client } = open(t, name, { connectTimeout: 60_000, commandDeadline: 10_000 });
        assert.equal(await client.echo(name), name);
      }
    });

    it('with an unreachable address is tried again at the one that has refused', async (t) => {
      names.set('restart.test', { a: ['127.0.0.1', FILTERED] });
      const { proxies, setMode } = await proxiesFor(t, [redis]);
      await setMode('refuse');
      const asked = questionsDuring(t, /^restart/);
      const patience = { connectTimeout: 60_000, commandDeadline: 20_000 };
      const reply = open(t, 'restart.test', { port: proxies[0].port, family: 4, ...patience }).client.ping();

      await pollUntil(() => asked.length >= 3);
      await setMode('pass');
      assert.equal(await reply, 'PONG');
    });

    it('whose addresses all refuse slowly fails with that error, and not at the timeout', async (t) => {
      names.set('far.test', { a: [2, 3, 4, 5].map((host) => `127.0.0.${host}`) });
      const port = await freePort();
      // The first packet of each connection is dropped, so the refusal comes a second later.
      const rule = `tcp dport ${port} tcp sport != @seen add @seen { tcp sport } drop`;
      const chain = `chain c { type filter hook input priority 0; ${rule}; };`;
      const input = `table inet far { set seen { type inet_service; flags dynamic; }; ${chain} }`;
      execFileSync('nft', ['-f', '-'], { input });
      t.after(() => execFileSync('nft', ['delete table inet far']));

      const error = await complaint(open(t, 'far.test', { port, family: 4, connectTimeout: 8_000 }).client);
      assert.equal(error.code, 'ECONNREFUSED');
    });

    it('with an unreachable address is tried once per lookup at one whose handshake has failed', async (t) => {
      names.set('full.test', { a: ['127.0.0.1', FILTERED] });
      let accepted = 0;
      const server = net.createServer((socket) => {
        accepted++;
        socket.on('error', () => {}).resume();
        socket.end('-ERR max number of clients reached\r\n');
      });
      await once(server.listen(0, '127.0.0.1'), 'listening');
      t.after(() => server.close());
      const asked = questionsDuring(t, /^full/);
      open(t, 'full.test', { port: server.address().port, family: 4, connectTimeout: 60_000 });

      await pollUntil(() => accepted >= 3, { timeout: 30_000 });
      assert.ok(accepted <= asked.length, `${accepted} connections after ${asked.length} lookups`);
    });
  });

  describe('a network', () => {
    it('that drops packets ends attempts at connectTimeout and commands at their deadline', async (t) => {
      const { client } = open(t, FILTERED, { connectTimeout: 300 });
      const pending = assert.rejects(client.withOptions({ deadline: 1_000 }).get('k'), {
        code: 'ERR_REDIS_DEADLINE',
        executed: 'no'
      });
      const error = await complaint(client);
      assert.equal(error.code, 'ETIMEDOUT');
      assert.match(error.message, new RegExp(FILTERED));
      await pending;
    });

    it('that is down for a while leaves no command unsettled, and the client recovers', async (t) => {
      const { client } = open(t, '127.0.0.1', {
        suspectAfter: 400,
        connectTimeout: 500,
        commandDeadline: 20_000
      });
      await client.set('n', 0);
      const link = (state) => execFileSync('ip', ['link', 'set', 'lo', state]);
      link('down');
      const reads = Promise.all(Array.from({ length: 20 }, () => client.get('n')));
      const writes = Promise.allSettled(Array.from({ length: 20 }, () => client.incr('n')));
      const hasty = client.withOptions({ deadline: 1_000 }).get('n');
      await assert.rejects(hasty, { code: 'ERR_REDIS_DEADLINE' });
      link('up');
      assert.equal((await reads).length, 20);
      const settled = await writes;
      const rejected = settled.filter(({ status }) => status === 'rejected');
      for (const { reason } of rejected) assert.equal(reason.code, 'ERR_REDIS_MAYBE_EXECUTED');
      const count = Number(await client.get('n'));
      const acknowledged = settled.length - rejected.length;
      assert.ok(count >= acknowledged && count <= settled.length, `${count} of ${acknowledged}`);
    });
  });
}

inOwnNetwork({ name: 'names and networks that fail', file: __filename, needs: 'nft', setUp }, inside);
