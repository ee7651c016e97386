'use strict';

const { execFile } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { promisify } = require('node:util');
const { binaryName } = require('../../lib/connection/native/find-native');
const { host } = require('../../lib/connection/native/host');
const { ROOT } = require('../../scripts/common/root');
const { stageRoot } = require('../../scripts/pack');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { BASELINE, LIBRARIES, LIMIT, OWN, beside } = require('../clients');
const { cells } = require('../report/format');

/** @import { Run } from '../run' */

/** Each round takes ten seconds. */
const MOST_ROUNDS = 2;
const MEMORY = [
  ['memory-in-flight', '100,000 SETs of 100 bytes in flight', BASELINE],
  // Any other client takes a minute.
  ['memory-dropped', '1,000,000 hashes of 20 fields read and dropped', LIMIT]
];
const RSS = { idle: 'idle', peak: 'peak', atOnce: 'above idle afterwards', growth: 'above idle 6 s later' };
const LOADING = {
  ms: 'require() ms',
  megabytes: 'require() RSS MB',
  clientMs: 'with a client, ms',
  clientMegabytes: 'with a client, RSS MB'
};

/** @param {Run} run */
async function memory(run) {
  const rows = [];
  for (const [name, what, other] of MEMORY.filter(([name]) => run.wants(name, 'asked'))) {
    const clients = beside(other);
    const seen = await run.compareFresh(name, clients, 'worker.js', Math.min(run.flags.rounds, MOST_ROUNDS));
    run.ratios[`${name} saved`] = seen.ratio(BASELINE, OWN, 'peak');
    rows.push(
      ...clients.map(({ id, label }) => [['RSS in MB', `${what}: ${label}`], ...cells(seen, id, RSS)])
    );
  }
  run.show('Memory', rows);
}

/**
 * Runs in a plain process, in which nothing has been loaded yet. It also creates a client, because a package may
 * defer work until then, such as loading its addon.
 */
const SCRIPT = `
const rss = process.memoryUsage.rss;
const begin = { time: performance.now(), memory: rss() };
const loaded = require(process.argv[1]);
const middle = { time: performance.now(), memory: rss() };
const options = JSON.parse(process.argv[2]);
const client = loaded.Redis ? new loaded.Redis(options) : loaded(options).client;
const end = { time: performance.now(), memory: rss() };
client.on('error', () => {});
process.stdout.write(JSON.stringify({
  ms: middle.time - begin.time,
  megabytes: (middle.memory - begin.memory) / 1e6,
  clientMs: end.time - begin.time,
  clientMegabytes: (end.memory - begin.memory) / 1e6
}), () => process.exit());
`;

/**
 * Installs the published bundle, which loads faster than the files of a clone.
 * @returns {Promise<string>} what an application requires
 */
async function installPublished() {
  const scope = path.join(temporaryFolder('bench-installed-'), 'node_modules', '@jambonz');
  const { abi } = host();
  const [library, binary] = ['redis-native', `redis-native-${abi}`].map((name) => path.join(scope, name));
  await stageRoot(library);
  fs.mkdirSync(binary);
  fs.copyFileSync(path.join(ROOT, 'npm', abi, 'package.json'), path.join(binary, 'package.json'));
  fs.copyFileSync(path.join(ROOT, binaryName()), path.join(binary, binaryName()));
  return library;
}

/** What `require()` of this package takes, against the packages that it replaces. @param {Run} run */
async function loading(run) {
  if (!run.wants('loading')) return;
  const [published, target] = [await installPublished(), JSON.stringify(await run.server())];
  const all = [...beside(BASELINE), LIBRARIES[1]];
  const measure = async (/** @type {typeof all[0]} */ { id, module }) => {
    const args = ['-e', SCRIPT, id === OWN ? published : require.resolve(module), target];
    return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
  };
  // A round takes only a tenth of a second.
  const seen = await run.compare('loading', all, measure, { rounds: 2 * run.flags.rounds });
  run.ratios['loading time saved'] = seen.ratio(BASELINE, OWN, 'ms');
  run.ratios['loading memory saved'] = seen.ratio(BASELINE, OWN, 'megabytes');
  const rows = all.map(({ id, label }) => [['package', label], ...cells(seen, id, LOADING)]);
  run.show('Loading', rows);
}

module.exports = { loading, memory };
