'use strict';

// Compares the client with Node's own `tls` on valid and invalid certificates.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const { once } = require('node:events');
const net = require('node:net');
const { pipeline } = require('node:stream');
const tls = require('node:tls');
const { afterEach, describe, it } = require('node:test');
const { metricsText } = require('../../lib/metrics');
const { CA_EXTENSIONS, SERVER_EXTENSIONS, certificateChain } = require('../support/certificate-chain');
const { clientGroup } = require('../support/fixtures');
const { echo, mockServerFor } = require('../support/mock-server');

const { create, disconnectAll } = clientGroup();
afterEach(disconnectAll);

/** The server itself must not refuse weak keys. */
const ANY_STRENGTH = { ciphers: 'DEFAULT@SECLEVEL=0' };
const ca = (/** @type {string} */ more) => ({ extensions: `${CA_EXTENSIONS}\n${more}` });
const leaf = (/** @type {string} */ more) => ({ extensions: `${SERVER_EXTENSIONS}\n${more}` });
const onlyFirm = (/** @type {string} */ name) =>
  ca(`nameConstraints=critical,permitted;dirName:firm\n[firm]\nO=${name}`);
const COMMON_NAME_ONLY = { subject: '/O=Firm/CN=localhost', extensions: 'basicConstraints=CA:FALSE' };
/** rustls does not support this key. */
const P521 = { key: 'P-521' };
const NO_CA = { extensions: 'basicConstraints=critical,CA:FALSE' };
/** Adds trust settings to a certificate. */
const marked = (input, ...settings) =>
  String(execFileSync('openssl', ['x509', '-trustout', ...settings], { input }));

const listen = (t, options) => mockServerFor(t, { tls: { ...ANY_STRENGTH, ...options }, onCommand: echo });

/** @returns {Promise<string>} 'accepted', or the error message */
function resultOfClient(port, options) {
  const client = create({ host: '127.0.0.1', port, tls: options });
  return new Promise((resolve) => {
    client.on('error', ({ code, message }) => resolve(`${code} ${message}`));
    client.echo('accepted').then(resolve, () => undefined);
  });
}

async function nodeAccepts(port, options) {
  const socket = tls.connect({ host: '127.0.0.1', port, ...options });
  const accepted = await once(socket, 'secureConnect').then(
    () => true,
    () => false
  );
  socket.destroy();
  return accepted;
}

async function compare(t, chain, { server = {}, client = {} } = {}) {
  const { port } = await listen(t, { cert: chain.cert, key: chain.key, ...server });
  const more = typeof client === 'function' ? client(chain.levels) : client;
  const options = { ca: chain.ca, servername: 'localhost', ...more };
  return { node: await nodeAccepts(port, options), ours: await resultOfClient(port, options) };
}

describe('connects, as Node.js does, with', () => {
  const VALID = {
    'a P-384 CA that signs with SHA-512': [{ key: 'P-384' }, { digest: 'sha512' }],
    'a P-256 CA that signs with SHA-224': [{}, { digest: 'sha224' }],
    'a P-521 CA': [P521, {}],
    'a P-521 intermediate CA': [{}, P521, {}],
    'an Ed448 CA': [{ key: 'Ed448' }, {}],
    'an RSA CA that signs with PSS': [{ key: 'RSA-2048' }, { pss: true }],
    'an RSA-PSS CA': [{ key: 'RSA-PSS' }, {}],
    'a P-521 server key': [{}, P521],
    'an RSA-PSS server key': [{}, { key: 'RSA-PSS' }],
    'a dirName constraint': [onlyFirm('Firm'), {}],
    'a critical policy': [{}, leaf('certificatePolicies=critical,1.2.3.4')],
    'a critical policy constraint': [{}, ca('policyConstraints=critical,inhibitPolicyMapping:0'), {}],
    'CA:TRUE on the server': [{}, leaf(CA_EXTENSIONS)],
    'a trusted self-signed certificate': [leaf(CA_EXTENSIONS)],
    'only a common name': [{}, COMMON_NAME_ONLY],
    'X.509 version 1': [{ extensions: null }, { ...COMMON_NAME_ONLY, extensions: null }]
  };
  for (const [title, specs] of Object.entries(VALID)) {
    it(title, async (t) => {
      assert.deepEqual(await compare(t, certificateChain(...specs)), { node: true, ours: 'accepted' });
    });
  }

  for (const key of ['P-256', 'RSA-2048']) {
    it(`X.509 version 1 and ${key} over TLS 1.2`, async (t) => {
      const chain = certificateChain({}, { ...COMMON_NAME_ONLY, key, extensions: null });
      const result = await compare(t, chain, { server: { maxVersion: 'TLSv1.2' } });
      assert.deepEqual(result, { node: true, ours: 'accepted' });
    });
  }

  it('a P-521 CA among the system CAs, and an IP address', async (t) => {
    const chain = certificateChain(P521, {}, {});
    const client = { ca: [...tls.rootCertificates, chain.ca], servername: undefined };
    assert.deepEqual(await compare(t, chain, { client }), { node: true, ours: 'accepted' });
  });

  it('a root that its file trusts for servers', async (t) => {
    const client = ([root]) => ({ ca: marked(root, '-addtrust', 'serverAuth') });
    assert.deepEqual(await compare(t, certificateChain({}, {}), { client }), {
      node: true,
      ours: 'accepted'
    });
  });

  it('an intermediate that only the client has, among the system CAs', async (t) => {
    const chain = certificateChain({}, {}, {});
    const client = { ca: [...tls.rootCertificates, ...chain.levels.slice(0, 2)] };
    const result = await compare(t, { ...chain, cert: chain.levels[2] }, { client });
    assert.deepEqual(result, { node: true, ours: 'accepted' });
  });

  for (const key of ['P-521', 'RSA-PSS']) {
    it(`a ${key} client key`, async (t) => {
      const { levels, ...own } = certificateChain({}, { key });
      const { ca, ...pair } = certificateChain({}, {});
      const { port } = await listen(t, { ...pair, ca: own.ca, requestCert: true });
      assert.equal(await resultOfClient(port, { ...own, ca }), 'accepted');
      const otherKey = certificateChain({ key }).key;
      assert.throws(() => create({ tls: { ...own, key: otherKey }, lazyConnect: true }), /no pair/);
    });
  }
});

describe('connects, unlike Node.js, if the trusted CA', () => {
  const ANCHORS = {
    'is an intermediate': [[{}, {}, {}], ([, middle]) => ({ ca: middle })],
    'is an expired intermediate': [[{}, { days: [-9, -2] }, {}], ([, middle]) => ({ ca: middle })],
    'has expired': [[{ days: [-9, -2] }, {}, {}]],
    'is not valid yet': [[{ days: [2, 9] }, {}]],
    'has a key usage without keyCertSign': [[ca('keyUsage=critical,digitalSignature'), {}]]
  };
  for (const [title, [specs, client]] of Object.entries(ANCHORS)) {
    it(title, async (t) => {
      assert.deepEqual(await compare(t, certificateChain(...specs), { client }), {
        node: false,
        ours: 'accepted'
      });
    });
  }
});

it('matches names as Node.js does', async (t) => {
  const patterns = [
    '*.a.test',
    'r*s.b.test',
    '*.test',
    'x.*.c.test',
    '**.d.test',
    'UPPER.e.test.',
    'xn--*.f.test'
  ];
  const extensions = `subjectAltName=${patterns.map((name) => `DNS:${name}`)},URI:redis://uri.test`;
  const chain = certificateChain({}, { subject: '/CN=common.g.test', extensions });
  const { port } = await listen(t, chain);
  const accepted = ['x.a.test', 'redis_1.a.test', 'X.A.test.', 'redis.b.test', 'rs.b.test', 'upper.e.test'];
  const rejected = ['a.test', 'x.y.a.test', 'r.b.test', 'x.y.c.test', 'x.d.test', 'xn--a.f.test', 'uri.test'];
  for (const servername of [...accepted, ...rejected, 'common.g.test', undefined]) {
    const [options, isValid] = [{ ca: chain.ca, servername }, accepted.includes(servername)];
    assert.equal(await nodeAccepts(port, options), isValid, servername);
    assert.match(
      await resultOfClient(port, options),
      isValid ? /^accepted$/ : /not valid for name/,
      servername
    );
  }
});

describe('follows the security level of this Node.js for', () => {
  const WEAK = {
    'an RSA-1024 server key': [{}, { key: 'RSA-1024' }],
    'an RSA-1024 CA': [{ key: 'RSA-1024' }, {}],
    'a SHA-1 signature': [{ key: 'RSA-2048' }, { digest: 'sha1' }]
  };
  for (const [title, specs] of Object.entries(WEAK)) {
    it(title, async (t) => {
      const { node, ours } = await compare(t, certificateChain(...specs));
      assert.match(ours, node ? /^accepted$/ : /ERR_REDIS_TLS .*too weak/);
    });
  }

  it('an RSA-2048 key, if the default ciphers raise the level', async (t) => {
    const { DEFAULT_CIPHERS } = tls;
    t.after(() => Object.assign(tls, { DEFAULT_CIPHERS }));
    const chain = certificateChain({ key: 'RSA-2048' }, {});
    assert.deepEqual(await compare(t, chain), { node: true, ours: 'accepted' });
    tls.DEFAULT_CIPHERS += ':@SECLEVEL=3';
    const { node, ours } = await compare(t, chain);
    assert.equal(node, false);
    assert.match(ours, /too weak/);
  });
});

describe('rejects, as Node.js does, and names the cause:', () => {
  const INVALID = {
    'an expired certificate': [[P521, { days: [-9, -3] }], /server's certificate expired 3 days ago/],
    'an expired intermediate CA': [[{}, { days: [-9, -2] }, {}], /CA certificate .* expired 2 days ago/],
    'an expired self-signed certificate': [[{ ...leaf(CA_EXTENSIONS), days: [-9, -3] }], /expired/],
    'a certificate that is not valid yet': [[P521, { days: [5.5, 9] }], /not valid yet, for 5 days/],
    'another name': [[P521, { extensions: 'subjectAltName=DNS:other' }], /not valid for name "localhost"/],
    'a common name beside another DNS name': [
      [{}, { ...COMMON_NAME_ONLY, extensions: 'subjectAltName=DNS:other' }],
      /not valid for name "localhost", only for other:/
    ],
    'a violated dirName constraint': [[onlyFirm('Other'), {}], /permitted subtree violation/],
    'a common name outside of a DNS constraint': [
      [ca('nameConstraints=permitted;DNS:example.com'), { ...COMMON_NAME_ONLY, subject: '/CN=redis.test' }],
      /permitted subtree violation/,
      { servername: 'redis.test' }
    ],
    'an unknown critical extension': [[{}, leaf('1.2.3.4=critical,ASN1:NULL')], /critical extension/],
    'a certificate for clients only': [[{}, leaf('extendedKeyUsage=clientAuth')], /purpose/],
    'an intermediate that is not a CA': [[{}, { extensions: 'basicConstraints=CA:FALSE' }, {}], /invalid CA/],
    'an exceeded path length': [[{}, { extensions: `${CA_EXTENSIONS},pathlen:0` }, {}, {}], /path length/],
    'the path length of a root, although the intermediate is trusted, too': [
      [{ extensions: `${CA_EXTENSIONS},pathlen:0` }, {}, {}],
      /CA certificate "level-0" .*path length/,
      ([root, middle]) => ({ ca: middle + root })
    ],
    'a certificate that another server has signed, whose full chain is in the CA file': [
      [{}, NO_CA, {}],
      /CA certificate "level-1" .*invalid CA/,
      ([root, other]) => ({ ca: other + root })
    ],
    'the same without the root': [[{}, NO_CA, {}], /"level-1" .*invalid CA/, ([, other]) => ({ ca: other })],
    'a root that is not a CA': [
      [{ extensions: `${NO_CA.extensions}\nkeyUsage=digitalSignature` }, {}],
      /invalid CA/
    ],
    "only the server's certificate in the CA file": [[{}, {}], /UnknownIssuer/, ([, own]) => ({ ca: own })],
    'an intermediate without keyCertSign': [[{}, ca('keyUsage=cRLSign'), {}], /CA certificate "level-1" /],
    'a root for clients only': [[ca('extendedKeyUsage=clientAuth\nkeyUsage=cRLSign'), {}], /"level-0" /],
    'a root with an unknown critical extension': [
      [ca('1.2.3.4=critical,ASN1:NULL'), {}],
      /critical extension/
    ],
    'an expired certificate below an expired root': [
      [{ days: [-9, -2] }, { days: [-9, -3] }],
      /server's certificate expired 3/
    ],
    'a key usage that excludes TLS': [[{}, leaf('keyUsage=critical,nonRepudiation')], /purpose/],
    'a root that its file rejects for servers': [
      [{}, {}, {}],
      /"level-0" .*certificate rejected/,
      ([root]) => ({ ca: marked(root, '-addreject', 'serverAuth') })
    ],
    'a root that its file trusts only for e-mail': [
      [{}, {}],
      /certificate rejected/,
      ([root]) => ({ ca: marked(root, '-addtrust', 'emailProtection') })
    ]
  };
  for (const [title, [specs, cause, client]] of Object.entries(INVALID)) {
    it(title, async (t) => {
      const { node, ours } = await compare(t, certificateChain(...specs), { client });
      assert.equal(node, false);
      assert.match(ours, /^ERR_REDIS_TLS /);
      assert.match(ours, cause);
      assert.doesNotMatch(ours, /Other\(|Error\(|\d+, \d+, \d+/);
    });
  }

  it('a CA with the trusted name and another key', async (t) => {
    const client = { ca: certificateChain(P521, {}).ca };
    const { node, ours } = await compare(t, certificateChain(P521, {}), { client });
    assert.equal(node, false);
    assert.match(ours, /UnknownIssuer|signature failure/);
  });

  it('a chain that another client has accepted with other CAs', async (t) => {
    const chain = certificateChain({}, {});
    assert.equal((await compare(t, chain)).ours, 'accepted');
    assert.match((await compare(t, chain, { client: { ca: undefined } })).ours, /UnknownIssuer/);
  });

  it('an untrusted chain with rejectUnauthorized: undefined and NODE_TLS_REJECT_UNAUTHORIZED=0', async (t) => {
    process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0';
    t.after(() => delete process.env.NODE_TLS_REJECT_UNAUTHORIZED);
    const client = { ca: undefined, rejectUnauthorized: undefined };
    const { node, ours } = await compare(t, certificateChain({}, {}), { client });
    assert.equal(node, false);
    assert.match(ours, /UnknownIssuer/);
  });

  it('a handshake signature over other data', async (t) => {
    const { ca, ...pair } = certificateChain({}, { ...COMMON_NAME_ONLY, extensions: null });
    const server = await listen(t, { ...pair, maxVersion: 'TLSv1.2' });
    // TLS 1.2 signs the random bytes of the ServerHello, which begin at offset 11.
    const proxy = net.createServer((client) => {
      const upstream = net.connect(server.port, '127.0.0.1');
      upstream.once('data', (hello) => {
        hello[20] ^= 1;
      });
      pipeline(client, upstream, client, () => undefined);
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    t.after(() => proxy.close());
    const [{ port }, options] = [proxy.address(), { ca, servername: 'localhost' }];
    assert.equal(await nodeAccepts(port, options), false);
    assert.match(await resultOfClient(port, options), /handshake signature does not match its certificate/);
  });

  it('a self-signed certificate that is not trusted', async (t) => {
    const client = { ca: certificateChain({}, {}).ca };
    const chain = certificateChain({ ...leaf(CA_EXTENSIONS), subject: '/CN=own' });
    const { node, ours } = await compare(t, chain, { client });
    assert.equal(node, false);
    assert.match(ours, /not signed by a trusted CA .* add the root CA to tls\.ca/);
  });
});

describe('names the remedy for a server that only Node.js can reach:', () => {
  const UNSUPPORTED = {
    'a P-521 key over TLS 1.2': [P521, {}, /needs TLS 1\.3/],
    'an RSA-PSS key over TLS 1.2': [{ key: 'RSA-PSS' }, {}, /needs TLS 1\.3/],
    'only CBC ciphers': [{}, { ciphers: 'ECDHE-ECDSA-AES128-SHA256' }, /AES-GCM or ChaCha20/]
  };
  for (const [title, [spec, more, remedy]] of Object.entries(UNSUPPORTED)) {
    it(title, async (t) => {
      const server = { maxVersion: 'TLSv1.2', ...more };
      assert.match((await compare(t, certificateChain({}, spec), { server })).ours, remedy);
    });
  }
});

describe('certificate expiry', () => {
  const SOON = { days: [-70, 20.5] };

  async function connect(t, serverSpecs, clientSpecs) {
    const { ca, ...pair } = certificateChain(...serverSpecs);
    const { cert, key } = clientSpecs ? certificateChain(...clientSpecs) : {};
    const server = await listen(t, pair);
    const client = create({ host: '127.0.0.1', port: server.port, tls: { ca, cert, key } });
    const warnings = [];
    client.on('warning', ({ code, message }) => code === 'REDIS_TLS_EXPIRING' && warnings.push(message));
    await client.ping();
    return { client, server, warnings };
  }

  const CASES = {
    'the server certificate': ['server', [{}, SOON], undefined, /^the server certificate of 127\.0\.0\.1:/],
    'the root CA': ['ca', [SOON, {}], undefined, /^a CA certificate in the chain of 127\.0\.0\.1:/],
    'an intermediate CA': ['ca', [{}, SOON, {}], undefined, /^a CA certificate/],
    'the client certificate': ['client', [{}, {}], [{}, SOON], /^the client certificate/]
  };
  for (const [title, [kind, serverSpecs, clientSpecs, subject]] of Object.entries(CASES)) {
    it(`warns once about ${title}, and reports the time left as a metric`, async (t) => {
      const { client, server, warnings } = await connect(t, serverSpecs, clientSpecs);
      const reconnected = once(client, 'ready');
      server.drop();
      await reconnected;
      assert.equal(warnings.length, 1);
      assert.match(warnings[0], subject);
      assert.match(warnings[0], /expires in 20 days \(\d{4}-\d\d-\d\d/);
      const sample = new RegExp(`^redis_native_certificate_expiry_seconds\\{.*kind="${kind}"\\} (.+)$`, 'm');
      assert.equal(Math.floor(Number(sample.exec(metricsText([client]))[1]) / 86_400), 20);
    });
  }

  it('does not warn more than 30 days ahead', async (t) => {
    const { client, warnings } = await connect(t, [{}, { days: [-300, 31] }], [{}, {}]);
    assert.deepEqual(warnings, []);
    assert.deepEqual(Object.keys(client.stats().certificateExpiry), ['server', 'ca', 'client']);
  });

  it('warns about a short-lived certificate only in the last third of its lifetime', async (t) => {
    const early = { days: [-3.9, 2.1] };
    const { client, warnings } = await connect(t, [early, early], [{}, { days: [0, 1] }]);
    assert.deepEqual(warnings, []);
    assert.equal(Math.floor(client.stats().certificateExpiry.server / 86_400), 2);

    const late = await connect(t, [{}, { days: [-4.1, 1.9] }]);
    assert.match(late.warnings.join(), /^the server certificate .* expires in 45 hours/);
  });
});
