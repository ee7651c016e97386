'use strict';

// How `doctor --failover` without Sentinels starts and ends if it sees no failover, and what it shows meanwhile.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { checkConfiguration } = require('../../cli/checks/configuration');
const { readConfiguration } = require('../../cli/connection/configuration');
const { runDrill } = require('../../cli/doctor/drill');
const { problemOf } = require('../../cli/doctor/drill/findings');
const { measure } = require('../../cli/doctor/drill/measure');
const { switchOver } = require('../../scripts/servers/replicated-pair');
const { proxiesFor, redisFor } = require('../support/fixtures');
const { CTRL_C, noTerminal, runInTerminal } = require('../support/in-terminal');
const { inOneLine, runCommand } = require('../support/run-command');
const { REFUSALS } = require('../support/write-refusals');
const { moreWritesOn, serviceFor, startDrill, testKeysOn } = require('./drills');

const envOf = ({ host, port }) => ({ JAMBONES_REDIS_HOST: `${host}:${port}` });

describe('a drill without a failover', { concurrency: 3, timeout: 300_000 }, () => {
  it('goes on after a reset, sends few commands, and touches only its own keys', async (t) => {
    const server = await redisFor(t);
    const [proxy] = (await proxiesFor(t, [server])).proxies;
    const [drill, second] = await Promise.all([startDrill(t, envOf(proxy)), startDrill(t, envOf(server))]);
    const commands = [];
    const startedAt = performance.now();
    proxy.faultFor = (command) => void commands.push(command);

    const other = await second.interrupt();
    assert.deepEqual([other.lost, other.exitCode, other.steps], [0, 2, []]);
    proxy.dropConnections();
    await drill.shows(/Z the connection was closed.*Z writes are acknowledged again/s);
    // A drill that has reached another server ends after fewer writes than these.
    for (let i = 0; i < 15; i++) await moreWritesOn(server);

    const report = await drill.interrupt();
    assert.deepEqual([report.lost, report.repeated, report.endedBy, report.exitCode], [0, 0, 'signal', 2]);
    assert.match(report.said('failover-failed'), /^failure: .*no other server.*closed the connection/);
    assert.ok(commands.length / ((performance.now() - startedAt) / 1000) < 300);
    const withData = commands.filter(([name]) => !/^(?:hello|client|config|info|role|ping)$/i.test(name));
    assert.ok(withData.length > 100);
    assert.deepEqual(
      withData.filter(([, key]) => !key.startsWith('jambonz:doctor:')),
      []
    );
    assert.deepEqual(await testKeysOn(server), []);
  });

  it('ends when its time is up', async (t) => {
    const server = await redisFor(t);
    const ignore = () => {};
    const facts = await measure(readConfiguration(envOf(server)).options, {
      signal: new AbortController().signal,
      limitMs: 200,
      onStart: ignore,
      onChange: ignore,
      onProgress: ignore,
      onEnd: ignore
    });
    assert.deepEqual([facts.endedBy, facts.lost], ['time-limit', 0]);
    assert.match(problemOf(facts), /time was up/);
    assert.deepEqual(await testKeysOn(server), []);
  });

  const OUTAGES = {
    'is down': [({ primary }) => primary.kill(), /Z the connection was closed/],
    hangs: [({ primary }) => primary.pause(), /Z the server is silent/],
    'is a replica': [switchOver, /Z the server refuses writes/]
  };
  for (const [title, [fault, line]] of Object.entries(OUTAGES)) {
    it(`reports at Ctrl-C while the server ${title}, and claims nothing about a loss`, async (t) => {
      const service = await serviceFor(t);
      const drill = await startDrill(t, service.env);
      await moreWritesOn(service.replica);
      await fault(service);
      await drill.shows(line);

      const report = await drill.interrupt();
      assert.deepEqual([report.lost, report.repeated, report.exitCode], [null, null, 2]);
      assert.match(report.said('failover-failed'), /Writes did not work at the end/);
      assert.match(report.said('writes-unchecked'), /expires/);
      assert.equal(report.said('writes-kept'), '');
      const [key] = await testKeysOn(service.replica);
      assert.ok((await service.replica.cli('TTL', key)) > 0);
    });
  }

  it('fails at Ctrl-C if the other server that it has reached is a replica', async (t) => {
    const service = await serviceFor(t);
    const drill = await startDrill(t, service.env);
    service.move();
    service.primary.kill();
    await drill.shows(/Z reached another server.*Z the server refuses writes/s);

    const report = await drill.interrupt();
    assert.deepEqual([report.lost, report.exitCode], [null, 2]);
    assert.match(report.problem, /reached another server, but writes did not work/);
    assert.equal(report.said('primary-changed'), '');
  });

  it('does not advise a restart that would lead the apps from the primary to a replica', async (t) => {
    const service = await serviceFor(t);
    const drill = await startDrill(t, service.env);
    service.move();

    const report = await drill.interrupt();
    assert.equal(report.exitCode, 2);
    assert.doesNotMatch(report.said('failover-failed'), /restart|is lost/i);
    assert.match(report.said('writes-unchecked'), /READONLY/);
  });

  it('leaves a key that expires if it is killed, even after the server has lost the list', async (t) => {
    const server = await redisFor(t);
    const drill = await startDrill(t, envOf(server));
    await server.cli('FLUSHALL');
    await moreWritesOn(server);
    drill.child.kill('SIGKILL');

    const [key, ...others] = await testKeysOn(server);
    assert.deepEqual(others, []);
    assert.ok((await server.cli('TTL', key)) > 20 * 60, 'the list outlasts the longest drill');
  });

  it('shows and counts writes that fail', async (t) => {
    const server = await redisFor(t);
    const drill = await startDrill(t, envOf(server));
    await REFUSALS.OOM(server);
    await drill.shows(/Z writes fail \(OOM\)/);

    const report = await drill.interrupt();
    assert.deepEqual([report.lost, report.failed], [0, { OOM: report.written - report.acknowledged }]);
    assert.match(report.said('writes-failed'), /^warning: .* OOM/);
    assert.deepEqual(await testKeysOn(server), []);
  });

  it('does not let its reads fail the writes that wait for a replica', async (t) => {
    const server = await redisFor(t);
    const drill = await startDrill(t, envOf(server));
    await server.cli('CONFIG', 'SET', 'min-replicas-to-write', 1);
    await drill.shows(/Z the server refuses writes/);
    // A read that depends on a refused write makes it fail after two seconds.
    await sleep(3000);
    await server.cli('CONFIG', 'SET', 'min-replicas-to-write', 0);
    await drill.shows(/Z writes are acknowledged again/);

    const report = await drill.interrupt();
    assert.deepEqual([report.lost, report.failed, report.failedReads], [0, {}, {}]);
    assert.ok(report.outage >= 3000, report.text);
  });

  it('does not start if the checks find a failure, or if it may not write its key', async (t) => {
    const server = await redisFor(t, { users: ['app on >pw ~active-call-sids:* ~redis-native:* +@all'] });
    const outputWith = async (password) => {
      const env = { ...envOf(server), JAMBONES_REDIS_USERNAME: 'app', JAMBONES_REDIS_PASSWORD: password };
      const { code, stdout, stderr } = await runCommand(['doctor', '--failover'], { env });
      assert.equal(code, 2);
      assert.doesNotMatch(stdout, /start the failover/);
      return inOneLine(stdout + stderr);
    };
    assert.match(await outputWith('wrong'), /WRONGPASS.*No failover was started/);
    assert.match(await outputWith('pw'), /The drill cannot start: .*NOPERM/);
  });

  it('does not start at the default address if no variable is set', async (t) => {
    const { options } = readConfiguration(envOf(await redisFor(t)));
    const facts = { configuration: readConfiguration({}).facts };
    await assert.rejects(
      runDrill({ facts, options, findings: checkConfiguration(facts) }, {}),
      /no JAMBONES_REDIS_/
    );
  });

  it('keeps one live line in a terminal, and reports at Ctrl-C', { skip: noTerminal }, async (t) => {
    const server = await redisFor(t);
    const { code, text } = await runInTerminal(['doctor', '--failover'], {
      env: envOf(server),
      after: /00:01 {2}\d+ writes {2}wait \d+\.\d s/,
      type: CTRL_C
    });
    assert.equal(code, 2);
    assert.equal(text.split('\n').filter((line) => / writes {2}wait /.test(line)).length, 1);
    assert.match(
      inOneLine(text),
      /start the failover with .*FAILURE.* writes waited up to .* none of \d+ writes was lost/
    );
  });
});
