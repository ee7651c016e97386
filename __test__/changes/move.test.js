// test: cli slow
'use strict';

// `move`, if a step fails or the servers change meanwhile. sweep.js fails every step.

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { promisify } = require('node:util');
const { askOnce } = require('../../scripts/servers/resp-client');
const { redisFor } = require('../support/fixtures');
const { LONG } = require('../support/long-tests');
const { BIN } = require('../support/run-command');
const { LocalDeployment } = require('./local-deployment');
const { connectApp, failOver, migrationRound, moveWithFault, passwordsRound } = require('./move-round');

const FINISH = 'passwords --finish';
const TEST_AT_SENTINEL = 'change, Sentinel: remove passwords of app';

async function running(t) {
  const deployment = await LocalDeployment.setUp(t);
  await deployment.startServers();
  return {
    deployment,
    old: deployment.variables('app.env'),
    file: path.join(deployment.cwd, 'passwords.json')
  };
}

async function rotating(t) {
  const fixture = await running(t);
  await fixture.deployment.completes('passwords');
  fixture.deployment.confirmInstallation();
  return fixture;
}

describe('move passwords', { concurrency: 2 }, () => {
  it('keeps the old passwords after Ctrl-C during its test', async (t) => {
    const { deployment, old } = await rotating(t);
    const { code, text } = await deployment.move(FINISH, async (command, server, child) => {
      if (command.startsWith('acl setuser app resetpass')) child.kill('SIGINT');
      // A server may save its configuration while the password is missing.
      if (command.startsWith('acl setuser app #')) await server.cli('SENTINEL', 'FLUSHCONFIG');
    });
    await deployment.sentinels[0].restart();
    assert.equal(await deployment.countAccepting(old), 6);
    assert.match(text, /Interrupted\. The old passwords remain valid/);
    assert.equal(code, 2);
  });

  it('names a failure to save the restored password', LONG, async (t) => {
    const { deployment, old } = await rotating(t);
    const { text } = await deployment.move(FINISH, async (command, server, child) => {
      if (!command.startsWith('acl setuser app resetpass')) return;
      await server.cli('ACL', 'SETUSER', 'operator', '-sentinel');
      child.kill('SIGINT');
    });
    assert.match(text, /could not save its configuration.*NOPERM.*The old passwords remain valid/);
    assert.equal(await deployment.countAccepting(old), 6);
  });

  it('restores the old password that a killed run has removed', async (t) => {
    const { deployment, old } = await rotating(t);
    await connectApp(t, deployment, old);
    const killed = await moveWithFault(deployment, FINISH, 'SIGKILL', TEST_AT_SENTINEL);
    assert.equal(await deployment.countAccepting(old), 5);

    const partial = await deployment.move(
      FINISH,
      (_, server) => server === deployment.nodes[2] && 'request lost'
    );
    assert.match(partial.text, /may reject the apps' old password/);

    const { text } = await deployment.move(FINISH);
    assert.match(
      text,
      new RegExp(`Restoring the apps' old password on [\\d.]+:${deployment.sentinels[0].port}, because`)
    );
    assert.match(text, /still has the old password, which remains valid/);
    assert.doesNotMatch(text, /Nothing was changed/);
    assert.equal(await deployment.countAccepting(old), 6);
    assert.match(killed.text, /If this command is killed, run it again/);
  });

  it('names the variables that read their password from elsewhere, and finishes', async (t) => {
    const { deployment } = await running(t);
    const appEnv = deployment
      .read('app.env')
      .replace(/SENTINEL_PASSWORD=.*/, 'SENTINEL_PASSWORD=$(cat secret)')
      .replace(/SERVER_PASSWORD=.*/, 'SERVER_PASSWORD_FILE=secret');
    fs.writeFileSync(path.join(deployment.cwd, 'app.env'), appEnv);

    const { text } = await deployment.move('passwords');
    assert.match(text, /SENTINEL_PASSWORD in app\.env, \w+_SERVER_PASSWORD_FILE in app\.env/);
    assert.doesNotMatch(text, /this folder has the new ones/);
    deployment.confirmInstallation();
    await deployment.completes(FINISH);
  });

  it('saves the restored password even if it then refuses', LONG, async (t) => {
    const { deployment, old, file } = await rotating(t);
    const [sentinel] = deployment.sentinels;
    await moveWithFault(deployment, FINISH, 'SIGKILL', TEST_AT_SENTINEL);
    await sentinel.cli('SENTINEL', 'FLUSHCONFIG');

    // With this start time, the app's connection is older than the new passwords.
    await connectApp(t, deployment, old);
    const startedAt = Date.now() + 600_000;
    fs.writeFileSync(file, JSON.stringify({ ...JSON.parse(deployment.read(file)), startedAt }));
    assert.match((await deployment.move(FINISH)).text, /These logged in with the old password/);

    await sentinel.restart();
    assert.equal(await deployment.countAccepting(old), 6);
  });

  it('names the server at which it cannot restore the old password', LONG, async (t) => {
    const { deployment } = await rotating(t);
    const { code, text } = await deployment.move(
      FINISH,
      (command) => /^acl setuser app #/.test(command) && 'request lost'
    );
    assert.match(
      text,
      new RegExp(`:${deployment.sentinels[0].port} has not confirmed .* locked out.* again`)
    );
    assert.equal(code, 2);
  });

  it('never restores the passwords of a finished change', LONG, async (t) => {
    const { deployment, old, file } = await rotating(t);
    const rotation = deployment.read(file);
    await deployment.completes(FINISH);

    fs.writeFileSync(file, rotation);
    await moveWithFault(deployment, FINISH, 'SIGKILL', 'change, node: config rewrite');
    await deployment.completes('passwords');
    assert.equal(await deployment.countAccepting(old), 0);
  });

  it('leaves no incomplete passwords.json behind', LONG, async (t) => {
    const { deployment, file } = await running(t);
    // A file may have one block of 512 bytes.
    const args = ['-c', 'ulimit -f 1; exec "$@"', 'sh', process.execPath, BIN, 'move', 'passwords'];
    await assert.rejects(promisify(execFile)('sh', args, { cwd: deployment.cwd }), /EFBIG/);
    assert.equal(fs.existsSync(file), false);
  });

  it('refuses while another run is in progress', async (t) => {
    const { deployment } = await running(t);
    let second;
    const first = await deployment.move('passwords', async (command, _, child) => {
      if (second || !command.startsWith('acl setuser')) return;
      child.kill('SIGSTOP');
      second = deployment.move('passwords').finally(() => child.kill('SIGCONT'));
    });
    assert.match((await second).text, /Nothing was changed\. Another run/);

    // On a busy machine, the first run is stopped for longer than the deadline of its command.
    if (first.code !== 0) await deployment.completes('passwords');
    assert.equal(await deployment.countAccepting(deployment.variables('app.env')), 6);
  });

  for (const [fault, step] of [
    ['stall', 'change, node: client pause'],
    ['request lost', 'change, node: restore passwords']
  ]) {
    it(`locks no app out: ${fault} at "${step}"`, LONG, async (t) => {
      assert.equal((await passwordsRound(t, fault, step)).failed, step);
    });
  }
});

describe('the steps of a migration', { concurrency: 2 }, () => {
  async function locked(t) {
    const deployment = await LocalDeployment.setUp(t, await redisFor(t));
    await deployment.completes('users');
    await deployment.startServers();
    await deployment.completes('lock');
    return deployment;
  }

  it('ask for a second run after a signal or a missing reply', async (t) => {
    const deployment = await LocalDeployment.setUp(t, await redisFor(t));
    for (const [fault, command, expected] of [
      ['request lost', 'role', 2],
      ['request lost', 'config rewrite', 2],
      ['SIGINT', 'acl setuser', 'SIGINT']
    ]) {
      const { code, text } = await moveWithFault(deployment, 'users', fault, `change, old Redis: ${command}`);
      assert.match(text, /only partly applied.* move users again/);
      assert.equal(code, expected);
    }
  });

  it('accept an old Redis that cannot save its configuration', async (t) => {
    const old = await redisFor(t);
    const deployment = await LocalDeployment.setUp(t, old);
    fs.rmSync(old.dir, { recursive: true });
    const { code, text } = await deployment.move('users');
    assert.match(text, /cannot save this step/);
    assert.equal(code, 0);
  });

  it('forget resets no Sentinel unless a replica can be promoted', async (t) => {
    const { deployment } = await running(t);
    const [, ...replicas] = deployment.nodes;
    for (const replica of replicas) await replica.cli('CONFIG', 'SET', 'replica-priority', 0);

    const sent = [];
    const { code, text } = await deployment.move('forget', (command) => sent.push(command));
    assert.match(text, /Nothing was changed\. .*replica-priority 0/);
    assert.deepEqual([code, sent.includes('sentinel reset mymaster')], [2, false]);
  });

  it('lock keeps deliberate priorities, and completes an interrupted run', LONG, async (t) => {
    const deployment = await locked(t);
    const { cwd, nodes } = deployment;
    for (const [i, priority] of [0, 10, 0].entries())
      await nodes[i].cli('CONFIG', 'SET', 'replica-priority', priority);
    fs.appendFileSync(path.join(cwd, nodes[2].original), 'replica-priority 0\n');

    const { code, text } = await deployment.move('lock');
    const replies = await Promise.all(nodes.map((node) => node.cli('CONFIG', 'GET', 'replica-priority')));
    assert.deepEqual([code, replies.map(([, priority]) => priority)], [0, ['100', '10', '0']], text);
    assert.match(text, /now has replica-priority 100 instead of 0.* has replica-priority 0/);
    assert.match(deployment.read(nodes[2].original), /replica-priority 0\n/);

    // A run that was interrupted earlier has raised no priority.
    for (const node of nodes) await node.cli('CONFIG', 'SET', 'replica-priority', 0);
    await deployment.completes('lock');
    assert.equal((await nodes[2].cli('CONFIG', 'GET', 'replica-priority'))[1], '100');
  });

  it('are completed by a second run', LONG, async (t) => {
    const step = 'change, node: config rewrite';
    assert.equal((await migrationRound(t, 'request lost', step)).failed, step);
  });

  it('lock --back keeps the old credentials disabled if the master changes meanwhile', LONG, async (t) => {
    const deployment = await locked(t);
    const { old } = deployment;
    const elsewhere = await redisFor(t);
    let hasWaited = false;
    let demotion;
    const { code, text } = await deployment.move('lock --back', async (command, server) => {
      hasWaited ||= command.startsWith('sentinel replicas');
      if (!hasWaited || server !== old) return;
      // The last commands can arrive after the test has stopped its servers, so this is sent only once.
      demotion ??= old.cli('REPLICAOF', elsewhere.host, elsewhere.port);
      await demotion;
    });
    await assert.rejects(askOnce({ port: old.port }, 'PING'), { code: 'NOAUTH' });
    assert.match(text, /is no longer the master/);
    assert.equal(code, 2);
  });

  it(
    'forget does not take an unreachable old Redis for stopped, and explains a closed pipe',
    LONG,
    async (t) => {
      const deployment = await locked(t);
      await failOver(deployment);
      const { text } = await deployment.move(
        'forget',
        (_, server) => server === deployment.old && 'request lost'
      );
      assert.match(text, /the old Redis \S+ is still connected to the master/);

      await deployment.old.stop();
      assert.match(
        (await moveWithFault(deployment, 'forget', 'closed pipe', 1)).text,
        /Interrupted.* move forget again/
      );
    }
  );
});
