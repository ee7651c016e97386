// test: quick runtime
'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { optionsFromEnvironment: options } = require('../../lib/options/environment');
const createHelpers = require('../..');
const { refuses } = require('../support/refuses');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

const SENTINEL_MODE = { JAMBONES_REDIS_SENTINELS: 's1', JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'jambonz' };

describe('TLS', () => {
  const certificate = '-----BEGIN CERTIFICATE-----\nMII=\n-----END CERTIFICATE-----\n';
  const privateKey = '-----BEGIN EC PRIVATE KEY-----\nHUSH\n-----END EC PRIVATE KEY-----\n';
  const folder = temporaryFolder('environment-');
  const file = (name, content) => {
    const full = path.join(folder, name);
    fs.writeFileSync(full, content);
    return full;
  };
  const ca = file('ca.pem', certificate);
  const cert = file('cert.pem', certificate);
  const key = file('key.pem', privateKey);
  const missing = path.join(folder, 'missing.pem');
  const ON = { ENABLE_JAMBONES_REDIS_TLS: '1' };
  const FILES = {
    JAMBONES_REDIS_TLS_CA_FILE: ca,
    JAMBONES_REDIS_TLS_KEY_FILE: key,
    JAMBONES_REDIS_TLS_CERT_FILE: cert
  };

  for (const word of ['0', 'false', 'no', 'off', '', 'FALSE', 'Off', ' no ', ' ']) {
    it(`${JSON.stringify(word)} is off`, () =>
      assert.equal('tls' in options({ ENABLE_JAMBONES_REDIS_TLS: word }), false));
  }
  for (const word of ['1', 'true', 'yes', 'on', 'TRUE', ' On ', 'anything']) {
    it(`${JSON.stringify(word)} is on`, () =>
      assert.deepEqual(options({ ENABLE_JAMBONES_REDIS_TLS: word }).tls, {}));
  }

  const contents = {
    ca: Buffer.from(certificate),
    key: Buffer.from(privateKey),
    cert: Buffer.from(certificate),
    files: { ca, key, cert }
  };

  it('reads the files for a standalone Redis', () => {
    assert.deepEqual(options({ ...ON, ...FILES }), { host: 'localhost', port: 6379, tls: contents });
  });
  it('names the variable of a file with invalid content', (t) => {
    const env = { ...ON, JAMBONES_REDIS_TLS_CA_FILE: ca };
    Object.assign(process.env, env);
    t.after(() => {
      for (const name of Object.keys(env)) delete process.env[name];
    });
    assert.throws(() => createHelpers({}), {
      name: 'ConfigurationError',
      variable: 'JAMBONES_REDIS_TLS_CA_FILE',
      message: /^JAMBONES_REDIS_TLS_CA_FILE names a file whose content cannot be used: .*openssl x509/
    });
  });
  it('applies to Sentinels and data nodes', () => {
    const read = options({ ...SENTINEL_MODE, ...ON, ...FILES });
    assert.deepEqual(read, {
      sentinels: [{ host: 's1', port: 26379 }],
      name: 'jambonz',
      tls: contents,
      sentinelTLS: contents,
      enableTLSForSentinelMode: true
    });
    assert.notEqual(read.tls, read.sentinelTLS);
  });
  for (const word of ['0', 'false', 'no', 'off']) {
    it(`applies only to data nodes with JAMBONES_REDIS_SENTINEL_TLS=${word}`, () => {
      const read = options({ ...SENTINEL_MODE, ...ON, JAMBONES_REDIS_SENTINEL_TLS: word });
      assert.deepEqual([read.tls, read.enableTLSForSentinelMode, 'sentinelTLS' in read], [{}, true, false]);
    });
  }
  for (const word of ['', '1', 'yes']) {
    it(`applies to Sentinels with JAMBONES_REDIS_SENTINEL_TLS=${JSON.stringify(word)}`, () => {
      assert.deepEqual(
        options({ ...SENTINEL_MODE, ...ON, JAMBONES_REDIS_SENTINEL_TLS: word }).sentinelTLS,
        {}
      );
    });
  }
  it('files are ignored while TLS is off', () => {
    const env = {
      ENABLE_JAMBONES_REDIS_TLS: '0',
      JAMBONES_REDIS_TLS_CA_FILE: missing,
      JAMBONES_REDIS_TLS_KEY_FILE: missing
    };
    assert.deepEqual(options(env), { host: 'localhost', port: 6379 });
  });

  refuses(
    'Sentinels with TLS, data nodes without',
    { ...SENTINEL_MODE, JAMBONES_REDIS_SENTINEL_TLS: 'yes' },
    'JAMBONES_REDIS_SENTINEL_TLS',
    'is "yes", but ENABLE_JAMBONES_REDIS_TLS is off. Expected 0, false, no, off or no value: ' +
      'this variable only turns TLS off for the Sentinels. Set ENABLE_JAMBONES_REDIS_TLS=1 for TLS.'
  );
  const pair = (present, absent, file) =>
    it(`${present} alone is ignored with a warning`, (t) => {
      const warn = t.mock.method(process, 'emitWarning', () => {});
      const { tls, sentinelTLS } = options({ ...SENTINEL_MODE, ...ON, [present]: file });
      assert.deepEqual([tls, sentinelTLS], [{}, {}]);
      assert.deepEqual(
        warn.mock.calls.map((call) => call.arguments[0]),
        [`${present} has no effect without ${absent}, and is ignored`]
      );
    });
  pair('JAMBONES_REDIS_TLS_KEY_FILE', 'JAMBONES_REDIS_TLS_CERT_FILE', key);
  pair('JAMBONES_REDIS_TLS_CERT_FILE', 'JAMBONES_REDIS_TLS_KEY_FILE', cert);

  const unreadable = (reason) =>
    `cannot be read: ${reason}. Expected a PEM file that this process may read. ` +
    'Correct the path or the permissions, or unset the variable.';
  const mixedUp = (name) =>
    `contains no ${name}. Expected a ${name} (-----BEGIN ...-----). Check that the files are not mixed up, and ` +
    'convert DER to PEM.';
  const gone = unreadable(`ENOENT: no such file or directory, open '${missing}'`);
  for (const [variable, at, fault] of [
    ...Object.keys(FILES).map((variable) => [variable, missing, gone]),
    ['JAMBONES_REDIS_TLS_CA_FILE', folder, unreadable('EISDIR: illegal operation on a directory, read')],
    ['JAMBONES_REDIS_TLS_CA_FILE', key, mixedUp('PEM certificate')],
    ['JAMBONES_REDIS_TLS_KEY_FILE', cert, mixedUp('PEM private key')],
    ['JAMBONES_REDIS_TLS_CERT_FILE', key, mixedUp('PEM certificate')]
  ]) {
    const env = { ...ON, ...FILES, [variable]: at };
    refuses(
      `${variable}=${at.replace(folder, '.')}`,
      env,
      variable,
      `names the file "${at}", which ${fault}`
    );
  }
});
