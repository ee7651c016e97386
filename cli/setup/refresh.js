'use strict';

// The steps that `--update`, `--renew` and `--replace` have in common. `servers.sh install` then applies the files.

const fs = require('node:fs');
const { ifReadable } = require('../shared/processes');
const { Deployment, Refusal } = require('../deployment/servers');
const { editFile, normalizeFile, readFile, writeFiles } = require('../deployment/file-access');
const { DeploymentFolder, confPath } = require('../deployment/folder');
const { lineValue, setLines } = require('../deployment/lines');
const { refuseOutdatedFolder } = require('../deployment/outdated-folder');
const { say, sayAsIs } = require('../terminal/say');
const { generatedFiles } = require('./generated-files');
const { addRestartDelay } = require('./restart-delay');
const { readServerSettings } = require('./server-settings');
const { checkSources } = require('./sources');
const { template, withPasswords } = require('./template');

/** The deployment's files that an update does not regenerate. Files that the operator has added are never changed. */
const KEPT_FILES = ['app.env', 'operator.env', 'tls.env', 'ca.crt', 'ca.key', 'proxies'];
const KEPT_SERVER_FILES = [
  'compose.yaml',
  'revisions',
  ...['redis', 'sentinel'].flatMap((kind) => [
    `${kind}/${kind}.conf`,
    `${kind}/tls/redis.crt`,
    `${kind}/tls/redis.key`
  ])
];

/**
 * @template T
 * @param {(deployment: Deployment) => Promise<T>} action
 */
async function withDeployment(action) {
  const deployment = new Deployment();
  try {
    return await action(deployment);
  } finally {
    deployment.close();
  }
}

/**
 * @param {DeploymentFolder} folder
 * @returns {Record<string, string>} the passwords of the generated files, by placeholder. Throws if one is unknown
 */
function readPasswords(folder) {
  const read = (/** @type {'redis' | 'sentinel'} */ kind, /** @type {string} */ user) => {
    const password = folder.passwords(kind)[user];
    if (password !== undefined) return password;
    throw new Refusal(
      `Cannot read the password of the user ${user} in ${confPath(folder.servers[0].folder, kind)}. ` +
        `Give that file a line "user ${user}" with >PASSWORD, or with the hash of the password in ` +
        `${user}.env. It must be the password that the servers have.`
    );
  };
  return {
    'CHANGE-ME-app': read('redis', 'app'),
    'CHANGE-ME-operator': read('redis', 'operator'),
    'CHANGE-ME-sentinel-app': read('sentinel', 'app')
  };
}

/** @returns {Promise<DeploymentFolder>} rejects if the folder is out of date */
const currentFolder = () =>
  withDeployment(async (deployment) => {
    await refuseOutdatedFolder(deployment);
    return deployment.folder;
  });

/**
 * @param {DeploymentFolder} folder
 * @returns {import('../deployment/file-access').Files} the generated files, as they should be
 */
function regeneratedFiles(folder) {
  const { servers, old } = folder;
  const compose = fs.existsSync(`${servers[0].folder}/compose.yaml`);
  const layout = { servers, old, compose, ...readServerSettings(servers) };
  const passwords = readPasswords(folder);
  return withPasswords(generatedFiles(layout, readFile('ca.crt')), (placeholder) => passwords[placeholder]);
}

/**
 * Reads all that a change depends on, and throws if that is unusable. Writes nothing.
 * @param {Parameters<typeof checkSources>[1]} [change]
 * @returns {string[]} the generated files with other contents than they will get
 */
function inspectFolder(change) {
  const folder = new DeploymentFolder();
  checkSources(folder, change);
  return Object.entries(regeneratedFiles(folder))
    .filter(([name, text]) => fs.existsSync(name) && ifReadable(() => readFile(name)) !== text)
    .map(([name]) => name);
}

/**
 * @param {DeploymentFolder} folder
 * @param {string[]} differing from `inspectFolder`
 */
function regenerateFiles(folder, differing) {
  writeFiles(regeneratedFiles(folder));
  if (differing.length > 0)
    say(`These generated files were replaced, with any edits in them: ${differing.join(', ')}.`);
}

/**
 * A folder may have no repl-diskless-sync-delay, or 0. It then gets the value of the template redis.conf, which
 * explains it. Any other value is kept.
 * @param {DeploymentFolder} folder
 */
function addSyncDelay({ servers }) {
  const name = 'repl-diskless-sync-delay';
  const value = lineValue(template('redis.conf'), `${name} `);
  for (const { folder } of servers) {
    const file = confPath(folder, 'redis');
    const current = lineValue(readFile(file), `${name} `);
    if (Number(current)) continue;
    editFile(file, (text) => setLines(text, { [name]: value }));
    if (current !== undefined) say(`${file} now has ${name} ${value} instead of ${current}.`);
  }
}

/**
 * The scripts and Redis do not accept all that `readFile` does, such as the CRLF line ends of Windows.
 * @param {DeploymentFolder} folder
 */
function normalizeFiles({ servers }) {
  const ofServers = servers.flatMap(({ folder }) => KEPT_SERVER_FILES.map((name) => `${folder}/${name}`));
  for (const name of [...KEPT_FILES, ...ofServers]) normalizeFile(name);
}

/** @param {ReturnType<typeof addRestartDelay>} undelayed */
function reportRestartDelay(undelayed) {
  const edited = undelayed.filter(({ missingLines }) => missingLines);
  if (edited.length < undelayed.length)
    say('compose.yaml now delays the restart of a crashed node. That takes effect at ./servers.sh restart.');
  if (edited.length === 0) return;

  say(
    'Without a restart delay, a crash of the master erases its recent writes. ' +
      'These files have none that is longer than down-after-milliseconds, and were kept: ' +
      `${edited.map(({ file }) => file).join(', ')}. ` +
      'In them and in /etc/jambonz-redis/compose.yaml on their servers, give the service redis these lines:',
    'WARNING  '
  );
  sayAsIs(String(edited[0].missingLines).split('\n'));
}

/**
 * Regenerates the scripts, and records the state of the running servers.
 * @param {string[]} differing from `inspectFolder`
 * @returns {Promise<ReturnType<typeof addRestartDelay>>}
 */
const refresh = (differing) =>
  withDeployment(async (deployment) => {
    normalizeFiles(deployment.folder);
    regenerateFiles(deployment.folder, differing);
    addSyncDelay(deployment.folder);
    const undelayed = addRestartDelay(deployment.folder.servers);

    const problem = await deployment.updateFolder();
    if (problem) say(`The state of the running servers was not recorded: ${problem}`);
    reportRestartDelay(undelayed);
    return undelayed;
  });

module.exports = { currentFolder, inspectFolder, refresh, regenerateFiles, withDeployment };
