// test: quick
'use strict';

// The client keeps using the real timers when the tests of an application install fake ones.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { runChild } = require('../support/child');
const { withServer } = require('../support/fixtures');

/** Replaces the same functions as the fake timers of Sinon and Jest. */
const FAKES = `
  const still = { setTimeout() {}, setInterval() {}, setImmediate() {}, clearTimeout() {}, clearInterval() {} };
  const replaced = [[process, 'nextTick', () => {}], [performance, 'now', () => 0], [globalThis, 'queueMicrotask', () => {}]];
  for (const owner of [globalThis, require('node:timers')])
    for (const name of Object.keys(still)) replaced.push([owner, name, still[name]]);
  const clock = {};
  const originals = replaced.map(([owner, name]) => owner[name]);
  const install = () => {
    for (const [owner, name, fake] of replaced) {
      clock['_' + name] = owner[name];
      owner[name] = Object.assign((...args) => fake(...args), { clock });
    }
  };
  const uninstall = () => replaced.forEach(([owner, name], i) => (owner[name] = originals[i]));
`;

describe('with fake timers', () => {
  let options;
  withServer((own) => {
    options = own.options;
  });

  const reload = 'for (const file of Object.keys(require.cache)) delete require.cache[file];';
  const work = `
    const messages = [];
    const subscriber = new Redis(options).on('message', (_, text) => messages.push(text));
    const client = new Redis({ ...options, slowCommand: 1000 });
    const use = async () => {
      await client.set('k', 'v');
      await subscriber.subscribe('news');
      await client.publish('news', 'x');
      await client.multi().get('k').exec();
      await new Promise((resolve) => client.get('k', resolve));
      while (messages.length === 0) await client.ping();
      await subscriber.quit();
      await client.quit();
      console.log('done');
    };`;

  it('commands, subscriptions and quit() work', async () => {
    const { code, stdout } = await runChild(`${FAKES} install(); ${work} use();`, options);
    assert.deepEqual([code, stdout], [0, 'done\n']);
  });

  it('a package that was loaded under the mock timers of node:test works, also after their reset', async () => {
    const script = `const { timers } = require('node:test').mock; timers.enable(); ${reload}
      (async ({ Redis }) => {
        const early = new Redis(options).unref();
        await early.blpop('none', 0.05);
        timers.reset();
        ${work} await use();
      })(require(${JSON.stringify(require.resolve('../..'))}));`;
    const { code, stdout } = await runChild(script, options);
    assert.deepEqual([code, stdout], [0, 'done\n']);
  });

  it('a package that was loaded under fake timers works after they are removed', async () => {
    const script = `${FAKES} install(); ${reload}
      (({ Redis }) => { uninstall(); ${work} use(); })(require(${JSON.stringify(require.resolve('../..'))}));`;
    const { code, stdout } = await runChild(script, options);
    assert.deepEqual([code, stdout], [0, 'done\n']);
  });
});
