'use strict';

const path = require('node:path');
const { runInProject } = require('../common/run-in-project');
const { cached } = require('../servers/cache');

/**
 * A program from npm, kept in the cache.
 * @param {string} spec `name@version`
 * @param {string} file inside the package
 * @returns {Promise<string>}
 */
async function npmTool(spec, file) {
  const home = await cached(`npm-${spec.replaceAll(/[@/]+/g, '-')}`, async (staging) => {
    const flags = ['--no-audit', '--no-fund', '--ignore-scripts', '--loglevel=error'];
    await runInProject(staging, ['npm', 'install', '--prefix', staging, ...flags, spec]);
  });
  return path.join(home, 'node_modules', spec.replace(/(?<=.)@[^@]*$/, ''), file);
}

module.exports = { npmTool };
