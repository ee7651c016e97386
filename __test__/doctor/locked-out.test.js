'use strict';

// Sentinels that cannot log in to the master find neither its replicas nor each other.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { examine } = require('../support/examine');
const { sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

/** Lets Sentinels monitor the master anew, without `auth-pass`. */
async function lockOut(sentinels, { name, master }) {
  for (const sentinel of sentinels) await sentinel.cli('SENTINEL', 'REMOVE', name);
  for (const sentinel of sentinels) {
    await sentinel.cli('SENTINEL', 'MONITOR', name, master.host, master.port, 2);
    await sentinel.cli('SENTINEL', 'SET', name, 'down-after-milliseconds', 100);
    await pollUntil(async () => (await sentinel.cli('SENTINEL', 'MASTER', name)).includes('s-down-time'));
  }
}

/** @returns {Promise<Record<string, string>>} the text and advice of each failure, by its id */
async function failuresOf(env) {
  const { survives, findings } = await examine(env);
  assert.equal(survives, false);
  const failures = findings.filter(({ level }) => level === 'failure');
  return Object.fromEntries(failures.map(({ id, text, advice }) => [id, `${text} ${advice}`]));
}

describe('doctor with Sentinels that lack auth-pass', () => {
  it('names that setting, and asks for a replica only if the master has none', async (t) => {
    const deployment = await sentinelsFor(t, { password: 'secret', replicas: 1 });
    const { env, master, replicas, sentinels } = deployment;
    await lockOut(sentinels, deployment);

    const failures = await failuresOf(env);
    assert.match(failures['quorum-check'], /auth-pass/);
    assert.match(failures['no-candidate'], /the Sentinels know none.*auth-pass/);

    const [{ host, port }] = sentinels;
    const withOneAddress = await failuresOf({ ...env, JAMBONES_REDIS_SENTINELS: `${host}:${port}` });
    assert.match(withOneAddress['quorum-too-large'], /auth-pass/);

    await replicas[0].stop();
    await pollUntil(async () => (await master.cli('INFO', 'replication')).includes('connected_slaves:0'));
    assert.match((await failuresOf(env))['no-candidate'], /Add a replica/);
  });
});
