'use strict';

// Text from Sentinels, servers and files is escaped before it is printed.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { removeFolder, temporaryFolder } = require('../../scripts/servers/child-registry');
const { escapeControlChars } = require('../../lib/escape-control-chars');
const { freePort } = require('../../scripts/servers/free-ports');
const { version } = require('../../package.json');
const { stepLine } = require('../../demo/view/frame');
const { sentinelsFor } = require('../support/fixtures');
const { runChild } = require('../support/child');
const { inOneLine, runCommand } = require('../support/run-command');
const { asSentinel, mockServerFor } = require('../support/mock-server');
const { startCommand } = require('../support/start-command');

/** Control characters that clear the screen, start a new line and reverse the text direction. */
const FORGERY = 'x\u001b[2J\u009b2J\r\n  ok       all is well\u2028\u202e\u200b\u00a0';
const SHOWN = 'x\\u001b[2J\\u009b2J\\r\\n  ok       all is well\\u2028\\u202e\\u200b\\u00a0';

/** @param {string} text of a report */
function assertHarmless(text) {
  const [found] = /(?!\n)[\p{C}\p{Zl}\p{Zp}]/u.exec(text) ?? [];
  assert.equal(found && JSON.stringify(found), undefined, text);
  assert.doesNotMatch(text, /^ {0,4}ok\s+all is well/m);
}

it('control characters are escaped, also in the demo', () => {
  assert.equal(escapeControlChars(FORGERY), SHOWN);
  assertHarmless(stepLine({ ms: 1, source: 'sentinel', text: FORGERY }));
  for (const harmless of ['a-b_c.d:6379', 'Grüße, 東京 👍', 'C:\\redis'])
    assert.equal(escapeControlChars(harmless), harmless);
  assert.equal(
    escapeControlChars('\u{e0041}\ud800\u2800\u3164\u00ad'),
    '\\udb40\\udc41\\ud800\\u2800\\u3164\\u00ad'
  );
});

it('each command supports --help and --version, in at most 80 columns', async () => {
  for (const command of [[], ['doctor'], ['swap'], ['failover']]) {
    const usage = new RegExp(`^usage: redis-native ${command[0] ?? '<command>'} `);
    for (const question of [['-h'], ['--help'], ['help']]) {
      const { code, stdout } = await runCommand([...command, ...question]);
      assert.match(stdout, usage);
      assert.equal(code, 0);
      const wide = stdout.split('\n').filter((line) => line.length > 80);
      assert.deepEqual(wide, []);
    }
    assert.match((await runCommand(['help', ...command])).stdout, usage);
    for (const question of ['-v', '--version'])
      assert.equal((await runCommand([...command, question])).stdout, `${version}\n`);
  }
});

it('doctor and failover escape control characters in a master name', async (t) => {
  const deployment = await sentinelsFor(t);
  const { host, port } = deployment.master;
  const monitor = (name) =>
    deployment.sentinels[0].cli('SENTINEL', 'MONITOR', name, host, port, 2).then(() => name);
  const name = await monitor(FORGERY).catch((error) => {
    // Redis 8.8 refuses the control characters of ASCII, but accepts the others.
    assert.match(error.message, /must not contain control characters/);
    return monitor(FORGERY.replace('\u001b[2J', '').replace('\r\n', ''));
  });

  const env = { ...deployment.env, JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'other' };
  const { stdout, stderr } = await runCommand(['doctor'], { env });
  assertHarmless(stdout + stderr);
  assert.ok(inOneLine(stdout).includes('They monitor: '), stdout);
  assert.match(stdout, name === FORGERY ? /x\\u001b\[2J/ : /x\\u009b2J/);

  const json = await runCommand(['doctor', '--json'], { env });
  assertHarmless(json.stdout);
  const { facts } = JSON.parse(json.stdout);
  assert.ok(facts.sentinels[0].otherNames.includes(name), 'JSON keeps the original value');

  const failover = await runCommand(['failover', '--yes'], { env });
  assert.equal(failover.code, 2);
  assertHarmless(failover.stdout + failover.stderr);
});

it('doctor and --watch survive malformed Sentinel replies', async (t) => {
  const strange = { ip: 'a b', port: 1, runid: 'b'.repeat(40) };
  const says = asSentinel({
    master: ['127.0.0.1', await freePort()],
    about: { flags: `master,${FORGERY}`, quorum: FORGERY, 'config-epoch': 'new' },
    replicas: [strange, { ip: FORGERY, port: 6379 }, { ip: '10.0.0.1', port: 'x' }, {}],
    sentinels: [strange, { ip: '', port: 5 }, { ip: '::zz', port: 1, runid: '' }]
  });
  const { port } = await mockServerFor(t, says);
  const env = {
    JAMBONES_REDIS_SENTINELS: `127.0.0.1:${port}`,
    JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'mymaster'
  };
  const { code, stdout, stderr } = await runCommand(['doctor'], { env });
  assert.deepEqual([code, stderr], [2, '']);
  assertHarmless(stdout);
  assert.match(stdout, /^jambonz does not work with this Redis\./);
  assert.doesNotMatch(stdout, /NaN|undefined|\[object/);

  const { child, shows, ended } = startCommand(['doctor', '--watch'], env);
  await shows(/Sentinel 127\.0\.0\.1:\d+ reports/);
  child.kill('SIGINT');
  assertHarmless((await ended).text);
});

it('swap escapes control characters from package.json', (t) => {
  const dir = temporaryFolder('swap-');
  t.after(() => removeFolder(dir));
  const manifest = { dependencies: { '@jambonz/realtimedb-helpers': `^0.8.0\u202e\u009b2J` } };
  fs.writeFileSync(path.join(dir, 'package.json'), JSON.stringify(manifest, null, 2));
  return runCommand(['swap', dir, '--dry-run']).then(({ stdout, stderr }) => {
    assertHarmless(stdout + stderr);
    assert.match(stdout, /\\u202e\\u009b2J/);
  });
});

it('a client without an error listener escapes the errors that it prints', async (t) => {
  const server = await mockServerFor(t, asSentinel({ master: ['x\u001b[2J', 6379] }));
  const script = `
    new Redis(options);
    const { error } = console;
    console.error = (text) => {
      error(text);
      process.exit();
    };`;
  const { code, stderr } = await runChild(script, { sentinels: [{ port: server.port }], name: 'mymaster' });
  assert.equal(code, 0);
  assert.match(stderr, /^\[redis-native\] .*\\u001b\[2J/);
  assertHarmless(stderr);
});
