'use strict';

// While a server on a local ephemeral port is down, TCP can connect a client's socket to itself. In its own network
// namespace, this test leaves the kernel no other port to choose.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { it } = require('node:test');
const { freePort } = require('../../scripts/servers/free-ports');
const { clientFor, redisFor } = require('../support/fixtures');
const { inOwnNetwork } = require('../support/own-network');
const { pollUntil } = require('../support/poll-until');

/** Each network namespace has its own value of this setting. */
const PORT_RANGE = '/proc/sys/net/ipv4/ip_local_port_range';
const QUICK = { reconnectDelay: 20, reconnectDelayMax: 50 };
const LOOPBACK = '127.0.0.1';

/** Gives every outgoing connection the local `port`, until `attempts` has ended. */
async function withOnlyPort(port, attempts) {
  const range = fs.readFileSync(PORT_RANGE, 'utf8');
  fs.writeFileSync(PORT_RANGE, `${port} ${port}`);
  try {
    return await attempts();
  } finally {
    fs.writeFileSync(PORT_RANGE, range);
  }
}

/** Creates a client that sends a `GET`, and returns when it has reported an error or has got a reply. */
async function firstOutcome(t, options) {
  const { client, errors } = clientFor(t, options, QUICK);
  const replies = [];
  const reply = client.get('key');
  reply.then(
    (value) => replies.push(value),
    () => {}
  );

  await pollUntil(() => errors.length + replies.length > 0);
  assert.deepEqual(replies, []);
  return { error: errors[0], reply };
}

function inside() {
  for (const host of [LOOPBACK, '0.0.0.0']) {
    it(`a command for ${host} waits for the server, which can bind its port at once`, async (t) => {
      const port = await freePort();
      const { error, reply } = await withOnlyPort(port, () => firstOutcome(t, { host, port }));
      assert.equal(error.message, `connect ECONNREFUSED ${host}:${port}`);

      await redisFor(t, { port });
      assert.equal(await reply, null);
    });
  }

  const others = {
    'a node with TLS': (port) => ({ host: LOOPBACK, port, tls: {} }),
    'a Sentinel': (port) => ({ sentinels: [{ host: LOOPBACK, port }], name: 'mymaster' }),
    'a Sentinel with TLS': (port) => ({ ...others['a Sentinel'](port), sentinelTLS: {} })
  };
  for (const [server, optionsFor] of Object.entries(others)) {
    it(`the connection to ${server} is refused, and the port stays free`, async (t) => {
      const port = await freePort();
      const { error } = await withOnlyPort(port, () => firstOutcome(t, optionsFor(port)));
      assert.match(error.message, /connect ECONNREFUSED/);

      const redis = await redisFor(t, { port });
      assert.equal(await redis.cli('PING'), 'PONG');
    });
  }
}

inOwnNetwork(
  { name: 'a server that is down on an ephemeral port', file: __filename, setUp: () => [] },
  inside
);
