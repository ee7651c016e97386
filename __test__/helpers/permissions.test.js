'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { startRedis } = require('../../scripts/servers/redis-server');
const { toObject } = require('../../scripts/servers/resp-client');
const { CALLS } = require('../support/cases/every-helper');
const { redisFor } = require('../support/fixtures');
const { ours } = require('../support/implementations');
const { RecordingLogger } = require('../support/recording-logger');

const LOGIN = { username: 'app', password: 'app' };

/**
 * @param {string} helper
 * @returns {string} a key of the type that the helper uses
 */
const keyOf = (helper) => /sorted ?set|set|hash|list|push|pop/i.exec(helper)?.[0].toLowerCase() ?? 'text';

/**
 * Returns the permissions that docs/swap.md lists, each with the helpers that need it.
 * @returns {Map<string, string[]>}
 */
function documented() {
  const text = fs.readFileSync(path.join(__dirname, '../..', 'docs/swap.md'), 'utf8');
  const rows = text.matchAll(/^\| `\+([a-z]+)` \| (.*) \|$/gm);
  const names = (/** @type {string} */ cell) => [...cell.matchAll(/`(\w+)`/g)].map(([, name]) => name);
  return new Map([...rows].map(([, command, cell]) => [command, names(cell).sort()]));
}

describe('an ACL user with the permissions that realtimedb-helpers needs', () => {
  /** @type {import('../../scripts/servers/redis-server').RedisServer} */
  let server;
  before(async () => {
    server = await startRedis();
  });
  after(() => server.stop());

  /**
   * @param {any} createHelpers
   * @param {object} [login]
   * @returns {Promise<string[]>} the helpers that reported an error
   */
  async function complaintsOf(createHelpers, login) {
    const logger = new RecordingLogger();
    const { client, ...helpers } = createHelpers({ host: server.host, port: server.port, ...login }, logger);
    const failed = new Set();
    // The calls run again in reverse order, because one call may remove the data that the next one needs.
    for (const [, name, ...args] of [...CALLS, ...CALLS.toReversed()]) {
      if (!(name in helpers)) continue;
      const before = logger.lines.error.length;
      const key = args[0] === 'k' ? keyOf(name) : args[0];
      await helpers[name](key, ...args.slice(1)).catch(() => failed.add(name));
      if (logger.lines.error.length > before) failed.add(name);
    }
    client.disconnect();
    return [...failed].sort();
  }

  /** @param {string[]} commands */
  const allow = (commands) =>
    server.cli(
      'ACL',
      'SETUSER',
      'app',
      'reset',
      'on',
      '>app',
      '~*',
      '&*',
      ...commands.map((name) => `+${name}`)
    );

  it('lacks exactly the commands that docs/swap.md lists', async () => {
    await complaintsOf(require('@jambonz/realtimedb-helpers'));
    const stats = await server.cli('INFO', 'commandstats');
    // CLIENT is left out, because some servers count the optional CLIENT SETINFO of ioredis.
    const needed = [...stats.matchAll(/^cmdstat_(?!client)([a-z]+)[|:]/gm)].map(([, name]) => name);
    const more = documented();
    assert.ok(more.size > 0);
    await allow([...needed, ...more.keys()]);
    assert.deepEqual(await complaintsOf(require('../..'), LOGIN), []);
    for (const [command, helpers] of more) {
      await allow([...needed, ...[...more.keys()].filter((name) => name !== command)]);
      assert.deepEqual(await complaintsOf(require('../..'), LOGIN), helpers, `without +${command}`);
    }
    const log = (await server.cli('ACL', 'LOG', 128)).map(toObject);
    const courtesies = log.map(({ object }) => object.split('|')[0]).filter((object) => !more.has(object));
    assert.deepEqual(
      [...new Set(courtesies)].sort(),
      ['client', 'eval', 'ping', 'role'],
      'denied, and no harm'
    );
  });
});

it('createHash renews an expiry if the ACL denies both the records and EXISTS', async (t) => {
  const server = await redisFor(t, { users: ['app on >secret ~hash +@all -exists'] });
  await server.cli('HSET', 'hash', 'a', '1');
  const app = ours({ host: server.host, port: server.port, username: 'app', password: 'secret' });
  t.after(() => app.client.disconnect());
  assert.equal(await app.createHash('hash', { b: 2 }, 100), false);
  assert.ok((await server.cli('TTL', 'hash')) > 0);
});
