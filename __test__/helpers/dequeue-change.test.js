'use strict';

// Applies the optional change of docs/helpers.md to a small verb that polls as the feature server's `dequeue` does.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { textOf } = require('../support/docs');
const { redisFor } = require('../support/fixtures');
const { helpersFor, urlOf } = require('../support/people-on-hold');

const PAGE = textOf('docs/helpers.md');
const [, PUT_BACK] = /`JAMBONES_REDIS_QUEUE_PUT_BACK=(\w+)`/.exec(PAGE);

/** The lines that the page refers to have the text and the indentation of the feature server 0.9.8. */
const POLLING_LOOP = `
      let timedout = false, found = false;
      this.timeOut = () => {
        timedout = true;
        resolve();
      };
      do {
          const { retrieveFromSortedSet, retrieveByPatternSortedSet } = cs.srf.locals.dbHelpers;
          const url = this.callSid
            ? (await retrieveByPatternSortedSet(this.queueName, '*' + this.callSid))[0]
            : await retrieveFromSortedSet(this.queueName);
          if (url) {
            found = true;
            resolve(url);
          }
          await sleep(10);
      } while (!this.killed && !timedout && !found);
`;

function applyDiff(code, diff) {
  const lines = diff.trimEnd().split('\n');
  const without = (sign) =>
    lines.flatMap((line) => (line[0] === sign ? [] : [`\n${line.slice(1)}`])).join('');
  assert.equal(code.split(without('+')).length, 2, `the loop has no single place for\n${diff}`);
  return code.replace(without('+'), without('-'));
}

const changedLoop = () =>
  Array.from(PAGE.matchAll(/^```diff\n(.+?)^```/gms), ([, diff]) => diff).reduce(applyDiff, POLLING_LOOP);

const AsyncFunction = (async () => undefined).constructor;

async function setUp(t, loop, people) {
  const server = await redisFor(t);
  const dbHelpers = helpersFor(t, { host: server.host, port: server.port }, { putBack: PUT_BACK });
  for (const [i, callSid] of [...people].entries())
    await dbHelpers.addToSortedSet('q', urlOf(callSid), i + 1);

  /** Starts a verb. When `polling` has resolved, `hasEnded` and `url` are final. */
  function dequeue(callSid) {
    const verb = { queueName: 'q', callSid, hasEnded: false };
    const resolve = (url) => verb.hasEnded || Object.assign(verb, { hasEnded: true, url });
    const cs = { srf: { locals: { dbHelpers } } };
    verb.polling = new AsyncFunction('cs', 'resolve', 'sleep', loop).call(verb, cs, resolve, sleep);
    return verb;
  }

  const queue = async () => (await server.cli('ZRANGE', 'q', 0, -1)).map((item) => item.at(-1)).join('');
  return { server, dequeue, queue };
}

const ENDINGS = {
  'times out': (verb) => verb.timeOut(),
  'is ended by a hang-up': (verb) => Object.assign(verb, { killed: true })
};

describe('with the optional change to dequeue.js', { concurrency: true }, () => {
  for (const [ending, end] of Object.entries(ENDINGS)) {
    for (const [wanted, callSid, expected] of [
      ['the next person', undefined, 'abc'],
      ['a call SID', 'c', 'cab']
    ]) {
      it(`a verb that asks for ${wanted} and ${ending} puts the person first in the queue`, async (t) => {
        const { dequeue, queue } = await setUp(t, changedLoop(), 'abc');
        const verb = dequeue(callSid);
        end(verb);
        await verb.polling;
        assert.deepEqual([verb.hasEnded, verb.url, await queue()], [true, undefined, expected]);
      });
    }
  }

  it('a verb ends if its agent hangs up while the queue is empty', async (t) => {
    const { dequeue } = await setUp(t, changedLoop(), '');
    const verb = dequeue();
    verb.killed = true;
    await verb.polling;
    assert.equal(verb.hasEnded, true);
  });

  it('an agent who waits through a hang gets the person at the first poll', async (t) => {
    const { dequeue, queue, server } = await setUp(t, changedLoop(), 'abc');
    server.pause();
    const verb = dequeue();
    await sleep(3200);
    server.resume();
    await verb.polling;
    assert.deepEqual([verb.url, await queue()], [urlOf('a'), 'bc']);
    assert.match(await server.cli('INFO', 'commandstats'), /cmdstat_zpopmin:calls=1,/);
  });
});

it('without the change, the same loop loses a person, and leaves a verb running after a hang-up', async (t) => {
  const { dequeue, queue } = await setUp(t, POLLING_LOOP, 'a');
  const timedOut = dequeue();
  timedOut.timeOut();
  await timedOut.polling;
  assert.deepEqual([timedOut.url, await queue()], [undefined, '']);

  const hungUp = dequeue();
  hungUp.killed = true;
  await hungUp.polling;
  assert.equal(hungUp.hasEnded, false);
});
