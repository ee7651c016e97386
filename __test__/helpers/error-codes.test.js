// test: download:servers
'use strict';

// Redis 6 puts the position in the script before the error of a command.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const createHelpers = require('../..');
const { redisFor } = require('../support/fixtures');
const { namedServer } = require('../support/named-server');
const { RecordingLogger } = require('../support/recording-logger');
const { REFUSALS } = require('../support/write-refusals');

const COUNTS = [
  ['incrKey', 'n'],
  ['incrKey', 'n', 60],
  ['decrKey', 'n'],
  ['decrKeyIfExists', 'n']
];
const CREATE = ['createHash', 'h', { a: 1 }];
/** A server without free memory still pops. */
const POP = ['retrieveFromSortedSet', 'q'];

for (const [code, refuseWrites] of Object.entries(REFUSALS)) {
  it(`on Redis 6.2, the helpers' scripts fail with the code ${code}, and an app's script keeps its own error`, async (t) => {
    const { binary, skip } = await namedServer('redis-6.2');
    if (skip) return t.skip(skip);
    const server = await redisFor(t, { binary, args: ['save 3600 1'] });
    const logger = new RecordingLogger();
    const { client, ...helpers } = createHelpers(
      { host: server.host, port: server.port, retry: 'never' },
      logger
    );
    t.after(() => client.disconnect());
    await client.set('n', 5);
    await refuseWrites(server);

    const calls = [...COUNTS, CREATE, ...(code === 'OOM' ? [] : [POP])];
    for (const [name, ...args] of calls) await helpers[name](...args).catch(() => undefined);
    const codes = logger.lines.error.map(([error]) => error.code);
    assert.deepEqual([codes, client.stats().errors], [calls.map(() => code), { [code]: calls.length }]);

    await assert.rejects(client.eval("return redis.pcall('INCR', KEYS[1])", 1, 'n'), {
      message: /^@user_script/
    });
  });
}
