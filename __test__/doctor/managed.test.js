'use strict';

// The operator of a managed service has no redis.conf, no CONFIG SET and no Sentinels.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { failedReach, standaloneFacts } = require('../support/doctor-facts');
const { ONLY_FOR_OWN_SERVERS } = require('../support/doctor-managed-cases');
const { complaints, examine } = require('../support/examine');
const { redisFor } = require('../support/fixtures');
const { SERVICES, managedService } = require('../support/managed-services');
const { startMockServer } = require('../support/mock-server');
const { inOneLine, runCommand } = require('../support/run-command');
const { sharedPort } = require('../support/shared-port');
const { adviceIn, reportOn } = require('./reports');

const environment = ({ host, port }, more) => ({ JAMBONES_REDIS_HOST: `${host}:${port}`, ...more });

for (const service of Object.keys(SERVICES)) {
  for (const refusal of ['ERR unknown command', 'NOPERM this user has no permissions to run the command']) {
    it(`doctor finds no problem with a server like ${service} that refuses with ${refusal.split(' ')[0]}`, async (t) => {
      const server = await redisFor(t, { password: 'secret' });
      const env = environment(await managedService(t, server, service, refusal), {
        JAMBONES_REDIS_PASSWORD: 'secret',
        JAMBONES_REDIS_SOCKET_TIMEOUT: '5000'
      });
      assert.deepEqual(complaints(await examine(env)), []);

      const { stdout } = await runCommand(['doctor', '--verbose'], { env });
      assert.match(stdout, /^jambonz works with this Redis/);
      assert.match(stdout, /^127\S+ +master /m);
      assert.match(stdout, /JAMBONES_REDIS_SOCKET_TIMEOUT=5000/);
      assert.match(stdout, /docs\/managed\.md/);
      assert.doesNotMatch(inOneLine(stdout), ONLY_FOR_OWN_SERVERS);
      assert.equal(await server.cli('DBSIZE'), 0);
    });
  }

  it(`doctor advises a larger instance if a server like ${service} is full`, async (t) => {
    const server = await redisFor(t, { args: ['maxmemory 1'] });
    const env = environment(await managedService(t, server, service));
    const { code, stdout } = await runCommand(['doctor'], { env });
    assert.equal(code, 2);
    assert.match(inOneLine(stdout), /rejects writes: OOM.* a larger instance/);
    assert.doesNotMatch(inOneLine(stdout), ONLY_FOR_OWN_SERVERS);
    assert.doesNotMatch(stdout, /ACL/);
  });
}

it('doctor calls a Redis whose CONFIG is renamed a single point of failure, unless it is managed', async (t) => {
  const server = await redisFor(t, { args: ['rename-command CONFIG ""'] });
  const { stdout } = await runCommand(['doctor', '--verbose'], { env: environment(server) });
  const [verdict, rest] = inOneLine(stdout).split('Examined');
  for (const part of [verdict, rest])
    assert.match(part, /a single point of failure, unless a managed service/);
  assert.match(
    rest,
    /If you run this Redis yourself, see \S+high-availability\.md.* For a managed service, see/
  );
});

for (const rule of ['-@admin', '-@dangerous +keys']) {
  it(`doctor does not take a server for a managed one because its ACL user has ${rule}`, async (t) => {
    const server = await redisFor(t);
    await server.cli('ACL', 'SETUSER', 'app', 'on', '>secret', '~*', '+@all', ...rule.split(' '));
    const env = environment(server, { JAMBONES_REDIS_USERNAME: 'app', JAMBONES_REDIS_PASSWORD: 'secret' });
    const { stdout } = await runCommand(['doctor'], { env });
    assert.match(inOneLine(stdout), /single point of failure.*high-availability\.md/);
    assert.doesNotMatch(stdout, /managed/);
  });
}

it('doctor says what NOREPLICAS needs, also if the server hides its settings', () => {
  const facts = standaloneFacts();
  Object.assign(facts.nodes[0], { snapshots: undefined, write: 'NOREPLICAS Not enough good replicas' });
  assert.match(adviceIn(facts).join(), /Restore the replicas/);
});

for (const [fields, expected] of [
  [
    { policy: undefined, evicted: 76 },
    /has evicted 76 keys since it started \(maxmemory unknown, policy unknown\)/
  ],
  [{ policy: 'volatile-lru' }, /evicts call state .* \(maxmemory unknown, volatile-lru\)/],
  [{ policy: 'noeviction' }, /^(?!.*WARNING)/],
  [{ policy: undefined }, /^(?!.*WARNING)/]
]) {
  it(`doctor judges the evictions of a server without maxmemory in INFO, with ${JSON.stringify(fields)}`, () => {
    const facts = standaloneFacts();
    Object.assign(facts.nodes[0], { snapshots: undefined, maxmemory: undefined, ...fields });
    assert.match(inOneLine(reportOn(facts)), expected);
  });
}

it('doctor asks for TLS, not for another password, if the server refuses plain text with an error', async (t) => {
  const { cert, key } = (await makeCertificates(temporaryFolder('managed-'))).server;
  const server = await startMockServer({ tls: { cert: fs.readFileSync(cert), key: fs.readFileSync(key) } });
  t.after(() => server.stop());
  const azure = await sharedPort(t, server, { plainReply: '-ERR unencrypted connection is prohibited\r\n' });
  for (const login of [{ JAMBONES_REDIS_PASSWORD: 'secret' }, {}]) {
    const { stdout } = await runCommand(['doctor'], { env: environment(azure, login) });
    assert.match(inOneLine(stdout), /it expects TLS.* set ENABLE_JAMBONES_REDIS_TLS=1/);
    assert.doesNotMatch(stdout, /password/i);
  }
});

it('doctor names an invalid JAMBONES_REDIS_SOCKET_TIMEOUT', async () => {
  for (const value of ['5s', '5']) {
    const report = await examine({ JAMBONES_REDIS_SOCKET_TIMEOUT: value });
    assert.match(complaints(report).join(), /^invalid-variable: JAMBONES_REDIS_SOCKET_TIMEOUT/);
  }
});

it('a server that doctor cannot reach is not taken for a managed one', () => {
  const facts = standaloneFacts();
  const { address } = facts.nodes[0];
  facts.nodes[0] = { address, expected: 'any', reach: failedReach('ECONNREFUSED'), denied: [], unseen: [] };
  assert.doesNotMatch(reportOn(facts, { verbose: true }), /managed/);
});
