// test: cli
'use strict';

// An operator who has agreed to a failover with a write pause never gets one without it.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { SOON, writableMaster } = require('../failover/command-checks');
const { sentinelsFor } = require('../support/fixtures');
const { noTerminal, runInTerminal } = require('../support/in-terminal');
const { inOneLine } = require('../support/run-command');

it('doctor --failover refuses if it loses a permission during its question', {
  skip: noTerminal
}, async (t) => {
  const deployment = await sentinelsFor(t, SOON);
  const { env, master } = deployment;
  const { code, text } = await runInTerminal(['doctor', '--failover'], {
    env,
    after: /y\/N/,
    meanwhile: () => master.cli('ACL', 'SETUSER', 'default', '-replicaof'),
    type: 'y\n'
  });

  assert.equal((await writableMaster(deployment)).port, master.port, text);
  assert.match(inOneLine(text), /no acknowledged write is lost.*No failover was started: .*NOPERM/);
  assert.match(inOneLine(text), /no acknowledged write is lost, unless .* stalls or fails/);
  assert.equal(code, 2);
});
