'use strict';

/**
 * @typedef {object} LoadContext
 * @property {any} client
 * @property {any} helpers they have a client of their own
 * @property {any} hasty the same client with a deadline of 1 ms
 * @property {() => Promise<void>} kick closes the client's connection from the server's side
 * @property {() => Promise<void>} failOver asks the Sentinels for another master
 */
/**
 * A kind of load that could leak memory.
 * @typedef {object} Family
 * @property {(context: LoadContext, count: number) => Promise<unknown>} run resolves when `count` operations have ended
 * @property {number} [share] the fraction of the usual count that it runs
 */

/** @param {number} count @param {(i: number) => Promise<any>} one */
const all = (count, one) => Promise.allSettled(Array.from({ length: count }, (_, i) => one(i)));

const TEXT = 'x'.repeat(200);
const BYTES = Buffer.alloc(5_000, 255);

let lastCall = 0;

/**
 * Uses the helpers as a phone call does, with keys that no other call has, and removes those keys.
 * @param {any} helpers
 */
async function phoneCall(helpers) {
  const callSid = `sid-${++lastCall}`;
  const [counter, hash, queue] = ['counter', 'hash', 'queue'].map((kind) => `${kind}:${callSid}`);
  const call = { callSid, callId: callSid, accountSid: 'account', sipStatus: 100, callStatus: 'trying' };

  await helpers.updateCallStatus(call, 'http://127.0.0.1');
  await helpers.createHash(hash, { callSid }, 60);
  // A count behind a pending `addKey` takes another path than a count that is sent alone.
  await Promise.all([helpers.addKey(counter, '1', 60), helpers.incrKey(counter, 60)]);
  await helpers.decrKey(counter);

  await Promise.all(['first', 'second'].map((item) => helpers.addToSortedSet(queue, item)));
  await helpers.retrieveByPatternSortedSet(queue, '*:second');
  await helpers.retrieveFromSortedSet(queue);

  await Promise.all([
    helpers.deleteKey(counter),
    helpers.deleteKey(hash),
    helpers.deleteCall('account', callSid)
  ]);
}

/** @type {Record<string, Family>} */
const FAMILIES = {
  strings: {
    run: ({ client }, n) => all(n, (i) => (i % 2 ? client.set(`k${i % 50}`, TEXT) : client.get(`k${i % 50}`)))
  },
  'text that is not ASCII': { run: ({ client }, n) => all(n, () => client.echo('größer\u{1F600}')) },
  'large texts': {
    async run({ client }, n) {
      // At most 5 MB at a time: the allocator may keep or return a whole burst, which changes the RSS by that much.
      for (let left = n; left > 0; left -= 250)
        await all(Math.min(left, 250), () => client.echo('y'.repeat(20_000)));
    },
    share: 0.05
  },
  hashes: {
    run: ({ client }, n) =>
      all(n, (i) => (i % 2 ? client.hset('h', { [`f${i % 20}`]: i, g: TEXT }) : client.hgetall('h')))
  },
  lists: { run: ({ client }, n) => all(n, (i) => (i % 2 ? client.rpush('l', i) : client.lpop('l'))) },
  sets: { run: ({ client }, n) => all(n, (i) => (i % 2 ? client.sadd('s', i % 30) : client.smembers('s'))) },
  'sorted sets': {
    run: ({ client }, n) => all(n, (i) => (i % 2 ? client.zadd('z', i, i % 30) : client.zrange('z', 0, 9)))
  },
  Buffers: {
    run: ({ client }, n) => all(n, (i) => (i % 2 ? client.set('b', BYTES) : client.getBuffer('b'))),
    share: 0.2
  },
  scans: { run: ({ client }, n) => all(n, () => client.scan(0, 'COUNT', 20)), share: 0.5 },
  scripts: {
    run: ({ client }, n) => all(n, (i) => client.eval('return {ARGV[1], {1, 2}}', 0, i)),
    share: 0.5
  },
  pipelines: {
    run: ({ client }, n) => all(n, (i) => client.pipeline().set('p', i).get('p').exec()),
    share: 0.3
  },
  transactions: {
    run: ({ client }, n) => all(n, (i) => client.multi().set('m', i).get('m').exec()),
    share: 0.3
  },
  callbacks: { run: ({ client }, n) => all(n, () => new Promise((resolve) => client.get('k1', resolve))) },
  'error replies': { run: ({ client }, n) => all(n, () => client.incr('h')) },
  'refused arguments': { run: ({ client }, n) => all(n, async () => client.set('k', Object.create(null))) },
  'missed deadlines': { run: ({ hasty }, n) => all(n, () => hasty.get('k1')), share: 0.2 },
  'helpers with changing keys': {
    run: ({ helpers }, n) => Promise.all(Array.from({ length: n }, () => phoneCall(helpers))),
    share: 0.1
  },
  'lost connections': {
    async run({ client, kick }, n) {
      for (let i = 0; i < n; i++) {
        await Promise.allSettled([client.get('k1'), client.incr('i'), kick(), client.get('k1')]);
      }
    },
    share: 0.004
  },
  'clients that come and go': {
    async run({ client }, n) {
      for (let i = 0; i < n; i++) {
        const own = client.duplicate();
        await own.get('k1');
        await (i % 2 ? own.quit() : own.disconnect());
      }
    },
    share: 0.01
  }
};

/**
 * These take minutes. Their count is the number of reconnections or failovers in a round.
 * @type {Record<'reconnects' | 'failovers', Family>}
 */
const SLOW_FAMILIES = {
  reconnects: FAMILIES['lost connections'],
  failovers: {
    async run({ client, failOver }, n) {
      for (let i = 0; i < n; i++) {
        const reported = new Promise((resolve) => client.once('failover', resolve));
        const work = all(50, () => client.incr('i'));
        await failOver();
        await Promise.all([reported, work]);
      }
    }
  }
};

/** @type {Promise<unknown>[]} */
const planted = [];

/** @param {(client: any, i: number) => Promise<unknown>} call @returns {Family} */
const inBatches = (call) => ({
  async run({ client }, n) {
    for (let left = n; left > 0; left -= 1_000) await all(Math.min(left, 1_000), (i) => call(client, i));
  }
});

/** @param {any} client @param {number} i */
const smallCommand = (client, i) => (i % 2 ? client.incr('i') : client.get('i'));

/**
 * These are cheap enough for a count at which one small object for each command exceeds the noise.
 * @type {Record<'small commands' | 'planted leak', Family>}
 */
const BULK_FAMILIES = {
  'small commands': inBatches(smallCommand),
  'planted leak': inBatches((client, i) => {
    const reply = smallCommand(client, i);
    planted.push(reply);
    return reply;
  })
};

module.exports = { BULK_FAMILIES, FAMILIES, SLOW_FAMILIES };
