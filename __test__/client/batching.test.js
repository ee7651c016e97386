// test: quick
'use strict';

const { test } = require('node:test');
const assert = require('node:assert/strict');
const { startRedis } = require('../../scripts/servers/redis-server');
const { runChild } = require('../support/child');

/**
 * Runs a program with a ready client in a child process.
 * @param {any} t
 * @param {string} program can use the variable `client`
 */
async function inProcess(t, program) {
  const server = await startRedis();
  t.after(() => server.stop());
  const script = `const client = new Redis(options); client.once('ready', () => { ${program} });`;
  const { code, stdout, stderr } = await runChild(script, { host: server.host, port: server.port });
  assert.equal(code, 0, stderr);
  return { server, stdout };
}

test('a command from a callback is sent even if the callback then throws', async (t) => {
  const { stdout } = await inProcess(
    t,
    `process.on('uncaughtException', ({ message }) => process.stdout.write(message + ' '));
    client.get('nothing', () => {
      client.set('sent', 'yes');
      throw new Error('thrown');
    });
    client.set('first', '1', () => {
      const look = () => client.get('sent').then((value) => {
        if (value === null) return setImmediate(look);
        process.stdout.write(value);
        client.disconnect();
      });
      setImmediate(look);
    });`
  );
  assert.equal(stdout, 'thrown yes');
});

test('a command is settled if the client is closed in the same reply handler', async (t) => {
  const { stdout } = await inProcess(
    t,
    `client.get('nothing').then(() => {
      client.set('late', '1').then((reply) => reply, ({ code }) => code).then((said) => process.stdout.write(said));
      client.disconnect();
    });`
  );
  assert.match(stdout, /^(OK|ERR_REDIS_CLOSED)$/);
});

test('a command from setImmediate or nextTick is sent without waiting for another reply', async (t) => {
  const { server, stdout } = await inProcess(
    t,
    `client.get('nothing').then(() => {
      setImmediate(() => client.incr('n').then((n) => {
        process.nextTick(() => client.incr('n').then((more) => {
          process.stdout.write(n + ' ' + more);
          client.disconnect();
        }));
      }));
    });`
  );
  assert.equal(stdout, '1 2');
  assert.match(await server.cli('GET', 'n'), /2/);
});

test('a burst after a few commands is written in large pieces', async (t) => {
  const { stdout } = await inProcess(
    t,
    `const reads = async () => Number(/total_reads_processed:(\\d+)/.exec(await client.info('stats'))[1]);
    const burst = async (before) => {
      await Promise.all(Array.from({ length: 50_000 }, () => client.set('k', 'v')));
      process.stdout.write(String((await reads()) - before));
      client.disconnect();
    };
    reads().then((before) => {
      const few = Array.from({ length: 20 }, () => client.get('nothing'));
      few[19].then(() => burst(before));
    });`
  );
  // The server reads the 1.3 MB in chunks of 16 kB. Small writes of a few commands each would cause a
  // thousand reads.
  assert.ok(Number(stdout) < 400, stdout);
});

test('commands of two clients are executed in call order', async (t) => {
  const { stdout } = await inProcess(
    t,
    `const other = client.duplicate();
    other.once('ready', async () => {
      let early = 0;
      for (let n = 1; n <= 200; n++) {
        await client.ping();
        client.set('k', n);
        if ((await other.get('k')) !== String(n)) early++;
      }
      process.stdout.write(String(early));
      client.disconnect();
      other.disconnect();
    });`
  );
  assert.equal(stdout, '0');
});
