'use strict';

// TLS handshakes of any size complete, however the network divides them.

const assert = require('node:assert/strict');
const { X509Certificate } = require('node:crypto');
const { once } = require('node:events');
const net = require('node:net');
const { pipeline } = require('node:stream');
const { setImmediate: nextTurn } = require('node:timers/promises');
const tls = require('node:tls');
const { after, before, it } = require('node:test');
const { seeded } = require('../../scripts/servers/seeded');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { clientFor } = require('../support/fixtures');
const { SERVER_EXTENSIONS, certificateChain } = require('../support/certificate-chain');
const { nextEvent } = require('../support/next-event');

const SEED = Number(process.env.SEED ?? 4096);
const NAME_BYTES = 50;

let deployment;
before(async () => {
  deployment = await startSentinelDeployment({ replicas: 0, sentinels: 1, quorum: 1 });
});
after(() => deployment.stop());

/** A certificate of about this size, which servers and clients can use. */
function certificateOf(bytes) {
  const names = Array.from({ length: Math.floor((bytes - 400) / NAME_BYTES) }, (_, n) => {
    return `,DNS:${`${n}.firm.test`.padStart(NAME_BYTES - 2, 'n')}`;
  });
  const { levels, ...chain } = certificateChain({}, { extensions: SERVER_EXTENSIONS + names.join('') });
  assert.ok(Math.abs(new X509Certificate(levels[1]).raw.length - bytes) < 200);
  return chain;
}

async function listen(t, server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return { host: '127.0.0.1', port: server.address().port };
}

/** Ends TLS in front of `target`, and passes on what it sends in pieces of `nextSize()` bytes. */
async function terminator(t, target, options, nextSize) {
  const ignore = () => undefined;
  const connect = ({ host, port }) => net.connect({ host, port, noDelay: true });
  const secure = await listen(
    t,
    tls.createServer(options, (socket) => pipeline(socket, connect(target), socket, ignore))
  );
  async function* divide(chunks) {
    for await (let rest of chunks) {
      while (rest.length > 0) {
        const size = nextSize();
        yield rest.subarray(0, size);
        rest = rest.subarray(size);
        await nextTurn();
      }
    }
  }
  return listen(
    t,
    net.createServer({ noDelay: true }, (socket) => pipeline(socket, connect(secure), divide, socket, ignore))
  );
}

const random = seeded(SEED);
const SIZES = [1000, 3500 + random(1000), ...[0, 1, 2].map(() => 5000 + random(55_000)), 60_000];
const DELIVERIES = { whole: () => Infinity, 'in pieces': () => 1 + random([20, 1500, 9000][random(3)]) };

for (const bytes of SIZES) {
  it(`connects to a Sentinel and a node with certificates of ${bytes} bytes (SEED=${SEED})`, async (t) => {
    const own = certificateOf(bytes);
    for (const maxVersion of ['TLSv1.2', 'TLSv1.3']) {
      for (const [delivery, nextSize] of Object.entries(DELIVERIES)) {
        const front = (target) => terminator(t, target, { ...own, maxVersion, requestCert: true }, nextSize);
        const { client } = clientFor(t, {
          name: deployment.name,
          // The terminator runs in this process, and is slow on a busy machine.
          sentinelTimeout: 10_000,
          sentinels: [await front(deployment.sentinels[0])],
          natMap: { [`${deployment.master.host}:${deployment.master.port}`]: await front(deployment.master) },
          tls: own,
          sentinelTLS: own
        });
        const outcome = await Promise.race([client.ping(), nextEvent(client, 'error')]);
        assert.equal(outcome, 'PONG', `${maxVersion}, ${delivery}: ${outcome}`);
        client.disconnect();
      }
    }
  });
}

it('names the limit if a chain exceeds it', async (t) => {
  const own = certificateOf(70_000);
  const address = await terminator(t, deployment.master, own, DELIVERIES.whole);
  const { client } = clientFor(t, { ...address, tls: { ca: own.ca } });
  assert.match((await nextEvent(client, 'error')).message, /chain exceeds 64 KiB/);
});
