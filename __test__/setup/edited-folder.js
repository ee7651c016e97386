'use strict';

// A deployment folder of this build or an earlier one, for tests that edit it and run `setup` in it. No server runs.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { inOneLine, runCommand } = require('../support/run-command');
const { CURRENT, writeFolder } = require('./earlier-builds');

const HOSTS = ['127.0.0.41', '127.0.0.42', '127.0.0.43'];

function folderOf({ commit = CURRENT, compose = true } = {}) {
  const cwd = temporaryFolder('update-');
  writeFolder(commit, cwd, { hosts: HOSTS.map((host) => `${host}:1`), compose });
  const read = (name) => fs.readFileSync(path.join(cwd, name), 'utf8');
  const names = () =>
    fs.readdirSync(cwd, { recursive: true }).filter((name) => fs.statSync(path.join(cwd, name)).isFile());

  return {
    cwd,
    read,
    contents: () => Object.fromEntries(names().map((name) => [name, read(name)])),
    edit(pattern, change) {
      for (const name of names().filter((one) => pattern.test(one)))
        fs.writeFileSync(path.join(cwd, name), change(read(name)));
    },
    async setup(...args) {
      const { code, stdout, stderr } = await runCommand(['setup', ...args], { cwd });
      assert.doesNotMatch(stdout + stderr, /[\da-f]{48}/);
      return { code, stdout, text: inOneLine(stdout + stderr) };
    }
  };
}

async function assertRefused({ contents, setup }, reason, args = ['--update']) {
  const before = contents();
  const { code, text } = await setup(...args);
  assert.match(text, reason);
  assert.deepEqual([code, contents()], [2, before]);
}

module.exports = { HOSTS, assertRefused, folderOf };
