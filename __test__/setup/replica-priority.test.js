'use strict';

// A migration begins with replica-priority 0 on all new servers. Later, an operator may choose it for some of them.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { writeFiles } = require('../../cli/deployment/file-access');
const { Deployment } = require('../../cli/deployment/servers');
const { TLS_ABOVE } = require('../../cli/facts/migration-progress');
const { filesOf } = require('../../cli/setup/files');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePort } = require('../../scripts/servers/free-ports');
const { TOOLS_USER } = require('../../scripts/servers/server-config');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { SHORT_PERIODS, sentinelsFor } = require('../support/fixtures');
const { inOneLine, runCommand } = require('../support/run-command');

/** The folder must have the password with which the test servers replicate. */
const PASSWORD = TOOLS_USER.password;

/** Starts servers of which the last has the priority 0, and describes them in a folder whose old Redis has stopped. */
async function migratedDeployment(t) {
  const { ca, server } = await makeCertificates(temporaryFolder('certificates-'));
  const users = [`operator on >${PASSWORD} ~* +@all`];
  const { nodes, sentinels } = await sentinelsFor(t, {
    tls: { ca, ...server },
    users,
    sentinelUsers: users,
    priorities: [100, 0],
    periods: SHORT_PERIODS
  });

  const servers = nodes.map(({ host, port }, n) => ({
    host,
    port: port - TLS_ABOVE,
    sentinelPort: sentinels[n].port - TLS_ABOVE,
    folder: `server${n}`
  }));
  const old = { host: '127.0.0.1', port: await freePort(), modules: [] };
  const files = Object.entries(filesOf({ servers, old }))
    .filter(([name]) => !name.includes('/tls/'))
    .map(([name, text]) => [name, text.replace(/[\da-f]{48}/g, PASSWORD)]);
  const cwd = temporaryFolder('migrated-');
  writeFiles({ ...Object.fromEntries(files), 'ca.crt': fs.readFileSync(ca, 'utf8') }, cwd);
  return { cwd, nodes, confs: servers.map(({ folder }) => path.join(cwd, folder, 'redis/redis.conf')) };
}

it('setup --update and move forget keep a deliberate replica-priority 0', async (t) => {
  const { confs, cwd, nodes } = await migratedDeployment(t);
  const priorityIn = (file) =>
    Number(
      fs
        .readFileSync(file, 'utf8')
        .match(/(?<=^replica-priority )\d+/gm)
        .at(-1)
    );
  async function run(args, priorities) {
    const { code, stdout, stderr } = await runCommand(args, { cwd });
    assert.deepEqual([code, stderr, confs.map(priorityIn)], [0, '', priorities]);
    return inOneLine(stdout);
  }

  // The folder is a copy from before `move lock`.
  await run(['setup', '--update'], [100, 100, 0]);
  assert.match(await run(['move', 'forget'], [100, 100, 0]), /has replica-priority 0/);

  // The master's priority says nothing about the other servers.
  await nodes[0].cli('CONFIG', 'SET', 'replica-priority', 0);
  fs.appendFileSync(confs[0], 'replica-priority 0\n');
  await run(['setup', '--update'], [0, 100, 0]);

  // A replica that fails during a step does not keep the master's state from being recorded.
  await nodes[1].cli('ACL', 'SETUSER', 'operator', '-config');
  process.chdir(cwd);
  const deployment = new Deployment();
  t.after(() => deployment.close());
  assert.deepEqual([await deployment.updateFolder(), confs.map(priorityIn)], [undefined, [0, 100, 0]]);
});
