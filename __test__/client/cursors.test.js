// test: quick
'use strict';

// A cursor is valid only in one server process. If the server changes during a scan, the scan still finds
// every element, and the caller needs no special handling.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { Cursors } = require('../../lib/client/scans/cursors');
const { seeded } = require('../../scripts/servers/seeded');
const { withProxy } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');

const KEYS = 3000;

describe('a scan', () => {
  const place = withProxy();

  /** @param {(server: any) => Promise<void>} between runs between the third and the fourth page */
  async function scanAll(client, between, command = 'scan', ...key) {
    const found = [];
    let cursor = '0';
    let pages = 0;
    do {
      const [next, elements] = await client[command](...key, cursor, 'COUNT', 100);
      cursor = next;
      found.push(...elements);
      if (++pages === 3) await between();
    } while (cursor !== '0');
    return found;
  }

  const fill = (...start) =>
    place.server.cli(...start, ...Array.from({ length: KEYS }, (_, n) => [`${n}`, `${n}`]).flat());

  it('continues at its cursor after a reconnect to the same server process', async () => {
    await fill('MSET');
    const client = place.viaProxy();
    const found = await scanAll(client, () => place.proxy.dropConnections());
    assert.equal(found.length, KEYS, 'each once');
  });

  it('keeps its order among other commands', async () => {
    const client = place.viaProxy();
    await client.set('k', 'v');
    const [[, page]] = await client.pipeline().scan(0).del('k').exec();
    assert.deepEqual(page, ['0', ['k']]);
    const scanned = client.scan(0);
    client.set('later', 'v');
    assert.deepEqual(await scanned, ['0', []]);
  });

  for (const [command, write, each] of [
    ['scan', ['MSET'], 1],
    ['hscan', ['HSET', 'k'], 2],
    ['zscan', ['ZADD', 'k'], 2],
    ['sscan', ['SADD', 'k'], 1]
  ]) {
    it(`with ${command} restarts at 0 after a server restart`, async () => {
      await fill(...write);
      const client = place.viaProxy();
      const restart = async () => {
        await place.server.cli('SAVE');
        await place.server.restart();
      };
      const found = await scanAll(client, restart, command, ...write.slice(1));
      assert.equal(new Set(found.filter((_, i) => i % each === 0)).size, KEYS);
      // The restart returns the earlier elements once more, and adds no other duplicates.
      assert.ok(found.length < (KEYS + 1000) * each, `${found.length}`);
    });
  }

  async function restartFor(...clients) {
    await place.server.cli('SAVE');
    await place.server.restart();
    await Promise.all(clients.map((client) => client.ping()));
  }

  /** Returns the pages from a cursor to the end. `nextClient` chooses the client for each. */
  async function pagesFrom(start, nextClient, count = 100) {
    const pages = [];
    let cursor = start;
    do {
      const [next, keys] = await nextClient(pages.length).scan(cursor, 'COUNT', count);
      cursor = next;
      assert.ok(pages.push(keys) < (20 * KEYS) / count, 'the scan does not end');
    } while (cursor !== '0');
    return pages;
  }

  const keyCount = (pages) => new Set(pages.flat()).size;

  it('restarts together with other scans, wherever each began and stands', async () => {
    await fill('MSET');
    const [client, other] = [place.viaProxy(), place.viaProxy()];
    const next = async (cursor, count, redis = client) => (await redis.scan(cursor, 'COUNT', count))[0];
    const paused = await next('0', 100);
    const repeated = await next('0', 500);
    const current = await next(repeated, 500);
    const takenOver = await next(await next('0', 700, other), 700);
    // This scan passes the cursor of the paused one.
    await pagesFrom('0', () => client);

    await restartFor(client);
    const scans = [paused, repeated, current, takenOver].map((cursor) => pagesFrom(cursor, () => client));
    assert.deepEqual((await Promise.all(scans)).map(keyCount), Array(4).fill(KEYS));
  });

  it('restarts from any earlier page, and if identical scans began on another client', async () => {
    await fill('MSET');
    const [client, other] = [place.viaProxy(), place.viaProxy()];
    const next = async (cursor, count, redis = client) => (await redis.scan(cursor, 'COUNT', count))[0];
    const checkpoint = await next('0', 200);
    await next(await next(await next(checkpoint, 200), 200), 200);
    const cursors = [checkpoint];
    for (const count of [1000, 1500, 1500, 1500, 2000])
      cursors.push(await next(await next('0', count, other), 100));

    await restartFor(client);
    for (const cursor of cursors) assert.equal(keyCount(await pagesFrom(cursor, () => client)), KEYS);
  });

  it('restarts if its last page is read again', async () => {
    await fill('MSET');
    const client = place.viaProxy();
    const [cursor] = await client.scan('0', 'COUNT', 2000);
    assert.equal((await client.scan(cursor, 'COUNT', 2000))[0], '0');
    await restartFor(client);
    assert.equal(keyCount(await pagesFrom(cursor, () => client)), KEYS);
  });

  it('restarts if its last page is read again, although a scan of another key has finished since', async () => {
    await fill('SADD', 'first');
    await fill('SADD', 'second');
    const client = place.viaProxy();
    const [cursor] = await client.sscan('first', '0', 'COUNT', 2000);
    assert.equal((await client.sscan('first', cursor, 'COUNT', 2000))[0], '0');
    await client.sscanStream('second', { count: 1600 }).toArray();

    await restartFor(client);
    const [, members] = await client.sscan('first', cursor, 'COUNT', 2 * KEYS);
    assert.equal(new Set(members).size, KEYS);
  });

  it('restarts if an earlier page is read again after its end', async () => {
    await fill('MSET');
    const client = place.viaProxy();
    const [checkpoint] = await client.scan('0', 'COUNT', 2000);
    await pagesFrom(checkpoint, () => client);
    await restartFor(client);
    assert.equal(keyCount(await pagesFrom(checkpoint, () => client)), KEYS);
  });

  it('has pages of the usual size once an interrupted scan has finished', async () => {
    await fill('MSET');
    const client = place.viaProxy();
    let cursor = '0';
    for (let page = 0; page < 300; page++) [cursor] = await client.scan(cursor, 'COUNT', 2);
    await restartFor(client);
    await pagesFrom(cursor, () => client);

    await place.server.cli('CONFIG', 'RESETSTAT');
    const pages = await pagesFrom('0', () => client, 10);
    const [, calls] = /cmdstat_scan:calls=(\d+)/.exec(await place.server.cli('INFO', 'commandstats'));
    assert.ok(calls <= pages.length + 1, `${calls} commands for ${pages.length} pages`);
  });

  it('has pages of the usual size from the second scan after a restart, if the earlier scans have finished', async () => {
    await fill('MSET');
    const client = place.viaProxy();
    await pagesFrom('0', () => client, 2);
    await restartFor(client);
    assert.equal(keyCount(await pagesFrom('0', () => client, 10)), KEYS);

    await place.server.cli('CONFIG', 'RESETSTAT');
    const pages = await pagesFrom('0', () => client, 10);
    const [, calls] = /cmdstat_scan:calls=(\d+)/.exec(await place.server.cli('INFO', 'commandstats'));
    assert.equal(Number(calls), pages.length);
  });

  const random = seeded(1);
  for (const [how, choose] of Object.entries({ 'in turn': (page) => page % 2, 'at random': () => random(2) }))
    it(`ends after a restart if two clients read its pages ${how}`, async () => {
      await fill('MSET');
      const pool = [place.viaProxy(), place.viaProxy()];
      const scan = () => pagesFrom('0', (page) => pool[choose(page)], 10);
      await scan();
      await restartFor(...pool);
      assert.equal(keyCount(await scan()), KEYS);
    });

  it('finds all keys after a reconnect if the ACL denies INFO', async () => {
    await fill('MSET');
    await place.server.cli('ACL', 'SETUSER', 'app', 'on', 'nopass', '~*', '+@all', '-info');
    const client = place.viaProxy({ username: 'app', password: 'x' });
    const found = await scanAll(client, () => place.proxy.dropConnections());
    assert.equal(new Set(found).size, KEYS);
  });

  /** Returns a client that may not send INFO, and has finished one scan. */
  async function afterScanWithoutInfo() {
    await fill('MSET');
    await place.server.cli('ACL', 'SETUSER', 'app', 'on', 'nopass', '~*', '+@all', '-info');
    await place.server.cli('CONFIG', 'REWRITE');
    const client = place.viaProxy({ username: 'app', password: 'x' });
    await pagesFrom('0', () => client);
    return client;
  }

  it('has pages of the usual size after a reconnect if the ACL denies INFO, and earlier scans have finished', async () => {
    const client = await afterScanWithoutInfo();
    await Promise.all([nextEvent(client, 'ready'), place.proxy.dropConnections()]);

    const pages = await pagesFrom('0', () => client);
    assert.equal(keyCount(pages), KEYS);
    assert.ok(pages.length > KEYS / 200, `${pages.length} pages`);
  });

  it('restarts from a page of a finished scan after a restart if the ACL denies INFO', async () => {
    const client = await afterScanWithoutInfo();
    const [checkpoint] = await client.scan('0', 'COUNT', 2000);
    await pagesFrom(checkpoint, () => client);
    await restartFor(client);
    assert.equal(keyCount(await pagesFrom(checkpoint, () => client)), KEYS);
  });

  it('restarts although many scans of other keys have finished since its last page', async () => {
    await fill('MSET');
    await fill('SADD', 'set');
    const sets = Array.from({ length: 7 }, (_, n) => `set:${n}`);
    for (const name of sets) await place.server.cli('SUNIONSTORE', name, 'set');
    const client = place.viaProxy();
    const [cursor] = await client.scan('0', 'COUNT', 2000);

    // Together, these scans return more cursors than the client remembers.
    await Promise.all(sets.map((name) => client.sscanStream(name, { count: 1 }).toArray()));
    await restartFor(client);
    assert.equal(keyCount(await pagesFrom(cursor, () => client)), 1 + sets.length + KEYS);
  });
});

// Replies from the old server and the notice of the new one can arrive in the same batch. Real servers cannot
// produce a chosen order, so these tests use a stub.
describe('while the connection is replaced', () => {
  /** Creates a stub client whose server processes each have their own cursors. */
  function scanner() {
    const state = { process: 'one', sent: [] };
    const cursors = new Cursors(async () => `run_id:${state.process}\r\n`);
    const scan = (cursor, reply, next) =>
      cursors.page('scan', ['scan', cursor], async (args) => {
        state.sent.push(`${state.process} ${args[1]}`);
        const answer = typeof reply === 'function' ? reply(args[1]) : reply;
        if (next !== undefined && state.process !== next) {
          state.process = next;
          cursors.reconnected();
        }
        return answer;
      });
    return { state, scan };
  }

  it('a page from an unknown server process is requested again', async () => {
    const { state, scan } = scanner();
    assert.deepEqual(await scan('0', ['17', ['a']], 'two'), ['17', ['a']]);
    assert.deepEqual(state.sent, ['one 0', 'two 0']);
  });

  it('a cursor of the old server process restarts at 0 each time it is used', async () => {
    const { state, scan } = scanner();
    await scan('0', ['17', ['a']]);
    await scan('0', ['5', []], 'two');
    for (let n = 0; n < 200; n++) await scan('17', ['0', []]);
    assert.deepEqual(state.sent.slice(-2), ['two 0', 'two 0']);
  });

  it('a cursor that the old server process has returned is not returned again', async () => {
    const { state, scan } = scanner();
    await scan('0', ['17', ['a']]);
    await scan('0', ['5', []], 'two');
    const pages = { 0: ['17', ['b']], 17: ['9', ['c']] };
    assert.deepEqual(await scan('0', (cursor) => pages[cursor]), ['9', ['b', 'c']]);
    assert.deepEqual(state.sent.slice(-2), ['two 0', 'two 17']);
  });
});
