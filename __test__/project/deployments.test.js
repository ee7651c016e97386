'use strict';

// Starts the examples of a deployment as their users start them.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { condaServer } = require('../../scripts/servers/conda-forge');
const { freePort } = require('../../scripts/servers/free-ports');
const { pollUntilNo } = require('../../scripts/servers/poll');
const { findRedis, supportsTls } = require('../../scripts/servers/redis-binary');
const { RedisServer, startOnFreePort } = require('../../scripts/servers/redis-server');
const { askOnce, toObject } = require('../../scripts/servers/resp-client');
const { TOOLS_USER } = require('../../scripts/servers/server-config');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { USER, noImage, startService } = require('../support/in-image');
const { FOLDER, HOST, fitted, linesOf } = require('../support/operations-files');
const { checkResource, readYaml } = require('../support/yaml');

const LIMIT_MS = 30_000;
/** Of the tests, who may look at everything. */
const TOOLS_LINE = `user ${TOOLS_USER.username} on >${TOOLS_USER.password} ~* &* +@all`;

describe('compose.yaml, with the folders and the user of the image', async () => {
  const { server: binary } = await findRedis();
  const skip = noImage || (!(await supportsTls(binary)) && 'this server was built without TLS');
  /** @type {{name: string, port: number, ask: (...words: string[]) => Promise<any>, log: () => string}[]} */
  const running = [];
  /** @type {(() => void)[]} */
  const stops = [];
  let services;
  let certificates;

  /**
   * One service of one server, whose folder is as the comment at the top of the file says.
   * @param {string} name
   * @param {number} port
   * @param {string[]} lines of its configuration file
   */
  async function start(name, port, lines) {
    const folder = temporaryFolder('compose-');
    const tls = path.join(folder, name, 'tls');
    fs.mkdirSync(tls, { recursive: true });
    const { ca, server } = certificates;
    const files = { 'ca.crt': ca, 'redis.crt': server.cert, 'redis.key': server.key };
    for (const [file, source] of Object.entries(files)) fs.copyFileSync(source, path.join(tls, file));
    fs.writeFileSync(path.join(folder, name, `${name}.conf`), [...lines, TOOLS_LINE, ''].join('\n'));
    execFileSync('chown', ['-R', String(USER), name], { cwd: folder });
    // Docker reaches them as root; this container does not.
    fs.chmodSync(folder, 0o755);
    fs.copyFileSync(path.join(FOLDER, 'compose.yaml'), path.join(folder, 'compose.yaml'));
    const place = { root: temporaryFolder('image-'), folder, binary };
    const { process: child, stop } = startService(name, services[name], place);
    stops.push(stop);
    let log = '';
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', (text) => (log += text));
    const connection = { host: HOST, port, ...TOOLS_USER, tls: { rejectUnauthorized: false } };
    const ask = (/** @type {string[]} */ ...words) => askOnce(connection, ...words);
    running.push({ name, port, ask, log: () => log });
    await until(async () => (await ask('PING')) === 'PONG' || 'no answer', `${name} does not start`);
    return ask;
  }

  /** @param {() => Promise<true | string>} check @param {string} what */
  async function until(check, what) {
    const state = async () => {
      const found = await check().catch(({ message }) => message);
      return found === true ? undefined : found;
    };
    await pollUntilNo(state, { timeout: LIMIT_MS, what }).catch((error) => {
      throw new Error([error.message, ...running.map(({ log }) => log().slice(-1500))].join('\n'));
    });
  }

  before(async () => {
    if (skip) return;
    services = (await readYaml(fs.readFileSync(path.join(FOLDER, 'compose.yaml'), 'utf8'))).services;
    certificates = await makeCertificates(temporaryFolder('compose-tls-'));
  });
  after(async () => {
    for (const stop of stops) stop();
  });

  it('has replicas that copy the data, and change places with their master', { skip }, async () => {
    const [first, second, watch] = [await freePort(), await freePort(), await freePort()];
    const master = await start('redis', first, fitted(linesOf('redis.conf'), { port: first }));
    await master('SET', 'call', 'active');
    const follow = fitted(linesOf('redis.conf'), { port: second }).map((line) =>
      line.replace(/^# replicaof .*/, `replicaof ${HOST} ${first}`)
    );
    const replica = await start('redis', second, follow);
    await until(async () => (await replica('GET', 'call')) === 'active' || 'no data', 'no replica syncs');
    const sentinelLines = fitted(linesOf('sentinel.conf'), { port: watch, masterPort: first });
    const sentinel = await start('sentinel', watch, sentinelLines);
    await until(
      async () => (await sentinel('SENTINEL', 'FAILOVER', 'mymaster')) === 'OK',
      'no failover begins'
    );
    await until(async () => (await replica('ROLE'))[0] === 'master' || 'a replica', 'no failover ends');
    await until(async () => (await master('ROLE'))[0] === 'slave' || 'a master', 'the old master stays');
    assert.equal(await replica('SAVE'), 'OK');
  });
});

describe('the users of redis.conf and sentinel.conf', () => {
  it('may have Valkey 9 coordinate a failover', async (t) => {
    const binary = await condaServer('valkey-9.1');
    // Without certificates.
    const plain = (
      /** @type {string} */ file,
      /** @type {{port: number, masterPort?: number, dir: string}} */ place
    ) =>
      fitted(linesOf(file), place)
        .filter((line) => !line.startsWith('tls-'))
        .map((line) => line.replace(/^port 0/, `port ${place.port}`))
        // One Sentinel elects itself.
        .map((line) => line.replace(/^(sentinel monitor .*) 2$/, '$1 1'));
    const start = async (
      /** @type {string} */ file,
      /** @type {string[]} */ lines,
      /** @type {number} */ masterPort
    ) => {
      const server = await startOnFreePort(undefined, HOST, (port) => {
        const configLines = (/** @type {string} */ dir) => [
          ...plain(file, { port, masterPort, dir }),
          ...lines,
          TOOLS_LINE
        ];
        return new RedisServer(
          { binary, host: HOST, port },
          { sentinel: file === 'sentinel.conf', configLines }
        );
      });
      t.after(() => server.stop());
      return server;
    };
    const master = await start('redis.conf', [], 0);
    const replica = await start('redis.conf', [`replicaof ${HOST} ${master.port}`], 0);
    const sentinel = await start('sentinel.conf', [], master.port);
    const until = (/** @type {() => Promise<boolean>} */ check, /** @type {string} */ what) =>
      pollUntilNo(async () => ((await check()) ? undefined : 'not yet'), { timeout: LIMIT_MS, what });
    await until(async () => {
      const [known] = (await sentinel.cli('SENTINEL', 'REPLICAS', 'mymaster')).map(toObject);
      return known?.['master-link-status'] === 'ok' && known.flags === 'slave';
    }, 'the Sentinel knows no replica');
    assert.equal(await sentinel.cli('SENTINEL', 'FAILOVER', 'mymaster', 'COORDINATED'), 'OK');
    await until(async () => (await replica.cli('ROLE'))[0] === 'master', 'there is no failover');
    for (const server of [master, replica, sentinel])
      assert.deepEqual((await server.cli('ACL', 'LOG')).map(toObject), []);
  });
});

describe('the snippets for Kubernetes', () => {
  const page = fs.readFileSync(path.join(FOLDER, '..', 'operations.md'), 'utf8');
  const snippets = [...page.matchAll(/^```yaml\n(.*?)^```$/gms)].map(([, text]) => text);
  /** @param {object} spec of a pod */
  const podOf = (spec) => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'redis-0' }, spec });

  it('fit the schema of a pod', async () => {
    await checkResource(podOf(await readYaml(snippets[0])));
  });

  it('fit it also where the values of a chart put them', async () => {
    const { replica, sentinel } = await readYaml(snippets[1]);
    const containers = [
      { name: 'redis', lifecycle: replica.lifecycleHooks, volumeMounts: replica.extraVolumeMounts },
      { name: 'sentinel', lifecycle: sentinel.lifecycleHooks }
    ];
    await checkResource(podOf({ containers, volumes: replica.extraVolumes }));
    assert.equal(snippets.length, 2);
  });

  it('would be refused with a field that does not exist', async () => {
    const wrong = { containers: [{ name: 'redis', lifecycleHooks: {} }] };
    await assert.rejects(checkResource(podOf(wrong)), /lifecycleHooks/);
  });
});
