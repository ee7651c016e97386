'use strict';

// If a library already has its own copy of a package, npm looks for the tarball of an override in that library's folder.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { before, it } = require('node:test');
const { host } = require('../../lib/connection/native/host');
const { packWithBinary } = require('../../scripts/pack');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { createProject, run, write } = require('../consumers/project');
const { textOf } = require('../support/docs');
const { inOneLine, runCommand } = require('../support/run-command');

const HELPERS = '@jambonz/realtimedb-helpers';

let tarball;
before(async () => {
  tarball = process.env.PACKED_TARBALL ?? (await packWithBinary(host().abi, temporaryFolder('nested-copy-')));
});

/** Returns the source of a package that has only this manifest. */
async function emptyPackage(manifest) {
  const folder = temporaryFolder('nested-copy-');
  write(folder, 'package/package.json', JSON.stringify(manifest));
  await run(folder, ['tar', '-czf', 'package.tgz', 'package']);
  return `file:${folder}/package.tgz`;
}

for (const [name, adviceFor] of [
  ['ioredis', async () => [textOf('docs/compatibility.md')]],
  [HELPERS, async (cwd) => [textOf('docs/swap.md'), (await runCommand(['swap'], { cwd })).stdout]]
]) {
  it(`the advice replaces a library's own copy of ${name}, and npm ci works afterwards`, async () => {
    const [older, newer] = await Promise.all(
      ['0.8.15', '0.8.21'].map((version) => emptyPackage({ name, version }))
    );
    const library = await emptyPackage({
      name: 'library',
      version: '1.0.0',
      dependencies: { [name]: older }
    });
    const app = createProject(undefined, { dependencies: { [name]: newer, library } });
    const npm = (...args) => run(app, ['npm', ...args, '--offline', '--ignore-scripts']);
    const hasOwnCopy = () => fs.existsSync(path.join(app, 'node_modules/library/node_modules', name));
    await npm('install');

    const vendored = `vendor/${path.basename(tarball)}`;
    fs.cpSync(tarball, path.join(app, vendored));
    const dependencies = { [name]: `file:${vendored}`, library };
    write(app, 'package.json', JSON.stringify({ dependencies, overrides: { [name]: `$${name}` } }));
    await npm('install');
    assert.ok(hasOwnCopy());
    await assert.rejects(npm('ls', name), /invalid/);
    await assert.rejects(npm('install'), /ENOENT/);

    for (const advice of await adviceFor(app))
      assert.match(inOneLine(advice), /npm uninstall.{0,300}can change .{0,20}version/);
    await npm('uninstall', 'library');
    await npm('install', library);

    await npm('ci');
    assert.ok(!hasOwnCopy());
  });
}
