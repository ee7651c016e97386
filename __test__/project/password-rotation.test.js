'use strict';

// Follows the steps on the servers of "Password rotation" in docs/configuration.md, for the password of the Sentinels.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { sectionOf } = require('../support/docs');
const { QUICK_SENTINELS, clientFor, sentinelsFor } = require('../support/fixtures');

it('after their password was changed, the Sentinels still agree on a failover', async (t) => {
  const deployment = await sentinelsFor(t, { ...QUICK_SENTINELS, sentinelPassword: 'old' });
  const { master, sentinels } = deployment;
  const onSentinels = (command) => Promise.all(sentinels.map((each) => each.cli(...command.split(' '))));
  // As in production.md, the Sentinels log in to each other as the apps' user.
  await onSentinels('SENTINEL CONFIG SET sentinel-user default');
  await onSentinels('SENTINEL CONFIG SET sentinel-pass old');

  const steps = sectionOf('docs/configuration.md', 'Password rotation').match(/(?<=`)[A-Z]+ \S+ [^`]+(?=`)/g);
  for (const step of steps) await onSentinels(step.replace(' app ', ' default ').replaceAll("'", ''));

  // Open connections stay logged in, so only new ones show whether a password is outdated.
  await onSentinels('CLIENT KILL USER default');
  master.kill();
  await deployment.waitForMasterChange(master.port, { timeout: 60_000 });

  const { client } = clientFor(t, deployment, { sentinelPassword: 'new' });
  assert.equal(await client.set('key', 'value'), 'OK');
});
