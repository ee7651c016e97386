'use strict';

// Packs one addon several times. `npm run reproduce` also builds the addon again.

const assert = require('node:assert/strict');
const { createHash } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { binaryName } = require('../../lib/connection/native/find-native');
const { copyProjectFiles } = require('../../scripts/common/project-files');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { run } = require('../consumers/project');

/** Packs a copy of the project, whose files have the permissions of a clone with this umask. */
async function hashOfTarball({ name, umask, env }) {
  const folder = path.join(temporaryFolder('same-tarball-'), name);
  copyProjectFiles(folder, /^(?!__test__|src)/);
  fs.writeFileSync(path.join(folder, binaryName()), 'a placeholder, which is quick to compress');
  if (umask === '077') await run(folder, ['chmod', '-R', 'go=', '.']);
  fs.symlinkSync(path.join(ROOT, 'node_modules'), path.join(folder, 'node_modules'));

  const command = `umask ${umask} && node scripts/cross/pack-vendor.js --binaries .`;
  const [tarball] = (await run(folder, ['sh', '-c', command], env)).split('\n');
  return createHash('sha256').update(fs.readFileSync(tarball)).digest('hex');
}

it('one addon gives one tarball, whatever the folder, the umask, the time zone and the locale', async () => {
  const builders = [
    { name: 'redis-native', umask: '022' },
    { name: 'in/another folder', umask: '077', env: { TZ: 'Asia/Tokyo' } },
    { name: 'third', umask: '002', env: { LC_ALL: 'sv_SE.UTF-8' } }
  ];
  const [first, ...others] = await Promise.all(builders.map(hashOfTarball));
  assert.deepEqual(others, [first, first]);
});
