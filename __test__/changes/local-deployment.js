'use strict';

// The servers of a folder that `setup` has written, as processes on 127.0.0.1.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const path = require('node:path');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { findRedis } = require('../../scripts/servers/redis-binary');
const { RedisServer } = require('../../scripts/servers/redis-server');
const { askOnce } = require('../../scripts/servers/resp-client');
const { TOOLS_USER } = require('../../scripts/servers/server-config');
const { at } = require('../failover/command-checks');
const { pollUntil } = require('../support/poll-until');
const { inOneLine, runCommand } = require('../support/run-command');
const { startCommand } = require('../support/start-command');
const { commandProxiesFor } = require('./command-proxy');

const HOST = '127.0.0.1';
/**
 * `setup` also uses the ports that are 100, 20,000 and 20,100 above a node's port. With these ranges of 100 ports, all of
 * them are outside the range of `freePort`, and below the ephemeral ports.
 */
const PORT_RANGES = [12_000, 12_200, 12_400];

/** Reserves three ports by listening on the one before them. */
async function reserveNodePorts() {
  for (const start of PORT_RANGES) {
    for (let port = start; port < start + 100; port += 4) {
      const reservation = net.createServer().listen(port, HOST).unref();
      const isFree = await once(reservation, 'listening').catch(() => false);
      if (isFree) return { ports: [port + 1, port + 2, port + 3], release: () => reservation.close() };
    }
  }
  throw new Error('no free ports for a deployment');
}

class LocalDeployment {
  cwd = temporaryFolder('deployment-');

  /**
   * Writes the folder, and starts no server.
   * @param {import('node:test').TestContext} t
   * @param {RedisServer} [old] the Redis to migrate from
   */
  static async setUp(t, old) {
    const deployment = Object.assign(new LocalDeployment(), { t, old });
    const { ports, release } = await reserveNodePorts();
    const from = old ? ['--from', at(old)] : [];
    const servers = ports.map((port) => `${HOST}:${port}`);
    const { code, stderr } = await runCommand(['setup', ...servers, ...from, '--out', deployment.cwd]);
    assert.equal(code, 0, stderr);
    if (old) deployment.#keepToolsUser();

    const { server: binary } = await findRedis();
    deployment.nodes = ports.map((port) => deployment.#server(binary, port, 'redis'));
    deployment.sentinels = ports.map((port) => deployment.#server(binary, port, 'sentinel'));
    t.after(release);
    return deployment;
  }

  get servers() {
    return [...this.nodes, ...this.sentinels];
  }

  read(name) {
    return fs.readFileSync(path.resolve(this.cwd, name), 'utf8');
  }

  /** @param {...string} names of env files */
  variables(...names) {
    const lines = names.flatMap((name) => [...this.read(name).matchAll(/^(\w+)=(.*)/gm)]);
    return Object.fromEntries(lines.map(([, name, value]) => [name, value]));
  }

  async startServers() {
    await this.nodes[0].start();
    await Promise.all(this.nodes.slice(1).map((node) => node.start()));
    for (const node of this.nodes)
      await pollUntil(async () => /role:master|link_status:up/.test(await node.cli('INFO', 'replication')));

    await Promise.all(this.sentinels.map((sentinel) => sentinel.start()));
    // Redis 6.2 lacks this command, so its tests take longer.
    const periods = ['info-period', 1000, 'publish-period', 500, 'tilt-period', 1000];
    await Promise.allSettled(this.sentinels.map((sentinel) => sentinel.cli('SENTINEL', 'DEBUG', ...periods)));
  }

  /**
   * @param {string} step of `move`, with its options
   * @param {(command: string, server: RedisServer, child: any) => unknown} [onCommand] see command-proxy.js
   */
  async move(step, onCommand) {
    const servers = this.servers.concat(this.old ?? []);
    const env = onCommand && {
      ...(await commandProxiesFor(this.t, servers, (command, server) => onCommand(command, server, child))),
      NODE_OPTIONS: `--require "${require.resolve('./use-proxies')}"`
    };
    const { child, ended } = startCommand(['move', ...step.split(' ')], env, this.cwd);
    const { code, text } = await ended;
    return { code, text: inOneLine(text) };
  }

  async completes(step) {
    const { code, text } = await this.move(step);
    assert.equal(code, 0, `move ${step}: ${text}`);
  }

  /** Stands for `./servers.sh install` between the two steps of a password change. */
  confirmInstallation() {
    fs.rmSync(path.join(this.cwd, 'install-pending'), { force: true });
  }

  /** @returns {Promise<number>} how many servers an app with these variables can log in to */
  async countAccepting(variables) {
    const logins = this.servers.map(({ connection, sentinel }) => {
      const password = variables[`JAMBONES_REDIS_SENTINEL_${sentinel ? 'SERVER_' : ''}PASSWORD`];
      return askOnce({ ...connection, username: 'app', password }, 'PING').catch((error) =>
        assert.equal(error.code, 'WRONGPASS')
      );
    });
    return (await Promise.all(logins)).filter(Boolean).length;
  }

  /** `move lock` would disable the user with which the tests examine the old Redis. */
  #keepToolsUser() {
    const migration = JSON.parse(this.read('move.json'));
    migration.old.users = migration.old.users.filter((user) => user !== TOOLS_USER.username);
    fs.writeFileSync(path.join(this.cwd, 'move.json'), JSON.stringify(migration));
  }

  #server(binary, nodePort, kind) {
    const name = `${HOST}-${nodePort}`;
    const folder = path.join(this.cwd, name);
    const original = `${name}/${kind}/${kind}.conf`;
    const conf = this.read(original).replaceAll('/etc/jambonz-redis', folder);
    const setting = (key) => new RegExp(`^${key} (.*)`, 'm').exec(conf)[1];
    const tls = {
      ca: setting('tls-ca-cert-file'),
      cert: setting('tls-cert-file'),
      key: setting('tls-key-file')
    };
    const configLines = (dir) => [
      conf
        .replace(/^bind .*/m, `bind ${HOST}`)
        .replace(/^dir .*/m, `dir ${dir}`)
        // A stall must not start a failover.
        .replace(/(down-after-milliseconds \S+) \d+/, '$1 60000'),
      `user ${TOOLS_USER.username} on >${TOOLS_USER.password} ~* &* +@all`
    ];

    const options = { binary, host: HOST, port: Number(setting('tls-port')), tls };
    const server = new RedisServer(options, { sentinel: kind === 'sentinel', configLines });
    this.t.after(() => server.stop());
    return Object.assign(server, { original });
  }
}

module.exports = { LocalDeployment };
