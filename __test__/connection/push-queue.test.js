'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { PushQueue } = require('../../lib/connection/replies/push-queue');
const { uncaughtDuring } = require('../support/uncaught');

/** So long that it is the only one of its slice. */
function slow() {
  const until = performance.now() + 12;
  while (performance.now() < until);
}

describe('the queue of push messages', () => {
  it('delivers messages and the replies between them in order', async () => {
    const order = [];
    const told = new PushQueue(() => order.push('rested'));
    told.onFrame = (frame) => order.push(frame);
    told.push('first');
    told.push(() => order.push('answer'));
    told.push('second');
    while (!told.deliver()) await new Promise(setImmediate);
    assert.deepEqual(order.slice(0, 3), ['first', 'answer', 'second']);
  });

  it('yields to the event loop after each time slice, and stays busy until it resumes', async () => {
    const order = [];
    const rested = new Promise((resolve) => {
      const told = new PushQueue(() => resolve(told.isBusy));
      told.onFrame = (frame) => {
        slow();
        order.push(frame);
        setImmediate(() => order.push('turn'));
      };
      told.push(1);
      told.push(2);
      assert.equal(told.deliver(), false);
      assert.equal(told.isBusy, true);
      assert.deepEqual(order, [1]);
    });
    assert.equal(await rested, false);
    assert.equal(order.indexOf('turn') < order.indexOf(2), true, order.join());
  });

  it('lets an entry insert others at the front', async () => {
    const order = [];
    await new Promise((rested) => {
      const told = new PushQueue(rested);
      told.onFrame = (frame) => order.push(frame);
      told.push(() => {
        order.push('answer');
        told.unshift(() => order.push('ready'));
      });
      told.push('message');
      told.deliver();
      assert.deepEqual(order, ['answer']);
    });
    assert.deepEqual(order, ['answer', 'ready', 'message']);
  });

  it('continues after a frame whose handler throws an uncaught exception', async () => {
    const order = [];
    const told = new PushQueue(() => undefined);
    told.onFrame = (frame) => {
      if (frame === 'bad') throw new Error('unreadable');
      order.push(frame);
    };
    told.push('bad');
    told.push('good');
    assert.deepEqual(await uncaughtDuring(() => told.deliver()), ['unreadable']);
    assert.deepEqual(order, ['good']);
  });
});
