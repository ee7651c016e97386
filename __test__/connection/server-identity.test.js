'use strict';

// `checkServerIdentity`, and the checks of a server that a client has already been connected to.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const fs = require('node:fs');
const tls = require('node:tls');
const { afterEach, before, describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { clientGroup, sentinelsFor } = require('../support/fixtures');
const { certificateChain } = require('../support/certificate-chain');
const { nextEvent } = require('../support/next-event');
const { echo, mockServerFor } = require('../support/mock-server');

const { create, disconnectAll } = clientGroup();
afterEach(disconnectAll);

/** Starts a server, and records its sessions and whether it has received data. */
async function serve(t, { cert, key }, more) {
  const server = await mockServerFor(t, { tls: { cert, key, ...more }, onCommand: echo });
  const seen = { resumed: [], hasData: false };
  server.server.on('secureConnection', (socket) => {
    seen.resumed.push(socket.isSessionReused());
    socket.on('data', () => {
      seen.hasData = true;
    });
  });
  const open = (options) => create({ host: '127.0.0.1', port: server.port, password: 'hush', tls: options });
  return { ...server, seen, open };
}

describe('checkServerIdentity', () => {
  let chain;
  before(() => {
    chain = certificateChain({}, {}, { extensions: 'subjectAltName=DNS:cache.firm.test' });
  });

  it('replaces the check of the name, and gets the arguments that Node.js passes', async (t) => {
    const { port, open } = await serve(t, chain);
    for (const servername of [undefined, 'alias.test']) {
      const calls = [];
      const options = { ca: chain.ca, servername, checkServerIdentity: (...args) => void calls.push(args) };
      const socket = tls.connect({ host: '127.0.0.1', port, ...options });
      await once(socket, 'secureConnect');
      socket.destroy();
      assert.equal(await open(options).echo('a'), 'a');
      assert.equal(calls.length, 2);
      assert.deepEqual(calls[1], calls[0]);
    }
  });

  const REJECTIONS = {
    'returns an error': [() => new Error('not pinned'), /not pinned$/],
    throws: [() => assert.fail('no pins loaded'), /no pins loaded$/],
    'returns a promise, as in Node.js': [async () => undefined, /not undefined$/]
  };
  for (const [title, [checkServerIdentity, reason]] of Object.entries(REJECTIONS)) {
    it(`rejects the server before the password is sent if it ${title}`, async (t) => {
      const { open, seen } = await serve(t, chain);
      const client = open({ ca: chain.ca, servername: 'cache.firm.test', checkServerIdentity });
      await nextEvent(client, 'error');
      const { code, message } = await nextEvent(client, 'error');
      assert.equal(code, 'ERR_REDIS_TLS');
      assert.match(message, /tls\.checkServerIdentity rejected/);
      assert.match(message, reason);
      assert.equal(seen.hasData, false);
    });
  }

  it('cannot accept an untrusted chain, and has no effect with rejectUnauthorized: false', async (t) => {
    const { open } = await serve(t, chain);
    const { message } = await nextEvent(open({ checkServerIdentity: () => undefined }), 'error');
    assert.match(message, /UnknownIssuer/);
    const client = open({ rejectUnauthorized: false, checkServerIdentity: () => new Error('no') });
    assert.equal(await client.echo('a'), 'a');
  });

  it('must be a function', () => {
    assert.throws(
      () => create({ tls: { checkServerIdentity: 'yes' } }),
      /tls\.checkServerIdentity .*function/
    );
  });

  it('is called again for a reconnection, which resumes no session', async (t) => {
    const { open, drop, seen } = await serve(t, chain);
    let calls = 0;
    const client = open({ ca: chain.ca, checkServerIdentity: () => void calls++ });
    await client.echo('a');
    drop();
    await nextEvent(client, 'ready');
    assert.deepEqual([seen.resumed, calls], [[false, false], 2]);
  });

  it('applies to Sentinels and to the connections of blocking commands, separately for each client', async (t) => {
    const certificates = await makeCertificates(temporaryFolder('identity-'));
    const files = { ca: certificates.ca, ...certificates.server };
    const { clientOptions } = await sentinelsFor(t, { replicas: 0, sentinels: 1, quorum: 1, tls: files });
    const common = { ca: fs.readFileSync(certificates.ca), servername: 'alias.test' };
    const open = (node, sentinel) =>
      create({
        ...clientOptions,
        tls: { ...common, checkServerIdentity: node },
        sentinelTLS: { ...common, checkServerIdentity: sentinel }
      });
    let nodeChecks = 0;
    const [accept, reject] = [() => undefined, () => new Error('not pinned')];
    const client = open(() => void nodeChecks++, accept);
    await client.ping();
    assert.deepEqual(await Promise.all([client.blpop('jobs', 0), client.rpush('jobs', 'a')]), [
      ['jobs', 'a'],
      1
    ]);
    assert.equal(nodeChecks, 2);
    assert.match(
      (await nextEvent(open(accept, reject), 'error')).message,
      /sentinelTLS\.checkServerIdentity/
    );
    assert.match((await nextEvent(open(reject, accept), 'error')).message, / tls\.checkServerIdentity/);
  });
});

describe('a server that was accepted is rejected', () => {
  it('once its certificate has expired, at the next reconnection', async (t) => {
    const chain = certificateChain({}, { days: [-1, 4 / 86_400] });
    const { open, drop, seen } = await serve(t, chain);
    const client = open({ ca: chain.ca }).on('ready', drop);
    const { message } = await nextEvent(client, 'error');
    assert.match(message, /certificate expired 0 days ago/);
    assert.deepEqual(seen.resumed.slice(0, 2), [false, false]);
  });

  it('while its CA is not among the default CAs', async (t) => {
    const chain = certificateChain({}, {});
    const { open, drop } = await serve(t, chain);
    const defaults = tls.getCACertificates('default');
    t.after(() => tls.setDefaultCACertificates(defaults));
    const client = open({});
    assert.match((await nextEvent(client, 'error')).message, /UnknownIssuer/);
    tls.setDefaultCACertificates([chain.ca]);
    assert.equal(await client.echo('a'), 'a');
    tls.setDefaultCACertificates([]);
    const errors = [open({}), client].map((one) => nextEvent(one, 'error'));
    drop();
    for (const { message } of await Promise.all(errors)) assert.match(message, /UnknownIssuer/);
  });
});
