'use strict';

// What the rest of a process does costs the same after a feature was used as in a process that never used it.

const assert = require('node:assert/strict');
const { spawn } = require('node:child_process');
const { after, before, describe, it } = require('node:test');
const { withServer } = require('../support/one-server');

/** They are used and ended in another process: that of these tests has hooks that make all of it slower. */
const FEATURES = {
  'a WATCH and its transaction': "await client.watch('k'); await client.multi().set('k', 1).exec();",
  'a transaction that was not pipelined':
    "client.multi({ pipeline: false }); client.set('k', 1); await client.exec();",
  subscriptions: "await client.subscribe('news'); await client.unsubscribe('news');",
  'a command that blocks': "await client.blpop('none', 0.1);",
  MONITOR: '(await client.monitor()).disconnect();',
  'a scan': 'for await (const keys of client.scanStream()) keys.length;',
  'a script': "await client.eval('return 1', 0);",
  'an error that nobody handles': "client.once('error', () => {}).call('nonsense'); await client.ping();",
  'measured latency': 'measureLatency(client); await client.ping(); measureLatency(client, false);',
  OpenTelemetry: 'const stop = instrument(); await client.ping(); stop();',
  'friendly stacks': 'await client.duplicate({ showFriendlyErrorStack: true }).quit();',
  'slow commands': 'await client.duplicate({ slowCommand: 1 }).quit();',
  'RESP3 and tracking':
    "const other = client.duplicate({ protocol: 3 }); await other.client('TRACKING', 'ON'); await other.quit();"
};

/** Times what it costs without the feature. */
const MOST = 1.6;

const LIB = JSON.stringify(require('node:path').join(__dirname, '..', '..', 'lib'));

/** @param {object} options of the client @param {string} use */
const program = (options, use) => `
  const fs = require('node:fs/promises');
  const http = require('node:http');
  const { Redis } = require(${LIB} + '/..');
  const { measureLatency } = require(${LIB} + '/metrics');
  const { instrument } = require(${LIB} + '/telemetry');
  const leaf = async (n) => n + 1;
  const server = http.createServer((_, response) => response.end('x')).listen(0, '127.0.0.1');
  const agent = new http.Agent({ keepAlive: true });
  const get = () => new Promise((resolve) => {
    const { port } = server.address();
    http.get({ port, host: '127.0.0.1', agent }, (response) => response.resume().on('end', resolve));
  });
  const WORK = {
    await: async () => { for (let n = 0; n < 2000; n++) await leaf(n); },
    timers: async () => { for (let n = 0; n < 50; n++) await new Promise((resolve) => setImmediate(resolve)); },
    fs: async () => { for (let n = 0; n < 10; n++) await fs.stat('/'); },
    http: async () => { for (let n = 0; n < 10; n++) await get(); }
  };
  /** The least of many short runs: some of them even a busy machine leaves alone. */
  const costs = async () => {
    const all = {};
    for (const [name, work] of Object.entries(WORK)) {
      all[name] = Infinity;
      for (let run = 0; run < 50; run++) {
        const start = process.hrtime.bigint();
        await work();
        all[name] = Math.min(all[name], Number(process.hrtime.bigint() - start));
      }
    }
    return all;
  };
  const client = new Redis(${JSON.stringify(options)});
  (async () => {
    await client.set('k', 'v');
    await costs();
    ${use}
    process.on('message', async () => process.send(await costs()));
    process.send('ready');
  })();`;

/** Starts a process that says what things cost in it whenever it is asked. @param {string} script */
async function start(script) {
  const child = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const ended = new Promise((resolve) => child.once('exit', resolve));
  const answer = async () => {
    const heard = new Promise((resolve) => child.once('message', resolve));
    const said = await Promise.race([heard, ended]);
    assert.ok(child.connected, `the process ended with ${said}`);
    return said;
  };
  await answer();
  return {
    costs() {
      child.send('costs');
      return answer();
    },
    end: () => child.kill()
  };
}

describe('what the rest of a process does costs no more after', () => {
  let options;
  let other;
  withServer((own) => {
    options = own.options;
  });
  before(async () => {
    other = await start(program(options, ''));
  });
  after(() => other.end());

  /** @param {string} use @returns {Promise<string[]>} what costs more afterwards */
  async function dearerAfter(use) {
    const user = await start(program(options, use));
    const least = [{}, {}];
    let dearer;
    // In turns, because a machine is not equally fast all the time.
    for (let round = 0; round < 20; round++) {
      for (const [n, each] of [user, other].entries()) {
        for (const [what, cost] of Object.entries(await each.costs()))
          least[n][what] = Math.min(cost, least[n][what] ?? Infinity);
      }
      dearer = Object.entries(least[0]).filter(([what, cost]) => cost > least[1][what] * MOST);
      if (dearer.length === 0) break;
    }
    user.end();
    return dearer.map(([what, cost]) => `${what}: ${cost} ns instead of ${least[1][what]}`);
  }

  it('any feature', async () => {
    const dearer = await dearerAfter(Object.values(FEATURES).join('\n'));
    if (dearer.length === 0) return;
    // One by one takes long, and is only needed to name the cause.
    for (const [name, use] of Object.entries(FEATURES)) assert.deepEqual(await dearerAfter(use), [], name);
    assert.fail(`all of them together: ${dearer}`);
  });
});
