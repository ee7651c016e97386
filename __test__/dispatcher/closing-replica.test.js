'use strict';

// With `close-on-replica-write`, ElastiCache closes the connection of a client that writes to a demoted primary.

const assert = require('node:assert/strict');
const { afterEach, it } = require('node:test');
const { RespParser } = require('../../scripts/servers/resp-parser');
const { clientGroup } = require('../support/fixtures');
const { startMockServer } = require('../support/mock-server');
const { pollUntil } = require('../support/poll-until');

const { create, disconnectAll } = clientGroup();
afterEach(disconnectAll);

const MASTER = '*3\r\n$6\r\nmaster\r\n:0\r\n*0\r\n';
const REPLICA = '*5\r\n$5\r\nslave\r\n$8\r\n10.0.0.2\r\n:6379\r\n$9\r\nconnected\r\n:0\r\n';
const REPLIES = { get: '$3\r\nyes\r\n', incr: ':1\r\n', info: '$0\r\n\r\n' };

/** The first connection begins before the demotion. New connections reach a master once `hasMoved` is set. */
async function demotedPrimary(t, lastWords) {
  const address = { hasMoved: false, connections: 0, closes: 0 };
  const server = await startMockServer({
    onConnect(socket) {
      const [parser, isReplica] = [new RespParser(), !address.hasMoved];
      const isFirst = ++address.connections === 1;
      socket.on('data', (chunk) => {
        for (const { value } of parser.push(chunk)) {
          const name = String(value[0]).toLowerCase();
          if (socket.writableEnded) return;
          if (isReplica && ['set', 'incr'].includes(name)) {
            address.closes++;
            socket.end(lastWords);
          } else if (name === 'role') socket.write(isReplica && !isFirst ? REPLICA : MASTER);
          else socket.write(REPLIES[name] ?? '+OK\r\n');
        }
      });
    }
  });
  t.after(() => server.stop());
  return { address, client: create({ host: '127.0.0.1', port: server.port }) };
}

for (const [how, lastWords, closes] of [
  ['after the refusal', "-READONLY You can't write against a read only replica.\r\n", 1],
  ['without a reply', '', 2]
]) {
  it(`writes wait for the next master if a replica closes the connection ${how}`, async (t) => {
    const { address, client } = await demotedPrimary(t, lastWords);
    const writes = [client.set('a', 1), client.set('b', 2)];
    assert.equal(await client.get('c'), 'yes');

    await pollUntil(() => address.connections > closes + 2);
    writes.push(client.incr('n'));
    assert.equal(await client.get('c'), 'yes');
    address.hasMoved = true;
    assert.deepEqual([await Promise.all(writes), address.closes], [['OK', 'OK', 1], closes]);
  });
}
