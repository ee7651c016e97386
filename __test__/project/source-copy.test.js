'use strict';

// The scripts and the tests work in a copy of the source that lacks the project's git history.

const assert = require('node:assert/strict');
const { execFileSync, spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { before, describe, it } = require('node:test');
const { version } = require('../../package.json');
const { copyProjectFiles, projectFiles } = require('../../scripts/common/project-files');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

const IGNORED = ['target/a.md', 'node_modules/a/b.md', 'docs/a.log', '__test__/fuzz/grown/a', 'a.tgz'];

function commitIn(cwd, ...names) {
  const settings = ['user.name=t', 'user.email=t@example.org', 'commit.gpgsign=false'].flatMap((one) => [
    '-c',
    one
  ]);
  for (const args of [['init'], ['add', ...names], ['commit', '--quiet', '--message', 'Import']])
    execFileSync('git', [...settings, ...args], { cwd, stdio: 'pipe' });
}

function commitAround(copy) {
  fs.writeFileSync(path.join(copy, '../.gitignore'), '*.md\n');
  commitIn(path.dirname(copy), '.gitignore');
}

for (const [kind, prepare, hasOwnCommit] of [
  ['without git', () => {}, false],
  ['inside another repository', commitAround, false],
  ['in a new repository', (copy) => commitIn(copy, 'package.json'), true]
]) {
  describe(`a copy of the source ${kind}`, () => {
    let cwd;
    before(() => {
      cwd = path.join(temporaryFolder('source-copy-'), 'the source');
      copyProjectFiles(cwd);
      for (const name of IGNORED) fs.cpSync(__filename, path.join(cwd, name));
      prepare(cwd);
    });

    const node = (args, env) =>
      spawnSync(process.execPath, args, { cwd, env: { PATH: process.env.PATH, ...env }, encoding: 'utf8' });
    const printed = (expression) => node(['--print', expression]).stdout.trim();
    const runTests = (pattern, env) =>
      node(['--test-reporter=tap', `--test-name-pattern=${pattern}`, '__test__/setup/update.test.js'], env);

    it('has the same list of files', () => {
      const list = printed(`require('./scripts/common/project-files').projectFiles().join('\\n')`);
      assert.deepEqual(list.split('\n'), projectFiles());
    });

    it('names no commit of another project', () => {
      const named = printed(`require('./scripts/generate/published-figures').measuredVersion()`);
      assert.equal(named.replace(/\(\w+\)/, 'COMMIT'), hasOwnCommit ? `${version} COMMIT` : version);
    });

    it('tests setup, and skips an update from an earlier build', () => {
      const { status, stdout } = runTests('only renamed|keeps an edited file');
      assert.equal(status, 0, stdout);
      assert.match(stdout, /^ *ok .* only renamed$/m);
      assert.match(stdout, /keeps an edited file.* # SKIP needs earlier commits/);
    });

    it('fails the test of such an update in CI', () => {
      assert.match(runTests('keeps an edited file', { CI: 'true' }).stdout, /not ok .* keeps an edited file/);
    });
  });
}

it('an empty list of files is an error', () => {
  assert.throws(() => projectFiles(/\.cobol$/), /no file in .* matches/);
});

it('only one function asks git for a list of files', () => {
  const asksGit = (name) =>
    /\bls-(?:files|tree)|git\W+grep/.test(fs.readFileSync(path.join(ROOT, name), 'utf8'));
  assert.deepEqual(projectFiles(/\.js$/).filter(asksGit), ['scripts/common/project-files.js']);
});
