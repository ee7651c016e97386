'use strict';

// The helpers work without EVAL, so doctor only says what is lost.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { dial } = require('../../cli/connection/dial');
const { tryCommandsOf } = require('../../cli/facts/command-test');
const { complaints, examine } = require('../support/examine');
const { redisFor, sentinelsFor } = require('../support/fixtures');

const LOSSES = /EVAL.* count twice.* drop a caller.* createHash.* decrKeyIfExists.* purgeCalls/;
const userWithout = (rules) => ({ users: [`default on nopass ~* &* +@all ${rules}`] });

async function reportWith(t, options) {
  const { host, port } = await redisFor(t, options);
  return examine({ JAMBONES_REDIS_HOST: host, JAMBONES_REDIS_PORT: String(port) });
}

function assertOnlyAdvice(report) {
  assert.equal(complaints(report).length, 1, complaints(report).join('\n'));
  const { text, advisory } = report.findings.find(({ id }) => id === 'counters-denied');
  assert.match(text, LOSSES);
  assert.deepEqual([advisory, report.works], [true, true]);
}

describe('doctor on a server without scripts', { concurrency: true }, () => {
  for (const [title, options] of Object.entries({
    denied: userWithout('-@scripting'),
    renamed: { args: ['rename-command EVAL hidden'] },
    disabled: { args: ['rename-command EVAL ""'] }
  })) {
    it(`gives only advice if EVAL is ${title}`, async (t) => assertOnlyAdvice(await reportWith(t, options)));
  }

  it('requires HSETNX only if the scripts cannot run', async (t) => {
    assert.deepEqual(complaints(await reportWith(t, userWithout('-hsetnx'))), []);
    const report = await reportWith(t, userWithout('-hsetnx -eval'));
    assert.match(complaints(report).join('\n'), /^commands-denied: .*: HSETNX$/m);
    assert.equal(report.works, false);
  });

  it("can still ask for another user's permissions", async (t) => {
    const server = await redisFor(t, {
      args: ['rename-command EVAL ""'],
      users: ['app on >app ~* +@all -lpop']
    });
    if (/^redis_version:6\./m.test(await server.cli('INFO')))
      return t.skip('not applicable without ACL DRYRUN');
    const { client } = await dial({ host: server.host, port: server.port });
    t.after(() => client.disconnect());
    assert.deepEqual((await tryCommandsOf(client, 'app', {})).denied, ['LPOP']);
  });

  it('expects a failover to work if only a replica denies EVAL, unless it denies HSETNX too', async (t) => {
    const { replicas, env } = await sentinelsFor(t, { replicas: 1 });
    await replicas[0].cli('ACL', 'SETUSER', 'default', '-eval');
    const report = await examine(env);
    const { text, advisory } = report.findings.find(({ id }) => id === 'counters-denied');
    assert.match(text, LOSSES);
    assert.deepEqual([advisory, report.survives], [true, true]);

    await replicas[0].cli('ACL', 'SETUSER', 'default', '-hsetnx');
    assert.match(complaints(await examine(env)).join('\n'), /^promoted-rejects-writes: .*: HSETNX$/m);
  });
});
