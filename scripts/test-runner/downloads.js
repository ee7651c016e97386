'use strict';

// The programs that tests download. `npm test` fetches them first, so that no test waits for a registry.

const { execFile } = require('node:child_process');
const path = require('node:path');
const { promisify } = require('node:util');
const { npmTool } = require('../downloads/npm-tool');
const { unpacked } = require('../downloads/debian');
const { say } = require('../common/output');
const { latestOf, nodeProgram } = require('../downloads/node-versions');
const { cached } = require('../servers/cache');
const { SERVERS, condaServer } = require('../servers/conda-forge');

const DEBIAN_CPU = process.arch === 'x64' ? 'amd64' : process.arch;
/** Includes the Kubernetes schemas and a YAML parser. */
const KUBERNETES_VALIDATE = 'kubernetes-validate==1.37.0';
/** Versions that the package refuses. */
const OLD_NODES = ['14.21.3', '16.0.0', '18.0.0', '22.24.0'];

/** @returns {Promise<string>} the folder that libfaketime is unpacked to */
const faketime = () => unpacked('faketime', 'bookworm', [`libfaketime:${DEBIAN_CPU}`]);

/** @returns {Promise<string>} the folder with the programs of Prometheus and InfluxDB */
async function monitoringPrograms() {
  const packages = ['prometheus', 'influxdb'].map((name) => `${name}:${DEBIAN_CPU}`);
  return path.join(await unpacked('monitoring', 'bookworm', packages), 'usr/bin');
}

/** HAProxy 3.0 of Debian 13, and the libraries that it needs on another release. */
const HAPROXY_PACKAGES =
  `haproxy libc6 libcrypt1 libgcc-s1 libjemalloc2 liblua5.4-0 libopentracing-c-wrapper0t64
  libopentracing1 libpcre2-8-0 libssl3t64 libstdc++6 libzstd1 zlib1g`.split(/\s+/);

/** @returns {Promise<string[]>} the command that starts it on x64 */
async function haproxy3() {
  const root = await unpacked(
    'haproxy-3',
    'trixie',
    HAPROXY_PACKAGES.map((name) => `${name}:amd64`)
  );
  const libraries = path.join(root, 'usr/lib/x86_64-linux-gnu');
  return [`${libraries}/ld-linux-x86-64.so.2`, '--library-path', libraries, `${root}/usr/sbin/haproxy`];
}

/** @returns {Promise<string>} a folder for PYTHONPATH */
const kubernetesValidate = () =>
  cached(`python-${KUBERNETES_VALIDATE.replace('==', '-')}`, (staging) =>
    promisify(execFile)('python3', ['-m', 'pip', 'install', '-q', '--target', staging, KUBERNETES_VALIDATE])
  );

/**
 * The names that a test file may declare after `download:`.
 * @type {Record<string, () => Promise<unknown>>}
 */
const DOWNLOADS = {
  faketime,
  'haproxy-3': haproxy3,
  kubernetes: kubernetesValidate,
  monitoring: monitoringPrograms,
  'node-24': () => nodeProgram(String(latestOf('24'))),
  'old-nodes': () => Promise.all(OLD_NODES.map(nodeProgram)),
  servers: () => Promise.all(SERVERS.map((name) => condaServer(name, say)))
};

/**
 * @param {string} name of DOWNLOADS, or an npm package with its version, as the test passes it to `npmTool`
 * @returns {(() => Promise<unknown>) | undefined}
 */
function downloadNamed(name) {
  if (Object.hasOwn(DOWNLOADS, name)) return DOWNLOADS[name];
  return /.@\d/.test(name) ? () => npmTool(name, '') : undefined;
}

/**
 * A failed download is only reported here. The tests that need it fail or are skipped.
 * @param {string[]} names
 */
async function download(names) {
  for (const result of await Promise.allSettled(names.map((name) => downloadNamed(name)?.())))
    if (result.status === 'rejected') say(`a download has failed: ${result.reason.message}`);
}

module.exports = {
  haproxy3,
  OLD_NODES,
  download,
  downloadNamed,
  faketime,
  kubernetesValidate,
  monitoringPrograms
};
