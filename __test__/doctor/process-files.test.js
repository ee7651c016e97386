'use strict';

// Doctor reads a file that a process names only with the permissions of that process, and with a time limit.

const assert = require('node:assert/strict');
const { execFileSync, spawn, spawnSync } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const path = require('node:path');
const { text: textOf } = require('node:stream/consumers');
const { after, before, describe, it } = require('node:test');
const { rootCertificates } = require('node:tls');
const { readEnvFile } = require('../../cli/connection/env-files');
const { readFileAs, readFilesAs } = require('../../cli/doctor/process-files');
const { childrenAmong, endOf, processIds } = require('../../cli/shared/processes');
const { binaryName } = require('../../lib/connection/native/find-native');
const { stageRoot } = require('../../scripts/pack');
const { adopt, temporaryFolder } = require('../../scripts/servers/child-registry');
const { startRedis } = require('../../scripts/servers/redis-server');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { LONG, longOnly } = require('../support/long-tests');
const { pollUntil } = require('../support/poll-until');
const { BIN, runCommand } = require('../support/run-command');

const NOBODY = 65534;
const GROUP = 4242;
const PASSWORD = 'the-password';
const AS_NOBODY = ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, `--groups=${GROUP}`];
const WITHOUT_CAPABILITIES = ['setpriv', '--bounding-set=-all', '--inh-caps=-all'];

const needsLinux = process.platform !== 'linux' && 'needs /proc';
const needsRoot = spawnSync('unshare', ['--mount', ...AS_NOBODY, 'true']).status !== 0 && 'needs root';

/** Everybody may enter the folder, and only the owner may read the files. */
function folderWith(files = {}) {
  const folder = temporaryFolder('process-files-');
  fs.chmodSync(folder, 0o755);
  for (const [name, text] of Object.entries(files))
    fs.writeFileSync(path.join(folder, name), text, { mode: 0o600 });
  return folder;
}

function launch(t, [program, ...args], { cwd, env } = {}) {
  const child = spawn(program, args, { cwd, env: { PATH: process.env.PATH, ...env } });
  adopt(child);
  t.after(() => child.kill('SIGKILL'));
  return child;
}

/** A shell stands for the app, because other users may have no access to Node.js or to this package. */
async function startProcess(t, prefix, { args = [], script = 'true', ...options }) {
  const shell = ['bash', '--norc', '-c', `${script}; echo ready; read`, 'app', ...args];
  const child = launch(t, [...prefix, ...shell], options);
  await once(child.stdout, 'data');
  return String(child.pid);
}

async function doctor(args, env) {
  const { stdout, stderr } = await runCommand(['doctor', '--json', ...args], { env });
  assert.equal(stderr, '');
  assert.ok(!stdout.includes(PASSWORD));
  const report = JSON.parse(stdout);
  return { ...report, text: report.findings.map(({ text, advice }) => `${text} ${advice}`).join('\n') };
}

async function startWatching(t, pid, { bin = BIN, env } = {}) {
  const watch = launch(t, [process.execPath, bin, 'doctor', '--watch', '--pid', pid], { env });
  watch.output = '';
  watch.stdout.on('data', (chunk) => {
    watch.output += chunk;
  });
  await pollUntil(() => watch.output.includes('Watching'));
  return watch;
}

/** Installs the published package in a folder that only this user may enter. */
async function install() {
  const folder = temporaryFolder('process-files-');
  await stageRoot(folder);
  fs.copyFileSync(path.join(__dirname, '../..', binaryName()), path.join(folder, binaryName()));
  return { folder, bin: path.join(folder, 'cli/redis-native.js') };
}

function makePipe(name) {
  const file = path.join(folderWith(), name);
  execFileSync('mkfifo', [file]);
  return file;
}

describe('the files that a process names', { skip: needsLinux, timeout: 600_000 }, () => {
  let server;
  let address;
  let complete;

  before(async () => {
    server = await startRedis({ password: PASSWORD });
    address = { JAMBONES_REDIS_HOST: server.host, JAMBONES_REDIS_PORT: String(server.port) };
    complete = { ...address, JAMBONES_REDIS_PASSWORD: PASSWORD };
  });
  after(() => server.stop());

  describe('if doctor runs as root', { skip: needsRoot }, () => {
    it('are readable exactly if the process can read them', async (t) => {
      const cwd = folderWith();
      const files = [];
      for (const uid of [0, NOBODY, 1234])
        for (const gid of [0, GROUP])
          for (const mode of [0o000, 0o500, 0o050, 0o005, 0o111]) {
            const name = `${uid}-${gid}-${mode.toString(8)}`;
            const file = path.join(cwd, name);
            fs.mkdirSync(`${file}.d`);
            for (const one of [file, `${file}.d/file`]) fs.writeFileSync(one, 'text');
            fs.symlinkSync(file, `${file}.link`);
            for (const one of [file, `${file}.d`]) {
              fs.chownSync(one, uid, gid);
              fs.chmodSync(one, mode);
            }
            files.push(file, `${name}.link`, `${name}.d/file`, `${name}.d/../${name}`);
          }

      for (const prefix of [['env'], AS_NOBODY, WITHOUT_CAPABILITIES, ['unshare', '--mount', ...AS_NOBODY]]) {
        const script = 'for file; do true <"$file" && echo "$file"; done';
        const own = spawnSync('env', [...prefix, 'bash', '-c', script, 'bash', ...files], { cwd });
        const results = await readFilesAs(await startProcess(t, prefix, { cwd }), files);
        const readable = files.filter((_, i) => results[i].content);
        assert.deepEqual(readable, String(own.stdout).trim().split('\n'), prefix.join(' '));
      }
    });

    it("are never the host's files, even if a link in a container keeps changing", async (t) => {
      const hidden = folderWith({ secret: 'of the host' });
      const cwd = folderWith({ plain: 'plain' });
      const script = `mount -t tmpfs none ${hidden}; printf 'of the container' >${hidden}/secret`;
      const pid = await startProcess(t, ['unshare', '--mount'], { cwd, script });
      const change = `for (;;) {
        fs.symlinkSync('${hidden}/secret', 'next'); fs.renameSync('next', 'file');
        fs.linkSync('plain', 'next'); fs.renameSync('next', 'file');
      }`;
      launch(t, [process.execPath, '-e', change], { cwd });

      const seen = new Set();
      await pollUntil(async () => {
        for (const { content } of await readFilesAs(pid, Array(1000).fill('file')))
          if (content) seen.add(String(content));
        return seen.size > 1;
      });
      assert.deepEqual([...seen].sort(), ['of the container', 'plain']);
      assert.equal(
        (await readFileAs(pid, `/proc/${process.pid}/root${hidden}/secret`)).content?.toString(),
        'of the container'
      );
    });

    it('a password file is used only once the app may read it', async (t) => {
      const cwd = folderWith({ secret: PASSWORD });
      const env = { ...address, JAMBONES_REDIS_PASSWORD_FILE: 'secret' };
      const pid = await startProcess(t, AS_NOBODY, { cwd, env });

      const { works, facts, text } = await doctor(['--pid', pid]);
      assert.deepEqual([works, facts.nodes], [false, []]);
      assert.match(text, /secret with the permissions of process \d+ \(EACCES\).*without --pid/);

      const script = `exec 3<>/dev/tcp/${server.host}/${server.port}`;
      const connected = await startProcess(t, AS_NOBODY, { cwd, env, script });
      assert.equal((await doctor(['--pid', connected])).works, null, 'it may have read the file earlier');

      fs.chownSync(path.join(cwd, 'secret'), NOBODY, NOBODY);
      assert.equal((await doctor(['--pid', pid])).works, true);
    });

    it('a key or a certificate is used only once the app may read it', async (t) => {
      const { ca, server: own } = await makeCertificates(folderWith());
      const secure = await startRedis({ tls: { ca, ...own } });
      t.after(() => secure.stop());
      const tls = { ...address, JAMBONES_REDIS_PORT: String(secure.port), ENABLE_JAMBONES_REDIS_TLS: '1' };
      const name = `${String(execFileSync('openssl', ['x509', '-hash', '-noout', '-in', ca])).trim()}.0`;
      const NODE_OPTIONS = '--use-openssl-ca';

      for (const [variables, sources = [ca]] of [
        [{ JAMBONES_REDIS_TLS_CA_FILE: name }],
        [{ JAMBONES_REDIS_TLS_KEY_FILE: name, JAMBONES_REDIS_TLS_CA_FILE: 'ca' }, [own.key, own.cert]],
        [{ NODE_EXTRA_CA_CERTS: name }],
        ...longOnly([{ NODE_OPTIONS, SSL_CERT_FILE: name }], [{ NODE_OPTIONS, SSL_CERT_DIR: 'missing:.' }])
      ]) {
        const text = sources.map((file) => fs.readFileSync(file)).join('');
        const cwd = folderWith({ [name]: text, ca: fs.readFileSync(ca) });
        fs.chmodSync(path.join(cwd, 'ca'), 0o644);
        const pid = await startProcess(t, AS_NOBODY, { cwd, env: { ...tls, ...variables } });
        const TMPDIR = folderWith();

        const denied = await doctor(['--pid', pid], { TMPDIR });
        assert.match(denied.text, /\.0 with the permissions of process/);
        fs.chmodSync(path.join(cwd, name), 0o644);
        const allowed = await doctor(['--pid', pid], { TMPDIR });
        assert.deepEqual([denied.works, allowed.works], [false, true], JSON.stringify(variables));
        assert.deepEqual(fs.readdirSync(TMPDIR), []);
      }
    });

    it("an env file is not read with the permissions of the app's parent", async (t) => {
      const cwd = folderWith({ 'app.env': `JAMBONES_REDIS_PASSWORD=${PASSWORD}` });
      for (const env of [address, { ...address, pm2_env: '{}' }]) {
        const pid = await startProcess(t, AS_NOBODY, { cwd, env, args: [`--env-file=${cwd}/app.env`] });
        const { works, text } = await doctor(['--pid', pid]);
        assert.equal(works, null);
        assert.match(text, /app\.env with the permissions of process/);
      }
    });

    it('are readable for root in a container that forbids a change of groups', async (t) => {
      const env = { ...address, JAMBONES_REDIS_PASSWORD_FILE: 'secret' };
      const cwd = folderWith({ secret: PASSWORD });
      const pid = await startProcess(t, [...WITHOUT_CAPABILITIES, `--groups=${GROUP}`], { cwd, env });
      const command = [...WITHOUT_CAPABILITIES, process.execPath, BIN, 'doctor', '--pid', pid];
      assert.match(await textOf(launch(t, command).stdout), /^jambonz works/);
    });

    it('are not read for a setuid program', async (t) => {
      const cwd = folderWith({ secret: PASSWORD });
      execFileSync('sh', ['-c', 'install -m 4700 "$(command -v bash)" bash'], { cwd });
      const pid = await startProcess(t, ['env', `PATH=${cwd}`], { cwd });
      assert.match((await readFileAs(pid, 'secret')).problem, /setuid/);
    });

    it('do not include private files that only lie beside the app or its CAs', async (t) => {
      // systemd reads an EnvironmentFile as root.
      const cwd = folderWith({ '.env': '', 'server.key': '' });
      const pid = await startProcess(t, AS_NOBODY, { cwd, env: { ...complete, SSL_CERT_DIR: cwd } });
      assert.doesNotMatch((await doctor(['--pid', pid])).text, /\.env|server\.key/);
    });

    it("pm2's list and socket are not used if the app has no access to them", async (t) => {
      const cwd = folderWith({ 'dump.pm2': '[{"name": "app"}]' });
      let connections = 0;
      const daemon = net.createServer((socket) => {
        connections++;
        socket.destroy();
      });
      await once(daemon.listen(path.join(cwd, 'rpc.sock')), 'listening');
      t.after(() => daemon.close());
      fs.chmodSync(path.join(cwd, 'rpc.sock'), 0o600);

      const env = { ...complete, name: 'app', pm_id: '0', exec_interpreter: 'node', PM2_HOME: cwd };
      const { facts, text } = await doctor(['--pid', await startProcess(t, AS_NOBODY, { cwd, env })]);
      assert.deepEqual([facts.outdatedPm2Apps, connections], [[], 0]);
      assert.match(text, /dump\.pm2 with the permissions of process/);
    });
  });

  it('the published package reads them, even if the app has no access to the package', async (t) => {
    const { bin } = await install();
    const cwd = folderWith({ secret: PASSWORD });
    fs.chmodSync(path.join(cwd, 'secret'), 0o644);
    const env = { ...address, JAMBONES_REDIS_PASSWORD_FILE: 'secret' };
    const pid = await startProcess(t, needsRoot ? [] : AS_NOBODY, { cwd, env });
    const { stdout } = launch(t, [process.execPath, bin, 'doctor', '--pid', pid]);
    assert.match(await textOf(stdout), /^jambonz works/);
  });

  it('a reader that cannot start ends no other process, and does not make a file count as missing', async () => {
    const script = `
      const { isUnreadable, readFileAs } = require(process.argv[1]);
      const read = async () => console.log(isUnreadable(await readFileAs(String(process.pid), process.argv[1])));
      process.execPath += '-removed';
      read().then(() => {
        let last;
        try { for (;;) last = fs.openSync('/dev/null'); } catch { fs.closeSync(last); }
        return read();
      });`;
    const command = [process.execPath, '-e', script, require.resolve('../../cli/doctor/process-files')];
    const child = spawn('sh', ['-c', 'ulimit -n 64; exec "$@"', 'sh', ...command], { detached: true });
    assert.equal(await textOf(child.stdout), 'true\ntrue\n');
  });

  it('a missing NODE_EXTRA_CA_CERTS is named, and a closed terminal leaves no copies of CAs', async (t) => {
    const TMPDIR = folderWith();
    const pid = await startProcess(t, [], { env: { ...complete, NODE_EXTRA_CA_CERTS: '/mistyped.pem' } });
    const watch = await startWatching(t, pid, { env: { TMPDIR } });
    const child = Number(childrenAmong(processIds())(String(watch.pid))[0]);
    const hasEnded = endOf(String(child));
    t.after(() => hasEnded() || process.kill(child));

    watch.kill('SIGHUP');
    await once(watch, 'exit');
    const isNamed = watch.output.includes('/mistyped.pem');
    assert.deepEqual([isNamed, hasEnded(), fs.readdirSync(TMPDIR)], [true, true, []]);
  });

  it('a named pipe as dump.pm2 is named, and does not stop plain doctor', async (t) => {
    const pipe = makePipe('dump.pm2');
    t.after(() => fs.rmSync(pipe));

    const env = { ...complete, name: 'app', pm_id: '0', PM2_DUMP_FILE_PATH: pipe };
    await startProcess(t, [], { env });
    const { works, text } = await doctor([], complete);
    assert.equal(works, true);
    assert.match(text, /dump\.pm2 .*named pipe/);
  });

  it('an env file may be a named pipe, and its writer keeps running', async (t) => {
    const pipe = makePipe('app.env');
    const write = `{ sleep 0.2; echo JAMBONES_REDIS_PASSWORD=${PASSWORD}; } >${pipe}`;
    launch(t, ['sh', '-c', `while :; do ${write}; sleep 0.5; done`]);

    const pid = await startProcess(t, [], { env: address, args: [`--env-file=${pipe}`] });
    assert.equal((await doctor(['--pid', pid])).works, true);
    assert.equal(readEnvFile(pipe).JAMBONES_REDIS_PASSWORD, PASSWORD);
  });

  it('a named pipe without a writer is named, and no default replaces the settings in it', async (t) => {
    // With the default host, doctor would reach the server of this test.
    const env = { JAMBONES_REDIS_PORT: String(server.port) };
    const pid = await startProcess(t, [], { env, args: [`--env-file=${makePipe('app.env')}`] });
    const { works, exitCode, facts, text } = await doctor(['--pid', pid]);
    assert.deepEqual([works, exitCode, facts.nodes], [null, 1, []]);
    assert.match(text, /app\.env .*named pipe/);
    assert.match(text, /has examined no server/);
  });

  it('a reader is ended after ten seconds', LONG, async () => {
    const pid = String(process.pid);
    const children = () => childrenAmong(processIds())(pid);
    const earlier = children();
    const [{ problem }] = await readFilesAs(pid, Array(100).fill(makePipe('secret')), { mayBePipe: true });
    assert.match(problem, /more than 10 s/);
    await pollUntil(() => children().every((child) => earlier.includes(child)));
  });

  it('--watch connects again with renewed certificates', LONG, async (t) => {
    const { ca, server: own } = await makeCertificates(folderWith());
    const file = path.join(folderWith({ ca: rootCertificates[0] }), 'ca');
    const secure = await startRedis({ tls: { ca, ...own } });
    t.after(() => secure.stop());
    const tls = { ENABLE_JAMBONES_REDIS_TLS: '1', JAMBONES_REDIS_TLS_CA_FILE: file };
    const env = { ...address, ...tls, JAMBONES_REDIS_PORT: String(secure.port) };

    const watch = await startWatching(t, await startProcess(t, [], { env }));
    await pollUntil(() => watch.output.includes(' error: '));
    fs.copyFileSync(ca, file);
    await pollUntil(() => watch.output.includes(' ready: '));
    assert.match(watch.output, /resolved: failure/);
  });

  it('--watch keeps the password while the package is replaced on disk', LONG, async (t) => {
    const redis = await startRedis({ password: PASSWORD });
    t.after(() => redis.stop());
    const env = {
      ...address,
      JAMBONES_REDIS_PORT: String(redis.port),
      JAMBONES_REDIS_PASSWORD_FILE: 'secret'
    };
    const pid = await startProcess(t, [], { env, cwd: folderWith({ secret: PASSWORD }) });
    const { folder, bin } = await install();

    const watch = await startWatching(t, pid, { bin });
    fs.rmSync(folder, { recursive: true });
    await redis.stop();
    await pollUntil(() => /Z failure:/.test(watch.output));
    assert.doesNotMatch(watch.output, /secret/);
  });

  it('--watch says that the app has ended, and still reports a failure of Redis', async (t) => {
    const redis = await startRedis({ password: PASSWORD });
    t.after(() => redis.stop());
    const env = {
      ...address,
      JAMBONES_REDIS_PORT: String(redis.port),
      JAMBONES_REDIS_PASSWORD_FILE: 'secret'
    };
    const pid = await startProcess(t, [], { env, cwd: folderWith({ secret: PASSWORD }) });

    const watch = await startWatching(t, pid);
    process.kill(Number(pid));
    await redis.stop();
    await pollUntil(() => /Z (?:failure:|warning: the app)/.test(watch.output));
    watch.kill('SIGINT');

    assert.deepEqual(await once(watch, 'close'), [2, null]);
    assert.equal(watch.output.split(`process ${pid} has ended`).length, 2);
    assert.doesNotMatch(watch.output, /namespace|container|cannot (?:be )?read/);
  });
});
