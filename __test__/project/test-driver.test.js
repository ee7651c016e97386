// test: client runtime download:servers
'use strict';

// What `npm test` reports for small test files.

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const testFiles = require('../../scripts/test-runner/files');
const { describeSlowest } = require('../../scripts/test-runner/results');
const { longestFirst } = require('../../scripts/test-runner/schedule');
const { toolSteps } = require('../../scripts/test-runner/steps');
const { namedServer } = require('../support/named-server');

const { downloadsOf, partOf, testFilesIn } = testFiles;

/** @returns {string} a new test file with this text */
function fileWith(text, name = 'some') {
  const file = path.join(temporaryFolder('driver-'), `${name}.test.js`);
  fs.writeFileSync(file, text);
  return file;
}

/** Runs the driver on a folder with one test file, or one for each element. */
function runDriver(code, { flags = [], CI = '', REPETITIONS = '' } = {}) {
  const folder = temporaryFolder('driver-');
  for (const [i, text] of [code].flat().entries()) {
    const name = i === 0 ? 'one' : `more-${i}`;
    fs.writeFileSync(
      path.join(folder, `${name}.test.js`),
      `const { describe, it } = require('node:test'); ${text}`
    );
  }
  // With NODE_TEST_CONTEXT, node --test would report to the run that this test is part of.
  const { NODE_TEST_CONTEXT, ...env } = process.env;
  const args = [path.join(ROOT, 'scripts/test-runner/index.js'), folder, ...flags];
  return spawnSync(process.execPath, args, { env: { ...env, CI, REPETITIONS }, encoding: 'utf8' });
}

/** Returns the driver's exit code and its last line. */
function npmTest(code, options) {
  const { status, stdout } = runDriver(code, options);
  return [status, stdout.trim().split('\n').at(-1)];
}

it('a test file with a server also runs with a plain node --test, as CONTRIBUTING.md says', () => {
  const file = fileWith(`
    const { clientFor, redisFor } = require(${JSON.stringify(require.resolve('../support/fixtures'))});
    require('node:test').it('pings', async (t) => {
      const { host, port } = await redisFor(t);
      await clientFor(t, { host, port }).client.ping();
    });`);
  const { NODE_TEST_CONTEXT, ...env } = process.env;
  const { status, stdout } = spawnSync(process.execPath, ['--test', file], { env, encoding: 'utf8' });
  assert.equal(status, 0, stdout);
  assert.match(stdout, /pass 1\b/);
});

it('the jobs of the workflow ci run every part of npm test, and the client on each version of Node.js', () => {
  const workflow = fs.readFileSync(path.join(ROOT, '.github/workflows/ci.yml'), 'utf8');
  const parts = new Set(['lint', 'rust', ...testFilesIn('__test__').map(partOf)]);
  assert.deepEqual(new Set(workflow.match(/(?<= part: ).+/g)), parts);
  assert.match(workflow, /node: \$\{\{ matrix\.node \}\}\n +part: client/);
  for (const file of testFilesIn('__test__/client')) assert.equal(partOf(file), 'client', file);
});

it('.ci/prepare installs each package that a test names as the reason for a skip', () => {
  const read = (file) => fs.readFileSync(path.join(ROOT, file), 'utf8');
  const installed = read('.ci/prepare').match(/(?<=^need )\S+/gm);
  const needed = fs
    .readdirSync(path.join(ROOT, '__test__'), { recursive: true })
    .filter((file) => file.endsWith('.js'))
    .flatMap((file) => read(`__test__/${file}`).match(/(?<=needs the package )[\w.+-]+(?=')/g) ?? []);

  assert.ok(needed.includes('haproxy'));
  assert.deepEqual(
    needed.filter((name) => !installed.includes(name)),
    []
  );
});

it('the parts lint and rust each run rustfmt and clippy, and a whole run does so once', () => {
  for (const parts of [['lint'], ['rust'], ['rust', 'lint', 'js']]) {
    const names = toolSteps(parts).map(({ name }) => name);
    assert.deepEqual(
      names.filter((name) => /fmt|clippy/.test(name)),
      ['cargo fmt', 'cargo clippy', 'cargo clippy, core without Node.js']
    );
    assert.equal(names.includes('biome'), parts.includes('lint'));
    assert.equal(
      names.some((name) => name.startsWith('cargo test')),
      parts.includes('rust')
    );
  }
  assert.deepEqual(toolSteps(['js']), []);
});

describe('the class of a test file', () => {
  const QUESTIONS = ['dependsOnNodeVersion', 'isSensitiveToDelays', 'runsAlone', 'partOf', 'timeoutOf'];
  const classOf = (file) => [...QUESTIONS.map((name) => testFiles[name](file)), downloadsOf([file])];

  it('does not depend on its name or its code', () => {
    for (const name of ['some', 'demo', 'telemetry', 'docs-some']) {
      const file = fileWith("condaServer('redis-8.8');", name);
      assert.deepEqual(classOf(file), [false, false, false, 'client', 120, []]);
    }
  });

  it('is declared by its first line', () => {
    const file = fileWith('// test: alone cli runtime slow download:servers download:pm2@6\n');
    assert.deepEqual(classOf(file), [true, true, true, 'cli', 600, ['servers', 'pm2@6']]);
  });

  it('cannot be unknown, misplaced or contradictory', () => {
    for (const [text, error] of [
      ['// test: slwo', /some\.test\.js declares "slwo", which is none of alone, /],
      ['//Tests: slow, cli', /declares "slow,"/],
      ['// test: download:server', /declares the download "server"/],
      ['// test: download:', /declares the download ""/],
      ['// test: quick download:servers', /cannot be "quick"/],
      ["'use strict';\n// test: slow", /must be the first line/]
    ])
      assert.throws(() => partOf(fileWith(text)), error);
  });
});

describe('npm test', () => {
  it('runs nothing if a file has an unknown declaration', () => {
    const { status, stdout, stderr } = runDriver('', { flags: [fileWith('// test: slwo')] });
    assert.deepEqual([status, stdout], [1, '']);
    assert.match(stderr, /some\.test\.js declares "slwo"/);
  });

  it('refuses --musl together with another Node.js, which would not run on musl', () => {
    const { status, stderr } = runDriver('', { flags: ['--musl', '--also', '24'] });
    assert.notEqual(status, 0);
    assert.match(stderr, /--musl cannot be combined with --only or --also/);
  });

  it('repeats files on Redis 8.8, and the quick ones on Valkey 9.1, with --newer-servers', async (t) => {
    const skip = (await namedServer('redis-8.8')).skip || (await namedServer('valkey-9.1')).skip;
    if (skip) return t.skip(skip);
    const printsServer = (name) => `require('node:test').it('prints its server', async () => {
      const { flavour, version } = await require('${ROOT}/scripts/servers/redis-binary').findRedis();
      console.log('${name} file on', flavour, version);
    });`;

    const quick = fileWith(`// test: quick\n${printsServer('quick')}`);
    const { status, stdout } = runDriver(printsServer('other'), { flags: [quick, '--newer-servers'] });
    const repeated = stdout.match(/\w+ file on \w+ \d+\.\d+/g).slice(2);
    assert.deepEqual(
      [status, ...repeated.sort()],
      [0, 'other file on redis 8.8', 'quick file on redis 8.8', 'quick file on valkey 9.1']
    );
  });

  const SKIPS = `
    it('runs', () => {});
    it('is skipped', (t) => t.skip('not applicable to Redis 6'));
    describe('a suite', { skip: 'needs HAProxy' }, () => it('is skipped too', () => {}));`;
  const REASONS = '2 skipped (not applicable to Redis 6; needs HAProxy)';

  it('counts skipped tests and suites in its last line, and says what is missing', () => {
    assert.deepEqual(npmTest(SKIPS), [0, `1 passed, 0 failed, ${REASONS}`]);
  });

  it('fails in CI if a prerequisite is missing', { skip: process.platform !== 'linux' }, () => {
    assert.deepEqual(npmTest(SKIPS, { CI: 'true' }), [1, `1 passed, 1 failed, ${REASONS}`]);
  });

  const TWO = `describe('a suite', () => { it('good', () => {}); it('bad', () => { throw new Error(); }); });`;

  it('counts a failed test once', () => {
    assert.deepEqual(npmTest(TWO), [1, '1 passed, 1 failed, 0 skipped']);
  });

  it('prints its total time, which includes that of the tests', () => {
    const { stdout } = runDriver(`it('slow', () => new Promise((resolve) => setTimeout(resolve, 500)));`);
    const summary = stdout.split('=== summary')[1];
    const [ofTests, total] = [/^ok .+ \(([\d.]+) s\):/m, /^total time.*: ([\d.]+) s$/m].map((line) =>
      Number(line.exec(summary)?.[1])
    );
    assert.ok(ofTests >= 0.5 && total >= ofTests, summary);
  });

  it('names a failed test, its file and its error in the summary', () => {
    const { stdout } = runDriver(`it('bad', () => { throw new Error('first\\nsecond'); });`);
    assert.match(stdout.split('=== summary')[1], /one\.test\.js:1: bad: first second$/m);
  });

  it('keeps the beginning and the end of a long error in the summary', () => {
    const { stdout } = runDriver(
      `it('bad', () => { throw new Error('the command ' + 'output '.repeat(1000) + 'the cause'); });`
    );
    assert.match(stdout.split('=== summary')[1], /: bad: the command .{1,700} the cause$/m);
  });

  it('names the suites of a failed test', () => {
    const { stdout } = runDriver(`describe('outer', { concurrency: true }, () => {
      describe('first', () => it('bad', async () => { await new Promise(setImmediate); throw new Error('why'); }));
      describe('second', () => it('good', () => {}));
    });`);
    assert.match(stdout.split('=== summary')[1], /one\.test\.js:2: outer > first > bad: why$/m);
  });

  it('stops a file whose test waits forever, names the test, and runs the other files', () => {
    const waits = `describe('a suite', () => {
      it('good', () => {});
      it('waits', () => new Promise(() => setInterval(() => {}, 1000)));
    });`;
    const loops = `process.on('SIGTERM', () => {});
      it('loops', () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0));`;
    const files = [waits, loops, `it('good', () => {});`];
    const { status, stdout } = runDriver(files, { flags: ['--timeout', '8'] });
    assert.match(stdout, /one\.test\.js: a suite > waits: no progress for 8 s/);
    assert.deepEqual([status, stdout.trim().split('\n').at(-1)], [1, '2 passed, 2 failed, 0 skipped']);
  });

  it('fails for a file that crashes, and shows its error', () => {
    const late = `it('good', () => {}); setTimeout(() => { throw new Error('too late'); }, 100);`;
    const { status, stdout } = runDriver([`throw new Error('at once');`, late]);
    assert.match(stdout, /Error: at once/);
    assert.match(stdout, /Error: too late/);
    assert.deepEqual([status, stdout.trim().split('\n').at(-1)], [1, '1 passed, 2 failed, 0 skipped']);
  });

  it('stops the servers of a test whose cleanup throws', () => {
    const code = `const { redisFor } = require(${JSON.stringify(require.resolve('../support/fixtures'))});
      it('bad', async (t) => { t.after(() => { throw new Error(); }); await redisFor(t); });`;
    assert.deepEqual(npmTest(code), [1, '0 passed, 1 failed, 0 skipped']);
  });

  it('prints the time of each file, and the details of a failure after all files', () => {
    const { stdout } = runDriver([`it('bad', () => { throw new Error('why'); });`, `it('good', () => {});`]);
    assert.match(stdout, /^# \S+\.test\.js: [\d.]+ s \(2 of 2\)\n+✖ failing tests:.*Error: why/ms);
  });

  it('starts the longest files first, and estimates the time of a new one', () => {
    const files = ['', '', '// test: sensitive', ''].map((text) => fileWith(text));
    assert.deepEqual(longestFirst(files, { [files[0]]: 1, [files[3]]: 100 }), [...files].reverse());
  });

  it('without recorded times, starts a file that declares early first, and a large file before a small one', () => {
    const texts = ['', '\n'.repeat(2000), '// test: sensitive slow', '// test: early'];
    const files = texts.map((text) => fileWith(text));
    assert.deepEqual(longestFirst(files, {}), [...files].reverse());
  });

  it('names the five slowest files in the summary', () => {
    const [output, summary] = runDriver(Array(6).fill(`it('good', () => {});`)).stdout.split('=== summary');
    assert.equal(summary.match(/\.test\.js \([\d.]+ s\)$/gm).length, 5, output);

    const lines = describeSlowest({ times: { a: 2, b: 10, c: 1, d: 5, e: 30, f: 4 } });
    assert.deepEqual(lines.join('\n').match(/\w(?= \()/g), ['e', 'b', 'd', 'f', 'a']);
  });

  it('runs a repetition only with REPETITIONS, which the nightly and release workflows set', () => {
    const code = `const { itRepeats } = require(${JSON.stringify(require.resolve('../support/long-tests'))});
      it('good', () => {});
      itRepeats('bad', () => { throw new Error(); });`;
    assert.deepEqual(npmTest(code, { CI: 'true' }), [0, '1 passed, 0 failed, 0 skipped']);
    const selected = npmTest(code, { REPETITIONS: '1', flags: ['--name', 'repetition'] });
    assert.deepEqual(selected, [1, '0 passed, 1 failed, 0 skipped']);

    const workflow = (name) => fs.readFileSync(path.join(ROOT, `.github/workflows/${name}.yml`), 'utf8');
    assert.match(workflow('test'), /^ +REPETITIONS: .*inputs\.repetitions/m);
    for (const name of ['nightly', 'release']) assert.match(workflow(name), /^ +repetitions: (?!false)/m);
  });

  it('runs only the tests that --name selects', () => {
    assert.deepEqual(npmTest(TWO, { flags: ['--name', 'go+d'] }), [0, '1 passed, 0 failed, 0 skipped']);
  });

  it('runs no hook of a file in which --name selects no test, and each hook of another file once', () => {
    const log = path.join(temporaryFolder('driver-'), 'log');
    const fileOf = (name) => `const { after, before } = require('node:test');
      const note = (text) => require('node:fs').appendFileSync(${JSON.stringify(log)}, '${name} ' + text + ',');
      const openedWhileLoading = setInterval(() => {}, 1000);
      let server;
      before(async () => {
        await new Promise(setImmediate);
        server = setInterval(() => {}, 1000);
        note('starts');
      });
      after(() => {
        for (const handle of [server, openedWhileLoading]) clearInterval(handle);
        note('stops');
      });
      describe('a suite', async () => {
        before(() => note('prepares'));
        await new Promise(setImmediate);
        it('${name}', () => note('runs'));
      });`;

    const result = npmTest(['good', 'other'].map(fileOf), { flags: ['--name', 'good', '--timeout', '30'] });
    assert.deepEqual(result, [0, '1 passed, 0 failed, 0 skipped']);
    assert.equal(fs.readFileSync(log, 'utf8'), 'good starts,good prepares,good runs,good stops,');
  });

  it('reports a skipped test that --name selects, and a file that does not load', () => {
    const files = [`it('good', { skip: 'needs HAProxy' }, () => {});`, 'throw new Error();'];
    const result = npmTest(files, { flags: ['--name', 'good'] });
    assert.deepEqual(result, [1, '0 passed, 1 failed, 1 skipped (needs HAProxy)']);
  });

  it('fails if no test has run', () => {
    assert.deepEqual(npmTest(TWO, { flags: ['--name', 'other'] }), [1, '0 passed, 1 failed, 0 skipped']);
  });

  it('fails if a suite throws before it has defined its tests', () => {
    const code = `describe('a suite', async () => { await null; throw new Error(); }); it('runs', () => {});`;
    assert.deepEqual(npmTest(code), [1, '1 passed, 1 failed, 0 skipped']);
  });
});
