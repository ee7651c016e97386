'use strict';

const assert = require('node:assert/strict');
const { on, once } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const createHelpers = require('../..');
const { readConfiguration } = require('../../cli/connection/configuration');
const { nativeOptions } = require('../../lib/connection/native/create-native');
const { optionsFromEnvironment } = require('../../lib/options/environment');
const { IGNORED, OWN, REJECTED, SUPPORTED } = require('../../lib/options/table');
const { GENERATED } = require('../../scripts/generate/options');
const { startRedis } = require('../../scripts/servers/redis-server');
const { nextEvent } = require('../support/next-event');

const { Redis } = createHelpers;
const ROOT = path.join(__dirname, '../..');
const SENTINELS = { name: 'main', sentinels: [{ host: 'sentinel.test', port: 26379 }] };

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
  const names = [OWN, SUPPORTED, IGNORED, REJECTED].flatMap(Object.keys);

  for (const name of ['ioredis', 'ioredis-6']) {
    it(`has every option of ${name}`, () => {
      const theirs = optionsOf(name);
      assert.ok(theirs.length > 40);
      assert.deepEqual(
        theirs.filter((option) => !names.includes(option)),
        []
      );
    });
  }

  it('lists each option once', () => assert.deepEqual(names, [...new Set(names)]));

  it('has no effective option that neither lib/ nor the addon reads', () => {
    const library = fs.readdirSync(path.join(ROOT, 'lib'), { recursive: true });
    const files = library.filter((file) => file.endsWith('.js') && !file.endsWith('table.js'));
    const read = (file) => fs.readFileSync(path.join(ROOT, file), 'utf8');
    // The addon receives all options, and names them in snake case.
    const fields = read('src/binding/options.rs').replace(/_(\w)/g, (_, letter) => letter.toUpperCase());
    const words = new Set([fields, ...files.map((file) => read(`lib/${file}`))].join().split(/\W+/));
    assert.deepEqual(
      Object.keys({ ...OWN, ...SUPPORTED }).filter((name) => !words.has(name)),
      []
    );
  });

  for (const [file, make] of Object.entries(GENERATED)) {
    it(`matches ${file} (run scripts/generate/options.js after a change)`, () => {
      assert.equal(fs.readFileSync(path.join(ROOT, file), 'utf8'), make());
    });
  }
});

describe('unsupported and unknown options', () => {
  const throws = (options, message) =>
    assert.throws(() => new Redis({ lazyConnect: true, ...options }), {
      code: 'ERR_REDIS_CONFIGURATION',
      message
    });

  it('throw with the reason', () => {
    throws({ Connector: class {} }, /option Connector is not supported: sockets/);
    throws({ ...SENTINELS, role: 'slave', preferredSlaves: () => null }, /preferredSlaves is not supported/);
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

  it('change nothing, and do not stop an app or doctor, if they are unknown', async () => {
    const warned = once(process, 'warning');
    const settingsOf = ({ options }) => {
      const { followPromotion: _, retryStrategy, ...settings } = nativeOptions(options);
      return settings;
    };
    const options = { ...SENTINELS, lazyConnect: true };
    const env = { JAMBONES_REDIS_SENTINELS: 'sentinel.test', JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'main' };
    const CLIENTS = [
      (more) => new Redis({ ...options, ...more }),
      (more) => new Redis(`redis://redis.test?${new URLSearchParams(more)}`, options),
      (more) => createHelpers({ ...options, ...more }).client
    ];

    for (const followPromotion of ['announced', 'early', 'nonsense', '', false]) {
      for (const create of CLIENTS)
        assert.deepEqual(settingsOf(create({ followPromotion })), settingsOf(create({})));

      const withVariable = { ...env, JAMBONES_REDIS_FOLLOW_PROMOTION: String(followPromotion) };
      assert.deepEqual(optionsFromEnvironment(withVariable), optionsFromEnvironment(env));
      assert.deepEqual(readConfiguration(withVariable).facts.problems, []);
    }
    const [{ message }] = await warned;
    assert.match(message, /^followPromotion is not a Redis client option/);
  });

  it('cause one warning each if withOptions() does not have them', async () => {
    const client = new Redis({ lazyConnect: true });
    const [first, second] = await warningsOf(() => {
      client.withOptions({ deadline: 200, retry: 'never' });
      client.withOptions({ commandDeadline: 200 });
      client.withOptions({ commandDeadline: 300, commandTimeout: 300 });
    });
    assert.equal(first.code, 'REDIS_UNKNOWN_OPTION');
    assert.match(first.message, /ignores commandDeadline; its options are deadline and retry/);
    assert.match(second.message, /ignores commandTimeout/);
  });

  it('cause a warning if they are unknown inside files', async () => {
    const tls = { files: { crt: 'client.pem' } };
    const sentinelTLS = { files: 'ca.pem' };
    const sentinels = [{ host: 'sentinel.test' }];
    const warnings = await warningsOf(
      () => new Redis({ lazyConnect: true, name: 'main', sentinels, tls, sentinelTLS })
    );
    const [first, second] = warnings.map(({ code, message }) => `${code}: ${message}`).sort();
    assert.match(first, /^REDIS_OPTION_IGNORED: option sentinelTLS\.files is .* an object/);
    assert.match(second, /^REDIS_UNKNOWN_OPTION: tls\.files\.crt .* is ignored; did you mean cert\?/);
  });

  it('count as not set if they are null inside files', () => {
    for (const part of ['ca', 'cert', 'key'])
      assert.doesNotThrow(() => new Redis({ lazyConnect: true, tls: { files: { [part]: null } } }), part);
  });

  it('cause only a warning if other options leave them without effect', async () => {
    const preferredSlaves = [{ ip: '10.0.0.1', port: '6379' }];
    const unused = [
      [{ ...SENTINELS, preferredSlaves }, /preferredSlaves/],
      [{ ...SENTINELS, port: Number.NaN }, /port is NaN/],
      [{ ...SENTINELS, port: 'tcp://10.0.0.1:6379' }, /port is 'tcp:/],
      [{ ...SENTINELS, host: 'redis://:secret@redis.test' }, /host contains/],
      [{ path: '/redis.test/socket', port: 0 }, /port is 0/]
    ];
    for (const [options, message] of unused) {
      const warned = nextEvent(process, 'warning');
      const client = new Redis({ lazyConnect: true, ...options }).duplicate();
      const warning = await warned;
      assert.equal(warning.code, 'REDIS_OPTION_IGNORED');
      assert.match(warning.message, message);
      assert.doesNotMatch(warning.message, /secret/);
      assert.deepEqual([client.options.host, client.options.port], ['localhost', 6379]);
    }
    new Redis({ lazyConnect: true, role: 'slave', preferredSlaves });
    throws({ port: Number.NaN }, /port is NaN/);
    const master = new Redis({ lazyConnect: true, ...SENTINELS, preferredSlaves });
    assert.throws(() => master.replica(), /preferredSlaves is not supported/);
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

describe('whitespace around a host', () => {
  const optionsFor = (...args) => new Redis(...args, { lazyConnect: true }).options;

  it('is ignored in every form of an address', () => {
    const forms = [[{ host: ' a.test\n' }], [6379, ' a.test '], [' a.test:6379 '], [' redis://a.test ']];
    for (const args of forms) assert.equal(optionsFor(...args).host, 'a.test');
    const sentinels = [{ host: ' a.test', port: ' 1 ' }, ' b.test:2 ', { host: ' [::1] ', port: 3 }];
    assert.deepEqual(optionsFor({ name: 'main', sentinels }).sentinels, [
      { host: 'a.test', port: 1 },
      { host: 'b.test', port: 2 },
      { host: '::1', port: 3 }
    ]);
  });

  it('is ignored after the last comma of a list of Sentinels', () => {
    const split = (list) =>
      optionsFor({ name: 'main', sentinels: list.split(',').map((host) => ({ host })) });
    assert.deepEqual(split('a.test, ').sentinels, split('a.test,').sentinels);
  });

  it('does not make a blank host or a list valid', () => {
    for (const host of [' ', 'a.test b.test'])
      assert.throws(() => optionsFor({ host }), { code: 'ERR_REDIS_CONFIGURATION' });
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

  it('decode the user and the password of a URL', async (t) => {
    const [username, password] = ['app@example.org:é', 'p@ss/100%'];
    await server.cli('ACL', 'SETUSER', username, 'on', `>${password}`, '+@all');
    const login = [username, password].map(encodeURIComponent).join(':');
    const client = new Redis(`redis://${login}@${server.host}:${server.port}`);
    t.after(() => client.disconnect());
    assert.deepEqual([client.options.username, client.options.password], [username, password]);
    assert.equal(await client.acl('WHOAMI'), username);
  });

  it('use TLS if the scheme of the URL is rediss: or valkeys:', () => {
    const schemes = { redis: false, rediss: true, valkey: false, valkeys: true, VALKEYS: true };
    for (const [scheme, usesTls] of Object.entries(schemes)) {
      const url = `${scheme}://:secret@redis.test:6380/2`;
      for (const args of [[url], [{ url }]]) {
        const { host, port, db, password, tls } = new Redis(...args, { lazyConnect: true }).options;
        assert.deepEqual(
          [host, port, db, password, Boolean(tls)],
          ['redis.test', 6380, 2, 'secret', usesTls]
        );
      }
    }
  });

  it('override the parts of url, unless they are not set', () => {
    const partsWith = (options) => {
      const client = new Redis({ url: 'rediss://:secret@redis.test:6380', lazyConnect: true, ...options });
      const { password, port, tls } = client.options;
      return [password, port, Boolean(tls)];
    };
    for (const unset of [undefined, null, ''])
      assert.deepEqual(partsWith({ password: unset, port: unset, tls: unset }), ['secret', 6380, true]);
    assert.deepEqual(partsWith({ password: 'other', port: 1, tls: false }), ['other', 1, false]);
    const url = 'redis://:secret@redis.test/3';
    const { options } = new Redis({ url, lazyConnect: true, host: 0, password: false, db: Number.NaN });
    assert.deepEqual([options.host, options.password, options.db], ['redis.test', 'secret', 3]);
  });

  it('clear the parts of url in a copy if they are undefined', () => {
    const url = 'rediss://app:secret@redis.test:6380/2?connectionName=first';
    const client = new Redis({ url, lazyConnect: true });
    const partsOf = ({ options: o }) => [o.host, o.username, o.password, o.db, o.tls, o.connectionName];
    const cleared = Object.fromEntries(
      ['username', 'password', 'db', 'tls', 'connectionName'].map((name) => [name, undefined])
    );
    const copies = [
      client.duplicate(cleared),
      client.replica(cleared),
      client.duplicate().duplicate(cleared).duplicate(),
      client.duplicate({ ...cleared, url: undefined }),
      new Redis({ ...client.options, ...cleared }),
      new Redis(client.duplicate(cleared).options)
    ];
    for (const copy of copies)
      assert.deepEqual(partsOf(copy), ['redis.test', undefined, undefined, 0, undefined, undefined]);
    assert.deepEqual(partsOf(client.duplicate()), ['redis.test', 'app', 'secret', 2, {}, 'first']);
    assert.deepEqual([client.options.url, client.duplicate().options.url], [url, url]);
  });

  it('keep the TLS of url in a copy that sends its password to the same server', () => {
    const client = new Redis({ url: 'rediss://:secret@redis.test:6380', lazyConnect: true });
    const tlsOfCopies = (changes) =>
      [client.duplicate().duplicate(changes), new Redis({ ...client.options, ...changes })].map(
        ({ options }) => options.tls
      );
    assert.deepEqual(tlsOfCopies({ db: 1, tls: undefined }), [{}, {}]);
    assert.deepEqual(tlsOfCopies({ port: 6379, tls: undefined }), [undefined, undefined]);
    assert.deepEqual(tlsOfCopies({ tls: false }), [false, false]);
  });

  it('keep the password in url from the server of another url', () => {
    const passwordFor = (options, url) =>
      new Redis({ lazyConnect: true, ...options }).duplicate().duplicate({ url }).options.password;
    const first = { url: 'redis://:secret@one.test' };
    assert.equal(passwordFor(first, 'redis://two.test'), undefined);
    assert.equal(passwordFor(first, 'redis://one.test:6380'), undefined);
    assert.equal(passwordFor(first, 'redis://:other@two.test'), 'other');
    assert.equal(passwordFor(first, 'redis://one.test/2'), 'secret');
    assert.equal(passwordFor({ url: 'redis://one.test', password: 'shared' }, 'redis://two.test'), 'shared');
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
