'use strict';

// Tools that deploy only the files that an app uses, such as @vercel/nft, find the addon by reading these
// paths. They must be literal, and this file must be in the same folder as the bundle.

const path = require('node:path');

/** @param {string} abi @returns {string} the place of the addon inside this package */
const localFile = (abi) => path.join(__dirname, `../redis-native.${abi}.node`);

/**
 * @param {string} abi
 * @returns {string | undefined} the addon in the package of that platform, if it is installed
 */
function packagedFile(abi) {
  try {
    switch (abi) {
      case 'darwin-arm64':
        return require.resolve('@jambonz/redis-native-darwin-arm64');
      case 'linux-arm64-gnu':
        return require.resolve('@jambonz/redis-native-linux-arm64-gnu');
      case 'linux-arm64-musl':
        return require.resolve('@jambonz/redis-native-linux-arm64-musl');
      case 'linux-x64-gnu':
        return require.resolve('@jambonz/redis-native-linux-x64-gnu');
      case 'linux-x64-musl':
        return require.resolve('@jambonz/redis-native-linux-x64-musl');
    }
  } catch (error) {
    if (/** @type {any} */ (error).code !== 'MODULE_NOT_FOUND') throw error;
  }
  return undefined;
}

module.exports = { localFile, packagedFile };
