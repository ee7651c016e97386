'use strict';

// Like Node.js, the client connects with a certificate that has no key, or a key that has no certificate.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const fs = require('node:fs');
const { after, afterEach, before, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { startRedis } = require('../../scripts/servers/redis-server');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { clientGroup } = require('../support/fixtures');
const { runCommand } = require('../support/run-command');

const { create, disconnectAll } = clientGroup();
afterEach(disconnectAll);

const host = '127.0.0.1';
let servers;
let files;
let openPort;
let mutualPort;

before(async () => {
  files = await makeCertificates(temporaryFolder('lone-'));
  const start = (clientAuth) => startRedis({ tls: { ca: files.ca, ...files.server, clientAuth } });
  servers = await Promise.all([start(false), start(true)]);
  [openPort, mutualPort] = servers.map(({ port }) => port);
});
after(() => Promise.all(servers.map((server) => server.stop())));

for (const [part, other] of [
  ['cert', 'key'],
  ['key', 'cert']
]) {
  it(`tls.${part} alone is ignored with a warning`, async (t) => {
    const warn = t.mock.method(process, 'emitWarning', () => {});
    const file = files.client[part];
    const content = fs.readFileSync(file);

    for (const half of [
      { [part]: content },
      { [part]: [content], [other]: [] },
      { [part]: content, [other]: '', passphrase: 'unused' },
      { files: { [part]: file, [other]: '' } }
    ]) {
      const tls = { ca: fs.readFileSync(files.ca), ...half };
      assert.equal(await create({ host, port: openPort, tls }).ping(), 'PONG');
    }
    assert.deepEqual(
      warn.mock.calls.map((call) => call.arguments[0]),
      [`option tls.${part} has no effect without tls.${other}, and is ignored`]
    );
  });

  const variable = `JAMBONES_REDIS_TLS_${part.toUpperCase()}_FILE`;
  it(`doctor warns about ${variable} alone`, async () => {
    const examine = async (port) => {
      const env = {
        JAMBONES_REDIS_HOST: `${host}:${port}`,
        ENABLE_JAMBONES_REDIS_TLS: '1',
        JAMBONES_REDIS_TLS_CA_FILE: files.ca,
        [variable]: files.client[part]
      };
      return JSON.parse((await runCommand(['doctor', '--json'], { env })).stdout);
    };

    const { exitCode, findings } = await examine(openPort);
    assert.equal(exitCode, 1);
    const finding = findings.find(({ id }) => id === 'tls-pair-incomplete');
    assert.match(JSON.stringify(finding), new RegExp(`${variable} has no effect without`));

    const refused = await examine(mutualPort);
    assert.equal(refused.exitCode, 2);
    assert.doesNotMatch(JSON.stringify(refused.findings), /does not accept the client certificate/);
  });
}

it('an ignored certificate is not trusted', async () => {
  for (const file of [files.ca, files.server.cert]) {
    const [error] = await once(
      create({ host, port: openPort, tls: { cert: fs.readFileSync(file) } }),
      'error'
    );
    assert.match(error.message, /UnknownIssuer/);
  }
});
