// test: quick
'use strict';

const assert = require('node:assert/strict');
const { after, before, describe, it } = require('node:test');
const { execFile } = require('node:child_process');
const path = require('node:path');
const { promisify } = require('node:util');
const { startRedis } = require('../../scripts/servers/redis-server');

const PASSWORD = 'secret-password';
const ROOT = path.join(__dirname, '../..');

let server;
before(async () => {
  server = await startRedis();
  await server.cli('ACL', 'SETUSER', 'app', 'on', `>${PASSWORD}`, '~*', '+@all');
});
after(() => server.stop());

/** Runs a client that writes, reconnects and reads, and one with a wrong password. Returns their stderr. */
async function stderrWith(NODE_DEBUG) {
  const script = `
    const { Redis } = require(${JSON.stringify(ROOT)});
    const options = { port: ${server.port}, username: 'app', password: '${PASSWORD}' };
    (async () => {
      const client = new Redis(options);
      await client.set('secret-key', 'secret-value');
      client.disconnect(true);
      await client.get('secret-key');
      const id = await client.client('ID');
      const blocked = client.xread('BLOCK', 0, 'STREAMS', 'secret-stream', '$').catch(() => {});
      await client.client('KILL', 'ID', id);
      await new Promise((resolve) => client.stats().commands.retried ? resolve() : client.once('ready', resolve));
      client.disconnect();
      await blocked;
      const rejected = new Redis({ ...options, password: 'secret-but-wrong' }).on('error', () => {});
      await rejected.ping().catch(() => {});
      rejected.disconnect();
    })();`;
  const options = { env: { ...process.env, NODE_DEBUG }, timeout: 30_000 };
  return (await promisify(execFile)(process.execPath, ['-e', script], options)).stderr;
}

describe('the debug trace', () => {
  for (const value of ['redis-native', 'other,REDIS-*']) {
    it(`prints inputs and actions without passwords, keys or values for NODE_DEBUG=${value}`, async () => {
      const trace = await stderrWith(value);
      assert.match(trace, /^REDIS-NATIVE \d+: \d{13} client 1: Connect -> .*Dial /m);
      assert.match(trace, /client 1: DialReady\(1, Master\) -> .*Attach /);
      assert.match(trace, /client 1: Reconnect -> .*Detach /);
      assert.match(trace, /client 1: request \d+: Interrupted \{ flags: .*BLOCKING.* -> Retry$/m);
      assert.match(trace, /client 3: DialFailed.*WRONGPASS/);
      assert.doesNotMatch(trace, /secret/);
    });
  }

  it('prints nothing unless NODE_DEBUG names this package', async () => {
    assert.equal(await stderrWith('other'), '');
  });
});
