// test: quick
'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const createHelpers = require('../..');
const { NO_DEADLINE_MS, deadlinesOf } = require('../../lib/options/deadlines');
const { ROOT } = require('../../scripts/common/root');

const LAZY = { host: '127.0.0.1', lazyConnect: true };
const CLIENTS = {
  HELPERS: (options) => createHelpers({ ...LAZY, ...options }).client,
  CLIENT: (options) => new createHelpers.Redis({ ...LAZY, ...options })
};

const read = (file) => fs.readFileSync(path.join(ROOT, file), 'utf8');
const tablesWith = (options) => Object.values(CLIENTS).map((create) => deadlinesOf(create(options).options));

describe('the table of deadlines', () => {
  it('is the one in reliability.md', () => {
    const page = read('docs/reliability.md');
    const rows = page.split('\n');
    const timesOf = (fault) => {
      const row = rows.find((line) => line.startsWith(`| ${fault}`));
      return row.split(/ \| ?/).slice(1, 3);
    };
    const inWords = (ms) => {
      if (ms >= 86_400_000) return `${Math.floor(ms / 86_400_000)} days`;
      return ms > 60_000 ? `${ms / 60_000} minutes` : `${ms / 1000} s`;
    };

    const tables = tablesWith();
    for (const [fault, state] of [
      ['**Connecting fails at once', 'rejected'],
      ['**Connecting gets no answer', 'silent'],
      ['**Redis hangs while the client is connected', 'connected'],
      ['**No Sentinel names a master', 'noSentinel']
    ]) {
      const expected = tables.map((table) => inWords(table[state]));
      assert.deepEqual(timesOf(fault), expected, fault);
    }

    const [, refused] = /the client retries it for up to (\d+ s)/.exec(page);
    for (const table of tables) assert.equal(refused, inWords(table.refused));

    for (const [words, file, name] of [
      ['A read that may depend on it waits', 'dispatcher/refused/mod.rs', 'MAX_WAIT_MS'],
      ['writes then wait', 'dispatcher/first_replicas.rs', 'MAX_HOLD_MS'],
      ['by holding writes', 'session/machine/election.rs', 'MAX_ELECTION_WAIT_MS']
    ]) {
      const [, ms] = new RegExp(`const ${name}: Millis = ([\\d_]+)`).exec(read(`src/${file}`));
      const [, documented] = new RegExp(`${words} for up to ([\\d.]+ s)\\b`).exec(page);
      assert.equal(documented, inWords(Number(ms.replaceAll('_', ''))), words);
    }
  });

  it('is the one that the Rust tests use', () => {
    for (const [name, create] of Object.entries(CLIENTS)) {
      const [, fields] = new RegExp(`const ${name}: Self = Self \\{([^}]+)`).exec(read('src/config.rs'));
      const entries = Array.from(fields.matchAll(/(\w+): ([\d_]+)/g), ([, field, ms]) => [
        field.replace('no_sentinel', 'noSentinel'),
        Number(ms.replaceAll('_', ''))
      ]);
      assert.deepEqual(Object.fromEntries(entries), deadlinesOf(create().options));
    }
  });

  it('has the deadline that the application sets, in both kinds of client', () => {
    for (const [options, refused, connected, other] of [
      [{ commandDeadline: 200 }, 200, 200, 200],
      [{ commandTimeout: 200, maxRetriesPerRequest: null }, 200, 200, 200],
      [{ commandDeadline: 200, answerDeadline: 900 }, 200, 900, 200],
      [{ commandDeadline: 900, answerDeadline: 200 }, 900, 900, 900],
      [{ answerDeadline: 86_400_000 }, 15_000, 86_400_000, 86_400_000],
      [{ answerDeadline: 600_000 }, 15_000, 600_000, 600_000],
      [{ answerDeadline: 200 }, 15_000, 15_000, 15_000],
      [{ maxRetriesPerRequest: null }, 15_000, NO_DEADLINE_MS, NO_DEADLINE_MS]
    ]) {
      const expected = { refused, connected, rejected: other, silent: other, noSentinel: other };
      assert.deepEqual(tablesWith(options), [expected, expected], JSON.stringify(options));
    }
  });

  it('is inherited by the options of an auxiliary connection', () => {
    for (const options of [{}, { answerDeadline: 30_000 }]) {
      const client = CLIENTS.HELPERS(options);
      assert.deepEqual(deadlinesOf(Object.create(client.options)), deadlinesOf(client.options));
    }
  });
});
