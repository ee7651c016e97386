'use strict';

// In production, a fault meets a client that has run for days. State that is left over from earlier calls shows only then.

const { setTimeout: sleep } = require('node:timers/promises');
const { nextEvent } = require('./next-event');
const { untilLate } = require('./until-late');

/** The helpers stop their timer for the queues within this time. */
const IDLE_MS = 300;

/**
 * Each function prepares a helpers object that connects through `proxy`, and leaves no key but that of its records.
 * @type {Record<string, (helpers: any, proxy: any) => Promise<unknown>>}
 */
const HISTORIES = {
  'a new client': async () => undefined,

  async 'a client that has worked, been idle and been through an outage'(helpers, proxy) {
    const work = () =>
      Promise.all([helpers.addKey('n', 1), helpers.incrKey('n'), helpers.retrieveFromSortedSet('q')]);
    await work();
    await sleep(IDLE_MS);

    await proxy.setMode('swallow');
    const calls = [work()];
    await untilLate();
    calls.push(work(), nextEvent(helpers.client, 'ready'));
    proxy.dropConnections();
    await proxy.setMode('pass');
    await Promise.all(calls);

    await helpers.deleteKey('n');
    await sleep(IDLE_MS);
  }
};

module.exports = { HISTORIES };
