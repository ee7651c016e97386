'use strict';

// `setup --replace` gives a lost server a new address.

const fs = require('node:fs');
const { isIP } = require('node:net');
const { toText } = require('../shared/address');
const { Refusal } = require('../deployment/servers');
const { editFile, writeFiles } = require('../deployment/file-access');
const { DeploymentFolder, confPath } = require('../deployment/folder');
const { setLines } = require('../deployment/lines');
const { say } = require('../terminal/say');
const { addressOf } = require('./addresses');
const { certificateFiles } = require('./certificates');
const { readServerSettings } = require('./server-settings');
const { currentFolder, inspectFolder, refresh, withDeployment } = require('./refresh');
const { checkCaIsDistributed, readCa } = require('./renew');

/** @import { Deployment } from '../deployment/servers' */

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

module.exports = { replace };
