'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { tagsOf } = require('../../lib/metrics/statsd/lines');

const instanceTags = (env, given = []) =>
  tagsOf({ number: 1, options: {} }, given, env).filter((tag) => tag.startsWith('instance_id:'));

it('the StatsD tag instance_id distinguishes processes, whichever variable numbers them', () => {
  for (const [env, id] of [
    [{ INSTANCE_ID: '0' }, '0'],
    [{ NODE_APP_INSTANCE: '2' }, '2'],
    [{ instance_var: 'INSTANCE_ID', INSTANCE_ID: '2', pm_id: '7' }, '2'],
    [{ instance_var: 'WORKER', WORKER: '2' }, '2'],
    [{ instance_var: 'NODE_APP_INSTANCE', NODE_APP_INSTANCE: '2', INSTANCE_ID: 'i:0a' }, 'i_0a-2']
  ])
    assert.deepEqual(instanceTags(env), [`instance_id:${id}`]);
});

it('the StatsD tag instance_id is absent without such a variable, and STATS_TAGS replaces it', () => {
  assert.deepEqual(instanceTags({ INSTANCE_ID: '' }), []);
  assert.deepEqual(instanceTags({ INSTANCE_ID: '1' }, ['instance_id:own']), ['instance_id:own']);
});
