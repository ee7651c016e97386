'use strict';

// The two Node.js programs that `--alpine` compares.

const path = require('node:path');
const { host } = require('../lib/connection/native/host');
const { buildForMusl, muslNode } = require('../scripts/cross/musl');
const { npmPack, unpack } = require('../scripts/pack');
const { cached } = require('../scripts/servers/cache');
const { versionOf } = require('./clients');

/**
 * npm installs valkey-glide's addon only for this machine's C library. Its loader also chooses the addon by this
 * machine's `ldd`, even in a Node.js for musl, unless a variable names the file.
 * @returns {Promise<NodeJS.ProcessEnv>} that variable
 */
async function glideForMusl() {
  const platform = `linux-${process.arch}-musl`;
  const name = `@valkey/valkey-glide-${platform}`;
  const version = versionOf('@valkey/valkey-glide');
  const folder = await cached(`${path.basename(name)}-${version}`, async (staging) =>
    unpack(await npmPack(staging, staging, `${name}@${version}`), path.join(staging, name))
  );
  return { NAPI_RS_NATIVE_LIBRARY_PATH: path.join(folder, name, `valkey-glide.${platform}.node`) };
}

/** @returns {Promise<import('./types').Systems>} */
async function prepareSystems() {
  if (host().libc !== 'glibc')
    throw new Error('--alpine compares with glibc, so it needs a Linux with glibc');
  await buildForMusl();
  return {
    glibc: { execPath: process.execPath },
    musl: { execPath: await muslNode(), variables: await glideForMusl() }
  };
}

module.exports = { prepareSystems };
