'use strict';

// Detects an outdated copy of the deployment folder, such as a backup. The revisions are on the servers' disks, where
// only servers.sh can read them, so this compares the passwords and certificates that the nodes use.

const { X509Certificate } = require('node:crypto');
const fs = require('node:fs');
const { toText } = require('../shared/address');
const { ifReadable } = require('../shared/processes');
const { collectTls } = require('../facts/tls');
const { CommandLineError } = require('../terminal/command-line-error');
const { readFile } = require('./file-access');

/** @typedef {import('./servers').Deployment} Deployment */
/** @typedef {import('./folder').Server} Server */

const ROTATION_ADVICE =
  'Somebody has run redis-native move passwords in another copy, so use that copy. ' +
  'The copy on the servers is out of date too, until ./servers.sh install has been run there. ' +
  'Only then can you fetch it:';

/**
 * @param {Deployment} deployment
 * @param {Server} server
 * @returns {Promise<{host: string, hasSamePasswords?: boolean, rejectsLogin?: boolean, hasNewerCertificate?: boolean}>}
 *   only the host if the node cannot be reached
 */
async function compareWith(deployment, server) {
  const { folder } = deployment;
  const { host } = server;
  const { instance, rejectsLogin } = await deployment.tryConnect(server);
  if (!instance) return rejectsLogin ? { host, hasSamePasswords: false, rejectsLogin } : { host };

  // The old passwords still work during a rotation, but the nodes already use the new ones with each other.
  /** @type {string[]} */
  const [, inUse] = await instance.client.call('config', 'get', 'masterauth');
  const own = folder.setting('redis', 'masterauth');
  const hasSamePasswords = [own, folder.rotation()?.replacements[own]].includes(inUse);

  const certificate = ifReadable(() => new X509Certificate(readFile(`${server.folder}/redis/tls/redis.crt`)));
  // A folder that was fetched from a server has no certificates, and `setup --renew` replaces a damaged one.
  if (!certificate) return { host, hasSamePasswords };
  const { validFrom = '' } = await collectTls(toText({ host, port: server.port + folder.tlsOffset }), {});
  const hasNewerCertificate = Date.parse(validFrom) > Date.parse(certificate.validFrom);
  return { host, hasSamePasswords, hasNewerCertificate };
}

/**
 * @param {string} host
 * @returns {string} a command that copies that server's copy of the folder into a new folder; servers.sh prints the same
 */
function fetchCommand(host) {
  let target = '../redis-current';
  for (let number = 2; fs.existsSync(target); number++) target = `../redis-current-${number}`;
  const copyKey = fs.existsSync('ca.key') ? ` && cp ca.key ${target}` : '';
  const download = `ssh ${host} sudo cat /etc/jambonz-redis/deployment.tar`;
  return `  mkdir -p -m 700 ${target} && ${download} | tar -C ${target} -xf -${copyKey}`;
}

/**
 * @param {string} host
 * @param {string} what the server has
 * @param {string} [advice] which ends before the command that fetches the folder
 */
const outdated = (host, what, advice = 'Use the current folder, or fetch it:') =>
  new CommandLineError(
    'Nothing was changed on the servers. ' +
      `This copy of the deployment folder is out of date: ${host} has ${what}. ${advice}`,
    fetchCommand(host)
  );

/** @param {Deployment} deployment */
async function refuseOutdatedFolder(deployment) {
  const servers = await Promise.all(
    deployment.folder.servers.map((server) => compareWith(deployment, server))
  );
  const renewed = servers.find(({ hasNewerCertificate }) => hasNewerCertificate);
  if (renewed) throw outdated(renewed.host, 'a newer certificate');

  // If another server agrees with the folder, the one that differs may itself be out of date.
  if (servers.some(({ hasSamePasswords }) => hasSamePasswords)) return;
  const changed = servers.find(({ hasSamePasswords }) => hasSamePasswords === false);
  if (changed)
    throw outdated(changed.host, 'other passwords', changed.rejectsLogin ? undefined : ROTATION_ADVICE);
}

module.exports = { refuseOutdatedFolder };
