'use strict';

// The files of a new deployment. After `setup`, the configuration files are only edited, never regenerated.

const { isIP, isIPv6 } = require('node:net');
const { toText } = require('../shared/address');
const { MASTER_NAME, confPath } = require('../deployment/folder');
const { setLines } = require('../deployment/lines');
const { TLS_ABOVE } = require('../facts/migration-progress');
const { certificateFiles, createCa } = require('./certificates');
const { INSTALL_FOLDER, generatedFiles, withInstalledPaths } = require('./generated-files');
const { template, withNewPasswords } = require('./template');

/** @typedef {import('../deployment/file-access').Files} Files */
/** @typedef {import('../deployment/folder').Server} Server */
/** @typedef {{servers: Server[], old?: import('../deployment/old-redis').Old, compose?: boolean, memory?: string}} Request */

const CA_FILE = `${INSTALL_FOLDER}/ca.crt`;

/**
 * @param {Request} request
 * @param {number} port
 */
const networkSettings = ({ servers, old }, port) => ({
  bind: servers.some(({ host }) => isIPv6(host)) ? ':: 0.0.0.0' : undefined,
  ...(old ? { port, 'tls-port': port + TLS_ABOVE, 'tls-replication': 'no' } : { 'tls-port': port })
});

/**
 * @param {Request} request
 * @param {Server} server
 */
function redisConf(request, server) {
  const { servers, old, memory } = request;
  const master = old ?? servers[0];
  const text = setLines(template('redis.conf'), {
    ...networkSettings(request, server.port),
    'replica-announce-ip': server.host,
    'replica-announce-port': server.port,
    replicaof: server === master ? undefined : `${master.host} ${master.port}`,
    // Failovers stay disabled until `move lock`, because some clients may know only the old address.
    'replica-priority': old ? 0 : undefined,
    ...old?.settings,
    ...(memory && { maxmemory: memory })
  });

  const modules = old?.modules.map((file) => `loadmodule ${file}\n`) ?? [];
  return text.replace(/^# replicaof .*\n/m, '') + modules.join('');
}

/**
 * @param {Request} request
 * @param {Server} server
 */
function sentinelConf(request, server) {
  const { servers, old } = request;
  const master = old ?? servers[0];
  const usesNames = [master, ...servers].every(({ host }) => isIP(host)) ? undefined : 'yes';
  const text = template('sentinel.conf');
  return setLines(text, {
    ...networkSettings(request, server.sentinelPort),
    // @jambonz/realtimedb-helpers sends the Sentinels a password, but no user name.
    'user default': old && /^user app (.*)/m.exec(text)?.[1],
    'sentinel resolve-hostnames': usesNames,
    'sentinel announce-hostnames': usesNames,
    'sentinel announce-ip': server.host,
    'sentinel announce-port': server.sentinelPort,
    'sentinel monitor': `${MASTER_NAME} ${master.host} ${master.port} ${(servers.length + 1) / 2}`
  });
}

/**
 * @param {Request} request
 * @param {Server} server
 * @param {string} flavour
 * @returns {Files}
 */
function configurationFiles(request, server, flavour) {
  const { old, compose } = request;
  const { folder } = server;
  const redis = redisConf(request, server);
  const sentinel = sentinelConf(request, server);
  if (!compose) {
    return {
      [confPath(folder, 'redis')]: withInstalledPaths(redis, 'redis'),
      [confPath(folder, 'sentinel')]: withInstalledPaths(sentinel, 'sentinel')
    };
  }

  const repository = flavour === 'valkey' ? 'valkey/valkey' : 'redis';
  const values = {
    // The old Redis may be a Compose project that is called redis.
    name: `jambonz-redis-${server.port}`,
    '  image': old && `${repository}:${old.version}`
  };
  const services = template('compose.yaml').replaceAll('redis-server', `${flavour}-server`);
  return {
    [confPath(folder, 'redis')]: redis,
    [confPath(folder, 'sentinel')]: sentinel,
    [`${folder}/compose.yaml`]: setLines(services, values, ': ')
  };
}

/** @param {import('../shared/types').Address} address a plain-text address */
const tlsAddressOf = ({ host, port }) => toText({ host, port: port + TLS_ABOVE });

/**
 * @param {Request} request
 * @returns {Files}
 */
function environmentFiles({ servers, old }) {
  const sentinels = servers.map(({ host, sentinelPort: port }) => ({ host, port }));
  const values = {
    JAMBONES_REDIS_SENTINELS: sentinels.map(toText).join(),
    JAMBONES_REDIS_TLS_CA_FILE: CA_FILE
  };
  const app = setLines(template('app.env'), values, '=');
  if (!old) return { 'app.env': app };

  const tlsLines = /^\w*_TLS.*\n/gm;
  // The Sentinels report the plain-text ports until every app uses TLS, so the apps translate them.
  const natMap = [...servers, ...sentinels].map((address) => `${toText(address)}=${tlsAddressOf(address)}`);
  const addresses = {
    JAMBONES_REDIS_SENTINELS: sentinels.map(tlsAddressOf).join(),
    JAMBONES_REDIS_NAT_MAP: natMap.join()
  };

  return {
    'app.env': app.replace(tlsLines, ''),
    'tls.env': setLines(
      `# Load this after app.env to use TLS.\n${app.match(tlsLines)?.join('')}`,
      addresses,
      '='
    )
  };
}

/**
 * @param {Request} request
 * @returns {Files}
 */
function filesOf(request) {
  const { servers, old, compose } = request;
  const flavour = old?.flavour ?? 'redis';
  const ca = createCa();

  /** @type {Files} */
  const files = {
    '.gitignore': '*\n',
    'ca.crt': ca.crt,
    'ca.key': ca.key,
    'operator.env': template('operator.env'),
    ...environmentFiles(request),
    ...generatedFiles({ servers, old, compose, flavour, version: old?.version }, ca.crt),
    ...(old && { 'move.json': `${JSON.stringify({ old }, null, 2)}\n` })
  };

  for (const server of servers) {
    Object.assign(files, configurationFiles(request, server, flavour), certificateFiles(server, ca));
  }
  return withNewPasswords(files);
}

module.exports = { CA_FILE, filesOf };
