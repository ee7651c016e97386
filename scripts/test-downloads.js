'use strict';

// The programs that tests download. `npm test` fetches them first, so that no test waits for a registry.

const { execFile } = require('node:child_process');
const path = require('node:path');
const { promisify } = require('node:util');
const { npmTool } = require('../__test__/consumers/project');
const { unpacked } = require('./cross/debian');
const { say } = require('./lib');
const { latestOf, nodeProgram } = require('./other-node');
const { cached } = require('./servers/cache');
const { SERVERS, condaServer } = require('./servers/conda-forge');
const { testCodeOf } = require('./test-files');

const DEBIAN_CPU = process.arch === 'x64' ? 'amd64' : process.arch;
/** Includes the Kubernetes schemas and a YAML parser. */
const KUBERNETES_VALIDATE = 'kubernetes-validate==1.37.0';
/** Versions that the package refuses. */
const OLD_NODES = ['14.21.3', '16.0.0', '18.0.0'];

/** @returns {Promise<string>} the folder that libfaketime is unpacked to */
const faketime = () => unpacked('faketime', 'bookworm', [`libfaketime:${DEBIAN_CPU}`]);

/** @returns {Promise<string>} the folder with the programs of Prometheus and InfluxDB */
async function monitoringPrograms() {
  const packages = ['prometheus', 'influxdb'].map((name) => `${name}:${DEBIAN_CPU}`);
  return path.join(await unpacked('monitoring', 'bookworm', packages), 'usr/bin');
}

/** @returns {Promise<string>} a folder for PYTHONPATH */
const kubernetesValidate = () =>
  cached(`python-${KUBERNETES_VALIDATE.replace('==', '-')}`, (staging) =>
    promisify(execFile)('python3', ['-m', 'pip', 'install', '-q', '--target', staging, KUBERNETES_VALIDATE])
  );

/**
 * How test code asks for a download, and the download, which gets the pattern's group.
 * @type {Array<[RegExp, (argument: string) => Promise<unknown>]>}
 */
const DOWNLOADS = [
  [/\bnpmTool\('([^']+)'/g, (spec) => npmTool(spec, '')],
  [/\bnodeProgram\(latestOf\('(\d+)'/g, (line) => nodeProgram(String(latestOf(line)))],
  [/\bOLD_NODES\b/g, () => Promise.all(OLD_NODES.map(nodeProgram))],
  [/\bcondaServer\(/g, () => Promise.all(SERVERS.map((name) => condaServer(name, say)))],
  [/\bfaketime\(/g, faketime],
  [/\bmonitoringPrograms\b/g, monitoringPrograms],
  [/\bkubernetesValidate\(/g, kubernetesValidate]
];

/**
 * A failed download is only reported here. The tests that need it fail or are skipped.
 * @param {string[]} files
 */
async function downloadFor(files) {
  const code = testCodeOf(files);
  const downloads = DOWNLOADS.flatMap(([pattern, download]) => {
    const wanted = new Set(Array.from(code.matchAll(pattern), ([, argument]) => argument));
    return Array.from(wanted, (argument) => download(argument));
  });
  for (const result of await Promise.allSettled(downloads))
    if (result.status === 'rejected') say(`a download has failed: ${result.reason.message}`);
}

module.exports = { OLD_NODES, downloadFor, faketime, kubernetesValidate, monitoringPrograms };
