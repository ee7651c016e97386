'use strict';

// What `npm test` reports for small test files.

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { ROOT } = require('../../scripts/lib');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { partOf, testFilesIn } = require('../../scripts/test-files');

/** Runs the driver on a folder with one test file. */
function runDriver(code, { flags = [], CI = '' } = {}) {
  const folder = temporaryFolder('driver-');
  fs.writeFileSync(
    path.join(folder, 'one.test.js'),
    `const { describe, it } = require('node:test'); ${code}`
  );
  // With NODE_TEST_CONTEXT, node --test would report to the run that this test is part of.
  const { NODE_TEST_CONTEXT, ...env } = process.env;
  const args = [path.join(ROOT, 'scripts/test.js'), folder, ...flags];
  return spawnSync(process.execPath, args, { env: { ...env, CI }, encoding: 'utf8' });
}

/** Returns the driver's exit code and its last line. */
function npmTest(code, options) {
  const { status, stdout } = runDriver(code, options);
  return [status, stdout.trim().split('\n').at(-1)];
}

it('the jobs of the workflow ci run every part of npm test, and the client on each version of Node.js', () => {
  const workflow = fs.readFileSync(path.join(ROOT, '.github/workflows/ci.yml'), 'utf8');
  const parts = new Set(['lint', 'rust', ...testFilesIn('__test__').map(partOf)]);
  assert.deepEqual(new Set(workflow.match(/(?<= part: ).+/g)), parts);
  assert.match(workflow, /node: \$\{\{ matrix\.node \}\}\n +part: client/);
  for (const file of testFilesIn('__test__/client')) assert.equal(partOf(file), 'client', file);
});

describe('npm test', () => {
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

  it('names a failed test, its file and its error in the summary', () => {
    const { stdout } = runDriver(`it('bad', () => { throw new Error('first\\nsecond'); });`);
    assert.match(stdout.split('=== summary')[1], /one\.test\.js:1: bad: first second$/m);
  });

  it('runs only the tests that --name selects', () => {
    assert.deepEqual(npmTest(TWO, { flags: ['--name', 'go+d'] }), [0, '1 passed, 0 failed, 0 skipped']);
  });

  it('fails if no test has run', () => {
    assert.deepEqual(npmTest(TWO, { flags: ['--name', 'other'] }), [1, '0 passed, 1 failed, 0 skipped']);
  });

  it('fails if a suite throws before it has defined its tests', () => {
    const code = `describe('a suite', async () => { await null; throw new Error(); }); it('runs', () => {});`;
    assert.deepEqual(npmTest(code), [1, '1 passed, 1 failed, 0 skipped']);
  });
});
