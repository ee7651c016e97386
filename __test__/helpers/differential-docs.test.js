// test: quick
'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const client = require('../support/client-differences');
const helpers = require('../support/differences');

const TESTS = path.join(__dirname, '..');

for (const [file, { toMarkdown }] of Object.entries({
  'docs/helper-differences.md': helpers,
  'docs/compatibility.md': client
})) {
  it(`${file} has the table of deliberate differences`, () => {
    const text = fs.readFileSync(path.join(TESTS, '..', file), 'utf8');
    assert.ok(`${text}\n`.includes(`${toMarkdown()}\n\n`), `the table to take over:\n${toMarkdown()}`);
  });
}

it('every test that a documented difference refers to exists', () => {
  for (const { test } of [...helpers.DIFFERENCES, ...client.CLIENT_DIFFERENCES]) {
    if (test) assert.ok(fs.existsSync(path.join(TESTS, test)), test);
  }
});

it('every documented difference of the client has a scenario', () => {
  const files = fs.readdirSync(TESTS, { recursive: true, encoding: 'utf8' });
  const tests = files.filter((file) => file.endsWith('.test.js'));
  const text = tests.map((file) => fs.readFileSync(path.join(TESTS, file), 'utf8')).join('\n');
  const unseen = client.CLIENT_DIFFERENCES.filter(
    ({ id, test }) => !test && !text.includes(`differs: '${id}'`)
  );
  assert.deepEqual(unseen, []);
});
