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

describe('what a server said unasked', () => {
  it('is handed on in order, with what was answered in between', async () => {
    const order = [];
    const told = new PushQueue(() => order.push('rested'));
    told.onFrame = (frame) => order.push(frame);
    told.push('first');
    told.push(() => order.push('answer'));
    told.push('second');
    while (!told.deliver()) await new Promise(setImmediate);
    assert.deepEqual(order.slice(0, 3), ['first', 'answer', 'second']);
  });

  it('leaves the event loop a turn after each slice, and is busy until it has turned', async () => {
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

  it('makes room for what one of them puts in front of the others', async () => {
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

  it('is not stopped by a frame that cannot be taken, which is an uncaught exception', async () => {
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
