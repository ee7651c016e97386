'use strict';

const assert = require('node:assert/strict');
const { EventEmitter, once } = require('node:events');
const { after, afterEach, before, describe, it } = require('node:test');
const createHelpers = require('../..');
const { startRedis } = require('../../scripts/servers/redis-server');
const { logEvents, withHints } = require('../../lib/helpers/diagnostics/log-events');
const { tolerantLogger } = require('../../lib/helpers/create-helpers');
const { ERROR_CLASSES } = require('../support/error-classes');
const { rdh } = require('../support/implementations');
const { RecordingLogger } = require('../support/recording-logger');

const VARIABLES = [
  'NODE_ENV',
  'JAMBONES_REDIS_HOST',
  'JAMBONES_REDIS_PORT',
  'JAMBONES_REDIS_SENTINELS',
  'JAMBONES_MAX_CALL_LIFETIME'
];
const saved = VARIABLES.map((name) => [name, process.env[name]]);

function restoreEnvironment() {
  for (const [name, value] of saved) {
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
  }
}

describe('the factory', () => {
  let server;
  const clients = [];

  const create = (...args) => {
    const helpers = createHelpers(...args);
    clients.push(helpers.client);
    return helpers;
  };

  before(async () => {
    server = await startRedis();
  });
  afterEach(() => {
    restoreEnvironment();
    for (const client of clients.splice(0)) client.disconnect();
  });
  after(() => server.stop());

  it('synchronously returns every member of realtimedb-helpers', () => {
    const theirs = rdh({ host: server.host, port: server.port });
    clients.push(theirs.client);
    const own = create({ host: server.host, port: server.port });
    for (const name of Object.keys(theirs)) assert.ok(name in own, name);
    for (const [name, helper] of Object.entries(own))
      if (name !== 'client') assert.equal(typeof helper, 'function');
  });

  for (const opts of [undefined, null, {}]) {
    it(`reads the environment at the call if the options are ${JSON.stringify(opts)}`, async () => {
      process.env.JAMBONES_REDIS_HOST = server.host;
      process.env.JAMBONES_REDIS_PORT = String(server.port);
      const { addKey, retrieveKey } = create(opts, undefined, 'a tracer, ignored');
      assert.equal(await addKey('k', 'v'), 'OK');
      assert.equal(await retrieveKey('k'), 'v');
    });
  }

  it('ignores the environment when options are given', async () => {
    process.env.JAMBONES_REDIS_HOST = 'not a host';
    process.env.JAMBONES_REDIS_SENTINELS = '::1';
    const opts = Object.freeze({ host: server.host, port: String(server.port) });
    assert.equal(await create(opts).addKey('k', 'v'), 'OK');
    assert.equal(await create(server.url).retrieveKey('k'), 'v');
  });

  it('reads the call lifetimes from the environment even when options are given', async () => {
    process.env.JAMBONES_MAX_CALL_LIFETIME = '1000';
    const { client, updateCallStatus } = create({ host: server.host, port: server.port });
    await updateCallStatus({
      callSid: 's',
      callId: 'c',
      accountSid: 'a',
      sipStatus: 100,
      callStatus: 'trying'
    });
    const ttl = await client.ttl('call:a:s');
    assert.ok(ttl > 900 && ttl <= 1000);
  });

  it('throws before it makes a client when a variable is malformed', () => {
    process.env.JAMBONES_REDIS_PORT = 'x';
    assert.throws(() => create(), { name: 'ConfigurationError', variable: 'JAMBONES_REDIS_PORT' });
    process.env.JAMBONES_MAX_CALL_LIFETIME = 'x';
    assert.throws(() => create({ port: 1 }), { variable: 'JAMBONES_MAX_CALL_LIFETIME' });
  });

  it('can be imported by name', async () => {
    const names = await import('../../index.js');
    const classes =
      'Redis Cluster Command Pipeline ScanStream AbstractConnector SentinelConnector SentinelIterator';
    const expected = ['createHelpers', 'default', 'print', ...classes.split(' '), ...ERROR_CLASSES];
    assert.deepEqual(Object.keys(createHelpers).sort(), expected.sort());
    for (const name of expected) assert.equal(names[name], createHelpers[name], name);
    assert.equal(names.default, createHelpers);
    assert.equal(createHelpers.default, createHelpers);
    assert.equal(createHelpers.createHelpers, createHelpers);
  });

  it('logs the events of its client', async () => {
    const logger = new RecordingLogger();
    const { client } = create({ host: server.host, port: server.port }, logger);
    await once(client, 'ready');
    const events = logger.lines.debug.map(([, text]) => text);
    assert.ok(events.includes('redis event connect') && events.includes('redis event ready'), events.join());
  });
});

describe('events of the client', () => {
  afterEach(restoreEnvironment);

  function emit(...events) {
    const client = new EventEmitter();
    const logger = new RecordingLogger();
    logEvents(client, tolerantLogger(logger));
    for (const [event, ...args] of events) client.emit(event, ...args);
    return logger.lines;
  }

  it('are logged at debug level', () => {
    const lines = emit(['connect'], ['ready'], ['reconnecting', 50], ['end']);
    assert.deepEqual(lines.debug, [
      [{ args: [] }, 'redis event connect'],
      [{ args: [] }, 'redis event ready'],
      [{ args: [50] }, 'redis event reconnecting'],
      [{ args: [] }, 'redis event end']
    ]);
    assert.deepEqual([lines.info, lines.error], [[], []]);
  });

  it('log an error with only its message and code', () => {
    const err = Object.assign(new Error('no'), { code: 'EX', command: { name: 'auth', args: ['SECRET'] } });
    const expected = { message: 'no', code: 'EX' };
    assert.deepEqual(emit(['error', err]).error, [[expected, '@jambonz/realtimedb-helpers - redis error']]);
    assert.equal(emit(['error', undefined]).error.length, 1);
  });

  it('do not log ECONNREFUSED if NODE_ENV is test', () => {
    const refused = Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
    process.env.NODE_ENV = 'test';
    assert.deepEqual(emit(['error', refused]).error, []);
    assert.equal(emit(['error', new Error('other')]).error.length, 1);
    process.env.NODE_ENV = 'production';
    assert.equal(emit(['error', refused]).error.length, 1);
  });

  it('log failovers and warnings at info level', () => {
    const commands = { longestWait: 175, maybeExecuted: 1, expired: 0, abandoned: 0 };
    const report = { from: 'a', to: 'b', commands };
    const lines = emit(['failover', report], ['warning', { code: 'EX', message: 'polling' }]);
    assert.deepEqual(lines.info, [
      [{ failover: report }, 'redis failover: from a to b, writes waited 175 ms, 1 command was rejected'],
      [{ warning: { code: 'EX', message: 'polling' } }, 'redis warning: polling']
    ]);
  });

  it('do not deny a wait, because a write that was in flight is not among the held ones', () => {
    const commands = { longestWait: 0, maybeExecuted: 0, expired: 0, abandoned: 0 };
    const { info } = emit(['failover', { from: 'a', to: 'b', commands }]);
    assert.equal(info[0][1], 'redis failover: from a to b');
  });

  it('log a failover that may have lost writes at error level', () => {
    const commands = { longestWait: 0, maybeExecuted: 0, expired: 0, abandoned: 3 };
    const lines = emit(['failover', { from: 'a', to: 'b', commands }]);
    assert.deepEqual(lines.info, []);
    assert.match(lines.error[0][1], /3 acknowledged writes are possibly lost/);
  });
});

describe('a logger', () => {
  it('does not blame maxclients alone for a TLS handshake that a failover cuts off', () => {
    const logger = new RecordingLogger();
    withHints(logger).error({ message: 'redis:6379: TLS handshake ECONNRESET' });
    assert.match(logger.lines.error[1][0], /the server is stopping, a proxy .* or maxclients/);
  });

  it('may lack methods, or be absent', () => {
    for (const logger of [undefined, null, {}, { info() {} }]) {
      const log = tolerantLogger(logger);
      for (const level of ['debug', 'info', 'error']) log[level]('line');
    }
  });

  it('may change its methods later, as pino does with its level', () => {
    const lines = [];
    const logger = { prefix: '>', debug() {} };
    const log = tolerantLogger(logger);
    log.debug('one');
    logger.debug = function debug(line) {
      lines.push(this.prefix + line);
    };
    log.debug('two');
    assert.deepEqual(lines, ['>two']);
  });
});
