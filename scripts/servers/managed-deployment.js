'use strict';

// A primary and a replica behind a host name that moves, as a managed service offers them. There are no Sentinels.
// The deployment replaces the hosts file and can drop packets, so its process must be started with `UNSHARE`.

const { execFileSync, spawnSync } = require('node:child_process');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { temporaryFolder } = require('./child-registry');
const { startClosingProxy } = require('./closing-proxy');
const { startPair, switchOver } = require('./replicated-pair');
const { makeCertificates } = require('./tls-certificates');

/** @import { RedisServer } from './redis-server' */
/** @import { Settings } from './server-config' */

/** The arguments of `unshare`. With its own process ids, no server outlives the process, even if that is killed. */
const UNSHARE = ['--net', '--mount', '--pid', '--mount-proc', '--kill-child'];

/** The test certificate is valid for this name. */
const NAME = 'redis-0.redis-headless.jambonz.svc.cluster.test';
const [PRIMARY_HOST, REPLICA_HOST] = ['127.0.0.2', '127.0.0.3'];
const PORT = 6379;
const PORT_BEHIND_PROXY = 6380;
const PASSWORD = 'managed-secret';

/** @returns {string | undefined} why this machine cannot run the deployment */
function missingPrerequisite() {
  const { status } = spawnSync('unshare', [...UNSHARE, 'sh', '-c', 'ip link set lo up && nft list ruleset']);
  return status === 0 ? undefined : 'needs root, unshare, ip and nft, for a network of its own';
}

/** @param {string} host */
const hostsText = (host) => `127.0.0.1 localhost\n${host} ${NAME}\n`;

class ManagedDeployment {
  /** @param {{primary: RedisServer, replica: RedisServer, hostsFile: string}} parts */
  constructor({ primary, replica, hostsFile }) {
    /** The two servers keep these names after the failover. */
    this.primary = primary;
    this.replica = replica;
    this.hostsFile = hostsFile;
  }

  /** @returns {Record<string, string>} the variables of a jambonz app */
  get env() {
    const { tls } = this.primary;
    return {
      JAMBONES_REDIS_HOST: NAME,
      JAMBONES_REDIS_PORT: String(PORT),
      ...(tls && {
        ENABLE_JAMBONES_REDIS_TLS: '1',
        JAMBONES_REDIS_TLS_CA_FILE: tls.ca,
        JAMBONES_REDIS_PASSWORD: PASSWORD
      })
    };
  }

  /** Drops all packets to and from the primary, so that no connection is closed or refused. */
  cutOffPrimary() {
    const rules = `ip saddr ${PRIMARY_HOST} drop; ip daddr ${PRIMARY_HOST} drop;`;
    execFileSync('nft', [`table ip cut { chain input { type filter hook input priority 0; ${rules} }; }`]);
  }

  promoteReplica() {
    return this.replica.cli('REPLICAOF', 'NO', 'ONE');
  }

  switchOver() {
    return switchOver(this);
  }

  /** The file keeps its length and is not truncated, so that no lookup finds it empty. */
  moveName() {
    fs.writeFileSync(this.hostsFile, hostsText(REPLICA_HOST), { flag: 'r+' });
  }
}

/**
 * @param {string} file
 * @param {string} text what this mount namespace sees in that file from now on
 * @returns {string} the file that has the text
 */
function mountOver(file, text) {
  const own = path.join(temporaryFolder('managed-'), path.basename(file));
  fs.writeFileSync(own, text);
  execFileSync('mount', ['--bind', own, file]);
  return own;
}

/**
 * Resolves when the replica has the primary's data. The servers end with this process.
 * @param {object} options
 * @param {boolean} [options.isSecure] turns on TLS and a password
 * @param {Settings} [options.settings]
 * @param {import('./closing-proxy').Closing} [options.closing] once it is demoted, the primary closes each connection
 *   that writes
 */
async function startManagedDeployment({ isSecure = false, settings, closing }) {
  if (process.pid !== 1 || Object.keys(os.networkInterfaces()).length > 0)
    throw new Error(`this process was not started with unshare ${UNSHARE.join(' ')}`);
  execFileSync('ip', ['link', 'set', 'lo', 'up']);
  mountOver('/etc/resolv.conf', 'nameserver 127.0.0.1\n');
  const hostsFile = mountOver('/etc/hosts', hostsText(PRIMARY_HOST));

  const files = isSecure ? await makeCertificates(temporaryFolder('managed-')) : undefined;
  const security = files && { tls: { ca: files.ca, ...files.server }, password: PASSWORD };
  const common = { settings, ...security };
  const { primary, replica } = await startPair(
    { ...common, host: PRIMARY_HOST, port: closing ? PORT_BEHIND_PROXY : PORT },
    { ...common, host: REPLICA_HOST, port: PORT }
  );
  if (closing) await startClosingProxy(primary, closing, PORT);
  return new ManagedDeployment({ primary, replica, hostsFile });
}

exports.ManagedDeployment = ManagedDeployment;
exports.UNSHARE = UNSHARE;
exports.missingPrerequisite = missingPrerequisite;
exports.startManagedDeployment = startManagedDeployment;
