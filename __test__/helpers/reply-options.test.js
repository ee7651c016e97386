// test: quick
'use strict';

// Some client options change the types of replies. No helper may behave differently because of them.

const assert = require('node:assert/strict');
const { after, before, describe, it, mock } = require('node:test');
const createHelpers = require('../..');
const { connectResp } = require('../../scripts/servers/resp-client');
const { wrongTypes } = require('../support/cases/every-helper');
const { clientGroup, withServer } = require('../support/fixtures');
const { outcomeOf } = require('../support/outcome');
const { RecordingLogger } = require('../support/recording-logger');

const CASES = [
  ...wrongTypes,
  ...['keys', 'sets', 'hashes', 'lists', 'calls'].flatMap((family) => require(`../support/cases/${family}`))
];

const REPLY_OPTIONS = [
  { stringNumbers: true },
  { protocol: 3 },
  { protocol: 3, stringNumbers: true },
  { protocol: 3, replyMapping: 'resp3' },
  { protocol: 3, replyMapping: 'resp3', stringNumbers: true }
];

/** As in realtimedb-helpers, a helper that returns an integer reply returns it as the client does. */
function withNumbersAsStrings(value) {
  if (typeof value === 'number') return String(value);
  if (Array.isArray(value)) return value.map(withNumbersAsStrings);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, withNumbersAsStrings(one)]));
}

describe('the helpers', () => {
  const { keep, disconnectAll } = clientGroup();
  let address;
  let db;
  let expected;

  async function outcomesWith(options, cases) {
    const logger = new RecordingLogger();
    const helpers = createHelpers({ ...address, ...options }, logger);
    keep(helpers.client);
    const outcomes = [];
    for (const testCase of cases)
      outcomes.push({ name: testCase.name, ...(await outcomeOf({ helpers, logger, db }, testCase)) });
    return outcomes;
  }

  // The clock is fixed, because timestamps and expiries must be equal in all runs.
  before(() => mock.method(Date, 'now', () => 1_800_000_000_000));
  after(() => {
    mock.restoreAll();
    disconnectAll();
    db.close();
  });
  withServer(async ({ server, options }) => {
    address = options;
    db = await connectResp(server.connection);
    expected = await outcomesWith({}, CASES);
  });

  for (const options of REPLY_OPTIONS) {
    it(`return and store the same with ${JSON.stringify(options)}`, async () => {
      const comparable = options.stringNumbers ? withNumbersAsStrings : (outcome) => outcome;
      for (const [i, outcome] of (await outcomesWith(options, CASES)).entries())
        assert.deepEqual(comparable(outcome), comparable(expected[i]));
    });

    it(`return the items that they have removed if WAIT fails, with ${JSON.stringify(options)}`, async () => {
      const seed = [['ZADD', 'queue', 1, '1:alice', 2, '2:bob']];
      const calls = [
        ['retrieveFromSortedSet', 'queue'],
        ['retrieveByPatternSortedSet', 'queue', '*']
      ];
      const [{ results }] = await outcomesWith({ ...options, waitReplicas: 1, waitTimeout: 1 }, [
        { seed, calls }
      ]);
      assert.deepEqual(results, [{ resolved: 'alice' }, { resolved: ['bob'] }]);
    });
  }
});
