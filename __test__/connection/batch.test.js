'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { Batch } = require('../../lib/connection/batch');

/** @param {string} name @param {unknown[]} sent */
function batchOf(name, sent) {
  const batch = new Batch(assert.fail);
  batch.native = { submit: (count) => sent.push([name, count]) };
  return batch;
}

it('commands that a closed client had not sent do not reach another server', () => {
  const sent = [];
  const [ended, other] = ['ended', 'other'].map((name) => batchOf(name, sent));
  ended.addOne(0, ['ping'], 0, 1000);
  ended.end();
  other.addOne(0, ['get', 'k'], 0, 1000);
  other.flush();
  assert.deepEqual(sent, [['other', 1]]);
});
