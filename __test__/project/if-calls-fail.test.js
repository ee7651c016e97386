'use strict';

// Runs the commands that give doctor a running app, from docs/troubleshooting.md, MIGRATION.md and docs/doctor.md,
// and looks up its reports in the tables of "If calls fail".

const assert = require('node:assert/strict');
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { ROOT } = require('../../scripts/common/root');
const { adopt } = require('../../scripts/servers/child-registry');
const { createProject, run } = require('../consumers/project');
const { commandsUnder, sectionOf } = require('../support/docs');
const { redisFor } = require('../support/fixtures');
const { managedService } = require('../support/managed-services');
const { readersShell } = require('../support/readers-shell');
const { BIN, runCommand } = require('../support/run-command');

const OURS = '@jambonz/redis-native';
/** These stand-ins lead to the process `APP_PID`, which has the id 1 in a container. */
const SUPERVISORS = `
  pm2() { [ "$*" = 'pid inbound' ] && echo "$APP_PID"; }
  systemctl() { echo "$APP_PID"; }
  sudo() { "$@"; }
  docker() { shift 3; "\${@/#1/$APP_PID}"; }
  kubectl() { shift 4; "\${@/#1/$APP_PID}"; }`;

/** @returns {Map<string, string>} the command for each supervisor in the table of docs/doctor.md */
function tableOfSupervisors() {
  const rows = sectionOf('docs/doctor.md', 'Examine a running app').matchAll(/^\| (\w+) \| `(.+)` \|$/gm);
  return new Map(Array.from(rows, ([, name, command]) => [name, command.replaceAll('\\|', '|')]));
}

it("each command examines the running app's Redis", {
  skip: process.platform !== 'linux' && 'doctor --pid needs /proc'
}, async (t) => {
  const { host, port } = await redisFor(t);
  const cwd = createProject(undefined);
  for (const [link, target] of Object.entries({ [OURS]: ROOT, '.bin/redis-native': BIN })) {
    const file = path.join(cwd, 'node_modules', link);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.symlinkSync(target, file);
  }
  fs.writeFileSync(path.join(cwd, 'app.js'), `require('${OURS}')({}).client.ping().then(console.log);`);
  const env = { JAMBONES_REDIS_HOST: host, JAMBONES_REDIS_PORT: port };
  const app = spawn(process.execPath, ['app.js'], { cwd, env });
  adopt(app);
  t.after(() => app.kill());
  await once(app.stdout, 'data');

  const table = tableOfSupervisors();
  assert.deepEqual([...table.keys()], ['pm2', 'systemd', 'Docker', 'Kubernetes']);
  const [inOutage] = commandsUnder('docs/troubleshooting.md', 'If calls fail');
  const [, afterSwap] = commandsUnder('MIGRATION.md', '5. Restart');
  for (const command of new Set([inOutage.trim(), afterSwap.trim(), ...table.values()])) {
    // Doctor exits with 1 if it only has a warning.
    const script = `${SUPERVISORS}\n${command} || [ $? = 1 ]`;
    const report = await run(cwd, readersShell(script), { APP_PID: String(app.pid) });
    assert.match(report, /^jambonz works with this Redis/, command);
    assert.ok(report.includes(`${host}:${port}`), report);
  }
});

/** Runs doctor, and returns the advice of the first row under `heading` that quotes its report. */
async function adviceFor(heading, { host, port }) {
  const env = { JAMBONES_REDIS_HOST: host, JAMBONES_REDIS_PORT: String(port) };
  const report = (await runCommand(['doctor'], { env })).stdout.replaceAll(/\s+/g, ' ');
  const rows = sectionOf('docs/troubleshooting.md', heading).matchAll(/^\| `(.+?)`.*? \| (.+) \|$/gm);
  return rows.find(([, quoted]) => report.includes(quoted))?.[2] ?? `no row matches: ${report}`;
}

it('a full, a demoted and a stopped server each have a row for their kind of Redis', async (t) => {
  const [full, demoted, stopped] = await Promise.all([redisFor(t), redisFor(t), redisFor(t)]);
  await full.cli('CONFIG', 'SET', 'maxmemory', '1');
  await demoted.cli('REPLICAOF', full.host, String(full.port));
  await stopped.stop();
  const onService = async (server) =>
    adviceFor('On a managed', await managedService(t, server, 'ElastiCache'));

  assert.match(await onService(full), /larger instance/);
  assert.match(await onService(demoted), /primary endpoint/);
  assert.match(await adviceFor('On a managed', stopped), /replaces a failed primary itself/);
  assert.match(await adviceFor('With one Redis', full), /CONFIG SET maxmemory/);
  assert.match(await adviceFor('With one Redis', stopped), /start it again/);
});

it('the advice for a managed Redis needs neither Sentinels nor access to the server', () => {
  for (const heading of ['On a managed', 'With any Redis'])
    assert.doesNotMatch(
      sectionOf('docs/troubleshooting.md', heading),
      /CONFIG|Sentinel|\.conf|systemctl|redis-native failover|maintenance\.md|recovery\.md/
    );
});
