'use strict';

// Deployments in which the Sentinels are wrong about who a server is, or whom it follows.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { toObject } = require('../../scripts/servers/resp-client');
const { commandProxiesFor } = require('../changes/command-proxy');
const { at } = require('../failover/command-checks');
const { complaints, examine } = require('../support/examine');
const { proxiesFor, redisFor, sentinelsFor } = require('../support/fixtures');
const { LONG } = require('../support/long-tests');
const { pollUntil } = require('../support/poll-until');
const { inOneLine, runCommand } = require('../support/run-command');
const { startCommand } = require('../support/start-command');

/** The Sentinels notice changes soon, and do not correct a replica during the test. */
const SETTINGS = { periods: { info: 500 }, failoverTimeout: 120_000 };
/** Redis 6 ignores `periods`. */
const NOTICE = { timeout: 30_000 };

const findingOf = ({ findings }, id) => findings.find((finding) => finding.id === id);
const failover = ({ env }, ...args) => runCommand(['failover', '--yes', ...args], { env });

async function follow(replica, master) {
  await replica.cli('REPLICAOF', master.host, master.port);
  await pollUntil(async () => (await replica.cli('ROLE'))[3] === 'connected');
}

/** Starts the master of another deployment, whose offset will be the higher one. */
async function foreignMaster(t) {
  const [other, replica] = await Promise.all([redisFor(t), redisFor(t)]);
  await follow(replica, other);
  await other.cli('SET', 'foreign', 'x'.repeat(1e6));
  return other;
}

/** Makes a replica announce a second address, as an old master does that the Sentinels knew by another one. */
async function listTwice(t, { master, sentinels, name }, replica) {
  const [proxy] = (await proxiesFor(t, [replica])).proxies;
  await replica.cli('CONFIG', 'SET', 'replica-announce-port', proxy.port);
  await master.cli('CLIENT', 'KILL', 'TYPE', 'replica');
  for (const sentinel of sentinels) {
    const isListed = async () => {
      const entries = (await sentinel.cli('SENTINEL', 'REPLICAS', name)).map(toObject);
      const areLinked = entries.every((entry) => entry['master-link-status'] === 'ok');
      return areLinked && entries.some(({ port }) => Number(port) === proxy.port);
    };
    await pollUntil(isListed, NOTICE);
  }
  return proxy;
}

/** Runs the commands that a finding gives, in their order. */
async function followAdvice({ advice }, { sentinels }) {
  const commands = /SENTINEL (?:RESET|REMOVE) \w+|SENTINEL (?:MONITOR|SET) [^,]+?\d(?=,|\. )/g;
  for (const [command] of advice.matchAll(commands)) {
    for (const sentinel of sentinels) await sentinel.cli(...command.split(' '));
  }
}

const survivesAgain = ({ env }) => pollUntil(async () => (await examine(env)).survives, NOTICE);

describe('a wrong picture of the deployment', { concurrency: 3 }, () => {
  it("a replica follows another deployment's master", async (t) => {
    const [deployment, other] = await Promise.all([sentinelsFor(t, SETTINGS), foreignMaster(t)]);
    const [foreign, own] = deployment.replicas;
    await follow(foreign, other);

    const report = await examine(deployment.env);
    assert.deepEqual([report.works, report.survives], [true, false]);
    assert.match(findingOf(report, 'replica-foreign').text, RegExp(`^${at(foreign)} .* ${at(other)}`));
    for (const args of [[], ['--to', at(foreign)]]) {
      const { code, stderr } = await failover(deployment, ...args);
      assert.match(inOneLine(stderr), /No failover was started: .* has other data/);
      assert.equal(code, 2);
    }
    assert.equal((await failover(deployment, '--dry-run', '--to', at(own))).code, 0);
  });

  it(
    'failover --to promotes a sound replica although the Sentinels prefer a foreign one',
    LONG,
    async (t) => {
      const starting = sentinelsFor(t, { ...SETTINGS, priorities: [1, 100] });
      const [deployment, other] = await Promise.all([starting, foreignMaster(t)]);
      const [foreign, own] = deployment.replicas;
      await deployment.master.cli('SET', 'call', 'kept');
      await follow(foreign, other);

      const { code, stdout, stderr } = await failover(deployment, '--to', at(own));
      assert.equal(code, 0, stdout + stderr);
      assert.equal(await deployment.masterPort(), own.port);
      assert.equal(await own.cli('GET', 'call'), 'kept');
    }
  );

  it('a replica turns to another master after the checks of failover', LONG, async (t) => {
    const starting = sentinelsFor(t, { replicas: 1, failoverTimeout: 5000 });
    const [deployment, other] = await Promise.all([starting, foreignMaster(t)]);
    // The checks are repeated until the request, so the replica changes while that is under way.
    const proxies = await commandProxiesFor(t, deployment.sentinels, async (command) => {
      if (command === `sentinel failover ${deployment.name}`) await follow(deployment.replicas[0], other);
    });

    const { code, text } = await startCommand(['failover', '--yes'], { ...deployment.env, ...proxies }).ended;
    assert.match(inOneLine(text), /was promoted with the data of another master/);
    assert.doesNotMatch(inOneLine(text), /has all writes/);
    assert.notEqual(code, 0);
  });

  it('a replica is listed under two addresses', async (t) => {
    const deployment = await sentinelsFor(t, { ...SETTINGS, replicas: 1 });
    const [replica] = deployment.replicas;
    const second = await listTwice(t, deployment, replica);

    const report = await examine(deployment.env);
    const finding = findingOf(report, 'node-listed-twice');
    assert.deepEqual([report.works, report.survives], [true, false]);
    assert.ok([replica, second].every((one) => finding.text.includes(at(one))));
    assert.match(
      inOneLine((await failover(deployment)).stderr),
      /No failover was started: .* its own replica/
    );

    // The Sentinels show the run ids to a user who may not read them from the nodes.
    for (const node of deployment.nodes) await node.cli('ACL', 'SETUSER', 'default', '-info');
    assert.equal((await examine(deployment.env)).survives, false);

    await followAdvice(finding, deployment);
    await survivesAgain(deployment);
  });

  it('the Sentinels monitor a replica of a replica', async (t) => {
    const [deployment, real, between] = await Promise.all([
      sentinelsFor(t, { ...SETTINGS, replicas: 0 }),
      redisFor(t),
      redisFor(t)
    ]);
    await follow(between, real);
    await follow(deployment.master, between);

    const report = await examine(deployment.env);
    const finding = findingOf(report, 'master-is-replica');
    assert.equal(report.works, false);
    assert.match(finding.text, RegExp(`the real master ${at(real)}$`));
    assert.doesNotMatch(JSON.stringify(report.findings), /about to start|add a replica|cannot authenticate/i);

    await followAdvice(finding, deployment);
    await survivesAgain(deployment);
    assert.equal(await deployment.masterPort(), real.port);
  });

  it('the master is its own replica', async (t) => {
    const deployment = await sentinelsFor(t, { ...SETTINGS, replicas: 0 });
    const [second] = (await proxiesFor(t, [deployment.master])).proxies;
    await deployment.master.cli('REPLICAOF', second.host, second.port);

    const finding = findingOf(await examine(deployment.env), 'master-is-replica');
    assert.match(finding.text, /is a replica of itself/);
    assert.match(
      finding.advice,
      /^Do not start .*recovery\.md .* cannot tell which node has the newest data/
    );
  });

  it('is not reported for host names, a chained replica, or replication through a proxy', async (t) => {
    const deployment = await sentinelsFor(t, { ...SETTINGS, announceHostnames: true });
    const [first, second] = deployment.replicas;
    const [proxy] = (await proxiesFor(t, [deployment.master])).proxies;
    await follow(first, proxy);
    await follow(second, first);

    const report = await examine(deployment.env);
    assert.equal(report.survives, true);
    assert.doesNotMatch(complaints(report).join('\n'), /listed-twice|foreign|is-replica/);
    assert.match(findingOf(report, 'failover-host-names').text, /assumes that DNS replies at once/);
  });
});
