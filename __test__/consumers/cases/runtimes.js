'use strict';

const assert = require('node:assert/strict');
const { npmTool } = require('../../../scripts/downloads/npm-tool');
const { addTrial, createProject, run, write } = require('../project');
const { VERSIONS, nodeProgram } = require('../../../scripts/downloads/node-versions');
const { judge } = require('../../../scripts/smoke-test/result');

/** @typedef {import('../index').Context} Context */

const NAME = '@jambonz/redis-native';

const BUN = '1.4.5';
const DENO = '2.9.6';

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
  return judge(await run(folder, [program, 'smoke-test.js', JSON.stringify(context.servers)])).where;
}

/** @param {Context} context */
async function bun(context) {
  const cpu = process.arch === 'arm64' ? 'aarch64' : process.arch;
  const program = await npmTool(`@oven/bun-${process.platform}-${cpu}@${BUN}`, 'bin/bun');
  const folder = await project(context);
  return judge(await run(folder, [program, 'smoke-test.js', JSON.stringify(context.servers)])).where;
}

/** @param {Context} context */
async function deno(context) {
  const libc = process.platform === 'linux' ? '-glibc' : '';
  const program = await npmTool(`@deno/${process.platform}-${process.arch}${libc}@${DENO}`, 'deno');
  const folder = await project(context);
  write(
    folder,
    'app.cjs',
    `const { Redis } = require('${NAME}');
    new Redis(${JSON.stringify(context.servers.plain)}).ping().then((reply) => {
      throw new Error('uncaught after ' + reply);
    });`
  );
  const running = run(folder, [program, 'run', '--allow-all', 'app.cjs'], { DENO_NO_UPDATE_CHECK: '1' });
  // Deno prints the error only if it ends without a crash.
  await assert.rejects(running, /uncaught after PONG/);
}

module.exports = [
  ...VERSIONS.map((version) => ({
    name: `Node.js ${version}`,
    try: (/** @type {Context} */ context) => runOn(context, version)
  })),
  // Tried, not supported: see docs/installation.md.
  { name: `Bun ${BUN}`, try: bun },
  { name: `Deno ${DENO}, an uncaught error`, try: deno }
];
