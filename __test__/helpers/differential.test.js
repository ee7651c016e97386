'use strict';

// Runs the same calls through realtimedb-helpers and through this package, on the same server. The results,
// errors, number of error lines and stored data must be equal, unless a case declares a difference.

const assert = require('node:assert/strict');
const { after, before, describe, it, mock } = require('node:test');
const { connectResp } = require('../../scripts/servers/resp-client');
const { startRedis } = require('../../scripts/servers/redis-server');
const { HELPERS, failing, wrongTypes } = require('../support/cases/every-helper');
const { DIFFERENCES } = require('../support/differences');
const { helpersOf, ours, rdh } = require('../support/implementations');
const { outcomeOf } = require('../support/outcome');
const { RecordingLogger } = require('../support/recording-logger');

const FAMILIES = ['keys', 'sets', 'hashes', 'lists', 'calls'];
const REFUSED_USER = 'refused on >secret ~* &* +@connection +info +role +multi +exec +discard';

const ids = new Set(DIFFERENCES.map(({ id }) => id));
/** The differences that have a test. Every case checks the two that concern the log. */
const shown = new Set([
  'no-values-in-logs',
  'log-texts',
  ...DIFFERENCES.filter(({ test }) => test).map(({ id }) => id)
]);

const [OURS, THEIRS] = [ours, rdh].map(helpersOf);
const isOnlyOurs = (helper) => OURS.includes(helper) && !THEIRS.includes(helper);

let server;
let db;

before(async () => {
  server = await startRedis({ users: [REFUSED_USER] });
  db = await connectResp(server.connection);
  // The clock is fixed, because timestamps and expiries must be equal on both sides.
  mock.method(Date, 'now', () => 1_800_000_000_000);
});

after(async () => {
  mock.restoreAll();
  db.close();
  await server.stop();
});

const makeSide = (implementation, options) => {
  const logger = new RecordingLogger();
  const helpers = implementation({ host: server.host, port: server.port, ...options }, logger);
  return { helpers, logger, db };
};

function expectedFrom(theirs, differs) {
  if (!differs) return theirs;
  assert.ok(ids.has(differs.id), `${differs.id} is not in the table of differences`);
  const change = typeof differs.ours === 'function' ? differs.ours(theirs) : differs.ours;
  const expected = { ...theirs, ...change };
  assert.notDeepEqual(expected, theirs, `${differs.id} makes no difference here any more`);
  return expected;
}

function assertOwnNames(logger, calls) {
  const names = new Set(calls.map(([name]) => name));
  for (const [, text] of logger.lines.error) assert.ok(names.has(text.split(':')[0]), text);
}

function compare(sides, testCase) {
  it(testCase.name, async () => {
    const theirs = await outcomeOf(sides.theirs, testCase);
    const own = await outcomeOf(sides.own, testCase);
    assert.deepEqual(own, expectedFrom(theirs, testCase.differs));
    assert.doesNotMatch(sides.own.logger.text(), /SECRET/);
    assertOwnNames(sides.own.logger, testCase.calls);
  });
}

function compareAll(name, cases, { options = {}, prepare = async () => {} } = {}) {
  for (const { differs } of cases) if (differs) shown.add(differs.id);
  describe(name, () => {
    const sides = {};
    before(async () => {
      sides.theirs = makeSide(rdh, options);
      sides.own = makeSide(ours, options);
      await prepare(sides);
    });
    after(() => {
      for (const { helpers } of Object.values(sides)) helpers.client.disconnect();
    });
    // A helper that only this package has cannot be compared.
    for (const testCase of cases.filter(({ calls }) => calls.every(([helper]) => !isOnlyOurs(helper))))
      compare(sides, testCase);
  });
}

for (const family of FAMILIES) compareAll(family, require(`../support/cases/${family}`));

compareAll('keys of every type', wrongTypes);

compareAll('a user who may do nothing', failing, { options: { username: 'refused', password: 'secret' } });

compareAll('a client that was closed', failing, {
  prepare: async (sides) => {
    for (const { helpers } of Object.values(sides)) await helpers.client.quit();
  }
});

// The cases compare stored values as text.
it('createHash stores the bytes of a Buffer', async (t) => {
  const bytes = Buffer.from([255, 0, 128]);
  for (const [key, implementation] of Object.entries({ rdh, ours })) {
    const { client, createHash } = makeSide(implementation).helpers;
    t.after(() => client.disconnect());
    await createHash(key, { bytes });
    assert.deepEqual(await client.hgetBuffer(key, 'bytes'), bytes, key);
  }
});

describe('the test cases', () => {
  it('in support/cases/every-helper.js cover every helper of both packages', () => {
    const missing = [...OURS, ...THEIRS].filter((name) => name !== 'monitorSet' && !HELPERS.has(name));
    assert.deepEqual(missing, []);
  });

  it('cover every deliberate difference', () => {
    assert.deepEqual(
      [...ids].filter((id) => !shown.has(id)),
      []
    );
  });
});
