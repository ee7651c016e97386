// test: quick
'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { withClient } = require('../support/fixtures');

describe('a pipeline has one result for each command if its watched transaction conflicts', () => {
  let other;
  withClient((own) => {
    other = own.client;
  });

  const CAUSES = {
    'with another client': () => other.set('k', 'theirs'),
    'with another caller': (client) => client.watch('k').then(() => client.multi().set('k', 'theirs').exec()),
    'after a lost connection': async (client) => {
      await other.client('KILL', 'ID', await client.client('ID'));
      await client.ping();
    }
  };
  for (const [when, cause] of Object.entries(CAUSES))
    it(when, async (t) => {
      const client = other.duplicate();
      t.after(() => client.disconnect());
      await client.watch('k');
      await cause(client);

      const results = await client
        .pipeline()
        .multi()
        .set('k', 'mine')
        .getBuffer('k')
        .exec()
        .echo('after')
        .exec();
      const values = ['OK', 'QUEUED', Buffer.from('QUEUED'), null, 'after'];
      assert.deepEqual(
        results,
        values.map((value) => [null, value])
      );
    });
});
