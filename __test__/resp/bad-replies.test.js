// test: quick
'use strict';

// A malformed reply closes the connection of its client, and affects nothing else.

const assert = require('node:assert/strict');
const net = require('node:net');
const { describe, it } = require('node:test');
const { flood, mockServerFor } = require('../support/mock-server');
const { nextEvent } = require('../support/next-event');
const { clientFor, withClient } = require('../support/fixtures');

const MB = 2 ** 20;
/** Far below what is announced or poured out, and far above what a loaded process needs for itself. */
const MEMORY_BOUND = 200 * MB;

let redis;
let bystander;
withClient((own) => {
  ({ server: redis, client: bystander } = own);
});

/** A client of `server` that waits for nothing long. */
const victimOf = (t, { host, port }, options) =>
  clientFor(t, { host, port, commandDeadline: 2_000, ...options });

/** Another client of the process is answered, in order, while `work` is done, and memory stays where it was. */
async function leavesOthersAlone(work) {
  const before = process.memoryUsage().rss;
  let done = false;
  const busy = (async () => {
    for (let n = 0; !done; n++) assert.equal(await bystander.echo(`echo ${n}`), `echo ${n}`);
  })();
  try {
    await work();
  } finally {
    done = true;
  }
  await busy;
  const grown = process.memoryUsage().rss - before;
  assert.ok(grown < MEMORY_BOUND, `memory grew by ${Math.round(grown / MB)} MB`);
}

const random = (length) => Buffer.from(Array.from({ length }, (_, i) => 128 + ((i * 7919) % 128)));

/** What a server answers, and what is said about it. */
const LIES = {
  'a text of 2^62 bytes': ['$4611686018427387904\r\n', /longer than any reply/],
  'an array of 2^62 elements': ['*4611686018427387904\r\n', /longer than any reply/],
  'a map of 2^62 pairs': ['%4611686018427387904\r\n', /longer than any reply/],
  'arrays of many elements in one another': ['*4000000000\r\n'.repeat(3), /longer than any reply/],
  'a length below -1': ['$-2\r\n', /malformed number/],
  'a negative array': ['*-7\r\n', /malformed number/],
  'a length that is no number': ['$1e3\r\n', /malformed number/],
  'a length without digits': ['$\r\n', /malformed number/],
  'an integer beyond 64 bits': [':9223372036854775808\r\n', /malformed number/],
  'a big number that is none': ['(12x\r\n', /malformed number/],
  'a big number without end': [`(${'9'.repeat(100_000)}\r\n`, /malformed number/],
  'arrays in arrays, 100,000 deep': ['*1\r\n'.repeat(100_000), /nested deeper than 8192 levels/],
  'attributes in attributes': ['|1\r\n'.repeat(100_000), /nested deeper than 8192 levels/],
  'a text that ends elsewhere': ['$3\r\nabcdef\r\n', /CR LF expected/],
  'a line that ends with LF alone': ['+OK\n+OK\r+', /CR LF expected/],
  'an HTTP response': ['HTTP/1.1 400 Bad Request\r\n\r\n', /cannot begin with byte 0x48/],
  'a TLS alert': [Buffer.from([21, 3, 1, 0, 2, 2, 70]), /cannot begin with byte 0x15/],
  noise: [random(1000), /cannot begin with byte 0x80/],
  'a push that nobody asked for': ['>2\r\n+invalidate\r\n+key\r\n', /reply without a request/]
};

describe('a server that answers a command with', () => {
  for (const [lie, [answer, complaint]] of Object.entries(LIES)) {
    it(`${lie} is disconnected`, async (t) => {
      const server = await mockServerFor(t, { onCommand: () => answer });
      const { client } = victimOf(t, server);
      const told = nextEvent(client, 'error');
      await leavesOthersAlone(async () => {
        const error = await client.incr('n').catch((reason) => reason);
        assert.equal(error.code, 'ERR_REDIS_MAYBE_EXECUTED');
        assert.match(error.message, complaint);
        const { code, message } = await told;
        assert.equal(code, 'ERR_REDIS_PROTOCOL');
        assert.match(message, complaint);
        assert.match(message, new RegExp(`^127\\.0\\.0\\.1:${server.port}: `));
      });
    });
  }

  const STREAMS = {
    'arrays without end': '*1\r\n'.repeat(1000),
    'noise without end': random(MB)
  };
  for (const [stream, text] of Object.entries(STREAMS)) {
    it(`${stream} is disconnected, and costs no memory`, async (t) => {
      const server = await mockServerFor(t, { onCommand: (socket) => flood(socket, text) });
      const { client } = victimOf(t, server);
      await leavesOthersAlone(() => assert.rejects(client.incr('n'), { code: 'ERR_REDIS_MAYBE_EXECUTED' }));
    });
  }

  it('a number in reply to SUBSCRIBE fails only that command', async (t) => {
    const server = await mockServerFor(t, {
      onCommand: (_, [name]) => (name === 'incr' ? ':1\r\n' : ':7\r\n')
    });
    const { client } = victimOf(t, server);
    await assert.rejects(client.subscribe('news'), { code: 'ERR_REDIS_PROTOCOL' });
    assert.equal(await client.incr('n'), 1);
  });

  it('a reply too large for the process fails only that command', async (t) => {
    const asked = [];
    const elements = ':1\r\n'.repeat(2 ** 20);
    const server = await mockServerFor(t, {
      onCommand: (socket, [name]) => {
        asked.push(name);
        if (name !== 'lrange') return ':7\r\n';
        socket.write(`*${33 * 2 ** 20}\r\n`);
        for (let i = 0; i < 33; i++) socket.write(elements);
      }
    });
    // This server shares the process, and may be silent for a while itself.
    const { client } = victimOf(t, server, { commandDeadline: 60_000, suspectAfter: 600_000 });
    await leavesOthersAlone(async () => {
      const [large, beside] = await Promise.allSettled([client.lrange('l', 0, -1), client.incr('n')]);
      assert.deepEqual([large.reason.name, large.reason.code], ['ReplyError', 'TOOLONG']);
      assert.match(large.reason.message, /was executed, and its reply was dropped/);
      assert.equal(beside.value, 7);
    });
    assert.deepEqual([asked, server.accepted], [['lrange', 'incr'], 1]);
  });

  for (const [what, answer, options] of [
    ['the start of a long text', '$536870912\r\nx', { suspectAfter: 600_000 }],
    ['half a reply', '*2\r\n$5\r\nhello\r\n$5\r\nwo']
  ]) {
    it(`${what}, and then stalls, uses no memory, and the command fails at its deadline`, async (t) => {
      const { client } = victimOf(t, await mockServerFor(t, { onCommand: () => answer }), options);
      const late = { code: 'ERR_REDIS_DEADLINE', executed: 'maybe' };
      await leavesOthersAlone(() =>
        assert.rejects(client.withOptions({ deadline: 400 }).mget('a', 'b'), late)
      );
    });
  }

  it('two replies is disconnected after the command has received the first', async (t) => {
    const server = await mockServerFor(t, { onCommand: () => ':1\r\n:2\r\n' });
    const { client } = victimOf(t, server);
    const told = nextEvent(client, 'error');
    assert.equal(await client.incr('n'), 1);
    assert.match((await told).message, /reply without a request/);
  });

  it('data before any command is disconnected', async (t) => {
    const server = await mockServerFor(t, { onCommand: () => ':1\r\n' });
    const { client, errors } = victimOf(t, server);
    await nextEvent(client, 'ready');
    const lost = nextEvent(client, 'lost');
    for (const socket of server.sockets) socket.write('+surprise\r\n');
    assert.match(await lost, /reply without a request/);
    assert.equal(errors[0].code, 'ERR_REDIS_PROTOCOL');
    assert.equal(await client.incr('n'), 1);
  });
});

describe('a reply of an unexpected type', () => {
  const answers = {
    hgetall: '*3\r\n+field\r\n+value\r\n+left over\r\n',
    get: '*1\r\n+list\r\n',
    smembers: ':7\r\n',
    exists: '$-1\r\n',
    echo: '|1\r\n+attribute\r\n|1\r\n+inner\r\n+x\r\n+y\r\n+plain\r\n'
  };
  it('is returned to its own caller only', async (t) => {
    const server = await mockServerFor(t, { onCommand: (_, [name]) => answers[name.toLowerCase()] });
    const { client } = victimOf(t, server);
    for (let round = 0; round < 3; round++) {
      const all = Object.keys(answers).map((name) => client[name]('k'));
      assert.deepEqual(await Promise.all(all), [['field', 'value', 'left over'], ['list'], 7, null, 'plain']);
    }
  });
});

/** What a server says to somebody who has not said anything yet. */
const FIRST_BYTES = {
  'an HTTP response': [(socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'), 'ERR_REDIS_PROTOCOL'],
  'an SSH banner': [(socket) => socket.write('SSH-2.0-OpenSSH_9.2\r\n'), 'ERR_REDIS_PROTOCOL'],
  'a text of 2^62 bytes': [(socket) => socket.write('$4611686018427387904\r\n'), 'ERR_REDIS_PROTOCOL'],
  'arrays without end': [(socket) => flood(socket, '*1\r\n'.repeat(1000)), 'ERR_REDIS_PROTOCOL'],
  'a text without end': [
    (socket) => {
      socket.write('$500000000\r\n');
      flood(socket, Buffer.alloc(MB, 'x'));
    },
    'ERR_REDIS_PROTOCOL'
  ],
  'more replies than questions': [(socket) => socket.write('+OK\r\n'.repeat(50)), 'ERR_REDIS_PROTOCOL'],
  'an end': [(socket) => socket.end(), 'ECONNRESET'],
  'a reset': [(socket) => socket.resetAndDestroy(), 'ECONNRESET'],
  'nothing at all': [() => undefined, 'ETIMEDOUT'],
  'plain text where TLS is expected': [(socket) => socket.write('-ERR not TLS\r\n'), 'ERR_REDIS_TLS', {}]
};

describe('a server that replies to the handshake with', () => {
  for (const [what, [onConnect, code, tls]] of Object.entries(FIRST_BYTES)) {
    it(`${what} is recognized as not being Redis`, async (t) => {
      const server = await mockServerFor(t, { onConnect: (socket) => socket.resume() && onConnect(socket) });
      await leavesOthersAlone(async () => {
        const { client } = victimOf(t, server, { connectTimeout: 300, tls });
        const error = await nextEvent(client, 'error');
        assert.equal(error.code, code, error.message);
        assert.match(error.message, new RegExp(`127\\.0\\.0\\.1:${server.port}`));
        client.disconnect();
      });
    });
  }

  it('one byte at a time is understood', async (t) => {
    const upstream = { host: redis.host, port: redis.port };
    const server = await mockServerFor(t, {
      onConnect: (socket) => {
        const real = net.connect(upstream);
        real.on('error', () => undefined);
        socket.setNoDelay(true);
        socket.pipe(real);
        real.on('data', (chunk) => {
          for (const byte of chunk) socket.write(Buffer.of(byte));
        });
        socket.on('close', () => real.destroy());
      }
    });
    const { client } = victimOf(t, server);
    await client.hset('slow', { field: 'välue', other: 'x'.repeat(5000) });
    assert.deepEqual(await client.hgetall('slow'), { field: 'välue', other: 'x'.repeat(5000) });
  });
});
