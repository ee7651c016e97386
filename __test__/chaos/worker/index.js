'use strict';

// The process of one client under test. It connects, runs the load, and serves the requests of `../workload.js`.

const { serve, tell } = require('../../../scripts/workload/client-process');
const { sharedNow } = require('../../../scripts/workload/clock');
const { CLIENTS } = require('./clients');
const { codeOf } = require('../../../scripts/workload/ledger');
const { LoadGenerator } = require('./load');
const { Waiting } = require('./waiting');

const PROGRESS_MS = 25;

/** @type {import('./clients').Adapter} */
let client;
/** @type {InstanceType<typeof LoadGenerator>} */
let load;
/** @type {InstanceType<typeof Waiting> | undefined} */
let waiting;
/** @type {import('../types').ClientEvent[]} */
const events = [];

serve({
  connect({ client: name, connection }) {
    const note = (/** @type {string} */ event, /** @type {unknown} */ detail) =>
      events.push({ at: sharedNow(), name: event, detail });
    client = CLIENTS[name](connection, note);
    load = new LoadGenerator(client);
  },
  async start({ load: settings }) {
    load.start(settings);
    if (settings.waiting) {
      waiting = new Waiting(client, load.list);
      await waiting.start();
    }
    setInterval(() => tell('progress', load.progress), PROGRESS_MS);
  },
  async call({ name, args }) {
    const issued = sharedNow();
    try {
      const value = await client.call(name, ...args);
      return { value, code: '', message: '', issued, settled: sharedNow() };
    } catch (error) {
      const message = String(/** @type {any} */ (error)?.message);
      return { code: codeOf(error), message, issued, settled: sharedNow() };
    }
  },
  events: () => events,
  async stop({ limit }) {
    const stoppedAt = sharedNow();
    const [waited] = await Promise.all([waiting?.stop(), load.stop(limit)]);
    return { entries: load.entries, events, stoppedAt, waited };
  }
});

// An unhandled rejection inside another library must not end the run. The ledger records what its callers received.
process.on('unhandledRejection', (reason) => {
  events.push({ at: sharedNow(), name: 'unhandledRejection', detail: String(reason) });
});
