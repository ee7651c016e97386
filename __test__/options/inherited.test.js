'use strict';

// Options that come from a prototype, or from the `options` of another client.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const Ioredis = require('ioredis');
const { Redis } = require('../..');
const { nativeOptions } = require('../../lib/connection/native/create-native');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { startRedis } = require('../../scripts/servers/redis-server');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { ours, rdh } = require('../support/implementations');
const { withServer } = require('../support/fixtures');
const { compareAll } = require('../support/side-by-side');

const inheriting = (defaults, own) => Object.assign(Object.create(defaults), own);
const databaseOf = async (client) => Number(/ db=(\d+) /.exec(await client.client('INFO'))[1]);

describe('inherited options, as in ioredis', () => {
  /** The arguments of `new Redis()`. The address is never inherited, so that no failure leads to the default port. */
  const FORMS = {
    'reads options from the prototype': (address) => [inheriting({ db: 3 }, address)],
    'ignores an empty url': (address) => [inheriting({ db: 3 }, { ...address, url: '' })],
    'ignores a url that is null': (address) => [inheriting({ db: 3 }, { ...address, url: null })],
    'reads options from a chain of prototypes': (address) => [
      inheriting(inheriting({ db: 3 }, { keyPrefix: 'p:' }), address)
    ],
    'prefers an own option': (address) => [inheriting({ db: 3 }, { ...address, db: 4 })],
    'lets an own undefined hide an inherited option': (address) => [
      inheriting({ db: 3 }, { ...address, db: undefined })
    ],
    'reads inherited options after a port and a host': ({ host, port }) => [
      port,
      host,
      Object.create({ db: 3 })
    ],
    'reads inherited options after a URL': ({ host, port }) => [
      `redis://${host}:${port}`,
      Object.create({ db: 3 })
    ],
    'reads the fields of a class instance, and not its getters': (address) => {
      class Settings {
        db = 3;
        get keyPrefix() {
          return 'p:';
        }
      }
      return [Object.assign(new Settings(), address)];
    },
    'calls an inherited getter on the object that was passed': (address) => {
      const defaults = {
        get db() {
          return this.port === undefined ? 1 : 3;
        }
      };
      return [inheriting(defaults, address)];
    }
  };
  const scenarioFor = (form) => async (_, context) => {
    const { host, port } = context.server;
    const client = context.keep(new context.Redis(...form({ host, port })));
    await client.set('k', 'v');
    return [await databaseOf(client), await databaseOf(context.keep(client.duplicate()))];
  };
  compareAll({
    ...Object.fromEntries(Object.entries(FORMS).map(([title, form]) => [title, scenarioFor(form)])),
    'takes only the own properties of the overrides of duplicate()': (client, context) =>
      databaseOf(context.keep(client.duplicate(inheriting({ db: 3 }, { keyPrefix: 'p:' }))))
  });
});

describe('inherited options', () => {
  let address;
  withServer(({ options }) => {
    address = options;
  });

  it('are ignored by createHelpers(), which must use the same database as realtimedb-helpers', async (t) => {
    const clients = [rdh, ours].map((create) => create(inheriting({ db: 3 }, address)).client);
    for (const client of clients) t.after(() => client.disconnect());
    assert.deepEqual(await Promise.all(clients.map(databaseOf)), [0, 0]);
  });

  it('are read by new createHelpers(), which replaces the class of ioredis', async (t) => {
    const client = new (require('../..'))(inheriting({ db: 3 }, address));
    t.after(() => client.disconnect());
    assert.equal(await databaseOf(client), 3);
  });

  it('include the inherited entries of natMap', () => {
    const natMap = Object.create({ '10.0.0.1:6379': address });
    const { options } = new Redis({ lazyConnect: true, natMap });
    assert.deepEqual(nativeOptions(options).natMap, [
      { from: { host: '10.0.0.1', port: 6379 }, to: address }
    ]);
  });

  it('exclude inherited methods', () => {
    const { options } = new Redis(inheriting({ reload() {} }, { lazyConnect: true }));
    assert.equal('reload' in options, false);
  });
});

describe('client.options', () => {
  const NAMES = ['answerDeadline', 'sentinelTimeout', 'heartbeatInterval', 'queueMaxCommands'];
  const valuesOf = ({ options }) => NAMES.map((name) => options[name]);
  const COPIES = {
    'duplicate()': (client) => client.duplicate(),
    'new Redis(client.options)': (client) => new Redis(client.options),
    'new Redis({ ...client.options })': (client) => new Redis({ ...client.options }),
    'new Redis(Object.create(client.options))': (client) =>
      new Redis(inheriting(client.options, { lazyConnect: true }))
  };

  it('has no value for a limit that is not set', () => {
    assert.deepEqual(valuesOf(new Redis({ lazyConnect: true })), Array(4).fill(undefined));
  });

  it('keeps its placeholder of maxRetriesPerRequest apart from a false of the application', () => {
    const retriesWith = (options) =>
      new Redis({ ...options, lazyConnect: true }).options.maxRetriesPerRequest;
    const { options } = new Redis({ lazyConnect: true });
    assert.equal(retriesWith(JSON.parse(JSON.stringify(options))), false);
    assert.equal(retriesWith({ maxRetriesPerRequest: false, holdLimit: 3000, queueMaxBytes: 1000 }), null);
  });

  it('has a heartbeat interval with Sentinels', () => {
    const client = new Redis({ lazyConnect: true, name: 'm', sentinels: [{ host: '127.0.0.1', port: 1 }] });
    assert.equal(client.options.heartbeatInterval, 500);
  });

  for (const [how, copy] of Object.entries(COPIES)) {
    it(`gives ${how} the same limits, whether they are set or not`, () => {
      for (const limits of [
        {},
        { answerDeadline: 600_000, queueMaxCommands: 100_000, sentinelTimeout: 50 }
      ]) {
        const client = new Redis({ lazyConnect: true, ...limits });
        const settingsOf = ({ options }) => ({ ...nativeOptions(options), retryStrategy: undefined });
        assert.deepEqual(valuesOf(copy(client)), valuesOf(client));
        assert.deepEqual(settingsOf(copy(client)), settingsOf(client));
      }
    });
  }

  it('can be copied for this client and for ioredis, with the password and the TLS settings', async (t) => {
    const certificates = await makeCertificates(temporaryFolder('options-'));
    const server = await startRedis({
      password: 'secret',
      tls: { ca: certificates.ca, ...certificates.server }
    });
    const { host, port, tls } = server.connection;
    const client = new Redis({ host, port, password: 'secret', tls });
    const copies = [Redis, Ioredis].map((Client) => new Client({ ...client.options }));
    t.after(() => {
      for (const one of [client, ...copies]) one.disconnect();
      return server.stop();
    });
    assert.deepEqual(await Promise.all(copies.map((copy) => copy.ping())), ['PONG', 'PONG']);
  });

  it('keeps TLS enabled in its JSON, and for ioredis with Sentinels', () => {
    const sentinels = [{ host: '127.0.0.1', port: 1 }];
    const { options } = new Redis({
      lazyConnect: true,
      name: 'm',
      sentinels,
      password: 'p',
      tls: { servername: 's' }
    });
    const { tls, password, enableTLSForSentinelMode } = JSON.parse(JSON.stringify(options));
    assert.deepEqual([tls, password, enableTLSForSentinelMode], [{}, undefined, true]);
  });

  it('treats an assigned limit as set', () => {
    const client = new Redis({ lazyConnect: true });
    client.options.queueMaxCommands = 7;
    assert.equal(nativeOptions(client.duplicate().options).queueMaxCommands, 7);
  });

  it('passes its credentials to a new client, including those from auth()', async (t) => {
    const server = await startRedis({ users: ['user app on >secret ~* +@all'] });
    const address = { host: server.host, port: server.port };
    const client = new Redis(address);
    await client.auth('app', 'secret');
    const copies = [
      client.duplicate(),
      new Redis(client.options),
      new Redis(inheriting(client.options, address))
    ];
    t.after(() => {
      for (const one of [client, ...copies]) one.disconnect();
      return server.stop();
    });
    assert.deepEqual(await Promise.all(copies.map((copy) => copy.acl('WHOAMI'))), ['app', 'app', 'app']);
  });
});
