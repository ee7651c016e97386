'use strict';

const { once } = require('node:events');
const net = require('node:net');
const { Redis: Seeder } = require('ioredis');
const { LIBRARIES, ORIGINAL, OWN } = require('../clients');
const { CONCURRENT, LOOPS } = require('../helpers/concurrent');
const { SINGLE } = require('../helpers/single');
const { withServerLoad, withSlowLog } = require('../measure/server');
const { pairs, times } = require('../report/format');

/** @import { Run } from '../run' */
/** @import { Contender, Target } from '../types' */

/** The others cost what their single commands cost, and are measured when `--only` asks for them. */
const USUAL = ['updateCallStatus', 'retrieveCall', 'incrKey', 'createHash', 'retrieveKey'];
/** The original takes seconds. */
const QUICK_ROUNDS = 2;
const COSTS = {
  mainCpu: 'main CPU ms',
  longestBlock: 'longest block ms',
  serverBusy: 'server busy, %',
  slowAgain: 'slow commands'
};

/** Replies are delayed by the whole round trip of 1 ms, for timers know no halves. @param {Target} target */
async function farFrom({ host, port }) {
  const proxy = net.createServer({ noDelay: true }, (client) => {
    const server = client.pipe(net.connect({ host, port, noDelay: true }));
    server.on('data', (chunk) => setTimeout(() => client.write(chunk), 1));
    // Both ends are killed when the section is over.
    for (const socket of [client, server]) socket.unref().on('error', () => undefined);
  });
  await once(proxy.listen(0, host).unref(), 'listening');
  return { host, port: /** @type {net.AddressInfo} */ (proxy.address()).port };
}

/** Many calls at once. @param {Run} run @param {Seeder} seeder @param {Contender[]} libraries */
async function concurrent(run, seeder, libraries) {
  const rows = [];
  for (const operation of Object.keys(CONCURRENT)) {
    const id = `${operation}@${LOOPS}`;
    if (!run.wants(id, USUAL.includes(operation) ? 'quick' : 'asked')) continue;
    const seen = await run.compare(id, libraries, ({ ask }, ms) =>
      withServerLoad(seeder, () => ask('slice', { operation, inFlight: LOOPS, ms }))
    );
    run.ratios[id] = seen.ratio(OWN, ORIGINAL, 'opsPerSecond');
    rows.push([
      ['helper', `${operation}, ${LOOPS} at once`],
      ...pairs(seen, { opsPerSecond: 'ops/s' }),
      ['faster', times(run.ratios[id])],
      ...pairs(seen, { mainCpu: 'main CPU us/op', serverBusy: COSTS.serverBusy })
    ]);
  }
  return rows;
}

/** One call at a time. @param {Run} run @param {Seeder} seeder @param {Contender[]} libraries */
async function single(run, seeder, libraries, isFar = false) {
  const rows = [];
  const rounds = Math.min(run.flags.rounds, run.flags.quick ? QUICK_ROUNDS : Infinity);
  for (const [name, { label, seed, when = 'full', whenFar, consumes, once }] of Object.entries(SINGLE)) {
    const id = isFar ? `${name}-rtt` : name;
    if (!(isFar ? whenFar && run.wants(id, whenFar) : run.wants(id, when))) continue;
    const fill = () => seeder.pipeline([['flushall'], ...seed()]).exec();
    const measure = async (/** @type {Contender} */ { ask }) => {
      if (consumes) await fill();
      return withSlowLog(seeder, () => withServerLoad(seeder, () => ask('single', { name })));
    };
    await fill();
    // Nothing to warm up where the round trips take the time, or the number of calls.
    const how = isFar || once ? { rounds: 1, warmUp: false } : { rounds };
    const seen = await run.compare(id, libraries, measure, how);
    const faster = seen.ratio(ORIGINAL, OWN, 'ms');
    if (name !== 'nothing') run.ratios[id] = faster;
    const title = isFar ? `${label}, 1 ms round trip` : label;
    rows.push([
      ['helper', title],
      ...pairs(seen, { ms: 'ms' }),
      ['faster', times(faster)],
      ...pairs(seen, COSTS)
    ]);
  }
  return rows;
}

/** @param {Run} run */
async function helpers(run) {
  const target = await run.server();
  const seeder = new Seeder(target);
  const near = await run.open(LIBRARIES, { target, isLibrary: true });
  const far = await run.open(LIBRARIES, { target: await farFrom(target), isLibrary: true });
  run.show('Helpers, against `@jambonz/realtimedb-helpers`', await concurrent(run, seeder, near));
  const rows = [...(await single(run, seeder, near)), ...(await single(run, seeder, far, true))];
  run.show('Helpers that walk over many keys', rows);
  await seeder.quit();
}

module.exports = { helpers };
