// test: quick
'use strict';

// Without Sentinels, the server at the configured address is a replica at first and is then promoted.
// The client keeps its connection.

const assert = require('node:assert/strict');
const { after, before, describe, it } = require('node:test');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startRedis } = require('../../scripts/servers/redis-server');
const { clientGroup } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

const { create, disconnectAll } = clientGroup();
const INCREMENT = "return redis.call('INCR', KEYS[1])";
let server;
let address;

before(async () => {
  server = await startRedis({ users: ['modest on >secret ~* &* +@all -info -client'] });
  address = await startProxy({ target: server });
});
after(async () => {
  disconnectAll();
  await address.stop();
  await server.stop();
});

/** Increments until `isOver`, and returns the number of successes. */
async function increments(client, isOver) {
  let made = 0;
  while (!isOver()) {
    try {
      await client.eval(INCREMENT, 1, 'n');
      made++;
    } catch (error) {
      assert.match(error.message, /READONLY|read only replica/, 'only a replica refuses it');
    }
  }
  return made;
}

/** Alternates between replica and master, while ten commands are in flight at any time. */
async function promoteAgainAndAgain(client) {
  for (let round = 0; round < 8; round++) {
    await server.cli('SET', 'n', 0);
    await server.cli('REPLICAOF', '127.0.0.1', 1);
    let isOver = false;
    const lanes = Array.from({ length: 10 }, () => increments(client, () => isOver));
    const dials = address.accepted;
    const late = performance.now() + 100 + 40 * round;
    await pollUntil(async () => address.accepted > dials + 1 || performance.now() > late);
    await server.cli('REPLICAOF', 'NO', 'ONE');
    await pollUntil(async () => Number(await server.cli('GET', 'n')) > 2_000);
    isOver = true;
    const made = (await Promise.all(lanes)).reduce((sum, lane) => sum + lane);
    assert.equal(Number(await server.cli('GET', 'n')), made, 'each of them was made once');
  }
}

describe('when the replica behind one address is promoted in place', () => {
  it('no command in flight is lost, and the connection stays', async (t) => {
    const client = create({ host: address.host, port: address.port });
    t.after(() => client.disconnect());
    const warnings = [];
    client.on('warning', ({ code }) => warnings.push(code));
    const id = await client.client('ID');
    await promoteAgainAndAgain(client);
    assert.equal(await client.client('ID'), id);
    assert.deepEqual(warnings, []);
  });

  it('no command is lost if the ACL hides the identity of the server', async () => {
    const user = { username: 'modest', password: 'secret' };
    await promoteAgainAndAgain(create({ host: address.host, port: address.port, ...user }));
  });
});
