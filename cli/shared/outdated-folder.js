'use strict';

// Detects an outdated copy of the deployment folder, such as a backup. The revisions are on the servers' disks, where
// only servers.sh can read them, so this compares the passwords and certificates that the nodes use.

const { X509Certificate } = require('node:crypto');
const fs = require('node:fs');
const { toText } = require('./address');
const { collectTls } = require('./collect/tls');
const { CommandLineError } = require('./command-line-error');
const { readFile } = require('./deployment-folder');

/** @typedef {import('./deployment').Deployment} Deployment */
/** @typedef {import('./deployment-folder').Server} Server */

/**
 * @param {Deployment} deployment
 * @param {Server} server
 * @returns {Promise<{host: string, hasSamePasswords?: boolean, hasNewerCertificate?: boolean}>} only the host if
 *   the node cannot be reached
 */
async function compareWith(deployment, server) {
  const { folder } = deployment;
  const { host } = server;
  const { instance, rejectsLogin } = await deployment.tryConnect(server);
  if (!instance) return rejectsLogin ? { host, hasSamePasswords: false } : { host };
  // The old passwords still work during a rotation, but the nodes already use the new ones with each other.
  const [, inUse] = await instance.client.call('config', 'get', 'masterauth');
  const own = folder.setting('redis', 'masterauth');
  const hasSamePasswords = [own, folder.rotation()?.replacements[own]].includes(inUse);
  const file = `${server.folder}/redis/tls/redis.crt`;
  // A folder that was fetched from a server has no certificates.
  if (!fs.existsSync(file)) return { host, hasSamePasswords };
  const { validFrom = '' } = await collectTls(toText({ host, port: server.port + folder.tlsOffset }), {});
  const hasNewerCertificate =
    Date.parse(validFrom) > Date.parse(new X509Certificate(readFile(file)).validFrom);
  return { host, hasSamePasswords, hasNewerCertificate };
}

/**
 * @param {string} host
 * @param {string} what the server has
 */
const outdated = (host, what) =>
  new CommandLineError(
    `Nothing was changed on the servers. This copy of the deployment folder is out of date: ${host} has ${what}. Use the current folder, or fetch it:`,
    `  mkdir -m 700 ../redis-current && ssh ${host} sudo cat /etc/jambonz-redis/deployment.tar | tar -C ../redis-current -xf - && cp ca.key ../redis-current`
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
  if (changed) throw outdated(changed.host, 'other passwords');
}

module.exports = { refuseOutdatedFolder };
