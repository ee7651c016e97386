'use strict';

// The wrappers that send the last writes before `process.kill()` and `process.abort()`, beside other code.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { ROOT } = require('../../scripts/common/root');
const { runChild } = require('../support/child');
const { withServer } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

let server;
let options;
withServer((own) => {
  ({ server, options } = own);
});

/** With the reads in flight, the client is busy, so its writes wait for the end of the tick. */
const TOOLS = `
  const makeBusy = async (client) => {
    await client.ping();
    await new Promise(setImmediate);
    for (let i = 0; i < 20; i++) client.get('nothing');
    await new Promise(process.nextTick);
  };
  const end = (client) => new Promise((resolve) => client.once('end', resolve).quit());`;

/** @param {string} program the body of an async function */
const run = (program) => runChild(`${TOOLS} (async () => { ${program} })();`, options);

/** @param {string} key */
const arrivalOf = (key) => pollUntil(async () => (await server.cli('EXISTS', key)) === 1);

describe('beside signal-exit', () => {
  const program = (key, ending) => `
    const client = new Redis(options);
    require(${JSON.stringify(require.resolve('signal-exit'))}).onExit((code, signal) => {
      // The end of a burst is not sent at once.
      for (let i = 0; i < 20; i++) client.set('other', i);
      client.set('${key}', 1);
      require('node:fs').writeSync(1, code + ' ' + signal);
    });
    await client.ping();
    ${ending};`;

  it('the writes of its handler arrive, and the signal still ends the process', async () => {
    const result = await run(program('signal', "process.kill(process.pid, 'SIGTERM')"));
    assert.deepEqual(result, { code: 'SIGTERM', stdout: 'null SIGTERM', stderr: '' });
    await arrivalOf('signal');
  });

  it('the writes of its handler arrive at process.exit()', async () => {
    const result = await run(program('exit', 'process.exit(3)'));
    assert.deepEqual(result, { code: 3, stdout: '3 null', stderr: '' });
    await arrivalOf('exit');
  });
});

it('in a worker thread, abort() still throws, and kill() sends the last write', async () => {
  const worker = `${TOOLS}
    const client = new (require(${JSON.stringify(ROOT)}).Redis)(${JSON.stringify(options)});
    makeBusy(client).then(() => {
      client.set('other', 1);
      try {
        process.abort();
      } catch ({ code }) {
        require('node:fs').writeSync(1, code + ' ' + process.abort.disabled);
      }
      client.set('worker', 1);
      process.kill(process.pid, 'SIGKILL');
    });`;
  const result = await run(
    `new (require('node:worker_threads').Worker)(${JSON.stringify(worker)}, { eval: true });`
  );
  assert.deepEqual(result, { code: 'SIGKILL', stdout: 'ERR_WORKER_UNSUPPORTED_OPERATION true', stderr: '' });
  await arrivalOf('worker');
});

describe('with two copies of the package', () => {
  const OPEN_BOTH = `
    const { _kill, abort } = process;
    for (const file of Object.keys(require.cache)) if (file.endsWith('.js')) delete require.cache[file];
    const clients = [new Redis(options), new (require(${JSON.stringify(ROOT)}).Redis)(options)];
    for (const client of clients) {
      await makeBusy(client);
      await client.set('other', 1);
    }`;

  it('the original functions return, whichever copy closes first', async () => {
    for (const order of ['clients', 'clients.reverse()']) {
      const { stdout } = await run(`${OPEN_BOTH}
        for (const client of ${order}) {
          await end(client);
          console.log(process._kill === _kill, process.abort === abort);
        }`);
      assert.equal(stdout, 'false false\ntrue true\n', order);
    }
  });

  it('the last write of one copy arrives after the other has closed', async () => {
    await run(`${OPEN_BOTH}
      await end(clients[0]);
      await makeBusy(clients[1]);
      clients[1].set('copy', 1);
      process.kill(process.pid, 'SIGKILL');`);
    await arrivalOf('copy');
  });
});

it('without process._kill, the client does not add it, and kill() sends the last write', async () => {
  const result = await run(`
    const { _kill } = process;
    delete process._kill;
    process.kill = (pid) => _kill(pid, 9);
    const client = new Redis(options);
    await makeBusy(client);
    client.set('without', 1);
    require('node:fs').writeSync(1, String('_kill' in process));
    process.kill(process.pid);`);
  assert.deepEqual(result, { code: 'SIGKILL', stdout: 'false', stderr: '' });
  await arrivalOf('without');
});
