'use strict';

// Errors that nobody handles. `__test__/client/closing.test.js` has those of all kinds of commands.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { freePort } = require('../../scripts/servers/free-ports');
const { runChild } = require('../support/child');
const { withServer } = require('../support/fixtures');

describe('a command that fails', () => {
  let options;
  withServer((own) => {
    options = own.options;
  });

  const fail = (how, before = '') =>
    runChild(
      `
      ${before}
      const known = Reflect.ownKeys(process).length;
      const client = new Redis(options);
      client.on('error', ({ code }) => {
        console.log(code, Reflect.ownKeys(process).length - known);
        client.disconnect();
      });
      client.set('text', 'v').then(() => { ${how} });`,
      options
    );

  it('emits an error event if its promise is unhandled, and leaves no listener on `process`', async () => {
    const { code, stdout } = await fail("client.lpush('text', 'x');");
    assert.deepEqual([code, stdout], [0, 'WRONGTYPE 0\n']);
  });

  it('emits an error event if it is an unhandled transaction that times out or is aborted', async () => {
    for (const [how, expected] of [
      [
        "client.client('PAUSE', 1000).then(() => { client.withOptions({ deadline: 1 }).multi().get('text').exec(); });",
        'ERR_REDIS_DEADLINE 0\n'
      ],
      ["client.multi().call('nonsense').exec();", 'EXECABORT 0\n']
    ]) {
      const { code, stdout } = await fail(how);
      assert.deepEqual([code, stdout], [0, expected]);
    }
  });

  it('ends the process as an unhandled rejection if the application derives a promise from it', async () => {
    for (const how of [
      "(async () => { await client.lpush('text', 'x'); })();",
      "client.lpush('text', 'x').then(() => {});",
      "Promise.all([client.lpush('text', 'x')]);"
    ]) {
      const { code, stdout, stderr } = await fail(how);
      assert.deepEqual([code, stdout], [1, ''], how);
      assert.match(stderr, /ReplyError: WRONGTYPE/);
    }
  });

  for (const [reaction, errors, more] of [
    ['client.quit();', /^ee$/],
    ['await null; client.quit(); client.quit();', /^ee$/],
    ["client.disconnect(); process.nextTick(() => client.multi().get('k').exec());", /^e{3,30}$/],
    ['client.connect();', /^ee$/],
    ["client.get('k');", /^e{3,30}$/, { enableOfflineQueue: false }]
  ]) {
    it(`does not freeze the process if the error listener runs ${reaction}`, async () => {
      const script = `
        const client = new Redis(options).unref();
        client.on('error', async () => { process.stdout.write('e'); ${reaction} });
        client.call('nonsense');
        client.call('nonsense');`;
      const { code, stdout } = await runChild(script, { ...options, ...more });
      assert.equal(code, 0);
      assert.match(stdout, errors);
    });
  }

  it('prints the rejection of an ignored connect(), and drops that of an ignored quit()', async () => {
    const script = `
      const client = new Redis(options).on('error', ({ code }) => console.log(code));
      client.connect();
      client.quit();
      client.quit();`;
    const { code, stdout, stderr } = await runChild(script, options);
    assert.deepEqual([code, stdout], [0, '']);
    assert.match(stderr, /^\[redis-native\] .*ERR_REDIS_CONNECTING.*\n$/);
  });

  it('emits one error for each failed attempt if the error listener calls connect()', async () => {
    const script = `
      const client = new Redis(options);
      let [attempts, errors] = [0, 0];
      client.on('connecting', () => ++attempts === 6 && process.exit(errors));
      client.on('error', () => { errors++; client.connect(); });`;
    const { code } = await runChild(script, { ...options, port: await freePort() });
    assert.equal(code, 5);
  });

  it('emits the errors of all unrelated calls that fail at once', async () => {
    const script = `
      const client = new Redis({ ...options, lazyConnect: true });
      client.disconnect();
      client.on('error', () => process.stdout.write('e'));
      for (let i = 0; i < 10; i++) setImmediate(() => { for (let n = 0; n < 10; n++) client.get('k'); });`;
    assert.deepEqual(await runChild(script, options), { code: 0, stdout: 'e'.repeat(100), stderr: '' });
  });

  it('behaves the same where `process.domain` has no effect', async () => {
    const { code, stderr } = await fail(
      "client.lpush('text', 'x');",
      "Object.defineProperty(process, 'domain', { value: undefined, writable: false, configurable: false });"
    );
    assert.equal(code, 1);
    assert.match(stderr, /ReplyError: WRONGTYPE/);
  });
});
