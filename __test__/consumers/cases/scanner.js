'use strict';

// Scans an installed app as SECURITY.md says.

const assert = require('node:assert/strict');
const path = require('node:path');
const { binaryName } = require('../../../lib/connection/native/find-native');
const { host } = require('../../../lib/connection/native/host');
const { packVendor } = require('../../../scripts/cross/pack-vendor');
const { cached } = require('../../../scripts/servers/cache');
const { commandsWith } = require('../../support/docs');
const { readersShell } = require('../../support/readers-shell');
const { createProject, run } = require('../project');

const SYFT = '1.44.0';
const INSTALL = `"$(command -v micromamba || echo conda)" create --yes --quiet --prefix "$PWD/env" \
  --override-channels --channel conda-forge syft=${SYFT}`;

/** @param {import('../index').Context} context */
async function syft({ root }) {
  const home = await cached(`syft-${SYFT}`, (staging) => run(staging, ['sh', '-c', INSTALL]));
  const app = createProject(undefined);
  const tarball = await packVendor({ [host().abi]: path.join(root, binaryName()) }, app);
  await run(app, ['npm', 'install', '--offline', tarball]);

  const env = { PATH: `${home}/env/bin:${process.env.PATH}`, SYFT_CHECK_FOR_APP_UPDATE: 'false' };
  const command = commandsWith('SECURITY.md', 'syft').trim();
  // In a container image, syft reads fewer kinds of files.
  for (const flags of ['', '--override-default-catalogers image']) {
    const table = await run(app, readersShell(`${command} ${flags}`), env);
    assert.match(table, /^rustls +\S+ +rust-crate/m);
    assert.doesNotMatch(table, /proptest|loom|libfuzzer/);
  }
}

module.exports = [{ name: 'syft finds the crates of an installed app', try: syft }];
