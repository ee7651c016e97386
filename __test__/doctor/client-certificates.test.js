// test: download:servers
'use strict';

// Servers that ask for client certificates, as Redis does by default.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { condaServer } = require('../../scripts/servers/conda-forge');
const { freePort } = require('../../scripts/servers/free-ports');
const { findRedis, supportsTls } = require('../../scripts/servers/redis-binary');
const { CA_EXTENSIONS, SERVER_EXTENSIONS, certificateChain } = require('../support/certificate-chain');
const { complaints, examine } = require('../support/examine');
const { redisFor, sentinelsFor } = require('../support/fixtures');
const { longOnly } = require('../support/long-tests');
const { pollUntil } = require('../support/poll-until');
const { inOneLine, runCommand } = require('../support/run-command');

const SERVER_ONLY = 'extendedKeyUsage=serverAuth';
const URI = 'spiffe://jambonz/node';

/** @returns the paths of one file with all CAs, and of a certificate and a key for each chain */
function makeFiles() {
  const folder = temporaryFolder('client-certificates-');
  const root = (name) => ({ subject: `/CN=${name}` });
  const chains = {
    node: certificateChain(root('one'), {
      subject: '/CN=node',
      extensions: `${SERVER_EXTENSIONS},URI:${URI}`
    }),
    serverOnly: certificateChain(root('two'), { extensions: `${SERVER_EXTENSIONS}\n${SERVER_ONLY}` }),
    serverOnlyCa: certificateChain(root('three'), { extensions: `${CA_EXTENSIONS}\n${SERVER_ONLY}` }, {})
  };
  function write(name, text) {
    fs.writeFileSync(path.join(folder, name), text);
    return path.join(folder, name);
  }

  const pairs = Object.entries(chains).map(([name, { cert, key }]) => [
    name,
    { cert: write(`${name}.crt`, cert), key: write(`${name}.key`, key) }
  ]);
  const cas = Object.values(chains).map(({ ca }) => ca);
  return { ca: write('ca.crt', cas.join('')), ...Object.fromEntries(pairs) };
}

const variablesFor = ({ ca, node }) => ({
  ENABLE_JAMBONES_REDIS_TLS: '1',
  JAMBONES_REDIS_TLS_CA_FILE: ca,
  JAMBONES_REDIS_TLS_CERT_FILE: node.cert,
  JAMBONES_REDIS_TLS_KEY_FILE: node.key,
  JAMBONES_REDIS_TLS_SERVERNAME: 'localhost'
});

/** Two nodes and three Sentinels. Before Redis 7.0, CONFIG SET cannot change a certificate together with its key. */
async function start(t, server, options) {
  const files = makeFiles();
  const tls = { ca: files.ca, ...files.node, clientAuth: true };
  const binary = await condaServer(server);
  const deployment = await sentinelsFor(t, { binary, tls, replicas: 1, downAfter: 5000, ...options });
  const onNodes = (...command) => Promise.all(deployment.nodes.map((node) => node.cli(...command)));
  const configure = (...settings) => onNodes('CONFIG', 'SET', ...settings);
  return { ...deployment, files, env: { ...deployment.env, ...variablesFor(files) }, onNodes, configure };
}

const textsOf = ({ findings }, wanted) =>
  findings.flatMap(({ id, text }) => (id === wanted ? text : [])).join('\n');
const rejoinIn = async (env) => textsOf(await examine(env), 'cannot-rejoin');

/** @returns {Promise<boolean>} whether the master accepts a new connection of the replica */
async function reconnects({ master, replicas: [replica] }) {
  const logOf = () => fs.readFileSync(path.join(replica.dir, 'log'), 'utf8');
  await replica.cli('REPLICAOF', 'NO', 'ONE');
  const start = logOf().length;
  await replica.cli('REPLICAOF', master.host, master.port);

  const isLinked = async () => (await replica.cli('ROLE'))[3] === 'connected';
  const hasRetried = () =>
    logOf()
      .slice(start)
      .split(/Connecting to (?:MASTER|PRIMARY)/).length > 3;
  await pollUntil(async () => hasRetried() || isLinked(), { timeout: 60_000 });
  return isLinked();
}

describe('renewed certificates without clientAuth', () => {
  const renew = ({ configure }, { cert, key }) => configure('tls-cert-file', cert, 'tls-key-file', key);

  it('are reported if a node would reject them, and stop a planned failover', async (t) => {
    const deployment = await start(t, 'redis-7.0');
    const { configure, env, files } = deployment;
    assert.equal(await rejoinIn(env), '');

    await renew(deployment, files.serverOnlyCa);
    assert.match(await rejoinIn(env), /could not replicate .*clientAuth/);
    await renew(deployment, files.serverOnly);
    assert.equal((await examine(env)).exitCode, 2);
    const { code, stdout, stderr } = await runCommand(['failover', '--yes'], { env });
    assert.match(inOneLine(stdout + stderr), /could not replicate .*clientAuth.*tls-client-cert-file/);
    assert.deepEqual([code, (await deployment.master.cli('ROLE'))[0]], [2, 'master']);

    await configure('tls-auth-clients', 'optional');
    assert.match(await rejoinIn(env), /clientAuth/);
    assert.equal(await reconnects(deployment), false);
    assert.match(
      textsOf(await examine(env), 'tls-client-auth'),
      /is not connected to the master .*clientAuth/
    );
  });

  it('are accepted if no node asks for them, or if the nodes have a client certificate', async (t) => {
    const deployment = await start(t, 'redis-7.0');
    const { configure, env, files } = deployment;
    await renew(deployment, files.serverOnly);
    for (const settings of [
      ['tls-auth-clients', 'no'],
      [
        'tls-auth-clients',
        'yes',
        'tls-client-cert-file',
        files.node.cert,
        'tls-client-key-file',
        files.node.key
      ]
    ]) {
      await configure(...settings);
      assert.doesNotMatch(JSON.stringify((await examine(env)).findings), /clientAuth/);
    }
    assert.equal(await reconnects(deployment), true);
  });

  it('are listed as not checked if doctor cannot read the settings', async (t) => {
    const deployment = await start(t, 'redis-7.0', { users: ['default on nopass ~* &* +@all -config'] });
    await renew(deployment, deployment.files.serverOnly);

    const report = await examine(deployment.env);
    assert.match(textsOf(report, 'failover-unchecked'), /clientAuth/);
    assert.deepEqual([report.survives, textsOf(report, 'cannot-rejoin')], [true, '']);
  });
});

describe('replicas that log in by certificate', () => {
  for (const [server, field, user] of [
    ['valkey-9.1', 'CN', 'node'],
    ...longOnly(['valkey-9.1', 'URI', URI], ['redis-8.8', 'CN', 'node'])
  ]) {
    it(`need no masterauth, but a user that may replicate: ${server}, ${field}`, async (t) => {
      const users = [`${user} on ~* &* +@all`];
      const deployment = await start(t, server, { password: 'secret', users });
      const { configure, env, files, onNodes } = deployment;
      await configure('masteruser', '', 'masterauth', '');
      assert.match(await rejoinIn(env), /it has no masterauth/);

      await configure('tls-auth-clients-user', field);
      assert.equal(await rejoinIn(env), '');
      await onNodes('ACL', 'SETUSER', user, '-psync', '-sync');
      assert.match(await rejoinIn(env), /of its certificate may not run PSYNC/);
      await onNodes('ACL', 'SETUSER', user, '+@all', 'off');
      assert.match(await rejoinIn(env), /it has no masterauth/);
      await onNodes('ACL', 'SETUSER', user, 'on');

      await configure('tls-client-cert-file', files.node.cert, 'tls-client-key-file', files.node.key);
      const report = await examine(env);
      assert.equal(textsOf(report, 'cannot-rejoin'), '');
      assert.match(textsOf(report, 'failover-unchecked'), /users in the nodes' client certificates/);
      assert.equal(await reconnects(deployment), true);
    });
  }
});

describe('a server without a password', () => {
  /** 127.1 is the loopback address in a spelling that doctor takes for another machine. */
  const HOST = '127.1';
  const isCalledOpen = async (env, id) => {
    const report = await examine(env);
    assert.equal(report.works, true, complaints(report).join('\n'));
    return textsOf(report, id) !== '';
  };

  it('is open to anyone only if it admits clients without a certificate', async (t) => {
    if (!(await supportsTls((await findRedis()).server))) return t.skip('it needs a server with TLS');
    const files = makeFiles();
    const server = await redisFor(t, { tls: { ca: files.ca, ...files.node, clientAuth: true } });
    const env = {
      ...variablesFor(files),
      JAMBONES_REDIS_HOST: HOST,
      JAMBONES_REDIS_PORT: String(server.port)
    };

    for (const [name, value, isOpen] of [
      ['tls-auth-clients', 'optional', true],
      ['tls-auth-clients', 'yes', false],
      ['tls-protocols', 'TLSv1.2', false]
    ]) {
      await server.cli('CONFIG', 'SET', name, value);
      assert.equal(await isCalledOpen(env, 'no-password'), isOpen, `${name} ${value}`);
    }

    fs.appendFileSync(server.config, `\nport ${await freePort()}\n`);
    await server.restart();
    assert.equal(await isCalledOpen(env, 'no-password'), true, 'with a second port in plain text');
  });

  it('is judged in the same way if it is a Sentinel', async (t) => {
    const { env, sentinels } = await start(t, 'redis-7.0');
    env.JAMBONES_REDIS_SENTINELS = env.JAMBONES_REDIS_SENTINELS.replaceAll('127.0.0.1', HOST);
    assert.equal(await isCalledOpen(env, 'sentinel-no-password'), false);

    fs.appendFileSync(sentinels[0].config, `\nport ${await freePort()}\n`);
    await sentinels[0].restart();
    assert.equal(await isCalledOpen(env, 'sentinel-no-password'), true);
  });
});
