'use strict';

const assert = require('node:assert/strict');
const { on } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { Redis } = require('../..');
const { DEFAULTS, RANGES } = require('../../lib/options');
const { OPTIONS } = require('../../scripts/option-table');
const { GENERATED } = require('../../scripts/generate-options');
const { startRedis } = require('../../scripts/servers/redis-server');
const { nextEvent } = require('../support/next-event');

const ROOT = path.join(__dirname, '../..');

/** Returns the options that a version of ioredis declares or has defaults for. */
function optionsOf(name) {
  const built = path.join(ROOT, 'node_modules', name, 'built');
  const declared = [
    ['redis/RedisOptions.d.ts', /interface CommonRedisOptions [^{]*\{([\s\S]*?)\n\}/],
    ['connectors/SentinelConnector/index.d.ts', /interface SentinelConnectionOptions \{([\s\S]*?)\n\}/],
    ['connectors/StandaloneConnector.d.ts', /StandaloneConnectionOptions = [^{]*\{([\s\S]*?)\n\}/],
    ['utils/Commander.d.ts', /interface CommanderOptions \{([\s\S]*?)\n\}/]
  ].flatMap(([file, pattern]) => {
    const [, body] = pattern.exec(fs.readFileSync(path.join(built, file), 'utf8'));
    return [...body.matchAll(/^ {4}(\w+)\??:/gm)].map(([, option]) => option);
  });
  // eslint-disable-next-line -- the path is a version of the same package
  const { DEFAULT_REDIS_OPTIONS } = require(path.join(built, 'redis/RedisOptions.js'));
  return [...new Set([...declared, ...Object.keys(DEFAULT_REDIS_OPTIONS), 'host', 'port', 'family', 'path'])];
}

describe('the table of options', () => {
  const named = new Map(OPTIONS.map((row) => [row.name, row]));

  for (const name of ['ioredis', 'ioredis-6']) {
    it(`has every option of ${name}`, () => {
      const theirs = optionsOf(name);
      assert.ok(theirs.length > 40);
      assert.deepEqual(
        theirs.filter((option) => !named.has(option)),
        []
      );
    });
  }

  it('lists each option once, including all that have a default', () => {
    assert.equal(named.size, OPTIONS.length);
    for (const option of Object.keys(DEFAULTS)) assert.ok(named.has(option), option);
  });

  it('gives a reason for each ignored or unsupported option', () => {
    for (const { support, description, name } of OPTIONS) {
      assert.ok(['own', 'supported', 'ignored', 'rejected'].includes(support), name);
      if (support === 'ignored' || support === 'rejected') assert.notEqual(description, '', name);
    }
  });

  for (const [file, make] of Object.entries(GENERATED)) {
    it(`matches ${file} (run scripts/generate-options.js after a change)`, () => {
      assert.equal(fs.readFileSync(path.join(ROOT, file), 'utf8'), make());
    });
  }

  it('matches the options in index.d.ts', () => {
    const types = fs.readFileSync(path.join(ROOT, 'index.d.ts'), 'utf8');
    const [, body] = /interface RedisOptions \{\n([\s\S]*?)\n {2}\}/.exec(types);
    const declared = [...body.matchAll(/^ {4}(\w+)\?:/gm)].map(([, option]) => option);
    const taken = OPTIONS.filter(({ support }) => support !== 'rejected').map(({ name }) => name);
    assert.deepEqual(declared.sort(), taken.sort());
  });

  it('has the defaults and ranges that the types document', () => {
    const types = fs.readFileSync(path.join(ROOT, 'index.d.ts'), 'utf8');
    const [, body] = /interface RedisOptions \{\n([\s\S]*?)\n {2}\}/.exec(types);
    const documented = [...body.matchAll(/\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\n {4}(\w+)\?:/g)];
    const meaningOf = (text) => {
      const [, number, unit] = /^`?([\d,]+|2\^31)( MiB)?`?$/.exec(text) ?? [];
      if (number === '2^31') return 2 ** 31;
      if (number) return Number(number.replaceAll(',', '')) * (unit ? 2 ** 20 : 1);
      return { true: true, false: false }[text] ?? text.replaceAll('`', '');
    };
    let compared = 0;
    for (const [, comment, option] of documented) {
      const text = comment.replace(/\s*\n\s*\*\s*/g, ' ');
      const [, value] = /Default: ([^.]*)\.\s/.exec(text) ?? [];
      const [, least, most] = /([\d,]+) to ([\d,]+|2\^31)[.\s]/.exec(text) ?? [];
      if (value && Object.hasOwn(DEFAULTS, option)) {
        compared++;
        assert.equal(meaningOf(value), DEFAULTS[option], option);
      }
      const range = RANGES.find(([name]) => name === option);
      if (least && range) assert.deepEqual([meaningOf(least), meaningOf(most)], range.slice(1), option);
    }
    assert.ok(compared > 20);
  });
});

describe('unsupported and unknown options', () => {
  const throws = (options, message) =>
    assert.throws(() => new Redis({ lazyConnect: true, ...options }), {
      code: 'ERR_REDIS_CONFIGURATION',
      message
    });

  it('throw with the reason', () => {
    throws({ Connector: class {} }, /option Connector is not supported: sockets/);
    throws({ preferredSlaves: () => null }, /option preferredSlaves is not supported/);
    throws({ himportFieldsets: [{}] }, /himportFieldsets/);
  });

  it('are accepted if they are false or null', () => {
    new Redis({ lazyConnect: true, monitor: false, replyMapping: 'legacy', Connector: null });
  });

  it('cause one warning with a suggestion if they are unknown', async () => {
    const unknown = () => new Redis({ lazyConnect: true, favouriteColour: 'blue', retryStategy: () => 1 });
    const warnings = warningsOf(unknown);
    unknown();
    const [first, second] = await warnings;
    assert.deepEqual([first.name, first.code], ['RedisOptionWarning', 'REDIS_UNKNOWN_OPTION']);
    assert.match(first.message, /favouriteColour is not a Redis client option/);
    assert.match(second.message, /retryStategy is not a Redis client option .* did you mean retryStrategy\?/);
  });

  it('cause a warning if ioredis would ignore their value', async () => {
    const [first, second] = await warningsOf(
      () => new Redis({ lazyConnect: true, retryStrategy: 5, commandTimeout: -1 })
    );
    assert.equal(first.code, 'REDIS_OPTION_IGNORED');
    const messages = [first, second].map(({ message }) => message).sort();
    assert.match(messages[0], /option commandTimeout is -1, .*; the option is ignored/);
    assert.match(messages[1], /option retryStrategy is 'number', but a function/);
  });
});

/**
 * Returns the next two process warnings.
 * @param {() => void} run
 */
async function warningsOf(run) {
  const warnings = on(process, 'warning');
  run();
  const [[first], [second]] = [(await warnings.next()).value, (await warnings.next()).value];
  await warnings.return?.();
  return [first, second];
}

const THEIR_DEFAULTS = require('ioredis/built/redis/RedisOptions').DEFAULT_REDIS_OPTIONS;
const { pollUntil } = require('../support/poll-until');

it('the default options of ioredis are accepted', () => {
  new Redis({ ...THEIR_DEFAULTS, lazyConnect: true }).disconnect();
});

describe('connection options', () => {
  let server;
  before(async () => {
    server = await startRedis();
  });
  after(() => server.stop());

  const connected = async (t, options) => {
    const client = new Redis({ host: server.host, port: server.port, ...options });
    t.after(() => client.disconnect());
    await client.ping();
    return client;
  };

  it('accept an internationalized host name, as Node.js does', async (t) => {
    assert.equal((await connected(t, { host: 'ⓛocalhost' })).status, 'ready');
    const client = new Redis({ host: 'redis.münchen.example', lazyConnect: true });
    assert.equal(client.options.host, 'redis.xn--mnchen-3ya.example');
  });

  it('are parsed from the query of a URL', async (t) => {
    const client = new Redis(
      `redis://${server.host}:${server.port}/1?enableOfflineQueue=false&readOnly=true`
    );
    t.after(() => client.disconnect());
    assert.deepEqual([client.options.enableOfflineQueue, client.options.readOnly], [false, true]);
    await nextEvent(client, 'ready');
    assert.match(await client.client('info'), / db=1 /);
  });

  it('set the client name', async (t) => {
    const named = await connected(t, { connectionName: 'me' });
    assert.match(await named.client('info'), / name=me /);
  });

  it('can be overridden in a duplicate under both names', async (t) => {
    const client = await connected(t, { commandTimeout: 500, socketTimeout: 700 });
    const twin = client.duplicate({ commandDeadline: 900, lazyConnect: true });
    assert.deepEqual([twin.options.commandDeadline, twin.options.suspectAfter], [900, 700]);
    const other = client.duplicate({ commandTimeout: 800, lazyConnect: true });
    assert.equal(other.options.commandDeadline, 800);
  });

  it('autoResendUnfulfilledCommands: false retries no command', async (t) => {
    const client = await connected(t, { autoResendUnfulfilledCommands: false });
    client.on('error', () => undefined);
    const id = await client.client('ID');
    await server.cli('CLIENT', 'PAUSE', '60000', 'WRITE');
    const rejected = assert.rejects(client.set('k', 'v'), { code: 'ERR_REDIS_MAYBE_EXECUTED' });
    await pollUntil(async () => client.health().inFlight > 0);
    await server.cli('CLIENT', 'KILL', 'ID', id);
    await server.cli('CLIENT', 'UNPAUSE');
    await rejected;
  });
});
