'use strict';

const assert = require('node:assert/strict');
const { execFile, spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { promisify } = require('node:util');
const { removeFolder, temporaryFolder } = require('../../scripts/servers/child-registry');
const { findRedis, supportsTls } = require('../../scripts/servers/redis-binary');
const { pollUntilNo } = require('../../scripts/servers/poll');
const { RedisServer, startOnFreePort } = require('../../scripts/servers/redis-server');
const { toObject } = require('../../scripts/servers/resp-client');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { judge } = require('../chaos/oracle');
const { Workload } = require('../chaos/workload');
const { complaints, examine } = require('../support/examine');
const { pollUntil } = require('../support/poll-until');
const { FOLDER, HOST, fitted, linesOf } = require('../support/operations-files');
const { inOneLine, runCommand } = require('../support/run-command');

const TOOLS_USER = 'user tools on >tools-only ~* &* +@all';
const LIMIT_MS = 60_000;

/** @param {string} name @returns {Record<string, string>} */
function variablesOf(name) {
  const lines = linesOf(name).filter((line) => /^[A-Z]/.test(line));
  return Object.fromEntries(
    lines.map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)])
  );
}

/** @param {string} heading @returns {string[]} the commands below it, without comments */
function commandsBelow(heading) {
  const text = fs.readFileSync(path.join(FOLDER, '..', 'operations.md'), 'utf8');
  const section = text.slice(text.indexOf(`\n## ${heading}\n`));
  const [, code] = /** @type {RegExpExecArray} */ (/\n```\n([\s\S]*?)\n```\n/.exec(section));
  return code.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
}

describe('the deployment of docs/operations.md', async () => {
  const { server: binary, version } = await findRedis();
  const skip = (await supportsTls(binary))
    ? Number.parseFloat(version) < 6.2 && 'it uses ACL rules of Redis 6.2'
    : 'this server was built without TLS';
  /** @type {RedisServer[]} */
  const servers = [];
  let tls;
  /** @type {Record<string, string>} */
  let env;

  /**
   * @param {string} file
   * @param {boolean} sentinel
   * @param {number} [masterPort]
   */
  async function start(file, sentinel, masterPort) {
    const place = {
      binary,
      host: HOST,
      tls: {
        ca: path.join(tls, 'ca.crt'),
        cert: path.join(tls, 'redis.crt'),
        key: path.join(tls, 'redis.key')
      }
    };
    const follow = !sentinel && masterPort ? [`replicaof ${HOST} ${masterPort}`] : [];
    const server = await startOnFreePort(undefined, HOST, (port) => {
      const configLines = (/** @type {string} */ dir) => [
        ...fitted(linesOf(file), { port, masterPort, dir, tls }),
        ...follow,
        TOOLS_USER
      ];
      return new RedisServer({ ...place, port }, { sentinel, configLines });
    });
    servers.push(server);
    return server;
  }

  /** @param {RedisServer[]} sentinels */
  async function knowOneAnother(sentinels) {
    await pollUntilNo(
      async () => {
        for (const sentinel of sentinels) {
          await sentinel.cli('SENTINEL', 'CKQUORUM', 'mymaster');
          const seen = toObject(await sentinel.cli('SENTINEL', 'MASTER', 'mymaster'));
          const replicas = (await sentinel.cli('SENTINEL', 'REPLICAS', 'mymaster')).map(toObject);
          const linked = replicas.filter(
            (replica) => replica['master-link-status'] === 'ok' && replica.flags === 'slave'
          );
          if (linked.length !== 2) return `${linked.length} replicas are linked`;
          if (seen['num-other-sentinels'] !== '2' || seen.flags !== 'master') return JSON.stringify(seen);
        }
        return undefined;
      },
      { timeout: LIMIT_MS, what: 'the Sentinels do not know one another' }
    );
  }

  /** @returns {Promise<string[]>} what was denied to the users that servers log in as */
  async function denials() {
    const logs = await Promise.all(servers.map((server) => server.cli('ACL', 'LOG')));
    return logs
      .flat()
      .map(toObject)
      .filter(({ username }) => ['sentinel', 'replication', 'peer'].includes(username))
      .map(({ username, object, reason }) => `${username} ${reason} ${object}`);
  }

  before(async () => {
    if (skip) return;
    tls = temporaryFolder('operations-');
    const { server, ca } = await makeCertificates(tls);
    assert.equal(ca, path.join(tls, 'ca.crt'));
    fs.renameSync(server.cert, path.join(tls, 'redis.crt'));
    fs.renameSync(server.key, path.join(tls, 'redis.key'));
    const master = await start('redis.conf', false);
    await Promise.all([1, 2].map(() => start('redis.conf', false, master.port)));
    const sentinels = await Promise.all([1, 2, 3].map(() => start('sentinel.conf', true, master.port)));
    await knowOneAnother(sentinels);
    env = variablesOf('app.env');
    env.JAMBONES_REDIS_SENTINELS = sentinels.map(({ port }) => `${HOST}:${port}`).join(',');
    env.JAMBONES_REDIS_TLS_CA_FILE = path.join(tls, 'ca.crt');
  });
  after(async () => {
    await Promise.all(servers.map((server) => server.stop()));
    if (tls) removeFolder(tls);
  });

  it('passes the doctor, as the apps log in to it', { skip }, async () => {
    const report = await examine(env);
    assert.deepEqual(complaints(report), []);
    assert.deepEqual([report.works, report.survives], [true, true]);
    assert.match(report.text, /the user app may execute every command of the apps/);
    assert.match(report.text, /subscriptions to all Sentinels are allowed/);
  });

  it('fails over, with the few rights that its users have', { skip }, async () => {
    const denied = await runCommand(['doctor', '--failover', '--yes'], { env });
    assert.equal(denied.code, 2);
    assert.match(inOneLine(denied.stderr), /NOPERM .*sentinel\|failover/);
    const { code, stdout } = await runCommand(['doctor', '--failover', '--yes', '--json'], {
      env: { ...env, ...variablesOf('operator.env') }
    });
    assert.notEqual(code, 2, stdout);
    const { failover } = JSON.parse(stdout);
    assert.deepEqual([failover.way, failover.lost, failover.repeated], ['held', 0, 0]);
    assert.notEqual(failover.from, failover.to);
    assert.deepEqual(await denials(), [], 'the rules lack nothing that servers ask of one another');
  });

  /** @returns {Promise<number>} the port of the master */
  async function masterPort() {
    const [, port] = await servers[3].cli('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'mymaster');
    return Number(port);
  }

  /**
   * An app with ioredis writes while something is done.
   * @param {import('node:test').TestContext} t
   * @param {() => Promise<void>} action
   */
  async function withoutALostWrite(t, action) {
    const app = new Workload();
    t.after(() => app.end());
    await app.connect('ioredis', {
      sentinels: servers.slice(3).map(({ host, port }) => ({ host, port })),
      name: env.JAMBONES_REDIS_SENTINEL_MASTER_NAME,
      username: env.JAMBONES_REDIS_SENTINEL_USERNAME,
      password: env.JAMBONES_REDIS_SENTINEL_PASSWORD,
      sentinelUsername: env.JAMBONES_REDIS_SENTINEL_SERVER_USERNAME,
      sentinelPassword: env.JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD,
      ca: env.JAMBONES_REDIS_TLS_CA_FILE
    });
    const list = `log:${t.name}`;
    await app.start({ list, writers: 5 });
    await pollUntil(() => app.progress.acknowledged > 0);
    await action();
    const ledger = await app.stop(LIMIT_MS);
    const port = await masterPort();
    const master = /** @type {RedisServer} */ (servers.find((server) => server.port === port));
    const written = await master.cli('LRANGE', list, 0, -1);
    const { acknowledged, lost, twice, failed } = judge(ledger, { list: written, state: {} }, 0);
    assert.ok(acknowledged > 0);
    assert.deepEqual({ lost, twice, failed }, { lost: 0, twice: 0, failed: {} });
  }

  it('is patched server by server, and no write is lost', { skip }, async (t) => {
    const operator = { ...env, ...variablesOf('operator.env') };
    const master = await masterPort();
    // The example begins with its first server as the master.
    const nodes = servers.slice(0, 3).sort((a, b) => Number(b.port === master) - Number(a.port === master));
    /** @type {Array<[RegExp, (argument: string) => Promise<void>]>} */
    const meanings = [
      [/^set -a; \. \.\/app\.env; \. \.\/operator\.env; set \+a$/, async () => {}],
      [
        /^ssh 10\.0\.0\.1([123]) '.* restart redis-node redis-watch'$/,
        async (server) => {
          const node = nodes[Number(server) - 1];
          const patched = [node, servers[3 + servers.indexOf(node)]];
          await Promise.all(
            patched.map(async (process) => {
              process.kill('SIGTERM');
              await process.exited;
              await process.start();
            })
          );
        }
      ],
      [
        /^node_modules\/.bin\/redis-native failover --dry-run$/,
        () =>
          pollUntil(async () => {
            const { stdout } = await runCommand(['failover', '--dry-run'], { env: operator });
            return / will be \S+ or \S+ instead of /.test(inOneLine(stdout));
          })
      ],
      [
        /^node_modules\/.bin\/redis-native (failover --yes)$/,
        async (args) => {
          const { code, stdout, stderr } = await runCommand(args.split(' '), { env: operator });
          assert.equal(code, 0, `${stdout}${stderr}`);
        }
      ],
      [
        /^node_modules\/.bin\/redis-native doctor$/,
        () => pollUntil(async () => (await runCommand(['doctor'], { env: operator })).code === 0)
      ]
    ];
    await withoutALostWrite(t, async () => {
      for (const command of commandsBelow('Patch all three servers without losing a write')) {
        const [pattern, act] = meanings.find(([form]) => form.test(command)) ?? assert.fail(command);
        await act(String(pattern.exec(command)?.[1]));
      }
    });
    assert.notEqual(await masterPort(), master);
  });

  const noCli = spawnSync('redis-cli', ['--version']).error && 'there is no redis-cli';

  it('hands the role of master over before a pod ends', { skip: skip || noCli }, async (t) => {
    const port = await masterPort();
    const { JAMBONES_REDIS_SENTINEL_PASSWORD: password } = variablesOf('operator.env');
    /** @param {RedisServer} node */
    const preStop = (node) =>
      promisify(execFile)('sh', [path.join(FOLDER, 'prestop.sh')], {
        env: {
          PATH: process.env.PATH,
          NODE: `${HOST}:${node.port}`,
          SENTINELS: env.JAMBONES_REDIS_SENTINELS,
          MASTER_NAME: 'mymaster',
          CLI_OPTIONS: `--user operator --tls --cacert ${env.JAMBONES_REDIS_TLS_CA_FILE}`,
          REDISCLI_AUTH: password
        }
      });
    const nodes = servers.slice(0, 3);
    for (const replica of nodes.filter((node) => node.port !== port)) await preStop(replica);
    assert.equal(await masterPort(), port, 'a replica has nothing to hand over');
    const master = /** @type {RedisServer} */ (nodes.find((node) => node.port === port));
    await withoutALostWrite(t, async () => {
      await preStop(master);
      master.kill('SIGTERM');
      await master.exited;
    });
    assert.notEqual(await masterPort(), port);
  });

  it('mentions every file of its folder', () => {
    const text = fs.readFileSync(path.join(FOLDER, '..', 'operations.md'), 'utf8');
    for (const name of fs.readdirSync(FOLDER)) assert.ok(text.includes(`(operations/${name})`), name);
  });
});
