'use strict';

// Fills in the templates of docs/operations.

const { randomBytes } = require('node:crypto');
const fs = require('node:fs');
const { isIP, isIPv6 } = require('node:net');
const path = require('node:path');
const { toText } = require('../shared/address');
const { TLS_ABOVE } = require('../shared/migration');
const { makeCertificates } = require('./certificates');

/** @typedef {import('./addresses').Server} Server */
/** @typedef {{servers: Server[], old?: import('../shared/old-redis').Old, compose?: boolean, memory?: string}} Deployment */
/** @typedef {Record<string, string>} Files texts by path */

// The published command is one file, in another folder than this one.
const TEMPLATES = path.join(require.resolve('../../package.json'), '../docs/operations');
/** Where server.sh installs. The Redis in use may have /etc/redis and /var/lib/redis. */
const INSTALLED = '/etc/jambonz-redis';
const CA_FILE = `${INSTALLED}/ca.crt`;

/** @param {string} name @returns {string} without the notes for those who fill it in by hand */
const template = (name) => fs.readFileSync(path.join(TEMPLATES, name), 'utf8').replace(/^# EACH: .*\n/gm, '');

/**
 * @param {string} text
 * @param {Record<string, string | number | undefined>} values by what their line begins with; it is added if there is none
 * @param {string} [between] name and value
 */
function set(text, values, between = ' ') {
  const lines = text.trimEnd().split('\n');
  for (const [name, value] of Object.entries(values)) {
    if (value === undefined) continue;
    const at = lines.findIndex((line) => line.replace(/^# /, '').startsWith(name + between));
    lines[at < 0 ? lines.length : at] = name + between + value;
  }
  return `${lines.join('\n')}\n`;
}

/** @param {Deployment} deployment @param {number} port */
const network = ({ servers, old }, port) => ({
  bind: servers.some(({ host }) => isIPv6(host)) ? ':: 0.0.0.0' : undefined,
  ...(old ? { port, 'tls-port': port + TLS_ABOVE, 'tls-replication': 'no' } : { 'tls-port': port })
});

/** @param {Deployment} deployment @param {Server} server */
function redisConf(deployment, server) {
  const { servers, old, memory } = deployment;
  const master = old ?? servers[0];
  const text = set(template('redis.conf'), {
    ...network(deployment, server.port),
    'replica-announce-ip': server.host,
    'replica-announce-port': server.port,
    replicaof: server === master ? undefined : `${master.host} ${master.port}`,
    // No failover while apps may know the old address alone: `move lock` ends that.
    'replica-priority': old && 0,
    ...old?.settings,
    ...(memory && { maxmemory: memory })
  });
  const modules = old?.modules.map((file) => `loadmodule ${file}\n`) ?? [];
  return text.replace(/^# replicaof .*\n/m, '') + modules.join('');
}

/** @param {Deployment} deployment @param {Server} server */
function sentinelConf(deployment, server) {
  const { servers, old } = deployment;
  const master = old ?? servers[0];
  const names = [master, ...servers].every(({ host }) => isIP(host)) ? undefined : 'yes';
  const text = template('sentinel.conf');
  return set(text, {
    ...network(deployment, server.sentinelPort),
    // @jambonz/realtimedb-helpers sends Sentinels a password, but no user name.
    'user default': old && /^user app (.*)/m.exec(text)?.[1],
    'sentinel resolve-hostnames': names,
    'sentinel announce-hostnames': names,
    'sentinel announce-ip': server.host,
    'sentinel announce-port': server.sentinelPort,
    'sentinel monitor': `mymaster ${master.host} ${master.port} ${(servers.length + 1) / 2}`
  });
}

/** @param {Deployment} deployment @param {Server} server @returns {Files} */
function serverFiles(deployment, server) {
  const { old, compose } = deployment;
  const flavour = old?.flavour ?? 'redis';
  const program = `${flavour}-server`;
  const variables = { PROGRAM: `/usr/bin/${program}`, ACCOUNT: flavour, VERSION: old?.version, TLS_ABOVE };
  /** @type {Files} */
  const files = {
    'server.sh': set(template('server.sh'), variables, '='),
    'redis/redis.conf': redisConf(deployment, server),
    'sentinel/sentinel.conf': sentinelConf(deployment, server)
  };
  if (compose) {
    const image = old && `${flavour === 'valkey' ? 'valkey/' : ''}${flavour}:${old.version}`;
    // The Redis in use may well be a project called redis.
    const values = { name: `jambonz-redis-${server.port}`, '  image': image, '  entrypoint': program };
    return { ...files, 'compose.yaml': set(template('compose.yaml'), values, ': ') };
  }
  for (const [part, unit] of Object.entries({
    redis: 'redis-node.service',
    sentinel: 'redis-watch.service'
  })) {
    files[unit] = set(template(unit), { User: flavour, Group: flavour }, '=').replace(
      'redis-server',
      program
    );
    for (const name of [unit, `${part}/${part}.conf`]) {
      files[name] = files[name]
        .replaceAll('/etc/redis', `${INSTALLED}/${part}`)
        .replace(/^(?:dir \/var\/lib\/|StateDirectory=)redis$/m, '$&-node');
    }
  }
  return files;
}

/** @param {import('../shared/types').Address} address for plain text */
const tlsAddressOf = ({ host, port }) => toText({ host, port: port + TLS_ABOVE });

/** @param {Deployment} deployment @returns {Files} */
function environments({ servers, old }) {
  const sentinels = servers.map(({ host, sentinelPort: port }) => ({ host, port }));
  const values = {
    JAMBONES_REDIS_SENTINELS: sentinels.map(toText).join(),
    JAMBONES_REDIS_TLS_CA_FILE: CA_FILE
  };
  const app = set(template('app.env'), values, '=');
  if (!old) return { 'app.env': app };
  const ofTls = /^\w*_TLS.*\n/gm;
  // Sentinels announce one port of each server, the plain one until every app has left it.
  const map = [...servers, ...sentinels].map((address) => `${toText(address)}=${tlsAddressOf(address)}`);
  const ports = {
    JAMBONES_REDIS_SENTINELS: sentinels.map(tlsAddressOf).join(),
    JAMBONES_REDIS_NAT_MAP: map.join()
  };
  return {
    'app.env': app.replace(ofTls, ''),
    'tls.env': set(`# For TLS, after the lines of app.env.\n${app.match(ofTls)?.join('')}`, ports, '=')
  };
}

/** The same placeholder becomes the same password in all files. @param {Files} files @returns {Files} */
function withPasswords(files) {
  /** @type {Record<string, string>} */
  const passwords = {};
  const passwordFor = (/** @type {string} */ word) => (passwords[word] ??= randomBytes(24).toString('hex'));
  return Object.fromEntries(
    Object.entries(files).map(([name, text]) => [name, text.replace(/CHANGE-ME-[a-z-]+/g, passwordFor)])
  );
}

/** @param {Deployment} deployment @returns {Files} */
function filesOf(deployment) {
  const { servers, old } = deployment;
  const hosts = servers.map(({ host }) => host);
  const { ca, pairs } = makeCertificates(hosts);
  /** @type {Files} */
  const files = {
    '.gitignore': '*\n',
    'ca.crt': ca.crt,
    'ca.key': ca.key,
    'operator.env': template('operator.env'),
    'servers.sh': set(template('servers.sh'), { SERVERS: `'${hosts.join(' ')}'` }, '='),
    ...environments(deployment),
    ...(old && { 'move.json': `${JSON.stringify({ old, servers }, null, 2)}\n` })
  };
  for (const [i, server] of servers.entries()) {
    const own = serverFiles(deployment, server);
    for (const part of ['redis', 'sentinel']) {
      own[`${part}/tls/ca.crt`] = ca.crt;
      own[`${part}/tls/redis.crt`] = pairs[i].crt;
      own[`${part}/tls/redis.key`] = pairs[i].key;
    }
    for (const [name, text] of Object.entries(own)) files[`${server.folder}/${name}`] = text;
  }
  return withPasswords(files);
}

module.exports = { CA_FILE, filesOf };
