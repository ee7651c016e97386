'use strict';

const { execFile } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { promisify } = require('node:util');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { cached } = require('../../scripts/servers/cache');

const execute = promisify(execFile);

/** Some of them compile the package. */
const LIMIT_MS = 10 * 60_000;

/** What `npm run` tells its children of this repository. The settings of `onlyRegistry` are handed on. */
const OF_REPOSITORY = /^npm_(?!config_(?:registry|userconfig|globalconfig|cache)$)|^NODE_OPTIONS$/i;

const cleanEnvironment = () =>
  Object.fromEntries(Object.entries(process.env).filter(([name]) => !OF_REPOSITORY.test(name)));

/**
 * @param {string} folder
 * @param {string[]} command
 * @param {NodeJS.ProcessEnv} [env]
 * @returns {Promise<string>} what it printed
 * @throws {Error} with all that it printed, if it fails
 */
async function run(folder, [program, ...args], env = {}) {
  const options = {
    cwd: folder,
    timeout: LIMIT_MS,
    env: { ...cleanEnvironment(), ...env },
    maxBuffer: 2 ** 26
  };
  try {
    return (await execute(program, args, options)).stdout;
  } catch (error) {
    const { message, stdout = '' } = /** @type {any} */ (error);
    throw new Error([message, stdout].join('\n').trim());
  }
}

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

/**
 * A program from npm, kept in the cache.
 * @param {string} spec `name@version`
 * @param {string} file inside the package
 * @returns {Promise<string>}
 */
async function npmTool(spec, file) {
  const home = await cached(`npm-${spec.replaceAll(/[@/]+/g, '-')}`, async (staging) => {
    const flags = ['--no-audit', '--no-fund', '--ignore-scripts', '--loglevel=error'];
    await run(staging, ['npm', 'install', '--prefix', staging, ...flags, spec]);
  });
  return path.join(home, 'node_modules', spec.replace(/(?<=.)@[^@]*$/, ''), file);
}

module.exports = { addTrial, createProject, npmTool, onlyRegistry, run, write };
