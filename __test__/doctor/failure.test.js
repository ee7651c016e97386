'use strict';

// Doctor reads these facts from the client's real errors, and keeps them out of --json.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { describe, it } = require('node:test');
const { dial } = require('../../cli/connection/dial');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { redisFor, sentinelsFor } = require('../support/fixtures');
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

  it('is known for a server without TLS', async (t) => {
    assert.deepEqual(await causeAt(await redisFor(t), {}), ['tls', 'plain-text']);
  });

  it('is known for a certificate with another name', async (t) => {
    const { ca, server: own } = await makeCertificates(temporaryFolder('failure-'));
    const server = await redisFor(t, { tls: { ca, ...own } });
    const tls = { ca: fs.readFileSync(ca), servername: 'other.test' };
    assert.deepEqual(await causeAt(server, tls), ['tls', 'name']);
  });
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
});
