'use strict';

// The two Node.js programs that `--alpine` compares.

const path = require('node:path');
const { host } = require('../lib/connection/native/host');
const { buildForMusl, muslNode } = require('../scripts/cross/musl');
const { npmPack, unpack } = require('../scripts/pack');
const { cached } = require('../scripts/servers/cache');
const { versionOf } = require('./clients');

/** npm installs valkey-glide's addon only for this machine's C library. @returns {Promise<string>} for NODE_PATH */
function glideForMusl() {
  const name = `@valkey/valkey-glide-linux-${process.arch}-musl`;
  const version = versionOf('@valkey/valkey-glide');
  return cached(`${path.basename(name)}-${version}`, async (staging) =>
    unpack(await npmPack(staging, staging, `${name}@${version}`), path.join(staging, name))
  );
}

/** @returns {Promise<import('./types').Systems>} */
async function prepareSystems() {
  if (host().libc !== 'glibc')
    throw new Error('--alpine compares with glibc, so it needs a Linux with glibc');
  await buildForMusl();
  return {
    glibc: { execPath: process.execPath },
    musl: { execPath: await muslNode(), variables: { NODE_PATH: await glideForMusl() } }
  };
}

module.exports = { prepareSystems };
