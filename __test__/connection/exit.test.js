'use strict';

const assert = require('node:assert/strict');
const path = require('node:path');
const { after, beforeEach, before, describe, it } = require('node:test');
const { findRedis, supportsTls } = require('../../scripts/servers/redis-binary');
const { freePort } = require('../../scripts/servers/free-ports');
const { startRedis } = require('../../scripts/servers/redis-server');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { runChild } = require('../support/child');
const { withServer } = require('../support/one-server');

const ROOT = JSON.stringify(path.join(__dirname, '../..'));

/** What the ends of processes have to do with, on any kind of connection. */
function defineExitTests(connect) {
  let server;
  let options;
  before(async () => {
    ({ server, options } = await connect());
  });
  beforeEach(() => server.cli('FLUSHALL'));
  after(() => server.stop());

  const end = async (script) => {
    const result = await runChild(script, options);
    assert.equal(result.code, 0, JSON.stringify(result));
    return result.stdout;
  };

  it('1,000 writes that nobody awaited, and a large one, arrive before process.exit() in the same tick', async () => {
    await end(`
      const client = new Redis(options);
      client.once('ready', () => {
        for (let i = 0; i < 1000; i++) client.set('key:' + i, 'v');
        client.set('large', 'x'.repeat(500000));
        process.exit(0);
      });
    `);
    assert.equal(await server.cli('DBSIZE'), 1001);
    assert.equal(await server.cli('STRLEN', 'large'), 500_000);
  });

  it('so do those of a listener of `exit` that was added after the client', async () => {
    await end(`
      const client = new Redis(options);
      client.once('ready', () => {
        process.on('exit', () => {
          for (let i = 0; i < 50; i++) client.incr('n');
          client.multi().incr('n').set('large', 'x'.repeat(100000)).exec();
        });
        process.on('exit', () => client.incr('n'));
        process.exit(0);
      });
    `);
    assert.deepEqual([await server.cli('GET', 'n'), await server.cli('STRLEN', 'large')], ['52', 100_000]);
  });

  it('copies of the module, as clear-module makes them, end alike and without a warning', async () => {
    const output = await end(`
      process.on('warning', (warning) => console.log(warning.message));
      (async () => {
        const clients = [];
        for (let i = 0; i < 12; i++) {
          for (const file of Object.keys(require.cache)) delete require.cache[file];
          clients.push(new (require(${ROOT}).Redis)(options));
          await clients[i].ping();
        }
        clients[0].disconnect();
        for (const client of clients.slice(1)) client.incr('n');
        process.exit(0);
      })();
    `);
    assert.equal(output, '');
    assert.equal(await server.cli('GET', 'n'), '11');
  });

  it('a client keeps the process, although the one before was made while timers were mocked', async () => {
    const output = await end(`
      const { mock } = require('node:test');
      const until = setInterval(() => {}, 1000);
      mock.timers.enable({ apis: ['setInterval'] });
      const first = new Redis(options);
      first.ping().then(async () => {
        mock.timers.reset();
        const second = new Redis(options);
        await second.ping();
        clearInterval(until);
        setTimeout(() => {
          console.log('there');
          first.disconnect();
          second.disconnect();
        }, 300).unref();
      });
    `);
    assert.match(output, /there/);
  });

  it('and so does one that is made while they are mocked, until it has quit', async () => {
    const output = await end(`
      const { mock } = require('node:test');
      mock.timers.enable();
      const client = new Redis(options);
      client.set('k', 'v').then(async () => {
        client.blpop('list', 0.1).then(() => console.log('waited'));
        console.log(await client.quit());
      });
    `);
    assert.equal(output, 'waited\nOK\n');
  });

  it('so does that of a lazy client that disconnect(true) has connected', async () => {
    await end(`
      const client = new Redis({ ...options, lazyConnect: true });
      client.disconnect(true);
      client.once('ready', () => {
        client.set('last', 'words');
        process.exit(0);
      });
    `);
    assert.equal(await server.cli('GET', 'last'), 'words');
  });

  it('and those of a transaction, and of a helper', async () => {
    await end(`
      const { client, removeFromSet, addToSet } = createHelpers(options);
      client.once('ready', () => {
        addToSet('set', 'a');
        client.multi().set('k', 'v').incr('n').exec();
        process.exit(0);
      });
    `);
    assert.equal(await server.cli('SCARD', 'set'), 1);
    assert.equal(await server.cli('GET', 'n'), '1');
  });

  it('and 1,000 from a worker thread that exits', async () => {
    await end(`
      const { Worker } = require('node:worker_threads');
      new Worker(\`
        const { workerData } = require('node:worker_threads');
        const { Redis } = require(workerData.root);
        const client = new Redis(workerData.options);
        client.once('ready', () => {
          for (let i = 0; i < 1000; i++) client.rpush('from', 'worker');
          process.exit(0);
        });
      \`, { eval: true, workerData: { options, root: require.resolve(${JSON.stringify(`${__dirname}/../..`)}) } });
    `);
    assert.equal(await server.cli('LLEN', 'from'), 1000);
  });

  it('and one before disconnect() and a natural end', async () => {
    await end(`
      const client = new Redis(options);
      client.once('ready', () => {
        client.set('last', 'words').catch(() => {});
        client.disconnect();
      });
    `);
    assert.equal(await server.cli('GET', 'last'), 'words');
  });

  it('and one that waits for the first connection, if the process only ends afterwards', async () => {
    await end(`
      const client = new Redis(options);
      client.set('early', 'bird');
      client.quit();
    `);
    assert.equal(await server.cli('GET', 'early'), 'bird');
  });
}

describe('at the end of a process', () => {
  defineExitTests(async () => {
    const server = await startRedis({ password: 'secret' });
    return { server, options: { host: server.host, port: server.port, password: 'secret' } };
  });
});

describe('at the end of a process with TLS', async () => {
  const { server: binary } = await findRedis();
  if (!(await supportsTls(binary))) {
    it('cannot be tested with this server', { skip: true }, () => {});
    return;
  }
  defineExitTests(async () => {
    const { ca, server: own } = await makeCertificates(temporaryFolder('client-exit-'));
    const server = await startRedis({ tls: { ca, cert: own.cert, key: own.key } });
    const tls = { ca: require('node:fs').readFileSync(ca, 'utf8') };
    return { server, options: { host: server.host, port: server.port, tls } };
  });
});

describe('a process', () => {
  let server;
  let options;
  /** Nothing listens there. */
  let nowhere;
  withServer(async (own) => {
    ({ server, options } = own);
    nowhere = { ...options, port: await freePort() };
  });

  it('ends by itself after quit(), which resolves OK', async () => {
    const { code, stdout } = await runChild(
      `
      const { client, addKey } = createHelpers(options);
      addKey('k', 'v').then(() => client.quit()).then((reply) => console.log(reply));
      process.on('exit', () => console.log('exit', client.status));
    `,
      options
    );
    assert.deepEqual([code, stdout], [0, 'OK\nexit end\n']);
  });

  it('ends by itself after disconnect() and after end(true)', async () => {
    for (const method of ['disconnect()', 'end(true)']) {
      const script = `const client = new Redis(options); client.ping().then(() => client.${method});`;
      assert.equal((await runChild(script, options)).code, 0, method);
    }
  });

  it('is told of every command that disconnect() left behind before it ends', async () => {
    const script = `
      const client = new Redis(options);
      client.on('error', () => undefined);
      client.get('k').catch(({ code }) => console.log(code));
      client.once('end', () => console.log('end'));
      client.disconnect();
    `;
    const { code, stdout } = await runChild(script, nowhere);
    assert.deepEqual([code, stdout.trim().split('\n').sort()], [0, ['ERR_REDIS_CLOSED', 'end']]);
  });

  it('ends by itself when disconnect() comes before the connection', async () => {
    for (const port of [server.port, nowhere.port]) {
      const script = 'const client = new Redis(options); client.on("error", () => {}); client.disconnect();';
      assert.equal((await runChild(script, { ...options, port })).code, 0);
    }
  });

  it('is told that a client has ended which was never connected', async () => {
    for (const method of ['disconnect', 'quit']) {
      const { stdout } = await runChild(
        `
        const client = new Redis({ ...options, lazyConnect: true });
        client.once('end', () => console.log('end'));
        client.${method}();
      `,
        options
      );
      assert.equal(stdout, 'end\n', method);
    }
  });

  it('with a client that was never used ends by itself', async () => {
    const { code } = await runChild('new Redis({ ...options, lazyConnect: true });', options);
    assert.equal(code, 0);
  });

  it('is kept alive by a client, as by any open socket', async () => {
    const { stdout } = await runChild(
      `
      const client = new Redis(options);
      process.on('exit', () => console.log('exit'));
      client.once('ready', () => {
        console.log('ready');
        setTimeout(() => { console.log('alive'); client.disconnect(); }, 300).unref();
      });
    `,
      options
    );
    assert.equal(stdout, 'ready\nalive\nexit\n');
  });

  it('survives a lost connection that nobody listens to, and says so on stderr', async () => {
    const { code, stderr } = await runChild(
      `
      const client = new Redis(options);
      client.once('reconnecting', () => client.disconnect());
    `,
      nowhere
    );
    assert.equal(code, 0);
    assert.ok(stderr.includes(`connect ECONNREFUSED 127.0.0.1:${nowhere.port}`), stderr);
  });

  it('does not wait long for a server that is gone when it exits', async () => {
    const start = performance.now();
    const { code } = await runChild(
      `
      const client = new Redis(options);
      client.on('error', () => {});
      client.set('k', 'v');
      setImmediate(() => process.exit(3));
    `,
      nowhere
    );
    assert.equal(code, 3);
    assert.ok(performance.now() - start < 5000);
  });
});
