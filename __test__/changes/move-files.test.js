// test: cli
'use strict';

// If `move` cannot read or write a file, it says whether the step is partly applied.

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { promisify } = require('node:util');
const { redisFor } = require('../support/fixtures');
const { BIN, inOneLine } = require('../support/run-command');
const { LocalDeployment } = require('./local-deployment');

/** @returns {Promise<string>} the error of a step during which no file can grow */
async function failOnFullDisk({ cwd }, step) {
  const args = ['-c', `ulimit -f 0; exec "$0" "$1" move ${step}`, process.execPath, BIN];
  const { code, stderr } = await promisify(execFile)('sh', args, { cwd }).catch((error) => error);
  assert.equal(code, 2, stderr);
  return inOneLine(stderr);
}

it('a step of a migration asks for a second run, which completes it', async (t) => {
  const deployment = await LocalDeployment.setUp(t, await redisFor(t));
  await deployment.completes('users');
  await deployment.startServers();
  for (const step of ['lock', 'lock --back']) {
    const expected = new RegExp(`partly applied: Cannot write .* move ${step} again`);
    assert.match(await failOnFullDisk(deployment, step), expected);
  }

  const [file, text] = [path.join(deployment.cwd, 'tls.env'), deployment.read('tls.env')];
  fs.writeFileSync(file, text, 'utf16le');
  assert.match((await deployment.move('lock')).text, /partly applied: tls\.env is .* move lock again/);

  fs.writeFileSync(file, text);
  await deployment.completes('lock');
});

it('move passwords is partly applied only after it has changed a server', async (t) => {
  const deployment = await LocalDeployment.setUp(t);
  await deployment.startServers();
  assert.match(await failOnFullDisk(deployment, 'passwords'), /^Cannot write/);

  await deployment.move('passwords', (command) => command.startsWith('acl setuser') && 'request lost');
  assert.match(await failOnFullDisk(deployment, 'passwords'), /partly applied: Cannot write/);
});
