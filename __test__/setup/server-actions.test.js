// test: quick no-server
'use strict';

// The table of actions in server.sh agrees with the opening comment and with the usage of both scripts.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { template } = require('../../cli/setup/template');
const { GNU, PreparedServer } = require('./prepared-server');

const [opening, code] = template('server.sh').split('\nset -eu\n');
const [firstParagraph] = opening.split('\n#\n');
const OPERATORS_ACTIONS = firstParagraph.match(/(?<=^# {3})[a-z-]+/gm).join('|');

it('the opening comment of server.sh names every action', () => {
  const actions = code.match(/^[a-z-]+(?=\) +in_(?:upload|installation);)/gm);
  const words = opening.split(/[^a-z-]+/);
  assert.ok(OPERATORS_ACTIONS.split('|').every((action) => actions.includes(action)));
  assert.deepEqual(
    actions.filter((action) => !words.includes(action)),
    []
  );
});

it("both scripts list the operators' actions in their usage", GNU, () => {
  for (const args of [[], ['unknown']]) {
    const usage = `usage: server.sh ${OPERATORS_ACTIONS}\n`;
    assert.deepEqual(new PreparedServer({}).run(...args), { code: 1, lines: [], errors: usage, changes: '' });
  }
  assert.ok(template('servers.sh').includes(` ${OPERATORS_ACTIONS}\n`));
});
