// test: cli sensitive
'use strict';

// `failover` and `doctor --failover`, if a step fails or the servers change meanwhile. sweep.js fails every step.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { SOON, at, writableMaster } = require('../failover/command-checks');
const { holdAnnouncement } = require('../failover/pause-leader');
const { sentinelsFor } = require('../support/fixtures');
const { noTerminal, runInTerminal } = require('../support/in-terminal');
const { LONG, unlessLongRun } = require('../support/long-tests');
const { pollUntil } = require('../support/poll-until');
const { inOneLine, runCommand } = require('../support/run-command');
const { REQUEST, failoverRound, startBehindProxies, startWriter } = require('./failover-round');

const FAILOVER = ['failover', '--yes'];

const roleOf = async (node) => (await node.cli('ROLE').catch(() => []))[0];

describe('a failover in which a step fails', { concurrency: 2 }, () => {
  for (const [name, fault, step, options] of [
    ['failover', 'request lost', 'failover, master: client pause', {}],
    ['failover', 'reply lost', 'failover, Sentinel: sentinel failover', {}],
    ['failover', 'request lost', 'failover, replica: config rewrite', LONG],
    ['failover', 'request lost', 'failover, replica: config set replica-priority', LONG],
    ['failover', 'closed pipe', 'checks, replica: config set replica-priority', LONG],
    ['doctor', 'SIGINT', 'failover, master: client pause', LONG]
  ]) {
    it(`${name} loses no write: ${fault} at "${step}"`, options, async (t) => {
      const { failed, lost, text } = await failoverRound(t, name, fault, step);
      assert.deepEqual({ failed, lost }, { failed: step, lost: 0 }, text);
    });
  }

  for (const step of ['checks, master: exec', 'checks, master: role']) {
    it(`repeats a check whose connection is reset at "${step}"`, LONG, async (t) => {
      const { failed, code, text } = await failoverRound(t, 'failover', 'request lost', step);
      assert.deepEqual({ failed, code }, { failed: step, code: 0 }, text);
    });
  }

  it('claims no pause that a stalled master has not confirmed', LONG, async (t) => {
    const { code, text } = await failoverRound(t, 'failover', 'stall', 'failover, master: client pause');
    assert.doesNotMatch(text, /writes are paused at|and has all writes/);
    assert.notEqual(code, 0, text);
  });

  it("loses no write without the Sentinels' events", LONG, async (t) => {
    const deployment = await sentinelsFor(t, SOON);
    const countLost = startWriter(t, deployment);
    const { ended } = await startBehindProxies(
      t,
      deployment,
      FAILOVER,
      (command) => command === 'psubscribe *' && 'silence'
    );
    const { code, text } = await ended;
    assert.deepEqual([code, await countLost()], [0, 0], text);
  });

  it('keeps the master, and says so in JSON, if its request is lost', LONG, async (t) => {
    const deployment = await sentinelsFor(t, SOON);
    const onCommand = (command) => command === REQUEST && 'request lost';
    const { ended } = await startBehindProxies(t, deployment, [...FAILOVER, '--json'], onCommand);
    const { exitCode, problems } = JSON.parse((await ended).text);
    assert.deepEqual([exitCode, problems], [2, ['the Sentinels selected no replica: timeout']]);
    assert.equal(await writableMaster(deployment), deployment.master);
  });

  it('does not need to list the clients or to read their permissions', LONG, async (t) => {
    const deployment = await sentinelsFor(t, SOON);
    for (const lost of [/^client list$/, /^acl getuser/, /^acl dryrun/]) {
      let isChecking = false;
      // The command checks the apps' users after it has checked its own at each Sentinel.
      const { ended } = await startBehindProxies(t, deployment, ['failover', '--dry-run'], (command) => {
        isChecking ||= command.startsWith('sentinel failover');
        return isChecking && lost.test(command) && 'request lost';
      });
      const { code, text } = await ended;
      assert.equal(code, 0, text);
    }
  });

  it('reports a loss if another client ends the pause', LONG, async (t) => {
    const deployment = await sentinelsFor(t, SOON);
    let isRequested = false;
    let written;
    const { ended } = await startBehindProxies(t, deployment, FAILOVER, async (command, server) => {
      isRequested ||= command === REQUEST;
      if (isRequested && command === 'info replication' && server !== deployment.master)
        written ??= deployment.master
          .cli('CLIENT', 'UNPAUSE')
          .then(() => deployment.master.cli('SET', 'lost', 'yes'));
      await written;
    });
    const { code, text } = await ended;
    assert.match(inOneLine(text), /may be lost: \S+ accepted writes after the pause had begun/);
    assert.equal(code, 1);
  });

  it('promotes the replica again if the Sentinels announce it after the rollback', async (t) => {
    const deployment = await sentinelsFor(t, { ...SOON, failoverTimeout: 20_000, priorities: [10, 100] });
    const [selected] = deployment.replicas;
    let leader;
    let held;
    let announced;
    // The leader learns of the promotion only when the command that undoes it is on its way.
    const announce = async () => {
      await (await held)();
      await deployment.waitForMasterChange(deployment.master.port);
    };
    const { ended } = await startBehindProxies(t, deployment, FAILOVER, async (command, server) => {
      if (command === REQUEST) {
        leader = server;
        held = holdAnnouncement(leader, deployment.name);
        await held;
      }
      if (!leader || server !== selected || command !== 'exec' || announced) return undefined;
      announced = announce();
      await announced;
      return 'reply lost';
    });

    const { code, text } = await ended;
    assert.ok(announced, text);
    assert.equal(await roleOf(await deployment.masterNode()), 'master', text);
    assert.equal(await writableMaster(deployment), selected);
    assert.equal(await roleOf(deployment.master), 'slave');
    assert.match(inOneLine(text), /may be lost: \S+ was a second master/);
    assert.equal(code, 1);
  });
});

describe('a failover whose servers change', { concurrency: 2 }, () => {
  const answerAfter = (args, { env }, meanwhile) =>
    runInTerminal(args, { env, after: /y\/N/, meanwhile, type: 'y\n' });

  for (const [args, skip] of [
    [['failover'], noTerminal],
    [['doctor', '--failover'], noTerminal || unlessLongRun]
  ]) {
    it(`${args[0]} refuses if the master has changed during its question`, { skip }, async (t) => {
      const deployment = await sentinelsFor(t, SOON);
      let master;
      const { code, text } = await answerAfter(args, deployment, async () => {
        await runCommand(FAILOVER, { env: deployment.env });
        await deployment.waitUntilReady();
        master = await deployment.masterNode();
      });
      assert.match(inOneLine(text), /No failover was started: - \S+ is no longer the master/);
      assert.equal(code, 2);
      assert.equal(await writableMaster(deployment), master);
    });
  }

  it('loses no write if the replicas have restarted during its question', {
    skip: noTerminal || unlessLongRun
  }, async (t) => {
    const deployment = await sentinelsFor(t, SOON);
    const countLost = startWriter(t, deployment);
    const { code, text } = await answerAfter(['failover'], deployment, async () => {
      await Promise.all(deployment.replicas.map((replica) => replica.restart()));
      await deployment.waitUntilReady();
    });
    assert.deepEqual([code, await countLost()], [0, 0], text);
  });

  it('warns if the Sentinels promote a replica that it cannot reach', LONG, async (t) => {
    const deployment = await sentinelsFor(t, { ...SOON, priorities: [0, 100] });
    const [unplanned] = deployment.replicas;
    let isRequested = false;
    const { child, ended } = await startBehindProxies(t, deployment, FAILOVER, async (command, server) => {
      if (command !== REQUEST) return isRequested && server === unplanned && 'request lost';
      isRequested = true;
      child.kill('SIGSTOP');
      await unplanned.cli('CONFIG', 'SET', 'replica-priority', 1);
      await pollUntil(async () =>
        /priority,1,/.test(await server.cli('SENTINEL', 'REPLICAS', deployment.name))
      );
      return child.kill('SIGCONT');
    });
    const { code, text } = await ended;
    assert.match(inOneLine(text), /may be lost: .* a replica that this command cannot reach/);
    assert.equal(code, 2);
  });

  it('promotes the requested replica if the other one stops during its wait', LONG, async (t) => {
    const deployment = await sentinelsFor(t, SOON);
    const [requested, other] = deployment.replicas;
    const countLost = startWriter(t, deployment);
    const args = [...FAILOVER, '--to', at(requested)];
    const { ended } = await startBehindProxies(t, deployment, args, async (command) => {
      if (command === 'config set replica-priority 1') await other.stop();
    });
    const { text } = await ended;
    assert.ok(text.includes(`${at(requested)} is the master`), text);
    assert.equal(await countLost(), 0);
  });

  it('does not call a node the master that has stopped after its announcement', LONG, async (t) => {
    const deployment = await sentinelsFor(t, { ...SOON, priorities: [10, 100] });
    let isRequested = false;
    const { ended } = await startBehindProxies(t, deployment, FAILOVER, async (command) => {
      isRequested ||= command === REQUEST;
      if (isRequested && command.startsWith('replicaof')) await deployment.replicas[0].stop();
    });
    const { code, text } = await ended;
    assert.match(inOneLine(text), /was promoted\..* no longer confirms its role as master/);
    assert.doesNotMatch(inOneLine(text), /is the master|does not replicate/);
    assert.equal(code, 1);
  });

  const changes = {
    'is no longer the master': ({ master, replicas }) =>
      master.cli('REPLICAOF', master.host, replicas[1].port),
    'does not catch up': async ({ master, replicas }) => {
      await replicas[0].cli('CLIENT', 'PAUSE', 60_000, 'WRITE');
      await master.cli('SET', 'key', 'value');
    },
    'too few for a failover': ({ sentinels }) => Promise.all(sentinels.slice(1).map((one) => one.stop())),
    NOPERM: ({ master }) => master.cli('ACL', 'SETUSER', 'default', '-client')
  };
  for (const [reason, change] of Object.entries(changes)) {
    it(`refuses after its wait: ${reason}`, LONG, async (t) => {
      const deployment = await sentinelsFor(t, SOON);
      const sent = [];
      const args = [...FAILOVER, '--to', at(deployment.replicas[0])];
      const { ended } = await startBehindProxies(t, deployment, args, async (command) => {
        sent.push(command);
        if (command === 'config set replica-priority 1') await change(deployment);
      });
      const { code, text } = await ended;
      assert.match(inOneLine(text), new RegExp(reason));
      assert.deepEqual([code, sent.includes(REQUEST)], [2, false]);
    });
  }
});
