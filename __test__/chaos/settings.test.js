'use strict';

// `npm run chaos` must run on the settings that its tables name.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { it } = require('node:test');
const { toObject } = require('../../scripts/servers/resp-client');
const { faultById } = require('./faults');
const { closeContext, createContext } = require('./context');

/** Starts the servers for a fault that shortens `failover-timeout` in `npm test`. */
async function settingsOf(t, settings) {
  const fault = faultById('aborted-timeout');
  const context = await createContext('native', { ...fault, deployment: { ...fault.deployment, settings } });
  t.after(() => closeContext(context));
  const { master, sentinels, name } = context.deployment;
  return {
    username: context.connection.username,
    ...toObject(await master.cli('CONFIG', 'GET', '*')),
    ...toObject(await sentinels[0].cli('SENTINEL', 'MASTER', name))
  };
}

/** The last word of a directive in docs/operations. */
function documented(file, directive) {
  const text = fs.readFileSync(require.resolve(`../../docs/operations/${file}`), 'utf8');
  return new RegExp(`^${directive} .*?(\\S+)$`, 'm').exec(text)[1];
}

it('the documented settings are those of docs/operations', async (t) => {
  const seen = await settingsOf(t, 'documented');
  assert.equal(seen.username, 'app');
  assert.equal(seen['repl-ping-replica-period'], documented('redis.conf', 'repl-ping-replica-period'));
  assert.equal(seen['failover-timeout'], documented('sentinel.conf', 'sentinel failover-timeout'));
});

it('the default settings keep the delays of Redis', async (t) => {
  const seen = await settingsOf(t, 'defaults');
  assert.deepEqual([seen['repl-diskless-sync-delay'], seen['failover-timeout']], ['5', '180000']);
});
