'use strict';

// Each case compares doctor's verdict with what happens when the master is killed.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { documentedLogin } = require('../../scripts/servers/documented-config');
const { complaints, examine } = require('../support/examine');
const { sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { inOneLine, runCommand } = require('../support/run-command');
const { LONG, unlessLongRun } = require('../support/long-tests');

/** A deployment that has not recovered after this time, or after three attempts to fail over, never will. */
const NEVER_MS = 6000;
/** Only limits the wait for a deployment that is expected to recover. */
const AT_LAST_MS = 40_000;
/** The rule for the Sentinels' user in the Redis documentation. */
const WATCHER =
  'allchannels +multi +slaveof +ping +exec +subscribe +config|rewrite +role +publish +info +client|setname +client|kill +script|kill';
const PEER = 'allchannels +ping +publish +client|setname +sentinel|is-master-down-by-addr';

const onAll = (servers, ...command) => Promise.all(servers.map((server) => server.cli(...command)));
const without = (rule, pattern) => rule.split(' ').filter((word) => !pattern.test(word));
const renamed = (...pairs) => ({ args: pairs.map((pair) => `rename-command ${pair}`) });
const findingOf = ({ findings }, id) => findings.find((finding) => finding.id === id);
/** The conditions that were not checked, except the one that any CONFIG SET or ACL SETUSER of a test causes. */
const uncheckedIn = (report) =>
  (
    findingOf(report, 'failover-unchecked')
      ?.text.match(/: (.*?)\./)[1]
      .split(', ') ?? []
  ).filter((subject) => !subject.includes('auth-pass'));
const isConnected = (server, user, count) => async () =>
  (await server.cli('CLIENT', 'LIST')).split(` user=${user} `).length > count;

const start = (t, options) =>
  sentinelsFor(t, { replicas: 1, downAfter: 1000, failoverTimeout: 2000, ...options });

/** Makes the Sentinels log in to the nodes as the user `watcher`. */
const watchAs = (rule) => async (deployment) => {
  const { nodes, sentinels } = deployment;
  for (const node of nodes) {
    await node.cli('ACL', 'SETUSER', 'watcher', 'on', '>secret', ...rule);
    await node.cli('CONFIG', 'REWRITE');
  }
  await onAll(sentinels, 'SENTINEL', 'SET', 'mymaster', 'auth-user', 'watcher', 'auth-pass', 'secret');
  await onAll(nodes, 'CLIENT', 'KILL', 'USER', 'tools', 'TYPE', 'normal');
  await onAll(nodes, 'CLIENT', 'KILL', 'USER', 'tools', 'TYPE', 'pubsub');
  for (const node of nodes) await pollUntil(isConnected(node, 'watcher', 6));
};

/** Makes the Sentinels log in to each other as the user `peer`, which the first `count` of them restrict. */
const voteAs =
  (rule, count) =>
  async ({ sentinels }) => {
    for (const [i, sentinel] of sentinels.entries())
      await sentinel.cli('ACL', 'SETUSER', 'peer', 'on', '>secret', ...(i < count ? rule : PEER.split(' ')));
    await onAll(sentinels, 'SENTINEL', 'CONFIG', 'SET', 'sentinel-user', 'peer');
    await onAll(sentinels, 'SENTINEL', 'CONFIG', 'SET', 'sentinel-pass', 'secret');
    await onAll(sentinels, 'CLIENT', 'KILL', 'USER', 'tools');
    for (const sentinel of sentinels) await pollUntil(isConnected(sentinel, 'peer', 2));
  };

const configureMaster =
  (...settings) =>
  async ({ master }) => {
    for (const setting of settings) await master.cli('CONFIG', 'SET', ...setting);
    await master.cli('CONFIG', 'REWRITE');
  };

async function happensWithin(ms, check) {
  for (const end = performance.now() + ms; performance.now() < end; await sleep(50))
    if (await check().catch(() => false)) return true;
  return false;
}

/** @returns {Promise<string>} how far the deployment recovers from the death of its master */
async function outcomeOfKill(deployment, expected) {
  const { master } = deployment;
  const reaches = (failure, check) => happensWithin(failure === expected ? NEVER_MS : AT_LAST_MS, check);
  master.kill();
  let promoted;
  const isPromoted = async () => {
    promoted = await deployment.masterNode();
    return promoted !== master;
  };
  if (!(await reaches('no promotion', isPromoted))) return 'no promotion';
  if (!(await reaches('no writes', () => promoted.cli('SET', 'key', 'value')))) return 'no writes';
  if (expected === 'writes') return 'writes';
  // The Sentinels would take ten more seconds to send this.
  await master.restart();
  await master.cli('REPLICAOF', promoted.host, promoted.port);
  const isLinked = async () => (await master.cli('ROLE'))[3] === 'connected';
  return (await reaches('no rejoin', isLinked)) ? 'rejoin' : 'no rejoin';
}

/** The options, a change after the start, the outcome of a kill, and the failure that predicts it. */
const DEPLOYMENTS = {
  'CONFIG is removed': [renamed('CONFIG ""'), undefined, 'no promotion', /promotion-impossible: .* CONFIG/],
  'only the replica has renamed EXEC': [
    {},
    ({ replicas: [replica] }) => {
      fs.appendFileSync(replica.config, 'rename-command EXEC my-exec\n');
      return replica.restart();
    },
    'no promotion',
    /promoted-rejects-writes: .*EXEC/
  ],
  "the Sentinels' user lacks CONFIG REWRITE": [
    {},
    watchAs(without(WATCHER, /config/)),
    'no promotion',
    /promotion-impossible: .*"watcher".* CONFIG REWRITE/
  ],
  "the Sentinels' user lacks CLIENT, so its connections have no name": [
    {},
    watchAs(without(WATCHER, /client/)),
    'no promotion',
    /promotion-impossible: .*"watcher".* CLIENT KILL/
  ],
  "the Sentinels' user lacks a category": [
    {},
    watchAs(['allchannels', '+@all', '-@admin', '+config', '+client']),
    'no promotion',
    /promotion-impossible: .*"watcher" SLAVEOF,/
  ],
  "the Sentinels' user has the documented rule": [{}, watchAs(WATCHER.split(' ')), 'writes'],
  "the Sentinels' user lacks MULTI, so SLAVEOF runs by itself": [
    {},
    watchAs(without(WATCHER, /multi|config/)),
    'writes'
  ],
  'no Sentinel may ask for votes': [
    {},
    voteAs(without(PEER, /sentinel/), 3),
    'no promotion',
    /votes-denied: .*"peer"/
  ],
  'one Sentinel denies its vote': [{}, voteAs(without(PEER, /sentinel/), 1), 'writes'],
  'min-replicas-to-write equals the number of replicas': [
    { replicas: 2, args: ['min-replicas-to-write 2'] },
    undefined,
    'no writes',
    /promoted-rejects-writes: .*min-replicas-to-write/
  ],
  'a replica with priority 0 satisfies min-replicas-to-write': [
    { replicas: 2, args: ['min-replicas-to-write 1'] },
    ({ replicas }) => replicas[0].cli('CONFIG', 'SET', 'replica-priority', 0),
    'writes'
  ],
  'only the master has min-replicas-to-write': [{}, configureMaster(['min-replicas-to-write', 1]), 'writes'],
  "the data exceeds the replica's maxmemory": [
    {},
    ({ replicas }) => replicas[0].cli('CONFIG', 'SET', 'maxmemory', '100kb'),
    'no writes',
    /promoted-rejects-writes: .*maxmemory/
  ],
  'the master lacks masterauth': [
    { password: 'secret' },
    configureMaster(['masteruser', ''], ['masterauth', '']),
    'no rejoin',
    /cannot-rejoin: .*masterauth/
  ],
  'the master has an outdated masterauth': [
    {},
    configureMaster(['masterauth', 'outdated']),
    'no rejoin',
    /cannot-rejoin: .*masterauth/
  ],
  'the master has a masterauth that no node requires': [
    {},
    configureMaster(['masteruser', '']),
    'no rejoin',
    /cannot-rejoin: .*masterauth/
  ],
  'the master needs no masterauth': [{}, configureMaster(['masteruser', ''], ['masterauth', '']), 'rejoin'],
  'the master uses requirepass as masterauth': [
    { password: 'secret' },
    configureMaster(['masteruser', ''], ['masterauth', 'secret']),
    'rejoin'
  ]
};

describe('doctor predicts a failover', { concurrency: 4 }, () => {
  const tested = new Set();
  for (const [title, [options, change, outcome, failure]] of Object.entries(DEPLOYMENTS)) {
    const skip = tested.has(outcome) && unlessLongRun;
    tested.add(outcome);
    it(`${title}: ${outcome}`, { skip }, async (t) => {
      const deployment = await start(t, options);
      await change?.(deployment);
      await deployment.waitUntilReady();
      const report = await examine(deployment.env);
      assert.doesNotMatch(report.text, /tools-only|outdated|secret/);
      const writes = outcome !== 'no promotion' && outcome !== 'no writes';
      assert.deepEqual([report.works, report.survives], [true, writes], complaints(report).join('\n'));
      const { code, stderr } = await runCommand(['failover', '--dry-run'], { env: deployment.env });
      assert.equal(code, failure ? 2 : 0, stderr);
      if (failure) {
        const { id, text } = report.findings.find(({ level }) => level === 'failure');
        assert.match(`${id}: ${text}`, failure);
        assert.ok(inOneLine(stderr).includes(text), stderr);
      } else assert.deepEqual(uncheckedIn(report), []);
      assert.equal(await outcomeOfKill(deployment, outcome), outcome);
    });
  }

  it("gives no verdict on renamed commands until the Sentinels' own names have worked", async (t) => {
    const deployment = await start(t, renamed('CONFIG my-config', 'SLAVEOF my-slaveof'));
    const before = await examine(deployment.env);
    assert.equal(before.survives, null);
    const { advisory, text, advice } = findingOf(before, 'commands-renamed');
    assert.equal(advisory, true);
    assert.match(`${text} ${advice}`, /SLAVEOF, CONFIG.*sentinel rename-command.*doctor --failover/);
    const { stdout } = await runCommand(['doctor'], { env: deployment.env });
    assert.match(inOneLine(stdout), /^jambonz works .* cannot tell whether it would survive/);
    assert.doesNotMatch(stdout, /To migrate/);

    for (const name of ['config', 'slaveof'])
      await onAll(deployment.sentinels, 'SENTINEL', 'SET', 'mymaster', 'rename-command', name, `my-${name}`);
    assert.equal(await outcomeOfKill(deployment, 'rejoin'), 'rejoin');
    // The Sentinels reconnect to each node that they reconfigure, and have no candidate meanwhile.
    let after;
    await pollUntil(async () => {
      after = await examine(deployment.env);
      return after.survives !== false;
    });
    assert.deepEqual([after.survives, findingOf(after, 'commands-renamed')], [true, undefined]);
  });

  it("finds a renamed CONFIG in a category of the Sentinels' user", LONG, async (t) => {
    const deployment = await start(t, {
      ...renamed('CONFIG my-config'),
      users: ['watcher on >secret &* +@admin +@connection +@transaction +@pubsub +info']
    });
    const settings = ['rename-command', 'config', 'my-config', 'auth-user', 'watcher', 'auth-pass', 'secret'];
    await onAll(deployment.sentinels, 'SENTINEL', 'SET', 'mymaster', ...settings);
    await onAll(deployment.nodes, 'CLIENT', 'KILL', 'USER', 'tools', 'TYPE', 'normal');
    for (const node of deployment.nodes) await pollUntil(isConnected(node, 'watcher', 3));
    await deployment.waitUntilReady();

    const report = await examine(deployment.env);
    assert.deepEqual([report.survives, findingOf(report, 'promotion-impossible')], [null, undefined]);
    assert.equal(await outcomeOfKill(deployment, 'writes'), 'writes');
  });

  it("says that it cannot check the Sentinels' auth-pass once a password has changed", async (t) => {
    const { env, replicas } = await start(t, { downAfter: 10_000 });
    const before = await examine(env);
    // Redis 6 counts doctor's CONFIG GET like a CONFIG SET.
    if (!before.facts.nodes[0].version.startsWith('6.'))
      assert.equal(findingOf(before, 'failover-unchecked'), undefined);

    await replicas[0].cli('ACL', 'SETUSER', 'tools', '>another');
    const after = await examine(env);
    assert.match(findingOf(after, 'failover-unchecked').text, /auth-pass after a password change/);
    assert.deepEqual([after.survives, after.exitCode], [true, before.exitCode]);
  });

  it('fails only for a replica that the Sentinels would choose', LONG, async (t) => {
    const { env, replicas, sentinels } = await start(t, { replicas: 2, downAfter: 10_000 });
    const [broken, sound] = replicas;
    const at = ({ host, port }) => `${host}:${port}`;
    const dryRun = async (to) => (await runCommand(['failover', '--dry-run', '--to', at(to)], { env })).code;
    await broken.cli('ACL', 'SETUSER', 'tools', '-slaveof');
    assert.equal((await examine(env)).survives, false);
    assert.deepEqual([await dryRun(broken), await dryRun(sound)], [2, 0]);

    await sound.cli('CONFIG', 'SET', 'replica-priority', 1);
    await sound.cli('CLIENT', 'KILL', 'USER', 'tools', 'TYPE', 'normal');
    const hasPriority = async (sentinel) =>
      /slave-priority,1,/.test(await sentinel.cli('SENTINEL', 'REPLICAS', 'mymaster'));
    for (const sentinel of sentinels) await pollUntil(() => hasPriority(sentinel));
    const report = await examine(env);
    assert.deepEqual([report.survives, findingOf(report, 'promotion-impossible').advisory], [true, true]);
  });

  it("tests the apps' permissions and waitReplicas for a promoted replica", async (t) => {
    const { env, replicas } = await start(t, { downAfter: 10_000 });
    const waiting = await examine({ ...env, JAMBONES_REDIS_WAIT_REPLICAS: '1' });
    assert.deepEqual([waiting.works, waiting.survives], [true, false]);
    assert.ok(findingOf(waiting, 'wait-replicas-tight'));

    await replicas[0].cli('ACL', 'SETUSER', 'default', '-hset', '-get');
    const denied = await examine(env);
    assert.deepEqual([denied.works, denied.survives], [true, false]);
    assert.match(findingOf(denied, 'promoted-rejects-writes').text, /GET, HSET/);
  });

  it("says what the apps' user cannot check, and checks it with operator.env", async (t) => {
    const { env, nodes } = await start(t, { settings: 'documented', replicas: 2, downAfter: 10_000 });
    await onAll(nodes, 'ACL', 'SETUSER', 'sentinel', '-slaveof');
    const asApp = await examine(env);
    // Nothing delays the restart of these nodes.
    const idsIn = (report) => complaints(report).map((text) => text.split(':')[0]);
    assert.deepEqual([idsIn(asApp), asApp.survives], [['quick-restart'], true]);
    const { stdout } = await runCommand(['doctor'], { env });
    assert.match(
      inOneLine(stdout),
      /^jambonz works .* would survive a failover, but some conditions were not checked\. Examined/
    );
    assert.match(
      inOneLine(stdout),
      /Not checked.* the Sentinels' permissions.* operator's credentials would settle .*operator\.env.* doctor --failover/
    );

    const cwd = temporaryFolder('promotion-');
    const lines = Object.entries(env).map((pair) => pair.join('='));
    fs.writeFileSync(path.join(cwd, 'app.env'), lines.join('\n'));
    const { username, password } = documentedLogin('operator.env');
    const operator = {
      ...env,
      JAMBONES_REDIS_SENTINEL_USERNAME: username,
      JAMBONES_REDIS_SENTINEL_PASSWORD: password,
      JAMBONES_REDIS_SENTINEL_SERVER_USERNAME: username,
      JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: password
    };
    const asOperator = async () =>
      JSON.parse((await runCommand(['doctor', '--json'], { env: operator, cwd })).stdout);
    assert.match(findingOf(await asOperator(), 'promotion-impossible').text, /"sentinel" SLAVEOF/);
    await onAll(nodes, 'ACL', 'SETUSER', 'sentinel', '+slaveof');
    const repaired = await asOperator();
    assert.deepEqual([idsIn(repaired), uncheckedIn(repaired)], [['quick-restart'], []]);
  });

  it('sees min-replicas-to-write with one replica without CONFIG GET', async (t) => {
    const { env } = await start(t, { settings: 'documented', args: ['min-replicas-to-write 1'] });
    assert.match(findingOf(await examine(env), 'promoted-rejects-writes').text, /min-replicas-to-write/);
  });
});
