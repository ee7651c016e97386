'use strict';

// The options of `setup` that change an existing folder. `servers.sh install` then applies the files.

const { X509Certificate, createPrivateKey } = require('node:crypto');
const fs = require('node:fs');
const { isIP } = require('node:net');
const { toText } = require('../shared/address');
const { ifReadable } = require('../shared/processes');
const { Deployment, Refusal } = require('../deployment/servers');
const {
  DeploymentFolder,
  INSTALL_PENDING_FILE,
  confPath,
  editFile,
  lineValue,
  normalizeFile,
  readFile,
  setLines,
  writeFiles
} = require('../deployment/folder');
const { refuseOutdatedFolder } = require('../deployment/outdated-folder');
const { say, sayAsIs } = require('../terminal/say');
const { addressOf } = require('./addresses');
const { SERVER_DAYS, certificateFiles, createCa } = require('./certificates');
const { CA_FILE } = require('./files');
const { generatedFiles } = require('./generated-files');
const { addRestartDelay } = require('./restart-delay');
const { readServerSettings } = require('./server-settings');
const { checkSources } = require('./sources');
const { template, withPasswords } = require('./template');

/** The contents of the marker file while a new CA has not been installed. */
const NEW_CA = 'new CA\n';

/** The deployment's files that an update does not regenerate. Files that the operator has added are never changed. */
const KEPT_FILES = ['app.env', 'operator.env', 'plain.env', 'tls.env', 'ca.crt', 'ca.key', 'proxies'];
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
 * @returns {import('../deployment/folder').Files} the generated files, as they should be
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
 * @returns {string[]} the generated files with other contents than they will get, which an earlier build or an operator
 *   has written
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

/** @returns {Promise<string>} the message for the operator */
async function update() {
  // The scripts of an earlier build would install an outdated copy of the folder without a check. So replace
  // them before such a copy is refused.
  regenerateFiles(new DeploymentFolder(), inspectFolder());
  await currentFolder();

  const undelayed = await refresh([]);
  if (undelayed.length === 0)
    return 'This folder has the current scripts and settings. Next: ./servers.sh install';
  const addLines = undelayed.some(({ missingLines }) => missingLines) ? 'add those lines, then ' : '';
  return `This folder has the current scripts. Next: ${addLines}./servers.sh install && ./servers.sh restart`;
}

function readCa() {
  const ca = { key: readFile('ca.key'), crt: readFile('ca.crt') };
  if (ifReadable(() => new X509Certificate(ca.crt).checkPrivateKey(createPrivateKey(ca.key)))) return ca;
  throw new Refusal(
    'ca.key is not the key of the current CA, in PEM format and without a passphrase. ' +
      'Copy the right one here, or delete it and run redis-native setup --renew to create a new CA.'
  );
}

/** A certificate from a CA that the other servers or the apps do not trust yet would lock them out. */
function checkCaIsDistributed() {
  if (fs.existsSync(INSTALL_PENDING_FILE) && readFile(INSTALL_PENDING_FILE) === NEW_CA) {
    throw new Refusal('The servers do not have the new CA certificate yet. First run:', [
      './servers.sh install'
    ]);
  }

  const [currentCa, ...earlierCas] = readFile('ca.crt').split(/(?=-----BEGIN)/);
  const isRollover = earlierCas.length > 0;
  if (isRollover && fs.existsSync(CA_FILE) && !readFile(CA_FILE).includes(currentCa)) {
    throw new Refusal(
      `${CA_FILE} does not have the new CA certificate. Copy ca.crt there, on every host with apps.`
    );
  }
}

/** @returns {Promise<string>} the message for the operator */
async function renew() {
  const differing = inspectFolder({ issuesCertificates: fs.existsSync('ca.key') });
  const folder = await currentFolder();
  if (!fs.existsSync('ca.key')) {
    // Everybody has to trust the new CA before a server presents a certificate from it.
    const ca = createCa();
    editFile('ca.crt', (earlierCas) => ca.crt + earlierCas);
    writeFiles({ 'ca.key': ca.key, [INSTALL_PENDING_FILE]: NEW_CA });
    folder.addRevision('new CA');
    await refresh(differing);
    return (
      'ca.key was missing, so a new CA was created. ' +
      'ca.crt now has the new and the old CA certificate. ' +
      `Next: ./servers.sh install, and copy ca.crt to ${CA_FILE} on every host with apps. ` +
      'Only then run redis-native setup --renew again.'
    );
  }

  checkCaIsDistributed();
  writeFiles(Object.assign({}, ...folder.servers.map((server) => certificateFiles(server, readCa()))));
  folder.addRevision('new certificates');
  await refresh(differing);
  return `Each server has a new certificate, valid for ${SERVER_DAYS} days. Next: ./servers.sh install`;
}

/**
 * @param {Deployment} deployment
 * @param {string} oldHost
 * @param {string} newHost
 */
async function changeHost(deployment, oldHost, newHost) {
  const { servers } = deployment.folder;
  const server = servers.find(({ folder }) => folder === oldHost);
  const isTaken = servers.some(({ folder }) => folder === newHost);
  // An earlier run has already renamed the folder.
  if (!server && isTaken) return;
  if (!server)
    throw new Refusal(
      `${oldHost} is not a server of this deployment:`,
      servers.map(({ folder }) => folder)
    );
  if (isTaken)
    throw new Refusal(
      `${newHost} is already a server of this deployment. ` +
        `To reinstall it, run ./servers.sh install ${newHost}.`
    );
  if (isIP(oldHost) !== isIP(newHost)) {
    throw new Refusal('The new address must be of the same kind as the old one: a name, IPv4 or IPv6.');
  }

  if (!fs.existsSync('ca.key')) throw new Refusal('ca.key is missing. Run redis-native setup --renew first.');
  checkCaIsDistributed();
  if ((await deployment.tryConnect({ host: oldHost, port: server.port })).instance) {
    throw new Refusal(`${oldHost} is still running. Stop it first:`, [`./servers.sh stop ${oldHost}`]);
  }

  // Write the new address into the server's files and the apps' variables.
  writeFiles(certificateFiles({ ...server, host: newHost }, readCa()));
  editFile(confPath(oldHost, 'redis'), (text) => setLines(text, { 'replica-announce-ip': newHost }));
  editFile(confPath(oldHost, 'sentinel'), (text) => setLines(text, { 'sentinel announce-ip': newHost }));

  const [oldPrefix, newPrefix] = [oldHost, newHost].map((host) => toText({ host, port: '' }));
  const replaceAddress = (/** @type {string} */ address) =>
    address.startsWith(oldPrefix) ? address.replace(oldPrefix, newPrefix) : address;
  for (const name of ['app.env', 'tls.env', 'plain.env']) {
    editFile(name, (text) => text.replace(/(?<=[=,])[^=,\s]+/g, replaceAddress));
  }

  deployment.folder.addRevision(`${newHost} replaces ${oldHost}`);
  // The rename comes last, so an interrupted run can be repeated.
  fs.renameSync(oldHost, newHost);
}

/**
 * @param {string[]} hosts the old and the new address of a server
 * @returns {Promise<string>} the message for the operator
 */
async function replace(hosts) {
  const addresses = hosts.map(addressOf);
  if (addresses.some(({ port }) => port !== undefined)) {
    throw new Refusal('--replace takes hosts without ports. The new server uses the ports of the old one.');
  }

  const [oldHost, newHost] = addresses.map(({ host }) => host);
  const differing = inspectFolder({ changesAddress: true });
  await currentFolder();
  await withDeployment((deployment) => changeHost(deployment, oldHost, newHost));
  await refresh(differing);

  const program = readServerSettings(new DeploymentFolder().servers).programs?.[newHost];
  if (program) say(`${newHost} needs ${program}, because its server.env has that PROGRAM from ${oldHost}.`);

  return (
    `${newHost} replaces ${oldHost} in this folder. ` +
    'Next: ./servers.sh install, then redis-native move forget. ' +
    'Give each app the new app.env at its next restart.'
  );
}

module.exports = { renew, replace, update };
