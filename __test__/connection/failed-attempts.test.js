'use strict';

// Whichever step of a handshake or of a first poll always fails, the client connects at a low rate, and reports why.

const assert = require('node:assert/strict');
const net = require('node:net');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { RespParser, encodeCommand } = require('../../scripts/servers/resp-parser');
const { clientFor, redisFor, sentinelsFor } = require('../support/fixtures');
const { mockServerFor } = require('../support/mock-server');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

const ONE_SENTINEL = { replicas: 0, sentinels: 1, quorum: 1 };
const MAX_CONNECTIONS_PER_SECOND = 20;

/** What the server gets instead of a command, or what the client gets instead of its reply. */
const FAULTS = {
  'an error reply': ({ server }) => server.write(encodeCommand(['no-such-command'])),
  'a closed connection': ({ server }) => server.end(),
  'a reset': ({ client }) => client.resetAndDestroy(),
  'a reply that is not RESP': ({ client }) => client.end('HTTP/1.1 400 Bad Request\r\n\r\n')
};

const addressOf = ({ host, port }) => ({ host, port });

/** Starts a proxy that records the commands in `steps`, and applies `fault` to each `failingStep`. */
async function proxyFor(t, target, failingStep, fault) {
  const steps = new Set();
  const onConnect = (client) => {
    const server = net.connect(addressOf(target)).on('error', () => client.destroy());
    const parser = new RespParser();
    server.pipe(client).on('close', () => server.destroy());
    client.on('data', (chunk) => {
      for (const { value } of parser.push(chunk)) {
        if (!client.writable || !server.writable) return;
        const step = value.slice(0, 2).join(' ');
        steps.add(step);
        if (step === failingStep) FAULTS[fault]({ client, server });
        else server.write(encodeCommand(value));
      }
    });
  };
  return Object.assign(await mockServerFor(t, { onConnect }), { steps });
}

async function assertLowRate(proxy, what) {
  const [before, start] = [proxy.accepted, performance.now()];
  await sleep(3_000);
  const rate = ((proxy.accepted - before) * 1000) / (performance.now() - start);
  assert.ok(rate < MAX_CONNECTIONS_PER_SECOND, `${what}: ${Math.round(rate)} connections a second`);
}

/** Learns the steps from a client without faults, and then runs one client for each step and each fault. */
async function failEachStep(t, target, optionsFor) {
  const healthy = await proxyFor(t, target);
  await nextEvent(clientFor(t, optionsFor(addressOf(healthy))).client, 'ready');
  assert.ok(healthy.steps.size >= 5);

  const run = async (step, fault) => {
    const what = `${fault} at ${step}`;
    const proxy = await proxyFor(t, target, step, fault);
    const { client, errors } = clientFor(t, optionsFor(addressOf(proxy)));
    let wasReady = false;
    client.once('ready', () => {
      wasReady = true;
    });
    await assertLowRate(proxy, what);

    // The client can do without some of the steps.
    await pollUntil(() => wasReady || errors.length > 0);
    if (!wasReady) assert.match(errors.at(-1).message, new RegExp(`:${proxy.port}: \\w`), what);
  };
  await Promise.all(
    [...healthy.steps].flatMap((step) => Object.keys(FAULTS).map((fault) => run(step, fault)))
  );
}

describe('the client connects at a low rate, and names the cause,', () => {
  it('whichever step fails at a data node', async (t) => {
    const server = await redisFor(t, { password: 'secret' });
    await failEachStep(t, server, (address) => ({
      ...address,
      password: 'secret',
      db: 1,
      connectionName: 'app'
    }));
  });

  it('whichever step fails at a Sentinel', async (t) => {
    const { sentinels, name } = await sentinelsFor(t, { ...ONE_SENTINEL, sentinelPassword: 'secret' });
    await failEachStep(t, sentinels[0], (address) => ({
      sentinels: [address],
      name,
      sentinelPassword: 'secret'
    }));
  });

  it('if one of its Sentinels is a data node, and another denies SENTINEL', async (t) => {
    const { master, sentinels, name } = await sentinelsFor(t, { ...ONE_SENTINEL, sentinels: 2 });
    await sentinels[1].cli('ACL', 'SETUSER', 'default', '-sentinel');
    const wrong = [await proxyFor(t, master), await proxyFor(t, sentinels[1])];
    const options = { sentinels: [...wrong, sentinels[0]].map(addressOf), name, updateSentinels: false };
    const warnings = [];
    clientFor(t, options).client.on('warning', ({ message }) => warnings.push(message));

    await Promise.all(wrong.map((proxy) => assertLowRate(proxy, 'a wrong entry')));
    const about = ({ port }) => warnings.filter((message) => message.includes(`:${port}`));
    await pollUntil(() => wrong.every((proxy) => about(proxy).length > 0));
    assert.match(about(wrong[0]).join('\n'), /^.*a Redis data node.*$/);
    assert.match(about(wrong[1]).join('\n'), /^.*NOPERM.*$/);

    await sentinels[1].cli('ACL', 'SETUSER', 'default', '+sentinel');
    await pollUntil(() => /answers again/.test(about(wrong[1]).at(-1)));
  });
});

it('an error names the address to which natMap has translated a configured one', async (t) => {
  const server = await mockServerFor(t, { onConnect: (socket) => socket.destroy() });
  const configured = { host: 'redis.test', port: 6379 };
  for (const target of [configured, { sentinels: [configured], name: 'mymaster' }]) {
    const { client } = clientFor(t, target, { natMap: () => addressOf(server) });
    assert.match((await nextEvent(client, 'error')).message, new RegExp(`127.0.0.1:${server.port}`));
  }
});
