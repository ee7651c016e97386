// test: runtime server
'use strict';

// Compares what the same programs cost on the wire with this client and with ioredis, on a healthy server. The helper
// functions are compared with those of realtimedb-helpers. `measure.js` says what is counted.

const assert = require('node:assert/strict');
const { after, before, describe, it } = require('node:test');
const Ioredis = require('ioredis');
const { routeOf } = require('../../../lib/client/handlers/routes');
const commandTable = require('../../../lib/commands/command-table');
const { startSentinelDeployment } = require('../../../scripts/servers/sentinel-deployment');
const { PATIENT_SENTINELS } = require('../../support/fixtures');
const { helpersOf, ours, rdh } = require('../../support/implementations');
const { isServerOlderThan } = require('../../support/server-version');
const { acceptedEntries } = require('./accepted');
const { helperOf, programs: helperPrograms } = require('./helper-programs');
const { OURS, THEIRS, measure } = require('./measure');

/** Without a row in `accepted.js`, this client may need this many times as much as ioredis. */
const MAX_RATIO = 1.2;

const DIRECT = {
  ...require('./command-programs'),
  ...require('./blocking-programs'),
  ...require('./library-programs'),
  ...helperPrograms
};

/** These programs also run on clients that find the master through a Sentinel. */
const WITH_SENTINELS = [
  'GET',
  'SET',
  'INCR',
  'a pipeline',
  'MULTI and EXEC',
  'defineCommand()',
  'SUBSCRIBE and PUBLISH',
  'BLPOP',
  'XREAD from $',
  'WAIT after a write',
  'updateCallStatus() of a new call',
  'incrKey()',
  'a worker of BullMQ'
];

const RUNS = [
  ...Object.entries(DIRECT).map(([title, program]) => ({ title, program, usesSentinels: false })),
  ...WITH_SENTINELS.map((title) => ({
    title: `Sentinel: ${title}`,
    program: DIRECT[title],
    usesSentinels: true
  }))
];

/** @returns {Promise<ReturnType<typeof acceptedEntries>>} the differences of a program on this server */
async function acceptedFor(title) {
  const entries = [];
  for (const entry of acceptedEntries())
    if (entry.title === title && !(entry.since && (await isServerOlderThan(entry.since))))
      entries.push(entry);
  return entries;
}

/** @returns {string[]} a line for each measure in which this client needs more than it may */
function excesses(own, theirs, accepted) {
  return Object.keys(own).flatMap((what) => {
    const extra = accepted.reduce((sum, { limit, times }) => sum + times * (limit[what] ?? 0), 0);
    const most = Math.max(MAX_RATIO * theirs[what], theirs[what] + extra);
    // The means have one decimal place, and their sums are not exact.
    if (own[what] <= most + 0.01) return [];
    return `${what}: ${own[what]}, but ioredis needs ${theirs[what]}, and the limit is ${most.toFixed(1)}`;
  });
}

describe('the programs that compare the cost', () => {
  it('call each helper', () => {
    const called = new Set(Object.keys(helperPrograms).map(helperOf));
    assert.deepEqual(called, new Set([...helpersOf(ours), ...helpersOf(rdh)]));
  });

  it('name a command of each handler in their titles', () => {
    const handlerOf = (name) => routeOf(name).run;
    const words = Object.keys(DIRECT)
      .join(' ')
      .match(/\b[A-Z]+\b/g);
    // The handler of SYNC rejects its commands without sending them.
    const covered = new Set([...words, 'SYNC'].map((word) => handlerOf(word.toLowerCase())));
    const uncovered = Object.keys(commandTable).filter((name) => !covered.has(handlerOf(name)));
    assert.deepEqual(uncovered, []);
  });

  it('include all that the accepted differences name', () => {
    const titles = RUNS.map(({ title }) => title);
    const unknown = acceptedEntries()
      .map(({ title }) => title)
      .filter((title) => !titles.includes(title));
    assert.deepEqual(unknown, []);
  });
});

describe('the cost on the wire', () => {
  let deployment;
  let other;
  before(async () => {
    // The server checks the timeouts of blocked clients `hz` times a second.
    const options = { ...PATIENT_SENTINELS, replicas: 1, sentinels: 1, args: ['hz 100'] };
    deployment = await startSentinelDeployment(options);
    other = new Ioredis(deployment.master.port, deployment.master.host);
  });
  after(() => {
    other?.disconnect();
    return deployment?.stop();
  });

  for (const { title, program, usesSentinels } of RUNS) {
    it(title, async (t) => {
      const servers = { deployment, other, usesSentinels };
      const theirs = await measure(t, program, THEIRS, servers);
      const own = await measure(t, program, OURS, servers);
      const accepted = await acceptedFor(title);
      const traffic = `A round sends ${own.commands}. With ioredis, it sends ${theirs.commands}.`;

      const found = excesses(own.cost, theirs.cost, accepted);
      assert.ok(found.length === 0, [...found, traffic].join('\n'));

      for (const entry of accepted) {
        const others = accepted.filter((one) => one !== entry);
        const isNeeded = excesses(own.cost, theirs.cost, others).length > 0;
        assert.ok(
          isNeeded,
          `Remove this program from the row "${entry.difference}" in accepted.js. ${traffic}`
        );
      }
    });
  }
});
