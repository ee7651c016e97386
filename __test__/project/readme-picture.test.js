'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { textOf } = require('../support/docs');

it("the README's picture and table agree on the writes that are rejected in a hang", () => {
  const cellsOf = (row) => row.exec(textOf('README.md'))[0].split(/ *\| */);
  const rejected = cellsOf(/^\| the master hangs .*/m)[cellsOf(/^\| fault .*/m).indexOf('rejected')];
  assert.equal(/([\d,]+) are rejected/.exec(textOf('docs/failover/failover.svg'))?.[1] ?? '0', rejected);
});
