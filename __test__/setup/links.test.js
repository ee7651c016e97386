'use strict';

// Symbolic links in a deployment folder.

const assert = require('node:assert/strict');
const { execFileSync, spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { writeFiles } = require('../../cli/deployment/file-access');
const { DeploymentFolder } = require('../../cli/deployment/folder');
const { filesOf } = require('../../cli/setup/files');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { HOSTS, assertRefused, folderOf } = require('./edited-folder');

function link({ cwd }, name, target) {
  fs.rmSync(path.join(cwd, name), { force: true });
  fs.symlinkSync(target, path.join(cwd, name));
}

/** Returns a folder in which every file is a link to another place. */
function linkedFolder() {
  const folder = folderOf();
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

it('setup keeps a copy of each key or certificate that it replaces through a link', async () => {
  const { cwd, edit, read, setup } = linkedFolder();
  edit(/^proxy\/ca\.crt/, (text) => text + read(`${HOSTS[1]}/redis/tls/redis.crt`));

  for (const [option, name] of [
    ['--update', 'proxy/ca.crt'],
    ['--renew', `${HOSTS[0]}/redis/tls/redis.key`]
  ]) {
    const before = read(name);
    const { code, text } = await setup(option);
    const backup = text
      .split(' ')
      .find((word) => word.startsWith(`${fs.realpathSync(path.join(cwd, name))}.`));
    assert.ok(backup, text);
    assert.deepEqual(
      [code, fs.readFileSync(backup, 'utf8'), fs.statSync(backup).mode & 0o777],
      [0, before, 0o600]
    );
    assert.notEqual(read(name), before);
  }
  assert.doesNotMatch((await setup('--update')).text, /previous contents/);
});

it('setup accepts a link between two files only if they need the same contents', async () => {
  const folder = folderOf();
  link(folder, `${HOSTS[1]}/server.sh`, `../${HOSTS[0]}/server.sh`);
  assert.equal((await folder.setup('--update')).code, 0);

  link(folder, `${HOSTS[1]}/server.env`, `../${HOSTS[0]}/server.env`);
  await assertRefused(folder, /42\/server\.env: it is the same file as 127\.0\.0\.41\/server\.env/);
});

it('setup does not replace a target that is no regular file', async () => {
  const folder = folderOf();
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

it('setup --replace keeps the links into the folder that it renames', async () => {
  const folder = folderOf();
  const links = [`${HOSTS[1]}/server.sh`, `${HOSTS[2]}/compose.yaml`, '127.0.0.44/sentinel/tls/ca.crt'];
  link(folder, links[0], `../${HOSTS[0]}/server.sh`);
  link(folder, links[1], `../${HOSTS[0]}/compose.yaml`);
  link(folder, `${HOSTS[0]}/sentinel/tls/ca.crt`, path.join(folder.cwd, HOSTS[0], 'redis/tls/ca.crt'));

  const { code, text } = await folder.setup('--replace', HOSTS[0], '127.0.0.44');
  assert.equal(code, 0, text);
  for (const name of links)
    assert.ok(fs.lstatSync(path.join(folder.cwd, name)).isSymbolicLink() && folder.read(name), name);
});

it('setup --replace does not overwrite a certificate that another server uses', async () => {
  const folder = folderOf();
  for (const name of ['redis/tls/redis.crt', 'redis/tls/redis.key'])
    link(folder, `${HOSTS[1]}/${name}`, `../../../${HOSTS[0]}/${name}`);
  await assertRefused(folder, /same file as 127\.0\.0\.41\/redis/, ['--replace', HOSTS[1], '127.0.0.44']);
});

it('an app.env that is a link gets the variables for TLS, also with export', () => {
  const cwd = temporaryFolder('migrated-');
  const servers = HOSTS.map((host) => ({ host, port: 1, sentinelPort: 2, folder: host }));
  const files = filesOf({ servers, old: { host: '127.0.0.1', port: 1, modules: [] } });
  writeFiles({ ...files, 'shared.env': files['app.env'] }, cwd);
  link({ cwd }, 'app.env', 'shared.env');

  process.chdir(cwd);
  new DeploymentFolder().record({ master: servers[0], isTlsOnly: true });
  assert.match(fs.readFileSync('app.env', 'utf8'), /^ENABLE_JAMBONES_REDIS_TLS=1/m);

  const read = (name) => fs.readFileSync(name, 'utf8');
  const exported = (text) => text.replace(/^(?=\w+=)/gm, 'export ');
  const expected = exported(read('app.env'));
  writeFiles({ 'app.env': expected, 'tls.env': exported(read('tls.env')) });
  new DeploymentFolder().record({ master: servers[0], isTlsOnly: false });
  assert.doesNotMatch(read('app.env'), /REDIS_TLS|^JAMBONES/m);
  new DeploymentFolder().record({ master: servers[0], isTlsOnly: true });
  assert.equal(read('app.env'), expected);

  const script = `${expected}COPY=$JAMBONES_REDIS_SENTINELS\nif false; then\n  export ENABLE_JAMBONES_REDIS_TLS=0\nfi\n`;
  writeFiles({ 'app.env': script });
  new DeploymentFolder().record({ master: servers[0], isTlsOnly: true });
  assert.equal(read('app.env'), script);
});

it('the permission to write the target of a link is enough', (t) => {
  const cwd = temporaryFolder('permissions-');
  const targets = ['closed/target', 'target'];
  process.chdir(cwd);
  fs.mkdirSync('closed');
  for (const [n, target] of [...targets, 'closed/read-only'].entries()) {
    fs.writeFileSync(target, 'the old text');
    fs.chmodSync(target, targets.includes(target) ? 0o666 : 0o444);
    fs.symlinkSync(target, `link${n}`);
  }
  fs.chmodSync(cwd, 0o777);
  fs.chmodSync('closed', 0o555);

  const owner = process.geteuid();
  process.seteuid(owner || 1234);
  t.after(() => {
    process.seteuid(owner);
    fs.chmodSync('closed', 0o700);
  });

  writeFiles({ link0: 'new', link1: 'new' });
  assert.throws(() => writeFiles({ link0: 'newer', link2: 'newer' }), /Cannot write link2/);
  for (const target of targets)
    assert.deepEqual([fs.readFileSync(target, 'utf8'), fs.statSync(target).uid], ['new', owner]);
  assert.deepEqual(fs.readdirSync('.'), ['closed', 'link0', 'link1', 'link2', 'target']);

  fs.symlinkSync(targets[0], 'redis.key');
  writeFiles({ 'redis.key': 'another key' });
  const backup = fs.readdirSync('.').find((name) => name.endsWith('.old.key'));
  assert.equal(fs.readFileSync(backup, 'utf8'), 'new');
});

it("servers.sh installs despite a link without a target, such as an editor's lock", async () => {
  const folder = folderOf();
  await folder.setup('--update');
  link(folder, `${HOSTS[0]}/redis/.#redis.conf`, 'user@host.1234');
  const bin = temporaryFolder('ssh-');
  const ssh = '#!/bin/sh\ntar -tf - >/dev/null && case $4 in *status) echo "sentinel $3:1" ;; esac';
  fs.writeFileSync(path.join(bin, 'ssh'), ssh, { mode: 0o700 });

  const options = { cwd: folder.cwd, env: { PATH: `${bin}:${process.env.PATH}` }, encoding: 'utf8' };
  const { status, stderr } = spawnSync('sh', ['servers.sh', 'install', HOSTS[0]], options);
  assert.equal(status, 0, stderr);
});
