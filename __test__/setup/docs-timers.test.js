// test: download:servers
'use strict';

// Installs the timers of docs/maintenance.md. The test starts each service itself, instead of its timer.

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { readersShell } = require('../support/readers-shell');
const { Site, blocksOf, noSite } = require('./site');

const [ALERT, DOCTOR, BACKUP] = ['Timers', 'Notice a lost replica', 'Back up the data'].map(
  (heading) => blocksOf('maintenance.md', heading)[0]
);
const RECEIVER = `require("http").createServer((request, response) => {
  request.on("end", () => response.end()).pipe(fs.createWriteStream("/run/alert"));
}).listen(8080, "127.0.0.1", () => console.log("ready"))`;

const noCurl = !fs.existsSync('/usr/bin/curl') && 'it needs the package curl';
const noSystemd = !fs.existsSync('/usr/bin/systemd-analyze') && 'it needs the package systemd';

it('systemd accepts the units', { skip: noSystemd }, () => {
  const cwd = temporaryFolder('timers-');
  const script = [ALERT, DOCTOR, BACKUP]
    .join('\n')
    .replace(/^(?:sudo systemctl|mkdir) .*/gm, '')
    .replaceAll('sudo tee /etc/systemd/system/', 'tee ');
  const [shell, ...args] = readersShell(script);
  assert.equal(spawnSync(shell, args, { cwd }).status, 0);

  const units = fs.readdirSync(cwd).map((name) => path.join(cwd, name));
  const { status, stderr } = spawnSync('systemd-analyze', ['verify', ...units], { encoding: 'utf8' });
  // It also reports on the units of this machine.
  const complaints = stderr.split('\n').filter((line) => /redis-(?:alert|backup|doctor)/.test(line));
  assert.deepEqual([units.length, status, complaints], [5, 0, []]);
});

it('the timers report a lost replica and a failed backup', { skip: noSite || noCurl }, async (t) => {
  const site = await Site.installed(t);
  await site.healthy();
  await site.spawn(`node -e '${RECEIVER}'`).ready();
  await site.sh(ALERT.replace(/https:[^']+/, 'http://127.0.0.1:8080'));
  await site.until('ls /run/alert', /^\/run\/alert$/);

  // A busy machine can cause a warning about its speed.
  await site.sh(`${DOCTOR} || true`);
  await site.until('rm -f /run/alert; systemctl start redis-doctor.service && ls /run/alert', /No such file/);

  await site.sh('./servers.sh stop 10.0.0.13');
  await site.sh('systemctl start redis-doctor.service', 1);
  await site.until('cat /run/alert', /10\.0\.0\.13:6379 replica /);

  // Each backup replaces the one of a week ago.
  const checkBackup = 'redis-check-rdb "$(ls -t ~/redis-backups/*.rdb | head -n 1)"';
  await site.sh(`cli -h 10.0.0.11 set first key\n${BACKUP}`);
  assert.match(await site.sh('ls ~/redis-backups'), /^(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)\.rdb$/);
  await site.sh('cli -h 10.0.0.11 set second key; systemctl start redis-backup.service');
  assert.match(await site.sh(checkBackup), / 2 keys read/);

  await site.sh('./servers.sh stop');
  await site.sh('systemctl start redis-backup.service', 1);
  await site.until('cat /run/alert', /None of these servers is the master/);
  assert.match(await site.sh(checkBackup), / 2 keys read/);
});
