'use strict';

// Runs the build script in a copy of the project, with a stand-in for the compilation.

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { copyProjectFiles } = require('../../scripts/common/project-files');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

/**
 * @param {string} [duringBuild] code that runs in place of cargo
 * @returns {(...flags: string[]) => string} runs the build, and returns its messages
 */
function createBuild(duringBuild = '') {
  const cwd = temporaryFolder('build-');
  copyProjectFiles(cwd);
  const standIn = `exports.buildLibrary = async () => { ${duringBuild}; return 'LICENSE'; };`;
  fs.writeFileSync(path.join(cwd, 'scripts/build/cargo.js'), standIn);
  fs.writeFileSync(path.join(cwd, 'scripts/build/requirements.js'), 'exports.checkRequirements = () => {};');

  return (...flags) => {
    const { status, stderr } = spawnSync(process.execPath, ['scripts/build', ...flags], {
      cwd,
      encoding: 'utf8'
    });
    assert.equal(status, 0, stderr);
    return stderr;
  };
}

it('a source file that is edited during a build is compiled by the next build', () => {
  const build = createBuild("require('node:fs').writeFileSync('src/lib.rs', '// edited')");
  build();
  assert.match(build(), /building the native addon/);
  assert.match(build(), /up to date/);
});

it('the quick build says so whenever it leaves an unoptimized addon', () => {
  const build = createBuild();
  assert.match(build('--quick'), /built in.*not optimized.*`npm run build` before/s);
  assert.match(build('--quick'), /up to date.*not optimized.*`npm run build` before/s);
  assert.doesNotMatch(build() + build('--quick'), /not optimized/);
});
