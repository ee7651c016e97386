// test: quick
'use strict';

// Rules S19 to S22 of the Sentinel client specification: names, TLS, NAT, credentials and access lists.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { test } = require('node:test');
const { clientFor, sentinelsFor } = require('../support/fixtures');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { eventually, nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');
const { asSentinel, mockServerFor } = require('../support/mock-server');
const { freePort } = require('../../scripts/servers/free-ports');
const { findRedis, supportsTls } = require('../../scripts/servers/redis-binary');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');

const nodeOf = ({ host, port }) => `${host}:${port}`;

/** After a failover the client is at the only replica, by this name, and writes there. */
async function follows(client, deployment, host = '127.0.0.1') {
  const moved = eventually(client, 'node', (node) => node === `${host}:${deployment.replicas[0].port}`);
  await deployment.failover();
  await moved;
  assert.equal(await client.set('other', 'value'), 'OK');
}

/** What Redis' documentation recommends to give a client, and no more. */
const LEAST_PRIVILEGE =
  'client on >least -@all +auth +client|getname +client|id +client|setname +command +hello +ping +role ' +
  '+sentinel|get-master-addr-by-name +sentinel|master +sentinel|myid +sentinel|replicas +sentinel|sentinels +sentinel|masters';

test('S19: Sentinels may announce host names', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 1, sentinels: 2, announceHostnames: true });
  const { client, errors } = clientFor(t, deployment);
  assert.equal(await client.set('key', 'value'), 'OK');
  assert.equal(client.health().node, `localhost:${deployment.master.port}`);
  await follows(client, deployment, 'localhost');
  assert.deepEqual(errors, []);
});

test('TLS to Sentinels and nodes is verified by the names that are announced, also after a failover', async (t) => {
  if (!(await supportsTls((await findRedis()).server))) return t.skip('this server was built without TLS');
  const { ca, wrongCa, server } = await makeCertificates(temporaryFolder('sentinel-tls-'));
  const secure = { tls: { ca, ...server }, password: 'secret', announceHostnames: true };
  const deployment = await sentinelsFor(t, { replicas: 1, ...secure });
  const sentinels = deployment.sentinels.map(({ port }) => ({ host: 'localhost', port }));
  const trusting = (file) => {
    const trust = { ca: fs.readFileSync(file, 'utf8') };
    return clientFor(t, deployment, { sentinels, tls: trust, sentinelTLS: trust }).client;
  };
  const client = trusting(ca);
  assert.equal(await client.set('key', 'value'), 'OK');
  assert.equal(client.health().node, `localhost:${deployment.master.port}`);
  await follows(client, deployment, 'localhost');
  assert.equal(await client.get('key'), 'value');

  const refusal = await nextEvent(trusting(wrongCa), 'error');
  assert.equal(refusal.code, 'ERR_REDIS_SENTINELS_UNREACHABLE');
  assert.match(refusal.message, /certificate/i);
});

test('S20: natMap translates announced addresses to reachable ones', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 1, sentinels: 2 });
  const servers = [...deployment.nodes, ...deployment.sentinels];
  const proxies = await Promise.all(servers.map((target) => startProxy({ target })));
  t.after(() => Promise.all(proxies.map((proxy) => proxy.stop())));
  const natMap = Object.fromEntries(
    servers.map((server, i) => [nodeOf(server), { host: proxies[i].host, port: proxies[i].port }])
  );
  const { client } = clientFor(t, deployment, { natMap });
  assert.equal(await client.set('key', 'value'), 'OK');
  await follows(client, deployment);
  // One proxy for each server, and nobody came past them.
  for (const [i, server] of servers.entries()) {
    assert.ok(proxies[i].accepted > 0, `${nodeOf(server)} was not reached through its proxy`);
    await pollUntil(async () => (await applications(server)).length === proxies[i].connections);
  }
});

/** Connections to `server` that are neither the test's own nor those of Sentinels and replicas. */
async function applications(server) {
  const list = await server.cli('CLIENT', 'LIST');
  return list.split('\n').filter((line) => / user=default /.test(line));
}

test('if natMap gives an unreachable address, the error names the address that was tried, as with ioredis', async (t) => {
  const sentinel = await mockServerFor(t, asSentinel({ master: ['127.0.0.2', 6379] }));
  const port = await freePort('127.0.0.1');
  const { client } = clientFor(t, {
    sentinels: [{ host: '127.0.0.1', port: sentinel.port }],
    name: 'mymaster',
    natMap: { '127.0.0.2:6379': { host: '127.0.0.1', port } }
  });
  const error = await eventually(client, 'error', () => true);
  assert.equal(error.message, `connect ECONNREFUSED 127.0.0.1:${port}`);
});

test('S21: Sentinels have credentials of their own', async (t) => {
  const sentinelUsers = ['someone on >theirs +@all &*'];
  const options = { replicas: 0, sentinels: 1, password: 'data', sentinelPassword: 'sentinels' };
  const deployment = await sentinelsFor(t, { ...options, sentinelUsers });
  const accepted = [{}, { sentinelUsername: 'someone', sentinelPassword: 'theirs' }];
  for (const credentials of accepted) {
    const { client, errors } = clientFor(t, deployment, credentials);
    assert.equal(await client.set('key', 'value'), 'OK');
    assert.deepEqual(errors, []);
  }
  for (const sentinelPassword of [undefined, 'data']) {
    const { client } = clientFor(t, deployment, { sentinelPassword });
    const { code, message } = await nextEvent(client, 'error');
    assert.equal(code, 'ERR_REDIS_SENTINELS_UNREACHABLE');
    assert.match(message, sentinelPassword ? /WRONGPASS/ : /NOAUTH/);
  }
});

test('unneeded passwords for data nodes and Sentinels only cause a warning', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 0, sentinels: 1 });
  const credentials = { password: 'for nothing', sentinelPassword: 'for nothing' };
  const { client, errors } = clientFor(t, deployment, credentials);
  const warnings = [];
  const bothTold = new Promise((resolve) => {
    client.on('warning', (warning) => warnings.push(warning) === 2 && resolve());
  });
  assert.equal(await client.set('key', 'value'), 'OK');
  await bothTold;
  assert.deepEqual(errors, []);
  assert.ok(warnings.every(({ code }) => code === 'REDIS_PASSWORD_NOT_NEEDED'));
  assert.deepEqual(
    warnings.map(({ message }) => message.split(' requires no password')[0]),
    [`Sentinel ${nodeOf(deployment.sentinels[0])}`, nodeOf(deployment.master)]
  );
  assert.doesNotMatch(JSON.stringify(warnings), /for nothing/);
});

test('S22: if the ACL denies subscriptions, the client polls and warns', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 1, sentinels: 2, sentinelUsers: [LEAST_PRIVILEGE] });
  const credentials = { sentinelUsername: 'client', sentinelPassword: 'least' };
  const { client, errors } = clientFor(t, deployment, credentials);
  const warning = nextEvent(client, 'warning');
  assert.equal(await client.set('key', 'value'), 'OK');
  assert.equal((await warning).code, 'REDIS_SENTINEL_POLLING');
  const seen = () => client.health().sentinels;
  await pollUntil(
    async () => seen().filter(({ reachable }) => reachable).length === deployment.sentinels.length
  );
  assert.ok(seen().every(({ subscribed }) => subscribed === false));
  await follows(client, deployment);
  assert.deepEqual(errors, []);
});

test('a natMap function is called with the addresses that Sentinels announce', async (t) => {
  const deployment = await sentinelsFor(t, { password: 'secret' });
  const asked = new Set();
  const translate = (announced) => {
    asked.add(announced);
    return { host: 'localhost', port: Number(announced.split(':')[1]) };
  };
  const { client } = clientFor(t, deployment, { natMap: translate });
  assert.equal(await client.ping(), 'PONG');
  const master = await deployment.masterPort();
  assert.ok(asked.has(`127.0.0.1:${master}`), [...asked].join());
});
