'use strict';

// Shared by the tests of what doctor reports about the programs on its own host.

const { spawn, spawnSync } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { adopt, temporaryFolder } = require('../../scripts/servers/child-registry');
const { runCommand } = require('../support/run-command');

function start(t, program, args, env = {}) {
  const child = spawn(program, args, { env, stdio: ['pipe', 'pipe', 'ignore'] });
  adopt(child);
  t.after(() => child.kill('SIGKILL'));
  return child;
}

/** Starts bash under a jambonz program's name. `script` runs first, and `args` appear on its command line. */
async function startAs(t, name, { env, args = [], script = 'true' }) {
  const program = path.join(temporaryFolder('fixed-address-'), name);
  fs.symlinkSync(String(spawnSync('sh', ['-c', 'command -v bash']).stdout).trim(), program);
  const child = start(t, program, ['-c', `${script}; echo ready; read`, name, ...args], env);
  await once(child.stdout, 'data');
  return child;
}

async function examine(env) {
  const report = JSON.parse((await runCommand(['doctor', '--json'], { env })).stdout);
  const about = ({ pid }) =>
    report.findings
      .filter(({ text }) => text.includes(`(process ${pid})`))
      .map(({ level, id }) => `${level} ${id}`);
  return { ...report, about };
}

module.exports = { examine, start, startAs };
