'use strict';

// Common server problems: the application gets a clear error, and the client recovers afterwards.

const assert = require('node:assert/strict');
const { execFileSync, spawn } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const path = require('node:path');
const { after, before, beforeEach, describe, it } = require('node:test');
const { clientFor } = require('../support/fixtures');
const { slowScript } = require('../support/busy-server');
const { connectResp } = require('../../scripts/servers/resp-client');
const { startRedis } = require('../../scripts/servers/redis-server');
const { mockServerFor } = require('../support/mock-server');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

const ROOT = JSON.stringify(path.join(__dirname, '../..'));

let server;
before(async () => {
  server = await startRedis({ args: ['save 3600 1', 'lua-time-limit 100'] });
});
beforeEach(() => server.cli('FLUSHALL'));
after(() => server.stop());

const open = (t, more) => clientFor(t, { host: server.host, port: server.port, ...more });

describe('a server that is out of space', () => {
  it('rejects writes with MISCONF and serves reads until its disk works again', async (t) => {
    const { client, errors } = open(t);
    await client.set('k', 'before');
    const saved = (status) =>
      pollUntil(async () => (await client.info('persistence')).includes(`rdb_last_bgsave_status:${status}`));
    // A folder in its place is as good as a disk that is full: the file cannot be written.
    const file = path.join(server.dir, 'dump.rdb');
    fs.rmSync(file, { force: true });
    fs.mkdirSync(path.join(file, 'inside'), { recursive: true });
    await client.bgsave();
    await saved('err');
    await assert.rejects(client.set('k', 'during'), { name: 'ReplyError', code: 'MISCONF' });
    await assert.rejects(client.multi().set('k', 'during').exec(), { code: 'EXECABORT' });
    assert.equal(await client.get('k'), 'before');
    fs.rmSync(file, { recursive: true });
    await client.bgsave();
    await saved('ok');
    assert.equal(await client.set('k', 'after'), 'OK');
    assert.deepEqual(errors, []);
  });

  it('rejects writes with OOM, except those that free memory', async (t) => {
    const { client, errors } = open(t);
    await client.mset('a', '1', 'b', '2');
    await client.config('SET', 'maxmemory', 1);
    t.after(() => server.cli('CONFIG', 'SET', 'maxmemory', '0'));
    await assert.rejects(client.set('a', '3'), { name: 'ReplyError', code: 'OOM' });
    const results = await client.pipeline().get('a').rpush('l', 'x').del('b').exec();
    assert.deepEqual([results[0], results[1][0].code, results[2]], [[null, '1'], 'OOM', [null, 1]]);
    await client.config('SET', 'maxmemory', 0);
    assert.equal(await client.set('a', '4'), 'OK');
    assert.deepEqual(errors, []);
  });
});

describe('a server that is busy', () => {
  it('rejects commands with BUSY during a long script, and accepts them afterwards', async (t) => {
    const { client } = open(t);
    await client.ping();
    const other = await connectResp({ ...server.connection, timeout: 60_000 });
    t.after(() => other.close());
    const endless = assert.rejects(other.command('EVAL', 'while true do end', '0'), /killed/i);
    // Until the limit of the script has passed, nothing is answered at all.
    await assert.rejects(client.set('k', 'v'), { name: 'ReplyError', code: 'BUSY' });
    await client.script('KILL');
    await endless;
    assert.equal(await client.set('k', 'v'), 'OK');
    assert.equal(client.stats().connections.made, 1);
  });

  it('can have its script killed by a new client without the ready check, while other new clients wait', async (t) => {
    const { client } = open(t);
    await client.ping();
    const endless = assert.rejects(client.eval('while true do end', 0), /killed/i);
    await assert.rejects(
      pollUntil(async () => (await server.cli('PING')) !== 'PONG'),
      /BUSY/
    );
    const { client: waiting } = open(t);
    const written = waiting.set('k', 'v');
    assert.match((await nextEvent(waiting, 'error')).message, /BUSY/);
    const { client: rescuer } = open(t, { enableReadyCheck: false });
    await assert.rejects(rescuer.get('k'), { name: 'ReplyError', code: 'BUSY' });
    assert.equal(await rescuer.script('KILL'), 'OK');
    await endless;
    assert.equal(await written, 'OK');
    assert.equal(await rescuer.incr('n'), 1);
  });

  it('replies in order on the same connection after a slow script', async (t) => {
    const { client } = open(t, { suspectAfter: 300 });
    await client.ping();
    await server.cli('CONFIG', 'SET', 'lua-time-limit', '60000');
    t.after(() => server.cli('CONFIG', 'SET', 'lua-time-limit', '100'));
    const all = [client.eval(slowScript(900), 0), ...Array.from({ length: 50 }, () => client.incr('n'))];
    const [done, ...counts] = await Promise.all(all);
    assert.deepEqual([done, counts], ['done', Array.from({ length: 50 }, (_, i) => i + 1)]);
    assert.equal(client.stats().connections.made, 1);
  });

  it('executes nothing twice after CLIENT PAUSE, and deadlines still apply', async (t) => {
    const { client } = open(t, { suspectAfter: 200 });
    await client.ping();
    await server.cli('CLIENT', 'PAUSE', '1200', 'ALL');
    const hasty = client.withOptions({ deadline: 300 });
    const late = assert.rejects(hasty.incr('late'), { code: 'ERR_REDIS_DEADLINE' });
    const counts = Promise.allSettled(Array.from({ length: 30 }, () => client.incr('n')));
    await late;
    const settled = await counts;
    const done = settled.filter(({ status }) => status === 'fulfilled').length;
    const count = Number(await client.get('n'));
    assert.ok(count >= done && count <= settled.length, `${count} of ${settled.length}, ${done} answered`);
    for (const { reason } of settled.filter(({ status }) => status === 'rejected'))
      assert.equal(reason.code, 'ERR_REDIS_MAYBE_EXECUTED');
    assert.ok(Number((await client.get('late')) ?? 0) <= 1);
  });
});

describe('a server that ends connections', () => {
  it('replies to all reads and executes writes at most once, despite repeated CLIENT KILL', async (t) => {
    const { client } = open(t, { reconnectDelay: 1 });
    await client.ping();
    const results = [];
    for (let i = 0; i < 10; i++) {
      const work = Array.from({ length: 50 }, (_, j) => (j % 2 ? client.get('n') : client.incr('n')));
      results.push(Promise.allSettled(work));
      await server.cli('CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes');
    }
    const settled = (await Promise.all(results)).flat();
    const rejected = settled.filter(({ status }) => status === 'rejected');
    for (const { reason } of rejected)
      assert.deepEqual([reason.code, reason.command.name], ['ERR_REDIS_MAYBE_EXECUTED', 'incr']);
    const count = Number(await client.get('n'));
    assert.ok(count >= 250 - rejected.length && count <= 250, `${count}, ${rejected.length} unknown`);
    assert.ok(client.stats().connections.again >= 1);
  });

  it('has its maxclients error reported, and is used when a slot becomes free', async (t) => {
    const small = await startRedis({ args: ['maxclients 10'] });
    t.after(() => small.stop());
    const address = { host: small.host, port: small.port };
    const taken = await Promise.all(
      Array.from({ length: 9 }, async () => {
        const socket = net.connect(small.port, small.host);
        await once(socket, 'connect');
        return socket;
      })
    );
    const { client: first } = clientFor(t, address);
    const { client: second } = clientFor(t, { ...address, reconnectDelay: 20, reconnectDelayMax: 50 });
    const clients = [first, second];
    const refused = await Promise.race(clients.map((client) => nextEvent(client, 'error')));
    assert.match(refused.message, /max number of clients/);
    for (const socket of taken) socket.destroy();
    assert.deepEqual(await Promise.all(clients.map((client) => client.ping())), ['PONG', 'PONG']);
  });
});

describe('a server that closes every connection', () => {
  it('has the first sentence of its protected mode error reported', async (t) => {
    // Redis, Valkey 8 and Valkey 9.
    for (const who of ['Redis is running', 'Valkey is running', 'Running']) {
      const reason = `DENIED ${who} in protected mode because no password is set.`;
      const closed = await mockServerFor(t, {
        onConnect: (socket) => socket.end(`-${reason} Or 1) ...\r\n`)
      });
      const { client } = clientFor(t, { host: closed.host, port: closed.port });
      const { code, message } = await nextEvent(client, 'error');
      assert.deepEqual([code, message], ['ERR_REDIS_HANDSHAKE', `${closed.host}:${closed.port}: ${reason}`]);
    }
  });

  it('has the probable cause reported if it is configured as a Sentinel', async (t) => {
    const { host, port } = await mockServerFor(t, { onConnect: (socket) => socket.destroy() });
    const { client } = clientFor(t, { sentinels: [{ host, port }], name: 'mymaster' });
    assert.match((await nextEvent(client, 'error')).message, /ECONNRESET.*does it expect TLS\?/);
  });
});

describe('a process with little memory', () => {
  const SMALL_HEAP = '--max-old-space-size=64';

  /** Address space of a process with a client that has done nothing, in kB. */
  function reserved() {
    const script = `
      const { Redis } = require(${ROOT});
      const client = new Redis(${JSON.stringify({ host: server.host, port: server.port })});
      client.ping().then(() => {
        console.log(require('fs').readFileSync('/proc/self/status', 'utf8'));
        client.disconnect();
      });`;
    const status = execFileSync(process.execPath, [SMALL_HEAP, '-e', script], { encoding: 'utf8' });
    return Number(/VmPeak:\s+(\d+)/.exec(status)[1]);
  }

  it('survives a large value that fits, and continues with the next commands', async (t) => {
    const { client } = open(t);
    await client.set('large', Buffer.alloc(40 * 2 ** 20, 120));
    const script = `
      const { Redis } = require(${ROOT});
      const client = new Redis(${JSON.stringify({ host: server.host, port: server.port })});
      client.once('ready', async () => {
        for (let i = 0; i < 8; i++) {
          const text = await client.get('large');
          if (text.length !== 40 * 2 ** 20) throw new Error(String(text.length));
        }
        console.log(await client.echo('well'));
        client.disconnect();
      });
    `;
    // Beside what Node.js reserves, which each of its versions does differently, there is room for eight of them, but
    // not for receiving the last one, too: what is not used any more has to be given back.
    const limit = reserved() + 8 * 40 * 1024;
    const limited = `ulimit -v ${limit}; exec "$0" ${SMALL_HEAP} -e "$1"`;
    const child = spawn('sh', ['-c', limited, process.execPath, script], {
      stdio: ['ignore', 'pipe', 'pipe']
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
    const [code] = await once(child, 'close');
    assert.deepEqual([code, output], [0, 'well\n']);
  });
});
