'use strict';

// Certificates and keys of the client that are renewed in their files while it runs, and servers that want the
// handshake again.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, beforeEach, describe, it } = require('node:test');
const { Redis } = require('../..');
const { optionsFromEnvironment } = require('../../lib/options/environment');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { mockServerFor, startMockServer } = require('../support/mock-server');
const { nextEvent } = require('../support/next-event');
const { clientFor } = require('../support/fixtures');

const pem = (file) => fs.readFileSync(file, 'utf8');
const QUICK = { reconnectDelay: 20, reconnectDelayMax: 20 };

let certificates;
let files;
let server;
before(async () => {
  certificates = await makeCertificates(temporaryFolder('tls-renewal-'));
  const { cert, key } = certificates.server;
  server = await startMockServer({
    tls: {
      cert: pem(cert),
      key: pem(key),
      ca: pem(certificates.ca),
      requestCert: true,
      rejectUnauthorized: true
    },
    // BLPOP blocks. Other commands return the serial number of the client's certificate.
    onCommand: (socket, [name]) =>
      name === 'blpop' ? '' : `+${socket.getPeerCertificate().serialNumber}\r\n`
  });
});
after(() => server.stop());

const serialOf = ({ cert }) => new (require('node:crypto').X509Certificate)(pem(cert)).serialNumber;

/** As the programs do that renew certificates: a reader sees the old file or the new one. */
function replace(file, content) {
  fs.writeFileSync(`${file}.new`, content);
  fs.renameSync(`${file}.new`, file);
}

beforeEach(() => {
  const folder = temporaryFolder('tls-files-');
  files = {
    ca: path.join(folder, 'ca.pem'),
    cert: path.join(folder, 'cert.pem'),
    key: path.join(folder, 'key.pem')
  };
  replace(files.ca, pem(certificates.ca));
  install(certificates.client);
});

function install({ cert, key }) {
  replace(files.cert, pem(cert));
  replace(files.key, pem(key));
}

function open(t, tls) {
  const { client, errors } = clientFor(t, { host: '127.0.0.1', port: server.port, tls, ...QUICK });
  const warnings = [];
  client.on('warning', (warning) => warnings.push(warning));
  return { client, errors, warnings };
}

/** Has the client connect anew, and asks who it is. */
async function again(client) {
  const ready = nextEvent(client, 'ready');
  server.drop();
  await ready;
  return client.call('whoami');
}

describe('files of certificates that are renewed while a client runs', () => {
  const fromEnvironment = () =>
    optionsFromEnvironment({
      ENABLE_JAMBONES_REDIS_TLS: '1',
      JAMBONES_REDIS_TLS_CA_FILE: files.ca,
      JAMBONES_REDIS_TLS_CERT_FILE: files.cert,
      JAMBONES_REDIS_TLS_KEY_FILE: files.key
    }).tls;

  for (const [form, tls] of [
    ['tls.files', () => ({ files })],
    ['the environment', fromEnvironment]
  ]) {
    it(`are used by the next connection: ${form}`, async (t) => {
      const { client, errors, warnings } = open(t, tls());
      assert.equal(await client.call('whoami'), serialOf(certificates.client));
      install(certificates.server);
      assert.equal(await again(client), serialOf(certificates.server));
      assert.deepEqual([errors, warnings], [[], []]);
    });
  }

  it('are not read if their contents were given as options', async (t) => {
    const { client } = open(t, { ca: pem(files.ca), cert: pem(files.cert), key: pem(files.key) });
    await client.call('whoami');
    install(certificates.server);
    assert.equal(await again(client), serialOf(certificates.client));
  });

  it('include the CA file', async (t) => {
    const { client, errors } = open(t, { files });
    await client.call('whoami');
    replace(files.ca, pem(certificates.wrongCa));
    const refused = nextEvent(client, 'error');
    server.drop();
    assert.equal((await refused).code, 'ERR_REDIS_TLS');
    replace(files.ca, pem(certificates.ca));
    assert.equal(await client.call('whoami'), serialOf(certificates.client));
    assert.ok(errors.every(({ code }) => code === 'ERR_REDIS_TLS'));
  });

  const BROKEN = {
    'that are half written': [() => fs.truncateSync(files.cert, 100), /tls\.cert: truncated PEM/],
    'that are gone': [() => fs.rmSync(files.key), /tls\.key: .*key\.pem: No such file/],
    'of which one is still the old one': [
      () => replace(files.cert, pem(certificates.server.cert)),
      /tls\.cert with tls\.key/
    ]
  };
  for (const [what, [spoil, expected]] of Object.entries(BROKEN)) {
    it(`${what} leave the last ones in use, cause one warning, and can be repaired`, async (t) => {
      const { client, errors, warnings } = open(t, { files });
      await client.call('whoami');
      spoil();
      assert.equal(await again(client), serialOf(certificates.client));
      assert.equal(await again(client), serialOf(certificates.client));
      assert.deepEqual(
        warnings.map(({ code }) => code),
        ['REDIS_TLS_FILES']
      );
      assert.match(warnings[0].message, expected);
      assert.doesNotMatch(warnings[0].message, /PRIVATE KEY/);
      install(certificates.server);
      assert.equal(await again(client), serialOf(certificates.server));
      assert.deepEqual(errors, []);
    });

    it(`${what} leave the last ones in use for the second connection of a blocking command`, async (t) => {
      const { client, errors, warnings } = open(t, { files });
      await client.call('whoami');
      spoil();
      client.blpop('queue', 0).catch(() => undefined);
      const serial = serialOf(certificates.client);
      assert.deepEqual(await Promise.all([client.call('whoami'), client.brpop('queue', 0)]), [
        serial,
        serial
      ]);
      assert.deepEqual([errors, warnings.map(({ code }) => code)], [[], ['REDIS_TLS_FILES']]);
    });
  }

  it('that are unreadable when the client is created cause an error that names the option', () => {
    const missing = { ...files, key: `${files.key}.missing` };
    assert.throws(() => new Redis({ lazyConnect: true, tls: { files: missing } }), {
      code: 'ERR_REDIS_CONFIGURATION',
      message: /tls\.files\.key.*ENOENT/
    });
  });
});

describe('a TLS 1.2 renegotiation', () => {
  it('is refused or ignored, and no reply is lost or mismatched', async (t) => {
    const { cert, key } = certificates.server;
    const eager = await mockServerFor(t, {
      tls: { cert: pem(cert), key: pem(key), maxVersion: 'TLSv1.2' },
      onCommand(socket, [, text]) {
        socket.renegotiate({}, () => undefined);
        return `+${text}\r\n`;
      }
    });
    const tls = { ca: pem(certificates.ca) };
    const { client } = clientFor(t, { host: '127.0.0.1', port: eager.port, tls, ...QUICK });
    for (let i = 0; i < 5; i++) assert.equal(await client.echo(`text ${i}`), `text ${i}`);
  });
});
