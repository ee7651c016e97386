'use strict';

const { once } = require('node:events');
const fs = require('node:fs');
const http = require('node:http');
const path = require('node:path');
const { fileURLToPath, pathToFileURL } = require('node:url');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { copyProjectFiles } = require('../../scripts/common/project-files');
const { run } = require('./project');

/** @returns {string} a folder with the files of this checkout, as they are now, and nothing that was built */
function copyCheckout() {
  const folder = path.join(temporaryFolder('consumers-checkout-'), 'redis-native');
  copyProjectFiles(folder);
  return folder;
}

/** @returns {Promise<string>} what a user writes to get this checkout by git */
async function gitUrl() {
  const folder = copyCheckout();
  const git = (/** @type {string[]} */ ...args) => run(folder, ['git', ...args]);
  await git('init', '--quiet');
  await git('add', '--all');
  const author = [
    '-c',
    'user.name=Consumers',
    '-c',
    'user.email=consumers@localhost',
    '-c',
    'commit.gpgsign=false'
  ];
  await git(...author, 'commit', '--quiet', '--message', 'As it is now');
  return `git+${pathToFileURL(folder)}`;
}

/** As from a host of repositories: yarn 4 takes no others. @returns {Promise<{url: string, stop: () => void}>} */
async function serveRepository() {
  const folder = fileURLToPath((await gitUrl()).replace('git+', ''));
  await run(folder, ['git', 'update-server-info']);
  const server = http.createServer(({ url }, response) => {
    const name = path.join(
      folder,
      '.git',
      path.normalize(new URL(String(url), 'http://localhost').pathname.replace('/redis-native.git', ''))
    );
    if (fs.existsSync(name)) return response.end(fs.readFileSync(name));
    response.statusCode = 404;
    return response.end();
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  return { url: `http://127.0.0.1:${port}/redis-native.git`, stop: () => void server.close() };
}

module.exports = { copyCheckout, gitUrl, serveRepository };
