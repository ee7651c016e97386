'use strict';

// Follows the advice of docs/production.md about servers, and doctor's advice that points there.

const assert = require('node:assert/strict');
const { execFile, spawn } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const { describe, it } = require('node:test');
const { promisify } = require('node:util');
const createHelpers = require('../..');
const { runChecks, exitCode } = require('../../cli/checks');
const { linesOf } = require('../../cli/doctor/report');
const { coloursFor } = require('../../cli/terminal/colours');
const { adopt } = require('../../scripts/servers/child-registry');
const { commandsWith, textOf } = require('../support/docs');
const { healthyFacts, standaloneFacts } = require('../support/doctor-facts');
const { examine } = require('../support/examine');
const { SHORT_PERIODS, clientFor, sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

const WRITES = 100;
const adviceIn = (findings) => findings.find(({ id }) => id === 'quick-restart');
const roleOf = (node) => node.cli('ROLE').catch(() => []);

/** Runs commands of the page that define `each`, with the deployment's ports in place of the page's hosts. */
function runOn({ nodes, sentinels, env }, commands, variables) {
  const portsOf = (servers) => servers.map(({ port }) => port).join(' ');
  const script = commands
    .replace('10.0.0.11 10.0.0.12 10.0.0.13', '$ports')
    .replace('redis-cli', nodes[0].binary.replace(/server$/, 'cli'))
    .replace('-h $host', '-p $host')
    .replace(/each -p 26379(.*)/, `ports='${portsOf(sentinels)}'; each$1; ports='${portsOf(nodes)}'`);
  return promisify(execFile)('sh', ['-c', script], { env: { PATH: process.env.PATH, ...env, ...variables } });
}

describe('the recommended settings are applied and saved', { concurrency: true }, () => {
  const rows = textOf('docs/production.md').matchAll(/^\| `([a-z-]+ [^`]+)`/gm);
  const settings = Array.from(rows, ([, setting]) => setting);
  const savedBy = (server) => fs.readFileSync(server.config, 'utf8');

  for (const [title, passwords] of [
    ['without passwords', {}],
    ['with passwords', { password: 'c0ffee', sentinelPassword: 'f00d' }]
  ]) {
    it(title, async (t) => {
      const args = ['maxmemory-policy allkeys-lru'];
      const deployment = await sentinelsFor(t, { replicas: 1, sentinels: 2, quorum: 1, args, ...passwords });
      const { nodes, sentinels } = deployment;

      const { stderr } = await runOn(deployment, commandsWith('docs/production.md', 'noeviction'));
      assert.equal(stderr, '');

      assert.notEqual(settings.length, 0);
      for (const setting of settings) {
        const servers = setting.startsWith('sentinel ') ? sentinels : nodes;
        for (const server of servers) assert.ok(savedBy(server).split('\n').includes(setting), setting);
      }
      for (const sentinel of sentinels) assert.match(savedBy(sentinel), /^sentinel monitor .* 2$/m);
    });
  }
});

it('while all Sentinels are down, a connected app works, and a new one waits for the first to return', async (t) => {
  const { clientOptions, master, sentinels } = await sentinelsFor(t, { replicas: 0 });
  const startApp = () => {
    const helpers = createHelpers(clientOptions);
    t.after(() => helpers.client.disconnect());
    return helpers;
  };
  const connected = startApp();
  assert.equal(await connected.incrKey('calls'), 1);

  for (const sentinel of sentinels) sentinel.kill();
  await Promise.all(sentinels.map(({ exited }) => exited));

  const started = startApp();
  const waiting = started.incrKey('calls');
  const [error] = await once(started.client, 'error');
  assert.equal(error.code, 'ERR_REDIS_SENTINELS_UNREACHABLE');
  assert.equal(await master.cli('GET', 'calls'), '1');
  assert.equal(await connected.incrKey('calls'), 2);

  await sentinels.at(-1).restart();
  assert.equal(await waiting, 3);
});

it('while all Sentinels are down, an app that loses its connection waits for the first to return', async (t) => {
  const { clientOptions, master, sentinels } = await sentinelsFor(t, { replicas: 0 });
  const { client, incrKey } = createHelpers(clientOptions);
  t.after(() => client.disconnect());
  assert.equal(await incrKey('calls'), 1);

  for (const sentinel of sentinels) sentinel.kill();
  await Promise.all(sentinels.map(({ exited }) => exited));

  const failed = once(client, 'error');
  await master.cli('CLIENT', 'KILL', 'TYPE', 'normal');
  const waiting = incrKey('calls');
  const [error] = await failed;
  assert.equal(error.code, 'ERR_REDIS_SENTINELS_UNREACHABLE');
  assert.equal(await master.cli('GET', 'calls'), '1');

  await sentinels.at(-1).restart();
  assert.equal(await waiting, 2);
});

describe('a master that crashes', { concurrency: true }, () => {
  /** Makes writes that are in no snapshot, and that both replicas have confirmed. */
  async function write(t, deployment) {
    const { client } = clientFor(t, deployment, { waitReplicas: 2, waitTimeout: 30_000 });
    await deployment.master.cli('SAVE');
    await Promise.all(Array.from({ length: WRITES }, (_, n) => client.sadd('calls', n)));
    client.disconnect();
  }

  /** @returns {Promise<number[]>} how many writes each node has, once all follow the current master */
  async function keptBy(deployment, nodes) {
    await (await deployment.masterNode()).cli('SET', 'marker', 'set');
    const hasMarker = (node) => node.cli('GET', 'marker').catch(() => null);
    for (const node of nodes) await pollUntil(() => hasMarker(node));
    return Promise.all(nodes.map((node) => node.cli('SCARD', 'calls')));
  }

  it('erases confirmed writes if it restarts at once, and doctor gives advice', async (t) => {
    const deployment = await sentinelsFor(t, { downAfter: 10_000, args: ['save 300 1'] });
    assert.equal(adviceIn((await examine(deployment.env)).findings).advisory, true);

    await write(t, deployment);
    await deployment.master.restart();
    assert.deepEqual(await keptBy(deployment, deployment.nodes), [0, 0, 0]);
  });

  it('keeps them with appendonly, for which doctor has no advice', async (t) => {
    const deployment = await sentinelsFor(t, { downAfter: 10_000, args: ['save 300 1', 'appendonly yes'] });
    await pollUntil(async () => !adviceIn((await examine(deployment.env)).findings));

    await write(t, deployment);
    // Only writes that wait for a slow disk are lost.
    await pollUntil(async () => /aof_buffer_length:0\r/.test(await deployment.master.cli('INFO')));
    await deployment.master.restart();
    assert.deepEqual(await keptBy(deployment, deployment.nodes), [WRITES, WRITES, WRITES]);
  });

  it('keeps them if the command of compose.yaml is restarted at once', async (t) => {
    const deployment = await sentinelsFor(t, { downAfter: 3000, args: ['save 300 1'] });
    const { master, replicas } = deployment;
    const [, template] = /^ {4}command: \['(.*)'\]$/m.exec(textOf('docs/operations/compose.yaml'));
    const command = template
      .replaceAll('/data', master.dir)
      .replace('redis-server /etc/redis/redis.conf', `${master.binary} ${master.config}`);
    const startContainer = () => {
      const container = spawn('sh', ['-c', command], { stdio: 'ignore' });
      adopt(container);
      t.after(() => container.kill('SIGKILL'));
      return container;
    };

    // A start after a normal stop does not wait, so the master keeps its role.
    master.kill('SIGTERM');
    await master.exited;
    const container = startContainer();
    await pollUntil(async () => (await roleOf(master))[2]?.length === replicas.length);
    await deployment.waitUntilReady();
    assert.equal(await deployment.masterPort(), master.port);

    await write(t, deployment);
    container.kill('SIGKILL');
    await once(container, 'exit');
    startContainer();
    await pollUntil(async () => (await roleOf(master)).length > 0);
    assert.deepEqual(await keptBy(deployment, replicas), [WRITES, WRITES]);
  });

  it('has the recommended delay in the unit of setup', () => {
    const [, setting] = /^\| `(RestartSec=\d+)`/m.exec(textOf('docs/production.md'));
    assert.ok(textOf('docs/operations/redis-node.service').includes(`\n${setting}\n`));
  });
});

describe("doctor's advice about restarts", () => {
  const usualPath = { configFile: '/etc/redis/redis.conf' };
  const settingsOfSetup = { ...usualPath, user: 'app', backlogSize: 2 ** 26 };

  for (const [name, node, isExpected] of [
    ["Debian's unit", { ...usualPath, supervisor: 'systemd' }, true],
    ["Debian's unit with the settings of setup", { ...settingsOfSetup, supervisor: 'systemd' }, true],
    ['a container', { ...usualPath, supervisor: 'no', backlogSize: 2 ** 20 }, true],
    ['hidden settings', { configFile: undefined, snapshots: undefined, appendOnly: undefined }, true],
    ['the unit of setup', { supervisor: 'systemd', user: 'added' }, false],
    ['a container of setup, which may lack the delay', { ...settingsOfSetup, supervisor: 'no' }, true]
  ]) {
    it(`is ${isExpected ? '' : 'not '}given for ${name}, and leaves the exit code at 0`, () => {
      const facts = healthyFacts();
      for (const each of facts.nodes) Object.assign(each, node);
      const findings = runChecks(facts);
      assert.deepEqual([Boolean(adviceIn(findings)), exitCode(findings)], [isExpected, 0]);
    });
  }

  it('is given for the unit of setup if the Sentinels wait for longer than its delay', () => {
    const facts = healthyFacts();
    for (const { master } of facts.sentinels) master.downAfter = 30_000;
    assert.ok(adviceIn(runChecks(facts)));
  });

  it('is given in two lines if only one node may lack the delay', () => {
    const facts = healthyFacts();
    Object.assign(facts.nodes[0], usualPath);
    const text = linesOf([adviceIn(runChecks(facts))], coloursFor({})).join('\n');
    assert.match(text, /^ADVICE .*\n.*production\.md#if-the-master-crashes$/);
  });

  it('is not given without Sentinels', () => {
    const facts = standaloneFacts();
    Object.assign(facts.nodes[0], usualPath);
    assert.equal(adviceIn(runChecks(facts)), undefined);
  });
});

it('the Sentinels get a password without locking out an app', async (t) => {
  const password = 'f00d';
  const deployment = await sentinelsFor(t, { downAfter: 3000 });
  const { sentinels } = deployment;
  for (const sentinel of sentinels) {
    for (const name of ['sentinel-user', 'sentinel-pass'])
      await sentinel.cli('SENTINEL', 'CONFIG', 'SET', name, '');
  }
  const appsConnect = async () => {
    for (const Client of [require('../..').Redis, require('ioredis')]) {
      const client = new Client({ ...deployment.clientOptions, sentinelPassword: password });
      t.after(() => client.disconnect());
      assert.equal(await client.set('key', 'value'), 'OK');
      client.disconnect();
    }
  };
  await appsConnect();

  const commands = commandsWith('docs/production.md', 'sentinel-pass')
    .replace('10.0.0.11 10.0.0.12 10.0.0.13', sentinels.map(({ port }) => port).join(' '))
    .replace('redis-cli -h $host -p 26379', `${sentinels[0].binary.replace(/server$/, 'cli')} -p $host`);
  const env = { PATH: process.env.PATH, JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: password };
  const { stdout } = await promisify(execFile)('sh', ['-c', commands], { env });
  assert.equal(stdout, 'OK\n'.repeat(6));
  await appsConnect();

  for (const sentinel of sentinels) await sentinel.restart();
  const { findings } = await examine(deployment.env);
  assert.equal(findings.filter(({ id }) => id === 'sentinel-refuses-credentials').length, sentinels.length);

  // The Sentinels can still vote.
  await deployment.waitUntilReady();
  deployment.master.kill();
  await deployment.waitForMasterChange(deployment.master.port, { timeout: 60_000 });
  await appsConnect();
});

describe('the nodes get a password', { concurrency: true }, () => {
  const password = 'c0ffee$1';

  /** Runs the commands of the page. With `last`, they end after this text. */
  function runSteps(deployment, last) {
    const commands = commandsWith('docs/production.md', 'auth-pass');
    const script = last ? `${commands.split(last)[0]}${last})` : commands;
    return runOn(deployment, script, { JAMBONES_REDIS_SENTINEL_PASSWORD: password });
  }

  /** @returns {() => Promise<number>} stops the writes, and returns their number; rejects if one has failed */
  function keepWriting(client, key) {
    let isStopped = false;
    const writes = (async () => {
      let count = 0;
      for (; !isStopped; count++) await client.incr(key);
      return count;
    })();
    return () => {
      isStopped = true;
      return writes;
    };
  }

  it('under load, and a crash then leaves one master with every write', async (t) => {
    const deployment = await sentinelsFor(t, {
      downAfter: 3000,
      periods: SHORT_PERIODS,
      sentinelPassword: 'f00d'
    });
    const { master, nodes, sentinels } = deployment;
    // The fixture's Sentinels have a user of their own, which needs no new password.
    for (const sentinel of sentinels)
      await sentinel.cli('SENTINEL', 'SET', deployment.name, 'auth-user', '', 'auth-pass', '');
    const { findings } = await examine({ ...deployment.env, JAMBONES_REDIS_SENTINEL_PASSWORD: password });
    const { advice } = findings.find(({ id }) => id === 'password-not-needed');
    assert.match(advice, /sentinel auth-pass.*production\.md#a-password-for-the-nodes$/);

    const writers = [require('../..').Redis, require('ioredis')].map((Client, index) => {
      const client = new Client({ ...deployment.clientOptions, password });
      t.after(() => client.disconnect());
      return keepWriting(
        client.on('error', () => {}),
        `count${index}`
      );
    });
    await pollUntil(async () => (await master.cli('EXISTS', 'count0', 'count1')) === 2);

    // Replicas can log in between any two steps, and the commands can be repeated.
    await runSteps(deployment, 'set masterauth');
    assert.equal(await master.cli('CLIENT', 'KILL', 'TYPE', 'replica'), 2);
    await deployment.waitUntilReady();
    for (const _ of [1, 2]) assert.equal((await runSteps(deployment)).stderr, '');
    const counts = await Promise.all(writers.map((stop) => stop()));

    const clients = nodes.map(({ host, port }) => clientFor(t, { host, port, password }).client);
    const [onMaster, ...onReplicas] = clients;
    await onMaster.set('marker', 'set');
    for (const client of onReplicas) await pollUntil(() => client.get('marker'));
    master.kill();
    await pollUntil(async () => (await deployment.masterPort()) !== master.port, { timeout: 60_000 });
    await master.restart();

    const states = async () =>
      (await Promise.all(clients.map((client) => client.role()))).map((role) => role[3] ?? role[0]).sort();
    await pollUntil(async () => (await states()).join() === 'connected,connected,master', {
      timeout: 60_000
    });
    for (const client of clients)
      assert.deepEqual((await client.mget('count0', 'count1')).map(Number), counts);
    for (const { host, port } of nodes)
      await assert.rejects(clientFor(t, { host, port }).client.get('marker'), /NOAUTH/);
  });

  it('only if every Sentinel has it', async (t) => {
    const deployment = await sentinelsFor(t, { replicas: 1 });
    await deployment.sentinels[1].stop();
    await assert.rejects(runSteps(deployment), /Connection refused/);
    for (const node of deployment.nodes) assert.equal(await node.cli('PING'), 'PONG');
  });
});
