'use strict';

// A whole run packs the package once. Each file that installs test hosts would otherwise pack it again, and the bundled
// command starts in half the time of its source files.

const path = require('node:path');
const { host } = require('../../lib/connection/native/host');
const { packWithBinary, unpack } = require('../pack');
const { temporaryFolder } = require('../servers/child-registry');

/** Gives the test files the variables PACKED_TARBALL and PACKED_COMMAND. */
async function packForTests() {
  const folder = temporaryFolder('packed-');
  const tarball = await packWithBinary(host().abi, folder);
  await unpack(tarball, path.join(folder, 'package'));
  process.env.PACKED_TARBALL = tarball;
  // The coverage is that of the source files.
  if (!process.env.NODE_V8_COVERAGE)
    process.env.PACKED_COMMAND = path.join(folder, 'package/cli/redis-native.js');
}

module.exports = { packForTests };
