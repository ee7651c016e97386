'use strict';

// Symbolic links in a deployment folder.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { COMMITS } = require('./earlier-builds');
const { HOSTS, assertRefused, folderOf } = require('./edited-folder');

function link({ cwd }, name, target) {
  fs.rmSync(path.join(cwd, name), { force: true });
  fs.symlinkSync(target, path.join(cwd, name));
}

/** Returns a folder in which every file is a link to another place. */
function linkedFolder() {
  const folder = folderOf(COMMITS.at(-1));
  const elsewhere = temporaryFolder('targets-');
  fs.cpSync(folder.cwd, elsewhere, { recursive: true });
  for (const name of Object.keys(folder.contents())) link(folder, name, path.join(elsewhere, name));
  return folder;
}

it('setup changes the target of each link, and keeps its owner and permissions', async () => {
  const { contents, cwd, read, setup } = linkedFolder();
  const names = Object.keys(contents()).map((name) => name.replace(HOSTS[1], '127.0.0.44'));
  const appEnv = path.join(cwd, 'app.env');
  const owner = process.getuid() || 1234;
  fs.chmodSync(appEnv, 0o640);
  fs.chownSync(appEnv, owner, process.getgid());
  fs.rmSync(fs.realpathSync(path.join(cwd, 'proxy/haproxy.cfg')));

  assert.equal((await setup('--replace', HOSTS[1], '127.0.0.44')).code, 0);
  for (const name of names) assert.ok(fs.lstatSync(path.join(cwd, name)).isSymbolicLink(), name);
  for (const name of ['app.env', 'proxy/haproxy.cfg']) assert.match(read(name), /127\.0\.0\.44:/);
  const { mode, uid } = fs.statSync(appEnv);
  assert.deepEqual([mode & 0o777, uid], [0o640, owner]);
});

it('setup accepts a link between two files only if they need the same contents', async () => {
  const folder = folderOf(COMMITS.at(-1));
  link(folder, `${HOSTS[1]}/server.sh`, `../${HOSTS[0]}/server.sh`);
  assert.equal((await folder.setup('--update')).code, 0);

  link(folder, `${HOSTS[1]}/server.env`, `../${HOSTS[0]}/server.env`);
  await assertRefused(folder, /42\/server\.env: it is the same file as 127\.0\.0\.41\/server\.env/);
});

it('setup does not replace a target that is no regular file', async () => {
  const folder = folderOf(COMMITS.at(-1));
  execFileSync('mkfifo', ['pipe'], { cwd: folder.cwd });
  link(folder, 'proxy/proxy.sh', '../pipe');
  await assertRefused(folder, /proxy\/proxy\.sh: it is not a regular file/);
});

it('servers.sh uploads the targets of links', async () => {
  const { cwd, setup } = linkedFolder();
  await setup('--update');
  const host = temporaryFolder('uploads-');
  const ssh = `#!/bin/sh
    cd "$(mktemp -d ${host}/XXXXXX)" && tar -xf - && if [ -f deployment.tar ]; then tar -xf deployment.tar; fi`;
  fs.writeFileSync(path.join(host, 'ssh'), ssh, { mode: 0o700 });

  execFileSync('sh', ['servers.sh', 'proxy', HOSTS[0]], {
    cwd,
    env: { PATH: `${host}:${process.env.PATH}` }
  });
  const uploaded = (type) => execFileSync('find', [host, '-type', type], { encoding: 'utf8' });
  assert.equal(uploaded('l'), '');
  for (const name of ['app.env', 'redis.key', 'haproxy.cfg']) assert.ok(uploaded('f').includes(name), name);
});
