'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { after, afterEach, before, describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { findRedis, supportsTls } = require('../../scripts/servers/redis-binary');
const { startRedis } = require('../../scripts/servers/redis-server');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { nextEvent } = require('../support/next-event');
const { clientMaker } = require('../support/client-maker');

/** A client that does not get in says why long before this. */
const PATIENCE = 2000;

describe('TLS', async () => {
  const { server: binary } = await findRedis();
  if (!(await supportsTls(binary))) {
    it('cannot be tested with this server', { skip: true }, () => {});
    return;
  }
  let certificates;
  let open;
  let mutual;
  const pem = (file) => fs.readFileSync(file, 'utf8');

  const clients = clientMaker();
  const create = ({ host, port }, tls, options) =>
    clients.create({ host, port, commandTimeout: PATIENCE, tls, ...options });
  afterEach(clients.disconnectAll);

  before(async () => {
    certificates = await makeCertificates(temporaryFolder('client-tls-'));
    const { ca, server } = certificates;
    open = await startRedis({ tls: { ca, ...server, clientAuth: false } });
    mutual = await startRedis({ tls: { ca, ...server, clientAuth: true }, password: 'secret' });
  });
  after(() => Promise.all([open.stop(), mutual.stop()]));

  it('trusts a CA that is given as text, as a Buffer or in a list', async () => {
    const ca = pem(certificates.ca);
    for (const given of [ca, Buffer.from(ca), [pem(certificates.wrongCa), ca]]) {
      assert.equal(await create(open, { ca: given }).ping(), 'PONG');
    }
  });

  it('carries commands and replies of all sizes', async () => {
    const client = create(open, { ca: pem(certificates.ca) });
    const value = Buffer.alloc(5 * 2 ** 20, 'abcé');
    assert.equal(await client.set('large', value), 'OK');
    assert.ok((await client.getBuffer('large')).equals(value));
    const answers = await Promise.all(Array.from({ length: 2000 }, (_, i) => client.echo(String(i))));
    assert.ok(answers.every((text, i) => text === String(i)));
  });

  it('a URL with rediss: means TLS', async () => {
    const url = `rediss://${open.host}:${open.port}`;
    const client = clients.create(url, { tls: { ca: pem(certificates.ca) } });
    assert.equal(await client.ping(), 'PONG');
  });

  it('rejectUnauthorized: false accepts it all the same', async () => {
    assert.equal(await create(open, { rejectUnauthorized: false }).ping(), 'PONG');
    const client = create(open, {
      ca: pem(certificates.wrongCa),
      rejectUnauthorized: false,
      servername: 'x.example'
    });
    assert.equal(await client.ping(), 'PONG');
  });

  it('is told when the server does not know who signed the one it shows', async () => {
    const tls = {
      ca: pem(certificates.ca),
      cert: pem(certificates.strangeClient.cert),
      key: pem(certificates.strangeClient.key)
    };
    const error = await nextEvent(create(mutual, tls, { password: 'secret' }), 'error');
    assert.match(error.message, /127\.0\.0\.1.*(?:UnknownCA|unknown ?ca|certificate)/i);
  });
});
