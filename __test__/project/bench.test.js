// test: slow
'use strict';

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { IDLE, cpuOfCall } = require('../../bench/sections/calls');
const { Samples } = require('../../bench/stats');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { findRedis } = require('../../scripts/servers/redis-binary');

function bench(flags, more = [], env = process.env) {
  const args = [require.resolve('../../bench'), ...flags.split(' '), '--rounds', '1', '--slice', '20'];
  return spawnSync(process.execPath, [...args, ...more], { encoding: 'utf8', env });
}

const check = (flags, file) => bench(flags, ['--check', '--history', file]);

it('the app of the phone calls has about 50 MB of live objects', () => {
  const script = `const used = () => (gc(), process.memoryUsage().heapUsed / 1e6);
    const before = used();
    require(${JSON.stringify(require.resolve('../../bench/calls/app'))}).fillHeap();
    used() - before`;
  const { stdout } = spawnSync(process.execPath, ['--expose-gc', '-p', script], { encoding: 'utf8' });
  assert.ok(Math.abs(Number(stdout) - 50) < 10, stdout);
});

it('bench measures cached prompts with both libraries, and without Redis', () => {
  const { status, stdout, stderr } = bench('--only ^prompt');
  assert.equal(status, 0, stdout + stderr);
  for (const client of ['this package', 'realtimedb-helpers', 'the workload alone'])
    assert.match(stdout, new RegExp(`^ +${client} +[\\d.]+ +[\\d.]+ +[\\d.]+x `, 'm'));
});

it('bench measures an app whose writes wait', () => {
  const { status, stdout, stderr } = bench('--only ^backlog-demoted');
  assert.equal(status, 0, stdout + stderr);
  assert.match(stdout, /^ +The master is demoted( +[\d.]+){4}x +[\d.]+ +[\d.]+$/m);
});

it('bench measures a burst of writes with and without TLS', () => {
  const { status, stdout, stderr } = bench('--quick --only ^burst');
  assert.equal(status, 0, stdout + stderr);
  assert.equal(stdout.match(/^ +with(out)? TLS +[\d.]+ +[\d.]+ +[\d.]+x +[\d.]+x$/gm).length, 2);
});

it('bench compares commands with redis-benchmark, but does not count it as a client', () => {
  const { status, stdout, stderr } = bench('--quick --only ^(get64|hgetall)@100$');
  assert.equal(status, 0, stdout + stderr);
  assert.equal(stdout.match(/^ +redis-benchmark +\d/gm).length, 2);
  assert.match(stdout, /ops\/s vs redis-benchmark/);
  assert.doesNotMatch(stdout, /in flight .*redis-benchmark/);
});

it('bench omits that column if redis-benchmark is missing', async () => {
  const folder = temporaryFolder('bench-');
  const server = path.join(folder, 'redis-server');
  fs.symlinkSync((await findRedis()).server, server);
  const env = { ...process.env, PATH: folder, REDIS_SERVER_BIN: server };
  const { status, stdout, stderr } = bench('--quick --only ^get64@100$', [], env);
  assert.equal(status, 0, stdout + stderr);
  assert.match(stdout, /ops\/s vs fastest/);
  assert.doesNotMatch(stdout, /redis-benchmark/);
});

it('bench --check fails only for a ratio that is worse than the recorded ones', () => {
  const file = path.join(temporaryFolder('bench-'), 'history.json');
  const ratios = { 'get64@10 throughput': 1e6, 'incrKey@50': 1e-6 };
  fs.writeFileSync(file, JSON.stringify([{ versions: 'Node 24.1.0', ratios }]));
  const { status, stdout, stderr } = check('--only get64@10$|^incrKey --clients redis-native,ioredis', file);
  assert.equal(status, 1, stderr);
  assert.match(stdout, /incrKey, 50 in flight .* [\d.]+x/);
  assert.deepEqual(stdout.match(/^FAILED: [^:]*/gm), ['FAILED: lost more than 20 %, get64@10 throughput']);
});

it('bench --check fails without a history, because it has compared nothing', () => {
  const { status, stdout, stderr } = check(
    '--only ^incrKey',
    path.join(temporaryFolder('bench-'), 'none.json')
  );
  assert.equal(status, 1, stderr);
  assert.deepEqual(stdout.match(/^FAILED: [^:]*/gm), ['FAILED: --check compared nothing']);
});

// The addon for musl takes minutes to build, so this Node.js stands in for both. As musl, it reports far more CPU time.
it('bench --alpine measures each client on both systems, and rewrites only its own table', () => {
  const folder = temporaryFolder('bench-');
  const [slower, preload] = ['slower.js', 'preload.js'].map((name) => path.join(folder, name));
  const quoted = (name) => JSON.stringify(require.resolve(name));
  fs.writeFileSync(
    slower,
    `const { cpuUsage } = process;
    process.cpuUsage = () => ({ user: 1e4 * (cpuUsage().user + cpuUsage().system), system: 0 });`
  );
  const systems = {
    glibc: { execPath: process.execPath },
    musl: { execPath: process.execPath, variables: { NODE_OPTIONS: `--require ${JSON.stringify(slower)}` } }
  };
  fs.writeFileSync(
    preload,
    `require(${quoted('../../bench/systems')}).prepareSystems = async () => (${JSON.stringify(systems)});
    const fs = require('node:fs');
    const { writeFileSync } = fs;
    fs.writeFileSync = (file, text, ...rest) =>
      file.startsWith(${JSON.stringify(ROOT + path.sep)})
        ? console.error(JSON.stringify({ file, text }))
        : writeFileSync(file, text, ...rest);
    const flags = require(${quoted('../../bench/flags')}).readFlags();
    require(${quoted('../../bench/sections')}).measureAll(flags).then((code) => (process.exitCode = code));`
  );
  const flags = '--alpine --write --quick --only get64 --clients redis-native,ioredis --rounds 1 --slice 20';
  const { status, stdout, stderr } = spawnSync(process.execPath, [preload, ...flags.split(' ')], {
    encoding: 'utf8'
  });
  assert.equal(status, 0, stdout + stderr);

  const [{ file, text }, ...others] = stderr.match(/^\{"file".*/gm).map((line) => JSON.parse(line));
  assert.deepEqual([file, others], [require.resolve('../../docs/performance/README.md'), []]);
  const section = /<!-- bench-alpine:begin -->.*<!-- bench-alpine:end -->/s;
  assert.equal(text.replace(section, ''), fs.readFileSync(file, 'utf8').replace(section, ''));

  const [row] = text.match(section)[0].match(/^\| GET 64 B, 100 in flight .*/m);
  const [, , glibc, musl, , other, ...theirs] = row.split('|').map((cell) => cell.trim());
  assert.ok(Number(musl) > 10 * Number(glibc) && Number(theirs[1]) > 10 * Number(theirs[0]), row);
  assert.equal(other, 'ioredis 5');
});

it('a phone call pays its share of the garbage collections, whether few or most rounds have one', () => {
  const rounds = (...times) => times.map((mainCpu) => ({ mainCpu }));
  const seen = new Samples(
    new Map([
      ['case few', rounds(300, 300, 900)],
      ['case most', rounds(300, 900, 900)],
      [`case ${IDLE.id}`, rounds(100, 100, 700)]
    ])
  );
  assert.deepEqual(
    ['few', 'most'].map((id) => cpuOfCall(seen, 'case', id, 'mainCpu')),
    [400, 600]
  );
});
