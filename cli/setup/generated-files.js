'use strict';

// The files that `setup --update` overwrites: scripts, systemd units, the proxy, and the copies of ca.crt.

const { setLines } = require('../deployment/lines');
const { TLS_ABOVE } = require('../facts/migration-progress');
const { template } = require('./template');

/** @typedef {import('../deployment/file-access').Files} Files */
/** @typedef {import('../deployment/folder').Server} Server */

/**
 * @typedef {object} Layout
 * @property {Server[]} servers
 * @property {import('../deployment/old-redis').Old} [old]
 * @property {boolean} [compose]
 * @property {string} flavour `redis` or `valkey`
 * @property {string} [version] the version that new servers must have
 * @property {Record<string, string | undefined>} [programs] an operator's own path of the server program, by folder
 */

/** Where server.sh installs. The old Redis may use /etc/redis and /var/lib/redis. */
const INSTALL_FOLDER = '/etc/jambonz-redis';

/** @param {string} account */
const packagedProgramOf = (account) => `/usr/bin/${account}-server`;

/**
 * Changes the paths of a template to those of an installation with systemd.
 * @param {string} text
 * @param {'redis' | 'sentinel'} kind
 */
const withInstalledPaths = (text, kind) =>
  text
    .replaceAll('/etc/redis', `${INSTALL_FOLDER}/${kind}`)
    .replace(/^(?:dir \/var\/lib\/|StateDirectory=)redis$/m, '$&-node');

/**
 * @param {Layout} layout
 * @param {number} port
 */
const tlsPortOf = ({ old }, port) => (old ? port + TLS_ABOVE : port);

/**
 * redis-cli and HAProxy take IPv6 addresses without brackets.
 * @param {Layout} layout
 * @param {Server} server
 */
const sentinelTlsAddress = (layout, { host, sentinelPort }) => `${host}:${tlsPortOf(layout, sentinelPort)}`;

/**
 * @param {Layout} layout
 * @returns {string}
 */
function haproxyConf(layout) {
  const { servers, old } = layout;
  const text = template('haproxy.cfg');
  const firstBackend = text.indexOf('backend node_');

  const sentinelLines = servers.map(
    (server, i) => `  server sentinel${i + 1} ${sentinelTlsAddress(layout, server)}\n`
  );

  // The template has one example backend. Each node gets a copy with its own address.
  const backends = [...servers, ...(old ? [old] : [])].map((node) => {
    const { host, port } = node;
    const isOld = node === old;
    const connectPort = isOld ? port : tlsPortOf(layout, port);
    // The Sentinels report the plain-text port until `move tls`, and the TLS port afterwards.
    const reportedPorts = [...new Set([port, connectPort])].join('|');
    return text
      .slice(firstBackend)
      .replaceAll('node_10.0.0.11_6379', `node_${host}_${port}`)
      .replace(/(server node) \S+(.*)/, `$1 ${host}:${connectPort}${isOld ? '' : '$2'}`)
      .replace('10\\.0\\.0\\.11', host.replaceAll('.', '\\.'))
      .replace('(6379)', `(${reportedPorts})`)
      .replace(/(?: {2}server sentinel.*\n)+/, sentinelLines.join(''));
  });
  return text.slice(0, firstBackend) + backends.join('\n');
}

/**
 * @param {Layout} layout
 * @param {Server} server
 * @param {string} ca
 * @returns {Files}
 */
function serverFiles(layout, server, ca) {
  const { servers, compose, flavour, version } = layout;
  const program = layout.programs?.[server.folder] ?? packagedProgramOf(flavour);
  const settings = {
    PROGRAM: program,
    ACCOUNT: flavour,
    VERSION: version,
    TLS_PORT: tlsPortOf(layout, server.port),
    OTHER_SENTINELS: servers
      .filter((other) => other !== server)
      .map((other) => sentinelTlsAddress(layout, other))
      .join()
  };

  const unit = (/** @type {string} */ name, /** @type {'redis' | 'sentinel'} */ kind) => {
    const text = setLines(template(name), { User: flavour, Group: flavour }, '=');
    return { [name]: withInstalledPaths(text, kind).replace('/usr/bin/redis-server', program) };
  };
  const units = compose
    ? {}
    : { ...unit('redis-node.service', 'redis'), ...unit('redis-watch.service', 'sentinel') };

  return {
    'server.env': setLines(template('server.env'), settings, '='),
    'server.sh': template('server.sh'),
    'prestop.sh': template('prestop.sh'),
    'verify.sh': template('verify.sh'),
    'redis/tls/ca.crt': ca,
    'sentinel/tls/ca.crt': ca,
    ...units
  };
}

/**
 * @param {Layout} layout
 * @param {string} ca the contents of ca.crt
 * @returns {Files} with placeholders for passwords
 */
function generatedFiles(layout, ca) {
  const hosts = layout.servers.map(({ host }) => host);
  /** @type {Files} */
  const files = {
    'servers.sh': setLines(template('servers.sh'), { SERVERS: `'${hosts.join(' ')}'` }, '='),
    'proxy/haproxy.cfg': haproxyConf(layout),
    'proxy/ca.crt': ca
  };

  for (const name of ['haproxy.lua', 'proxy.sh', 'redis-proxy.service'])
    files[`proxy/${name}`] = template(name);
  for (const server of layout.servers) {
    for (const [name, text] of Object.entries(serverFiles(layout, server, ca))) {
      files[`${server.folder}/${name}`] = text;
    }
  }
  return files;
}

module.exports = { INSTALL_FOLDER, generatedFiles, packagedProgramOf, withInstalledPaths };
