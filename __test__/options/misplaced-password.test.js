'use strict';

// Gives each variable, option and argument a password that does not belong there.

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { inspect } = require('node:util');
const createHelpers = require('../..');
const { readConfiguration } = require('../../cli/connection/configuration');
const { VARIABLES } = require('../../lib/helpers/diagnostics/variables');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { startRedis } = require('../../scripts/servers/redis-server');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { BIN, inOneLine, runCommand } = require('../support/run-command');

const { Redis } = createHelpers;
const SECRET = 'tulip42';
const URL = `redis://:${SECRET}@127.0.0.1:1`;
const ARGUMENTS = [URL, `rediss://app:${SECRET},a//b'c@d@127.0.0.1:1`, `127.0.0.1:1,Password=a,${SECRET}`];

/** @param {string} valid a correct value of the setting */
const mistakesFor = (valid) => [
  ...ARGUMENTS,
  `redis://${SECRET}@127.0.0.1:1`,
  `unix://:${SECRET}@/no/redis.sock`,
  `:${SECRET}@127.0.0.1:1`,
  `redis://127.0.0.1?password=${SECRET}`,
  `password=${SECRET}`,
  `JAMBONES_REDIS_PASSWORD=${SECRET}`,
  `${valid} JAMBONES_REDIS_PASSWORD=${SECRET}`,
  `${valid}JAMBONES_REDIS_PASSWORD=${SECRET}`,
  `${valid} ENCRYPTION_SECRET=${SECRET}`,
  `${valid} DATABASE_URL=mysql://app:${SECRET}@127.0.0.1:1`
];

const assertHidden = (text, given) => assert.ok(!text.includes(SECRET), `${given} is shown: ${text}`);

let deployment;
let master;
let sentinel;
let tlsServer;
let caFile;
before(async () => {
  const { ca, server } = await makeCertificates(temporaryFolder('misplaced-'));
  caFile = ca;
  tlsServer = await startRedis({ tls: { ca, ...server } });

  deployment = await startSentinelDeployment({ replicas: 1 });
  const addressOf = ({ host, port }) => ({ host, port });
  master = addressOf(deployment.nodes[0]);
  sentinel = addressOf(deployment.sentinels[0]);
});
after(() => Promise.all([deployment.stop(), tlsServer.stop()]));

/** @returns {Promise<string>} what an app throws, logs and reports until its first connection attempt has ended */
async function outputOfApp(t, options, env = {}) {
  const output = [];
  const log = (...values) => output.push(values);
  const warnings = t.mock.method(process, 'emitWarning', log);
  Object.assign(process.env, env);
  try {
    const { client } = createHelpers(options, { debug: log, info: log, error: log });
    log(await new Promise((resolve) => client.on('ready', resolve).on('error', resolve)));
    log(client.health(), client.stats());
    client.disconnect();
  } catch (error) {
    assert.equal(error.name, 'ConfigurationError', error.stack);
    log(error);
  } finally {
    for (const name of Object.keys(env)) delete process.env[name];
    warnings.mock.restore();
  }
  return inspect(output, { depth: null });
}

describe('neither an app nor doctor shows a password in', () => {
  for (const [variable, { mode }] of Object.entries(VARIABLES)) {
    it(variable, async (t) => {
      const valid = {
        JAMBONES_REDIS_HOST: master.host,
        JAMBONES_REDIS_PORT: String(master.port),
        ...(mode === 'sentinel' && {
          JAMBONES_REDIS_SENTINELS: `${sentinel.host}:${sentinel.port}`,
          JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'mymaster'
        }),
        ...(variable.includes('REDIS_TLS') && {
          ENABLE_JAMBONES_REDIS_TLS: '1',
          JAMBONES_REDIS_PORT: String(tlsServer.port),
          JAMBONES_REDIS_TLS_CA_FILE: caFile
        })
      };

      for (const value of mistakesFor(valid[variable] ?? (variable.endsWith('_FILE') ? __filename : '1'))) {
        const env = { ...valid, [variable]: value };
        assertHidden(await outputOfApp(t, {}, env), value);
        assertHidden(JSON.stringify(readConfiguration(env).facts), value);
      }
    });
  }
});

it('neither an app nor doctor shows a password that follows a colon in an env file', () => {
  const cwd = temporaryFolder('misplaced-');
  // Node.js takes everything before the first equals sign as the name.
  fs.writeFileSync(path.join(cwd, '.env'), `JAMBONES_REDIS_SENTINEL_PASSWORD: ${SECRET}==\n`);
  const env = { JAMBONES_REDIS_HOST: master.host, JAMBONES_REDIS_PORT: String(master.port) };
  const app = `
    const { client } = require(${JSON.stringify(require.resolve('../..'))})({}, console);
    client.ping().then(console.log).then(() => client.quit());`;

  for (const [args, expected] of [
    [[BIN, 'doctor'], /^jambonz works/],
    [[BIN, 'doctor', '--json'], /"works": true/],
    [['-e', app], /JAMBONES_REDIS_SENTINEL_PASSWORD\.\.\. has no effect.*^PONG$/ms]
  ]) {
    const options = { cwd, env, encoding: 'utf8', timeout: 60_000 };
    const { stdout, stderr } = spawnSync(process.execPath, ['--env-file=.env', ...args], options);
    assert.match(stdout, expected);
    assertHidden(stdout + stderr, SECRET);
  }
});

it('an app shows no password in the address of the StatsD collector', async (t) => {
  for (const [variable, valid] of [
    ['STATS_PORT', '8125'],
    ['STATS_PROTOCOL', 'udp'],
    ['STATS_HOST', '127.0.0.1']
  ]) {
    let output = '';
    for (const value of mistakesFor(valid))
      output += await outputOfApp(t, master, { ENABLE_METRICS: '1', [variable]: value });
    assertHidden(output, variable);
    assert.match(output, new RegExp(`metrics cannot be sent.*${variable}`));
  }
});

describe('an app shows no password in the option', () => {
  const options = {
    host: (host) => ({ ...master, host }),
    path: (path) => ({ path }),
    name: (name) => ({ sentinels: [sentinel], name }),
    sentinels: (host) => ({ sentinels: [{ ...sentinel, host }], name: 'mymaster' }),
    'tls.host': (host) => ({ ...master, tls: { host } }),
    'tls.servername': (servername) => ({ port: tlsServer.port, tls: { servername, files: { ca: caFile } } }),
    'tls.files.ca': (ca) => ({ ...master, tls: { files: { ca } } })
  };
  for (const [option, optionsWith] of Object.entries(options)) {
    it(option, async (t) => {
      for (const value of mistakesFor(__filename))
        assertHidden(await outputOfApp(t, optionsWith(value)), value);
    });
  }
});

it('an app shows no password before the path of a socket', async (t) => {
  for (const scheme of ['unix', 'redis+unix', 'socket'])
    for (const login of [`:${SECRET}`, `my-app:${SECRET}/?a`, SECRET])
      assertHidden(await outputOfApp(t, `${scheme}://${login}@/no/redis.sock`), login);
});

/** @returns {string} the folder of an app that can be swapped */
function createApp() {
  const folder = temporaryFolder('misplaced-');
  const dependencies = { '@jambonz/realtimedb-helpers': '^0.8.21' };
  fs.writeFileSync(path.join(folder, 'package.json'), JSON.stringify({ dependencies }, null, 2));
  return folder;
}

const SETUP = 'setup 127.0.0.11 127.0.0.12 127.0.0.13';

describe('no password is shown by redis-native', () => {
  const withBarePassword = ['doctor X', 'failover X', 'move passwords X'];
  const refusal = /^An argument contains a user or a password/;
  for (const [line, exitCode, message] of [
    ['X', 2, /^unknown command/],
    ['help X', 2, /^unknown command/],
    ['doctor X', 2, /^unexpected argument/],
    ['doctor --pid X', 2, refusal],
    ['failover X', 2, /^unexpected argument/],
    ['failover --to=X', 2, refusal],
    ['failover --toX', 2, /^Unknown option/],
    ['move X', 2, /^unknown step/],
    ['move passwords X', 2, /^unknown step/],
    ['setup X X X', 2, refusal],
    ['setup --replace X X', 2, refusal],
    [`${SETUP} --from X`, 2, refusal],
    [`${SETUP} --memory X`, 2, refusal],
    [`${SETUP} --out X`, 0, /^Wrote \S+\*{3}/],
    ['swap X', 2, /package\.json cannot be read/],
    ['swap --vendor X', 2, /cannot be used: there is no such file/],
    ['swap --dry-run --spec X', 0, /\+ "@jambonz\/realtimedb-helpers": "\S+\*{3}/],
    ['swap --specgit+X', 2, /^Unknown option/]
  ]) {
    it(line, async () => {
      for (const value of [...ARGUMENTS, ...(withBarePassword.includes(line) ? [SECRET] : [])]) {
        const args = line.split(' ').map((word) => word.replace('X', value));
        const env = { JAMBONES_REDIS_PORT: String(master.port) };
        const { code, stdout, stderr } = await runCommand(args, { cwd: createApp(), env });
        assert.match(inOneLine(stdout + stderr), message);
        assert.equal(code, exitCode);
        assertHidden(stdout + stderr, value);
      }
    });
  }
});

describe('the check for passwords', () => {
  it('lets swap write any dependency, and hides only a password', async () => {
    for (const spec of [
      `git+https://app:${SECRET}@git.test/client.git`,
      'git+ssh://git@git.test/client.git',
      'https://npm.test:4873/@jambonz/client.tgz'
    ]) {
      const cwd = createApp();
      const { code, stdout } = await runCommand(['swap', '--yes', '--spec', spec], { cwd });
      assert.equal(code, 0);
      assert.ok(stdout.includes(spec.replace(`app:${SECRET}`, '***')), stdout);
      assert.ok(fs.readFileSync(path.join(cwd, 'package.json'), 'utf8').includes(spec));
    }
  });

  it('lets setup write into any folder', async () => {
    const cwd = createApp();
    const { code } = await runCommand(`${SETUP} --out password=new`.split(' '), { cwd });
    assert.deepEqual([code, fs.existsSync(path.join(cwd, 'password=new/app.env'))], [0, true]);
  });

  it('accepts a socket in any folder, even before its server has started', async (t) => {
    const socket = path.join(temporaryFolder('password='), 'a:b@c.sock');
    const client = new Redis(`unix://${socket}`, { lazyConnect: true });
    t.after(() => client.disconnect());
    const redis = await startRedis({ unixSocket: socket });
    t.after(() => redis.stop());
    assert.equal(await client.ping(), 'PONG');
  });

  it('stops no client that can connect', async (t) => {
    const name = 'mymaster';
    const list = `127.0.0.1?password=${SECRET},${sentinel.host}:${sentinel.port}?password=${SECRET}`;
    const env = { JAMBONES_REDIS_SENTINELS: list, JAMBONES_REDIS_SENTINEL_MASTER_NAME: name };
    for (const args of [
      [{ ...master, name: URL }],
      [{ port: tlsServer.port, tls: { servername: URL, rejectUnauthorized: false } }],
      [{ sentinels: [sentinel], name, host: URL, path: URL }],
      [{ sentinels: [{ host: `127.0.0.1?password=${SECRET}` }, sentinel], name }],
      [{}, { ...env, JAMBONES_REDIS_CONNECTION_NAME: URL }]
    ]) {
      const output = await outputOfApp(t, ...args);
      assert.match(output, /redis event ready/);
      assertHidden(output, inspect(args));
    }
  });

  // In quadratic time, each of these values would take many minutes.
  it('ends for very long values', () => {
    for (const part of ['redis://', '://a:', ':', '@', 'password ', 'A_']) {
      const long = part.repeat(1_000_000);
      new Redis({ sentinels: [sentinel], name: long, lazyConnect: true }).disconnect();
    }
  });
});
