// test: download:pm2@6 download:pm2@7
'use strict';

const assert = require('node:assert/strict');
const { spawn, spawnSync } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { findRedis } = require('../../scripts/servers/redis-binary');
const { startRedis } = require('../../scripts/servers/redis-server');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { npmTool } = require('../../scripts/downloads/npm-tool');
const { run } = require('../consumers/project');
const { LONG, longOnly } = require('../support/long-tests');
const { PM2_VERSIONS } = require('../support/pm2-versions');
const { pollUntil } = require('../support/poll-until');
const { BIN, inOneLine, runCommand } = require('../support/run-command');

const ROOT = JSON.stringify(path.join(__dirname, '../..'));
const PATH = `${path.dirname(process.execPath)}:${process.env.PATH}`;
const PASSWORD = 'the-password';
const WORKS = /^jambonz works/;

/** Writes its process id to a file after its first write. `SETUP` is code that runs before it connects. */
const APP = `
  eval(process.env.SETUP ?? '');
  require(${ROOT})({}).addKey('key', 'value').then(() => {
    const file = (process.env.name ?? 'app') + '.pid';
    require('fs').writeFileSync(file + '.tmp', String(process.pid));
    require('fs').renameSync(file + '.tmp', file);
  });
  setTimeout(process.exit, 120_000);`;

const needsNamespaces = spawnSync('unshare', ['--mount', '--net', 'true']).status !== 0 && 'needs root';

function folderWith(files) {
  const cwd = temporaryFolder('running-app-');
  for (const [name, text] of Object.entries({ 'app.js': APP, ...files }))
    fs.writeFileSync(path.join(cwd, name), text);
  return cwd;
}

/** Waits until the app has written to Redis, and returns its process id. */
async function pidOf(cwd, name = 'app') {
  const file = path.join(cwd, `${name}.pid`);
  await pollUntil(async () => fs.existsSync(file));
  const pid = fs.readFileSync(file, 'utf8');
  fs.rmSync(file);
  return pid;
}

/** Starts a command in its own process group, which is killed after the test. */
function launch(t, [program, ...args], env, cwd) {
  const child = spawn(program, args, {
    cwd,
    detached: true,
    env: { PATH, HOME: cwd, ...env },
    stdio: 'ignore'
  });
  t.after(() => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid, 'SIGKILL');
  });
  return child;
}

async function startApp(t, command, env, files = {}) {
  const cwd = folderWith(files);
  const launcher = launch(t, command, env, cwd);
  return { cwd, launcher: String(launcher.pid), pid: await pidOf(cwd) };
}

async function doctor(pid, ...flags) {
  // Doctor must ignore its own variables.
  const env = { JAMBONES_REDIS_HOST: 'not a host', JAMBONES_REDIS_USERNAME: 'nobody' };
  const { stdout, stderr } = await runCommand(['doctor', '--pid', pid, ...flags], { env });
  assert.ok(!(stdout + stderr).includes(PASSWORD));
  return inOneLine(stdout + stderr);
}

describe('doctor --pid', { skip: process.platform !== 'linux' && 'needs /proc', timeout: 600_000 }, () => {
  let server;
  let address;
  let complete;
  const passwordLine = `JAMBONES_REDIS_PASSWORD=${PASSWORD}\n`;

  before(async () => {
    server = await startRedis({ password: PASSWORD });
    address = { JAMBONES_REDIS_HOST: server.host, JAMBONES_REDIS_PORT: String(server.port) };
    complete = { ...address, JAMBONES_REDIS_PASSWORD: PASSWORD };
  });
  after(() => server.stop());

  it('uses the variables of --env-file, and resolves paths from the folder of the app', async (t) => {
    const files = {
      'app.env': 'JAMBONES_REDIS_PORT=ignored\nJAMBONES_REDIS_PASSWORD_FILE=secret\n',
      secret: PASSWORD
    };
    // Other tests use the form with an equals sign.
    for (const flags of [['--env-file', 'app.env'], ...longOnly(['--env-file=app.env'])]) {
      const { pid } = await startApp(t, ['node', ...flags, 'app.js'], address, files);
      assert.match(await doctor(pid), WORKS);
    }
  });

  it('is not needed if doctor itself is started with --env-file', () => {
    const cwd = folderWith({ '.env': passwordLine });
    const { stdout } = spawnSync(process.execPath, ['--env-file=.env', BIN, 'doctor'], { cwd, env: address });
    assert.match(String(stdout), WORKS);
  });

  it("does not load the modules in the app's NODE_OPTIONS", async (t) => {
    const env = { ...complete, NODE_OPTIONS: '--require ./tracing.js --use-openssl-ca' };
    const files = { 'tracing.js': 'require("fs").appendFileSync(__dirname + "/loads", "x")', 'app.env': '' };
    const { pid, cwd } = await startApp(t, ['node', '--env-file=app.env', 'app.js'], env, files);
    assert.match(await doctor(pid), WORKS);
    assert.equal(fs.readFileSync(path.join(cwd, 'loads'), 'utf8'), 'x');
  });

  it('advises --unhandled-rejections=warn for an SBC that lacks it', async (t) => {
    const FLAG = '--unhandled-rejections=warn';
    const isAdvised = async (name, args, NODE_OPTIONS = '') => {
      const files = { 'package.json': JSON.stringify({ name }), 'exporter.js': '' };
      const { pid } = await startApp(t, ['node', ...args], { ...complete, NODE_OPTIONS }, files);
      const { findings } = JSON.parse((await runCommand(['doctor', '--pid', pid, '--json'])).stdout);
      const finding = findings.find(({ id }) => id === 'unhandled-rejections');
      if (finding) assert.deepEqual([finding.advisory, finding.advice.includes(FLAG)], [true, true]);
      return finding !== undefined;
    };

    const results = await Promise.all([
      isAdvised('sbc-inbound', ['app.js']),
      // An argument after the script belongs to the app, and the command line overrides the variable.
      isAdvised('sbc-outbound', ['app.js', FLAG]),
      isAdvised('sbc-sip-sidecar', ['--unhandled-rejections', 'throw', 'app.js'], FLAG),
      isAdvised('sbc-outbound', ['app', FLAG]),
      isAdvised('sbc-outbound', ['--no-warnings', '--', 'app', FLAG]),
      isAdvised('sbc-inbound', ['--conditions', 'production', '-r', './exporter', FLAG, 'app']),
      isAdvised('sbc-inbound', ['app.js'], `--require ./exporter.js ${FLAG}`),
      isAdvised('sbc-outbound', ['-r', './exporter.js', FLAG, 'app.js']),
      isAdvised('jambonz-feature-server', ['app.js'])
    ]);
    assert.deepEqual(results, [true, true, true, true, true, false, false, false, false]);
  });

  it('trusts the same CAs as the app', async (t) => {
    const { ca, server: own } = await makeCertificates(temporaryFolder('running-app-'));
    const secure = await startRedis({ tls: { ca, ...own } });
    t.after(() => secure.stop());
    const env = { JAMBONES_REDIS_HOST: `${secure.host}:${secure.port}`, ENABLE_JAMBONES_REDIS_TLS: '1' };
    for (const [flags, trust] of [
      [[], { NODE_EXTRA_CA_CERTS: 'ca.pem' }],
      ...longOnly([['--use-openssl-ca'], { SSL_CERT_FILE: ca }], [[], { NODE_TLS_REJECT_UNAUTHORIZED: '0' }])
    ]) {
      const files = { 'ca.pem': fs.readFileSync(ca) };
      const { pid } = await startApp(t, ['node', ...flags, 'app.js'], { ...env, ...trust }, files);
      assert.match(await doctor(pid), WORKS);
    }
  });

  it('finds the app under npm start and a shell', LONG, async (t) => {
    const files = {
      'package.json': JSON.stringify({ scripts: { start: 'node --env-file=app.env app.js' } }),
      '.npmrc': 'update-notifier=false',
      'app.env': passwordLine
    };
    const { launcher, pid } = await startApp(t, ['sh', '-c', 'npm start; true'], address, files);
    assert.match(await doctor(launcher), new RegExp(`^jambonz works.* process ${pid}\\.`));
  });

  it('reports that an app with a wrong password does not work', async (t) => {
    const script = `require(${ROOT})({}).client.once('error', () => require('fs').writeFileSync('app.pid', ''))`;
    const env = { ...address, JAMBONES_REDIS_PASSWORD: 'wrong' };
    const { launcher } = await startApp(t, ['node', '-e', script], env);
    assert.match(await doctor(launcher), /^jambonz does not work.*WRONGPASS/);
  });

  it('gives no verdict if the app is connected with settings that it has set itself', async (t) => {
    const SETUP = `process.env.JAMBONES_REDIS_PASSWORD = '${PASSWORD}'`;
    const { pid, cwd } = await startApp(t, ['node', 'app.js'], { ...address, SETUP });
    assert.match(await doctor(pid), /^doctor cannot tell.*the app is connected to .*dotenv/);
    const { works, survives, exitCode } = JSON.parse(await doctor(pid, '--json'));
    assert.deepEqual([works, survives, exitCode], [null, null, 1]);
    assert.match(await doctor(pid, '--failover', '--yes'), /No failover was started/);
    fs.writeFileSync(path.join(cwd, '.env'), passwordLine);
    assert.match(await doctor(pid), /\.env file sets JAMBONES_REDIS_PASSWORD,/);
  });

  it("shows no password that follows a colon in the app's .env file", async (t) => {
    // dotenv accepts this line, but Node.js takes everything before the first equals sign as the name.
    const files = { '.env': `JAMBONES_REDIS_PASSWORD: ${PASSWORD}=more\n` };
    const SETUP = `process.env.JAMBONES_REDIS_PASSWORD = '${PASSWORD}'`;
    const { pid } = await startApp(t, ['node', 'app.js'], { ...address, SETUP }, files);
    for (const report of await Promise.all([doctor(pid), doctor(pid, '--json')]))
      assert.match(report, /\.env file sets JAMBONES_REDIS_PASSWORD\b/);
  });

  it('gives no verdict if doctor can connect but the app cannot', LONG, async (t) => {
    const script = `require(${ROOT})({ port: ${server.port}, host: '${server.host}', password: 'wrong' })
      .client.once('error', () => require('fs').writeFileSync('app.pid', ''))`;
    const { launcher } = await startApp(t, ['node', '-e', script], complete);
    assert.match(await doctor(launcher), /^doctor cannot tell.*the app has no connection/);
  });

  it('gives no verdict if the --env-file has disappeared', LONG, async (t) => {
    const { pid, cwd } = await startApp(t, ['node', '--env-file=app.env', 'app.js'], address, {
      'app.env': passwordLine
    });
    fs.rmSync(path.join(cwd, 'app.env'));
    assert.match(
      await doctor(pid),
      /^doctor cannot tell.*app\.env \(--env-file\) has changed or disappeared/
    );
  });

  it('names an env file above the size limit, and runs its other checks', async (t) => {
    const padding = '# a comment\n'.repeat(90_000);
    const files = { 'app.env': passwordLine + padding, '.env': padding };
    const start = (env) => startApp(t, ['node', '--env-file=app.env', 'app.js'], env, files);

    assert.match(await doctor((await start(complete)).pid), /^jambonz works.*app\.env is larger than 1 MiB/);

    const report = await doctor((await start(address)).pid);
    assert.match(report, /^doctor cannot tell.*has not read the variables in app\.env/);
    assert.match(report, /app\.env is larger than 1 MiB.*Also affected: \S+\/\.env /);
    assert.doesNotMatch(report, /has changed or disappeared/);
  });

  it('explains an invalid process id', async () => {
    assert.match(await doctor('4194305'), /there is no process 4194305/);
    assert.match(await doctor('sbc'), /--pid takes a process id, not "sbc"/);
  });

  describe('for an app in a container', { skip: needsNamespaces }, () => {
    const inContainer = (namespaces, script, args = '') => [
      'unshare',
      ...namespaces,
      'sh',
      '-ec',
      `${script}; exec node ${args} app.js`
    ];

    it('reads files that only the app sees, also through absolute links', async (t) => {
      const mount = temporaryFolder('running-app-');
      const script = `mount -t tmpfs none ${mount}; mkdir ${mount}/run; mv secret app.env ${mount}/run; ln -s ${mount}/run ${mount}/link`;
      const files = { secret: PASSWORD, 'app.env': `JAMBONES_REDIS_PASSWORD_FILE=${mount}/link/secret` };
      const { pid } = await startApp(
        t,
        inContainer(['--mount'], script, `--env-file=${mount}/link/app.env`),
        address,
        files
      );
      assert.match(await doctor(pid), WORKS);
    });

    it("connects from the app's network namespace", async (t) => {
      const sidecar = `ip link set lo up; ${(await findRedis()).server} --port ${server.port} --save '' & true`;
      const { pid } = await startApp(t, inContainer(['--net'], sidecar), address);
      assert.match(await doctor(pid), WORKS, 'outside the namespace, this address requires a password');
    });

    it('says that the name has lost its address while the app is still connected', async (t) => {
      const redis = `${(await findRedis()).server} --port 6379 --save '' & true`;
      const command = inContainer(
        ['--mount', '--net'],
        `ip link set lo up; mount --bind hosts /etc/hosts; ${redis}`
      );
      const files = { hosts: '127.0.0.1 redis.test\n' };
      const { pid, cwd } = await startApp(t, command, { JAMBONES_REDIS_HOST: 'redis.test' }, files);
      fs.truncateSync(path.join(cwd, 'hosts'));

      const enter = ['--target', pid, '--mount', '--net'];
      const { stdout } = spawnSync('nsenter', [...enter, process.execPath, BIN, 'doctor', '--pid', pid]);
      assert.match(
        inOneLine(String(stdout)),
        /connected to 127\.0\.0\.1:6379, but the host name in its variables has no address now/
      );
    });

    it("tells root without the capability SYS_PTRACE to run it as the app's user", async (t) => {
      const asUser = ['setpriv', '--reuid', '4711', '--regid', '4712', '--clear-groups'];
      const { pid } = launch(t, [...asUser, 'sleep', '120'], {}, '/');
      await pollUntil(async () => fs.readFileSync(`/proc/${pid}/comm`, 'utf8') === 'sleep\n');

      const capabilities = ['--bounding-set', '-all,+dac_override,+setuid,+setgid'];
      const { stderr } = spawnSync('setpriv', [
        ...capabilities,
        process.execPath,
        BIN,
        'doctor',
        '--pid',
        `${pid}`
      ]);
      assert.match(inOneLine(String(stderr)), /SYS_PTRACE.* docker exec --user 4711:4712\./);
      assert.doesNotMatch(String(stderr), /sudo/);
    });

    it('gives no verdict if the app resolves the host name differently', LONG, async (t) => {
      const env = { ...complete, JAMBONES_REDIS_HOST: 'redis.test' };
      const files = { hosts: `${server.host} redis.test\n`, 'outside-hosts': '127.0.0.2 redis.test\n' };
      const { pid, cwd } = await startApp(
        t,
        inContainer(['--mount'], 'mount --bind hosts /etc/hosts'),
        env,
        files
      );
      const script = 'mount --bind outside-hosts /etc/hosts; exec "$@"';
      const command = [process.execPath, BIN, 'doctor', '--pid', pid];
      const { stdout } = spawnSync('unshare', ['--mount', 'sh', '-ec', script, 'sh', ...command], { cwd });
      assert.match(
        inOneLine(String(stdout)),
        /^doctor cannot tell.*resolves redis\.test with its own \/etc\/hosts/
      );
    });
  });

  for (const version of PM2_VERSIONS)
    describe(`for an app under ${version}`, () => {
      const quiet = { PM2_DISABLE_VERSION_CHECK: 'true', PM2_DISCRETE_MODE: 'true' };
      const ecosystem = (...apps) =>
        `module.exports = ${JSON.stringify({ apps: apps.map((app) => ({ script: 'app.js', ...app })) })}`;
      let bin;
      before(async () => {
        bin = await npmTool(version, 'bin');
      });

      /** Returns a function that runs pm2 commands against a private daemon. */
      function daemonIn(t, cwd) {
        const env = { ...quiet, PM2_HOME: path.join(cwd, '.pm2') };
        const pm2 = (...args) => run(cwd, [process.execPath, path.join(bin, 'pm2'), ...args], env);
        t.after(() => pm2('kill'));
        return pm2;
      }

      it('reads the --env-file in node_args, in fork mode and in cluster mode', async (t) => {
        const modes = ['fork', 'cluster'];
        const apps = modes.map((mode) => ({
          name: mode,
          exec_mode: mode,
          node_args: '--env-file=app.env',
          env: address
        }));
        const cwd = folderWith({ 'ecosystem.config.js': ecosystem(...apps), 'app.env': passwordLine });
        const pm2 = daemonIn(t, cwd);
        await pm2('start', 'ecosystem.config.js');
        const pids = await Promise.all(modes.map((mode) => pidOf(cwd, mode)));
        for (const pid of pids) assert.match(await doctor(pid), WORKS);

        await pm2('save');
        assert.doesNotMatch(await doctor(pids[0]), /after a reboot/);
        await pm2('restart', 'fork', '--node-args=--env-file=./app.env');
        assert.match(
          await doctor(await pidOf(cwd, 'fork')),
          /^jambonz works.*dump\.pm2 differs in --env-file/
        );
      });

      it('takes node_args from the saved list if the daemon hangs', LONG, async (t) => {
        const app = { name: 'fork', node_args: '--env-file=app.env', env: address };
        const cwd = folderWith({ 'ecosystem.config.js': ecosystem(app), 'app.env': passwordLine });
        const pm2 = daemonIn(t, cwd);
        await pm2('start', 'ecosystem.config.js');
        await pm2('save');
        const pid = await pidOf(cwd, 'fork');

        const daemon = Number(fs.readFileSync(path.join(cwd, '.pm2/pm2.pid'), 'utf8'));
        process.kill(daemon, 'SIGSTOP');
        const report = await doctor(pid).finally(() => process.kill(daemon, 'SIGCONT'));
        assert.match(report, WORKS);
        assert.doesNotMatch(report, /after a reboot/);
      });

      it('predicts what an unhandled rejection does to an SBC', async (t) => {
        const FLAG = '--unhandled-rejections=warn';
        // The app has a rejection on SIGUSR2, and writes the result into a file.
        const SETUP = `process.on('SIGUSR2', () => {
        const report = (text) => require('fs').appendFileSync(process.env.name + '.outcome', text + ' ');
        process.on('uncaughtExceptionMonitor', () => report('ends'));
        process.on('warning', ({ name }) => name === 'UnhandledPromiseRejectionWarning' && report('warns'));
        Promise.reject(new Error('no count'));
        setTimeout(report, 100, 'caught');
      })`;
        const npm = { script: 'npm', args: 'start' };
        const cases = [
          ['caught', {}],
          ['warns', { node_args: [FLAG] }],
          ['ends', { pmx: false, args: [FLAG] }],
          ['ends', { ...npm, node_args: [FLAG] }],
          ...longOnly(
            ['warns', { ...npm, env: { NODE_OPTIONS: FLAG } }],
            ['ends', { script: 'node app', node_args: [FLAG] }],
            ['ends', { node_args: ['--unhandled-rejections=strict'] }],
            ['caught', { exec_mode: 'cluster', pmx: false, env: { NODE_OPTIONS: FLAG } }]
          )
        ];
        const apps = cases.map(([, settings], n) => ({
          ...settings,
          name: `sbc-${n}`,
          autorestart: false,
          env: { ...complete, SETUP, ...settings.env }
        }));
        const cwd = folderWith({
          'ecosystem.config.js': ecosystem(...apps),
          'package.json': JSON.stringify({ name: 'sbc-inbound', scripts: { start: 'node app' } }),
          '.npmrc': 'update-notifier=false'
        });
        await daemonIn(t, cwd)('start', 'ecosystem.config.js');

        for (const [n, [expected, settings]] of cases.entries()) {
          const pid = await pidOf(cwd, `sbc-${n}`);
          const { findings } = JSON.parse((await runCommand(['doctor', '--pid', pid, '--json'])).stdout);
          const text = findings.find(({ id }) => id === 'unhandled-rejections')?.text;
          const predicted = text?.match(/ends|catches/)[0].replace('catches', 'caught') ?? 'warns';

          const file = path.join(cwd, `sbc-${n}.outcome`);
          const outcome = () => fs.existsSync(file) && fs.readFileSync(file, 'utf8').split(' ')[0];
          process.kill(Number(pid), 'SIGUSR2');
          await pollUntil(outcome);
          assert.deepEqual([predicted, outcome()], [expected, expected], JSON.stringify(settings));
        }
      });

      it('finds the app under pm2-runtime, and lists the apps if their settings differ', LONG, async (t) => {
        const other = { ...complete, JAMBONES_REDIS_USERNAME: 'default' };
        const cwd = folderWith({
          'ecosystem.config.js': ecosystem({ name: 'inbound', env: complete }),
          'other.config.js': ecosystem({ name: 'outbound', env: other })
        });
        const runtime = launch(t, ['node', path.join(bin, 'pm2-runtime'), 'ecosystem.config.js'], quiet, cwd);
        try {
          const inbound = await pidOf(cwd, 'inbound');
          assert.match(
            await doctor(String(runtime.pid)),
            new RegExp(`^jambonz works.* process ${inbound}\\.`)
          );
          await run(cwd, ['node', path.join(bin, 'pm2'), 'start', 'other.config.js'], {
            ...quiet,
            PM2_HOME: path.join(cwd, '.pm2')
          });
          const outbound = await pidOf(cwd, 'outbound');
          const choice = await doctor(String(runtime.pid));
          for (const line of [`--pid ${inbound} for inbound`, `--pid ${outbound} for outbound`])
            assert.ok(choice.includes(line), choice);
        } finally {
          // pm2 starts its apps in their own process groups, so it has to stop them itself.
          runtime.kill('SIGINT');
          await once(runtime, 'exit');
        }
      });

      it('warns while the saved process list has other Redis variables than the running apps', async (t) => {
        const names = ['fork', 'cluster'];
        const config = (env) => ecosystem(...names.map((name) => ({ name, exec_mode: name, env })));
        const cwd = folderWith({
          'old.config.js': config(complete),
          'new.config.js': config({ ...address, JAMBONES_REDIS_PASSWORD_FILE: 'secret' }),
          secret: PASSWORD
        });
        const pm2 = daemonIn(t, cwd);
        const start = async (file) => {
          await pm2('start', file);
          return Promise.all(names.map((name) => pidOf(cwd, name)));
        };
        const outdated = async () => {
          const { stdout } = await runCommand(['doctor', '--json'], { env: complete });
          return JSON.parse(stdout)
            .facts.outdatedPm2Apps.map(({ name }) => name)
            .sort();
        };
        await start('old.config.js');
        await pm2('save');
        assert.deepEqual(await outdated(), []);
        await pm2('delete', 'all');
        const [pid] = await start('new.config.js');
        assert.deepEqual(await outdated(), ['cluster', 'fork']);
        assert.match(
          await doctor(pid),
          /WARNING after a reboot.*dump\.pm2 differs in JAMBONES_REDIS_PASSWORD, JAMBONES_REDIS_PASSWORD_FILE.*pm2 save/
        );
        await pm2('save');
        assert.deepEqual(await outdated(), []);
      });
    });
});
