'use strict';

// Packets are dropped until the client reports the connection as lost, with a write in flight.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const { describe, it } = require('node:test');
const { setImmediate } = require('node:timers/promises');
const createHelpers = require('../..');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { clientFor, redisFor, sentinelsFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { inOwnNetwork } = require('../support/own-network');
const { pollUntil } = require('../support/poll-until');

const MAYBE_EXECUTED = { code: 'ERR_REDIS_MAYBE_EXECUTED' };
const QUICK = { connectTimeout: 1_000, reconnectDelayMax: 50 };

const network = {
  name: 'a partition',
  file: __filename,
  needs: 'nft',
  // Six transmissions then take about two seconds instead of thirteen.
  setUp: () => ['ip route replace local 127.0.0.1 dev lo table local rto_min 20ms']
};

let tables = 0;

/** Drops the matching TCP packets. Returns a function that ends this. */
function drop(match) {
  const table = `inet t${tables++}`;
  const chain = `chain c { type filter hook input priority 0; ${match} drop; };`;
  execFileSync('nft', ['-f', '-'], { input: `table ${table} { ${chain} }` });
  return () => execFileSync('nft', [`delete table ${table}`]);
}

/** The client's own port. */
async function portOf(client) {
  const id = await client.client('ID');
  return Number(new RegExp(`^id=${id} addr=\\S+:(\\d+) `, 'm').exec(await client.client('LIST'))[1]);
}

/**
 * Starts a TCP proxy. It knows the client's port, and can drop the replies to it. Both apply to the latest connection,
 * because the first one can exceed `connectTimeout` on a busy machine.
 */
async function relayTo(t, target, { closesAt } = {}) {
  const links = [];
  const server = net.createServer((outer) => {
    const inner = net.connect(target.port, target.host);
    links.push({ inner, outer });
    for (const socket of [inner, outer]) socket.on('error', () => {});
    inner.on('close', () => outer.end()).pipe(outer);
    outer.on('close', () => inner.destroy());
    outer.on('data', (data) => (closesAt && data.includes(closesAt) ? outer.destroy() : inner.write(data)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    for (const { outer } of links) outer.destroy();
  });

  return {
    port: server.address().port,
    clientPort: () => links.at(-1).outer.remotePort,
    dropReplies: () => links.at(-1).inner.unpipe().resume()
  };
}

const socketTable = () => fs.readFileSync('/proc/net/tcp', 'utf8');
const inTable = (port) => `0100007F:${port.toString(16).toUpperCase().padStart(4, '0')}`;

/**
 * Whether the kernel still has the socket between these ports, which could retransmit. A socket to another server can
 * have the same local port.
 */
const hasSocket = (from, to) => socketTable().includes(`: ${inTable(from)} ${inTable(to)} `);

/** Whether the client with this port has acknowledged all replies. Until then, its server could not send a FIN. */
const hasAcknowledged = (port) => new RegExp(`[\\dA-F] ${inTable(port)} 01 00000000:`).test(socketTable());

/**
 * Cuts a client off from its server, and calls `write`. Returns when the client has reported the loss.
 * @returns the reply, a check for the old socket, and functions that let new connections pass again, or the old one
 */
async function partition(server, client, write = () => client.incr('n')) {
  const port = server.clientPort?.() ?? (await portOf(client));
  const isOpen = () => hasSocket(port, server.port);
  await pollUntil(() => isOpen() && hasAcknowledged(port));
  const healOld = drop(`tcp sport ${port} tcp dport ${server.port}`);
  const healNew = drop(`tcp dport ${server.port} tcp flags syn`);

  const lost = nextEvent(client, 'close');
  const reply = write();
  reply.catch(() => {});
  await lost;
  return { reply, isOpen, healOld, healNew };
}

async function connected(t, serverOptions, clientOptions) {
  const server = await redisFor(t, serverOptions);
  const { client } = clientFor(t, { port: server.port, host: server.host, ...QUICK, ...clientOptions });
  await nextEvent(client, 'ready');
  return { server, client };
}

inOwnNetwork(network, () => {
  describe('a write that has not arrived', { concurrency: true }, () => {
    it('runs once on the next connection, in call order', async (t) => {
      const { server, client } = await connected(t);
      const write = () =>
        Promise.all([client.incr('n'), client.get('n'), client.multi().incr('n').exec(), client.incr('n')]);
      const { reply, healNew, isOpen } = await partition(server, client, write);
      assert.notEqual(client.health().state, 'ready');
      assert.equal(client.health().node, undefined);

      const later = client.incr('n');
      healNew();
      assert.deepEqual([await reply, await later], [[1, '1', [[null, 2]], 3], 4]);
      await pollUntil(() => !isOpen());
      assert.equal(await server.cli('GET', 'n'), '4');
    });

    it('does so with TLS', async (t) => {
      const { ca, server: pair } = await makeCertificates(temporaryFolder('partition-'));
      const trust = { tls: { ca: fs.readFileSync(ca) } };
      const { server, client } = await connected(t, { tls: { ca, ...pair } }, trust);
      const { reply, healNew } = await partition(server, client);
      healNew();
      assert.equal(await reply, 1);
    });

    it('does so with Sentinels that keep their master', async (t) => {
      const deployment = await sentinelsFor(t, { sentinels: 1, replicas: 0, downAfter: 60_000 });
      const { client } = clientFor(t, deployment, { ...QUICK, heartbeatInterval: 60_000 });
      const { reply, healNew } = await partition(deployment.master, client);
      healNew();
      assert.equal(await reply, 1);
    });

    it('gets its reply if TCP delivers it first', async (t) => {
      const { server, client } = await connected(t);
      const { reply, healOld, healNew } = await partition(server, client);
      healOld();
      assert.equal(await reply, 1);
      healNew();
      assert.equal(await client.get('n'), '1');
    });

    it('is not reported as answered when the client gives up the connection', async (t) => {
      const { server, client } = await connected(t, {}, { suspectAfter: 200 });
      const warnings = [];
      client.on('warning', ({ message }) => warnings.push(message));
      await partition(server, client);

      assert.match(warnings.join('\n'), /has not replied/);
      assert.doesNotMatch(warnings.join('\n'), /replies again/);
    });

    it('never runs after it has failed at its deadline', async (t) => {
      const { server, client } = await connected(t);
      const write = () => client.withOptions({ deadline: 8_000 }).incr('n');
      const { reply, isOpen, healOld, healNew } = await partition(server, client, write);
      await assert.rejects(reply, { executed: 'maybe' });
      await pollUntil(() => !isOpen(), { timeout: 2_000 });
      healOld();
      healNew();
      assert.equal(await client.get('n'), null);
    });

    it('fails when the client closes, or gives up after maxRetriesPerRequest', async (t) => {
      for (const options of [{}, { maxRetriesPerRequest: 1 }]) {
        const { server, client } = await connected(t, {}, options);
        const { reply, isOpen } = await partition(server, client);
        if (!options.maxRetriesPerRequest) client.disconnect();
        await assert.rejects(reply, MAYBE_EXECUTED);
        await pollUntil(() => !isOpen(), { timeout: 2_000 });
      }
    });

    it('leaves later commands as they are without a connection', async (t) => {
      const { server, client } = await connected(t, {}, { enableOfflineQueue: false });
      await partition(server, client);
      await assert.rejects(client.get('n'), { code: 'ERR_REDIS_OFFLINE' });
    });

    it('does not abort a transaction that is watched afterwards', async (t) => {
      const { server, client } = await connected(t);
      const { healNew } = await partition(server, client);
      const watched = Promise.all([client.watch('k'), client.multi().set('k', 'v').exec()]);
      healNew();
      assert.deepEqual(await watched, ['OK', [[null, 'OK']]]);
    });
  });

  it("a helper's write is sent again without a proof, and the old socket cannot deliver it", async (t) => {
    const users = ['app on >secret ~* +@all -client +client|id +client|list'];
    const server = await redisFor(t, { users });
    const login = { username: 'app', password: 'secret' };
    const { client, pushBack } = createHelpers({ host: server.host, port: server.port, ...login, ...QUICK });
    t.after(() => client.disconnect());

    const { reply, isOpen, healNew } = await partition(server, client, () => pushBack('list', 'a'));
    healNew();
    assert.equal(await reply, 1);
    assert.equal(isOpen(), false);
  });

  describe('without a proof, a write fails as maybe executed', { concurrency: true }, () => {
    it('and has run once, if only its reply was dropped', async (t) => {
      const { server, client } = await connected(t);
      const port = await portOf(client);
      drop(`tcp sport ${server.port} tcp dport ${port}`);
      const healNew = drop(`tcp dport ${server.port} tcp flags syn`);
      const failed = assert.rejects(client.incr('n'), MAYBE_EXECUTED);
      await nextEvent(client, 'close');
      healNew();
      await failed;
      assert.equal(await client.get('n'), '1');
    });

    it('and has run once, if a proxy has taken it with TLS, and dropped its reply', async (t) => {
      const { ca, server: pair } = await makeCertificates(temporaryFolder('partition-'));
      const server = await redisFor(t, { tls: { ca, ...pair } });
      const proxy = await relayTo(t, server);
      const { client } = clientFor(t, {
        host: '127.0.0.1',
        port: proxy.port,
        tls: { ca: fs.readFileSync(ca) },
        ...QUICK
      });
      await client.ping();

      proxy.dropReplies();
      const failed = assert.rejects(client.incr('n'), MAYBE_EXECUTED);
      await pollUntil(async () => (await server.cli('GET', 'n')) === '1');

      // Each read is a TLS record, so that the unacknowledged bytes exceed the reads' own.
      const readOneByOne = async () => {
        for (let n = 0; n < 10; n++) {
          client.get('k').catch(() => {});
          await setImmediate();
        }
      };
      const { healNew } = await partition(proxy, client, readOneByOne);
      healNew();
      await failed;
      assert.equal(await client.get('n'), '1');
    });

    it('if a proxy closes the connection at CLIENT KILL', async (t) => {
      const server = await redisFor(t);
      const proxy = await relayTo(t, server, { closesAt: 'KILL' });
      const { client } = clientFor(t, { host: '127.0.0.1', port: proxy.port, ...QUICK });
      await client.ping();
      const { reply, healNew } = await partition(proxy, client);
      healNew();
      assert.equal(await client.withOptions({ deadline: 30_000 }).get('n'), null);
      await assert.rejects(reply, MAYBE_EXECUTED);
    });

    it('if the ACL denies CLIENT KILL', async (t) => {
      const users = ['app on >secret ~* +@all -client +client|id +client|list'];
      const { server, client } = await connected(t, { users }, { username: 'app', password: 'secret' });
      const { reply, healNew } = await partition(server, client);
      healNew();
      await assert.rejects(reply, { ...MAYBE_EXECUTED, message: /no acknowledgement/ });
      assert.equal(await client.get('n'), null);
    });

    it('if another server has got the address, where it closes no connection', async (t) => {
      const { server, client } = await connected(t);
      const { reply, healNew } = await partition(server, client);
      server.kill();
      await server.exited;
      healNew();
      await server.start();
      await assert.rejects(reply, MAYBE_EXECUTED);
      assert.doesNotMatch(await client.info('commandstats'), /kill/);
    });
  });
});
