// test: quick
'use strict';

// The async context in which the client calls application code.

const assert = require('node:assert/strict');
const { AsyncLocalStorage } = require('node:async_hooks');
const { once } = require('node:events');
const { describe, it } = require('node:test');
const { Redis } = require('../..');
const { runChild } = require('../support/child');
const { withServer } = require('../support/fixtures');

describe('an AsyncLocalStorage store', () => {
  let options;
  withServer((own) => {
    options = own.options;
  });

  it('that a listener enters does not leak into later events', async () => {
    const request = new AsyncLocalStorage();
    const found = [];
    const enter = () => {
      found.push(request.getStore());
      request.enterWith('its own');
    };
    const [subscriber, publisher] = [new Redis(options), new Redis(options)];
    for (const event of ['connect', 'ready', 'message', 'close', 'end']) subscriber.on(event, enter);
    await subscriber.subscribe('news');
    const heard = new Promise((resolve) => {
      subscriber.on('message', (_, text) => text === 'last' && resolve());
    });
    // The first three messages arrive together, and the others arrive separately.
    await publisher.pipeline().publish('news', 1).publish('news', 2).publish('news', 3).exec();
    await publisher.publish('news', 4);
    await publisher.publish('news', 'last');
    await heard;
    const ended = once(subscriber, 'end');
    subscriber.disconnect();
    await ended;
    assert.deepEqual(found, Array(9).fill(undefined));
    publisher.disconnect();
  });

  it('in listeners is that of the code that opened the client, as in ioredis', async () => {
    const request = new AsyncLocalStorage();
    const client = request.run('opened', () => new Redis(options));
    const found = [];
    client.on('ready', () => found.push(request.getStore()));
    client.on('message', () => found.push(request.getStore()));
    await request.run('subscribed', () => client.subscribe('news'));
    const heard = once(client, 'message');
    const publisher = new Redis(options);
    await request.run('published', () => publisher.publish('news', 'x'));
    await heard;
    assert.deepEqual(found, ['opened', 'opened']);
    client.disconnect();
    publisher.disconnect();
  });

  it('in promises and callbacks is that of the caller', async () => {
    const request = new AsyncLocalStorage();
    const client = new Redis(options);
    const seen = await Promise.all(
      [1, 2, 3].map((id) =>
        request.run(id, async () => {
          const inCallback = new Promise((resolve) => client.get('k', () => resolve(request.getStore())));
          await client.get('k');
          return [request.getStore(), await inCallback];
        })
      )
    );
    assert.deepEqual(
      seen,
      [1, 2, 3].map((id) => [id, id])
    );
    client.disconnect();
  });
});

describe('a client', () => {
  let options;
  withServer((own) => {
    options = own.options;
  });

  it('works in a program with a global variable `domain` or the domain module', async () => {
    const script = `
      globalThis.domain = { name: 'example.org' };
      require('node:domain').create().on('error', (error) => console.log(error.message)).run(() => {
        const client = new Redis(options);
        client.once('ready', async () => {
          console.log(await client.set('k', 'v'));
          client.disconnect();
          throw new Error('for the domain');
        });
      });`;
    const { code, stdout } = await runChild(script, options);
    assert.deepEqual([code, stdout], [0, 'OK\nfor the domain\n']);
  });

  it('leaves no async resource after quit() that Jest would report as open', async () => {
    const script = `
      const open = new Map();
      require('node:async_hooks').createHook({
        init(id, type, _, resource) {
          if (!['PROMISE', 'CustomGC'].includes(type) && !/Timeout|Immediate|Tick/.test(type)) open.set(id, type);
        },
        destroy: (id) => open.delete(id)
      }).enable();
      const client = new Redis(options);
      const unused = client.duplicate({ lazyConnect: true });
      const done = async () => {
        await client.subscribe('news');
        await client.unsubscribe('news');
        await client.blpop('none', 0.1);
        await client.quit();
        // Destroy hooks run later. If a resource stays open, the list is printed after ten seconds.
        for (let i = 0; i < 1000 && open.size > 0; i++) await new Promise((resolve) => setTimeout(resolve, 10));
        console.log([...open.values()]);
      };
      done();`;
    const { stdout } = await runChild(script, options);
    assert.equal(stdout, '[]\n');
  });
});
