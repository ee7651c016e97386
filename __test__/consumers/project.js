'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { runInProject } = require('../../scripts/common/run-in-project');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

/**
 * A fresh project that finds the packages under test in the given registry, and everything else where
 * npm usually does.
 * @param {string | undefined} registry
 * @param {Record<string, any>} [manifest]
 * @returns {string} its folder
 */
function createProject(registry, manifest = {}) {
  const folder = temporaryFolder('consumer-');
  write(
    folder,
    'package.json',
    JSON.stringify({ name: 'consumer', version: '1.0.0', private: true, ...manifest })
  );
  const settings = ['audit=false', 'fund=false', 'update-notifier=false'];
  if (registry) settings.push(`@jambonz:registry=${registry}`);
  write(folder, '.npmrc', `${settings.join('\n')}\n`);
  return folder;
}

/**
 * @param {string} url of a registry, with a slash at its end
 * @param {string} [token]
 * @returns {NodeJS.ProcessEnv} with which npm knows neither the user's registries nor the user's logins
 */
function onlyRegistry(url, token) {
  const home = temporaryFolder('npm-');
  const login = token ? `${url.replace('http:', '')}:_authToken=${token}` : '';
  write(home, 'npmrc', `@jambonz:registry=${url}\nupdate-notifier=false\nprefer-online=true\n${login}`);
  return {
    npm_config_registry: url,
    npm_config_userconfig: path.join(home, 'npmrc'),
    npm_config_globalconfig: path.join(home, 'none'),
    npm_config_cache: home
  };
}

/** @param {string} folder @param {string} file @param {string} content */
function write(folder, file, content) {
  fs.mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
  fs.writeFileSync(path.join(folder, file), content);
}

/** @param {string} folder of a project, which gets the script that uses what was installed */
function addTrial(folder) {
  fs.copyFileSync(require.resolve('../../scripts/smoke-test/smoke-test'), path.join(folder, 'smoke-test.js'));
}

module.exports = { addTrial, createProject, onlyRegistry, run: runInProject, write };
