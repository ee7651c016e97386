'use strict';

const { addTrial, createProject, npmTool, run } = require('../project');
const { VERSIONS, nodeProgram } = require('../../../scripts/other-node');
const { judge } = require('../../../scripts/trial/result');

/** @typedef {import('../index').Context} Context */

const NAME = '@jambonz/redis-native';

const BUN = '1.4.5';

/** @param {Context} context */
async function project({ registry, version }) {
  const folder = createProject(registry, { dependencies: { [NAME]: version } });
  await run(folder, ['npm', 'install']);
  addTrial(folder);
  return folder;
}

/** @param {Context} context @param {string} version */
async function runOn(context, version) {
  const program = await nodeProgram(version);
  const folder = await project(context);
  return judge(await run(folder, [program, 'trial.js', JSON.stringify(context.servers)])).where;
}

/** @param {Context} context */
async function bun(context) {
  const cpu = process.arch === 'arm64' ? 'aarch64' : process.arch;
  const program = await npmTool(`@oven/bun-${process.platform}-${cpu}@${BUN}`, 'bin/bun');
  const folder = await project(context);
  return judge(await run(folder, [program, 'trial.js', JSON.stringify(context.servers)])).where;
}

module.exports = [
  ...VERSIONS.map((version) => ({
    name: `Node.js ${version}`,
    try: (/** @type {Context} */ context) => runOn(context, version)
  })),
  // Tried, not supported: see docs/installation.md.
  { name: `Bun ${BUN}`, try: bun }
];
