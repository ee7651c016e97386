'use strict';

const { spawn } = require('node:child_process');
const { randomUUID } = require('node:crypto');
const path = require('node:path');
const { adopt, temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePort } = require('../../scripts/servers/free-ports');
const { pollUntilNo } = require('../../scripts/servers/poll');
const { npmTool } = require('../../scripts/downloads/npm-tool');
const { onlyRegistry, write } = require('../consumers/project');

/**
 * An empty registry on this machine, which asks no other, until this process ends.
 * @returns {Promise<Record<'guest' | 'publisher', NodeJS.ProcessEnv>>} with these, npm knows no other registry or login
 */
async function startVerdaccio() {
  const home = temporaryFolder('verdaccio-');
  const address = `127.0.0.1:${await freePort()}`;
  const url = `http://${address}/`;
  const config = {
    listen: address,
    storage: './storage',
    auth: { htpasswd: { file: './htpasswd' } },
    packages: { '**': { access: '$all', publish: '$authenticated' } },
    web: { enable: false }
  };
  write(home, 'config.yaml', JSON.stringify(config));
  const args = [
    await npmTool('verdaccio@6.10.4', 'bin/verdaccio'),
    '--config',
    path.join(home, 'config.yaml')
  ];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'inherit'] });
  adopt(child);
  child.unref();
  const ping = () => fetch(`${url}-/ping`).then(() => undefined);
  await pollUntilNo(ping, { timeout: 120_000, what: 'Verdaccio does not answer' });
  const login = await fetch(`${url}-/user/org.couchdb.user:publisher`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ name: 'publisher', password: randomUUID() })
  });
  const { token } = /** @type {{token: string}} */ (await login.json());
  return { guest: onlyRegistry(url), publisher: onlyRegistry(url, token) };
}

module.exports = { startVerdaccio };
