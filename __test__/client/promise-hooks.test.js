'use strict';

// Async hooks and promise hooks slow down every promise of a process, so no feature may leave them enabled.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { runChild } = require('../support/child');
const { withServer } = require('../support/fixtures');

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

let options;
withServer((own) => {
  options = own.options;
});

it('no feature leaves async hooks or promise hooks enabled', async () => {
  // The test runner enables hooks itself, so the features run in a child process.
  const script = `
    const { promiseHooks } = require('node:v8');
    const { measureLatency } = require(${JSON.stringify(require.resolve('../../lib/metrics'))});
    const { instrument } = require(${JSON.stringify(require.resolve('../../lib/telemetry'))});
    let isHooked = false;
    for (const name of Object.keys(promiseHooks)) promiseHooks[name] = () => (isHooked = true);
    // While async hooks are enabled, Node.js stores their IDs on every promise.
    const hasHooks = () => isHooked || Object.getOwnPropertySymbols(new Promise(() => {})).length > 0;
    const client = new Redis(options);
    (async () => {
      ${Object.entries(FEATURES)
        .map(([name, use]) => `{ ${use} } if (hasHooks()) console.log('${name}');`)
        .join('\n')}
      await client.quit();
      require('node:async_hooks').createHook({ init() {} }).enable();
      console.log(hasHooks() ? 'a hook is detected' : 'the check does not work');
    })();`;
  const { code, stdout, stderr } = await runChild(script, options);
  assert.deepEqual([code, stdout], [0, 'a hook is detected\n'], stderr);
});

it('a plain command creates only the promise that it returns', async () => {
  const script = `
    const client = new Redis(options).once('ready', () => {
      let promises = 0;
      const stop = require('node:v8').promiseHooks.onInit(() => promises++);
      client.get('k');
      stop();
      console.log(String(promises));
      client.quit();
    });`;
  const { code, stdout, stderr } = await runChild(script, options);
  assert.deepEqual([code, stdout], [0, '1\n'], stderr);
});
