'use strict';

// Doctor reads these facts from the client's real errors, and keeps them out of --json.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const fs = require('node:fs');
const { describe, it } = require('node:test');
const { inspect } = require('node:util');
const { dial } = require('../../cli/connection/dial');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { examine } = require('../support/examine');
const { clientFor, redisFor, sentinelsFor } = require('../support/fixtures');
const { mockServerFor } = require('../support/mock-server');
const { runCommand } = require('../support/run-command');

async function causeAt({ host, port }, tls) {
  const { client, reach } = await dial({ host, port, tls });
  client?.disconnect();
  return [reach.failedStep, reach.tlsFault];
}

describe('the cause of a failed connection', { concurrency: true }, () => {
  it('is known for a server that hangs', async (t) => {
    const server = await redisFor(t);
    server.pause();
    assert.deepEqual(await Promise.all([causeAt(server), causeAt(server, {})]), [
      ['login', undefined],
      ['tls', undefined]
    ]);
  });

  it('is known for a server that closes the connection in the TLS handshake', async (t) => {
    const server = await mockServerFor(t, { onConnect: (socket) => socket.once('data', () => socket.end()) });
    assert.deepEqual(await causeAt(server, {}), ['tls', 'closed']);
  });

  it('is known for a server that resets the connection', async (t) => {
    const onConnect = (socket) => socket.once('data', () => socket.resetAndDestroy());
    const server = await mockServerFor(t, { onConnect });
    assert.deepEqual(await causeAt(server, {}), ['tls', 'closed']);
    assert.deepEqual(await causeAt(server), ['login', undefined]);
  });

  it('is known for a server that requires a client certificate', async (t) => {
    const { ca, server: own } = await makeCertificates(temporaryFolder('failure-'));
    const tls = { ca: fs.readFileSync(ca) };
    const demand = {
      ...tls,
      cert: fs.readFileSync(own.cert),
      key: fs.readFileSync(own.key),
      requestCert: true
    };
    const causeWith = async (maxVersion) =>
      causeAt(await mockServerFor(t, { tls: { ...demand, maxVersion } }), tls);

    assert.deepEqual(await causeWith('TLSv1.2'), ['tls', 'client-certificate']);
    assert.deepEqual(await causeWith('TLSv1.3'), ['login', 'client-certificate']);
  });

  it('does not appear when the error is logged', async (t) => {
    const { host, port } = await redisFor(t);
    const [error] = await once(clientFor(t, { host, port, tls: {} }).client, 'error');
    assert.equal(error.tlsFault, 'plain-text');
    assert.doesNotMatch(inspect(error), /failedStep|tlsFault/);
  });

  it('is known for a server without TLS', async (t) => {
    assert.deepEqual(await causeAt(await redisFor(t), {}), ['tls', 'plain-text']);
  });

  it('is known for a certificate with another name', async (t) => {
    const { ca, server: own } = await makeCertificates(temporaryFolder('failure-'));
    const server = await redisFor(t, { tls: { ca, ...own } });
    // The message quotes the name, whose words must not count.
    const tls = { ca: fs.readFileSync(ca), servername: 'closed.test' };
    assert.deepEqual(await causeAt(server, tls), ['tls', 'name']);
  });
});

it('a needless password is traced to its node or Sentinel', async (t) => {
  const { master, sentinels, env } = await sentinelsFor(t, { replicas: 0, sentinels: 1 });
  const passwords = {
    JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: 'needless',
    JAMBONES_REDIS_SENTINEL_PASSWORD: 'needless'
  };
  const { findings } = await examine({ ...env, ...passwords });

  const found = findings.filter(({ id }) => id === 'password-not-needed');
  const [sentinel, node] = [sentinels[0], master].map(({ host, port }) => `${host}:${port}`);
  assert.deepEqual(
    found.map(({ servers }) => servers),
    [[sentinel], [node]]
  );

  const { client } = clientFor(t, { host: master.host, port: master.port, password: 'needless' });
  const [warning] = await once(client, 'warning');
  assert.deepEqual(warning, { code: 'REDIS_PASSWORD_NOT_NEEDED', message: found[1].text });
});

it('--json has only the documented fields of a finding, and no internal facts', async (t) => {
  const { replicas, env } = await sentinelsFor(t);
  replicas[0].pause();
  const { findings, facts } = JSON.parse((await runCommand(['doctor', '--json'], { env })).stdout);

  const documented = [
    'id',
    'topic',
    'text',
    'level',
    'advice',
    'concerns',
    'consequence',
    'advisory',
    'afterwards'
  ];
  assert.deepEqual(
    findings.flatMap(Object.keys).filter((field) => !documented.includes(field)),
    []
  );
  const { reach } = facts.nodes.find(({ address }) => address.endsWith(`:${replicas[0].port}`));
  assert.deepEqual(Object.keys(reach), ['ok', 'ms', 'code', 'message']);
  assert.doesNotMatch(JSON.stringify(facts), /isOverdue|offsetReadAt|isWriteUnanswered/);
  assert.equal(facts.client.servers, undefined);
});
