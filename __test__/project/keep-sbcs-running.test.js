// test: download:pm2@6 download:pm2@7
'use strict';

// Follows "Keep the SBCs running" of docs/production.md, and the example of MIGRATION.md. pm2 is real. systemd only
// checks its line and its command, and Docker does not run, so a shell passes the variable of those two to the app.

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { startRedis } = require('../../scripts/servers/redis-server');
const { textOf } = require('../support/docs');
const { npmTool } = require('../../scripts/downloads/npm-tool');
const { run, write } = require('../consumers/project');
const { PM2_VERSIONS } = require('../support/pm2-versions');
const { pollUntil } = require('../support/poll-until');

const SECTION = /^## Keep the SBCs running$.+?^## /ms.exec(textOf('docs/production.md'))[0];
const FLAG = '--unhandled-rejections=warn';
const UNDER_NPM = "script: 'npm', args: 'start'";
const [, EXAMPLE] = /^```js\n(.+?)^```/ms.exec(textOf('MIGRATION.md'));

/** @param {string} start of the code @returns {string} the code of the section that sets the flag in this way */
const documented = (start) =>
  SECTION.match(/(?<=`)[^`\n]+(?=`)/g).find((code) => code.startsWith(start) && code.includes(FLAG));

const noSystemd = !fs.existsSync('/usr/bin/systemd-analyze') && 'it needs the package systemd';

describe('an app that leaves a failed count unhandled, as the SBCs do', () => {
  let redis;
  before(async () => {
    redis = await startRedis();
    await redis.cli('CONFIG', 'SET', 'maxmemory', '1');
  });
  after(() => redis.stop());

  /**
   * The app writes its outcome into a file: "warned" if the flag has kept it running, "survived" if something else
   * has, or "ended".
   * @returns {string} its folder
   */
  function makeApp() {
    const folder = temporaryFolder('sbc-');
    write(folder, 'outcome', '');
    write(folder, 'package.json', '{ "scripts": { "start": "node app" } }');
    write(folder, '.npmrc', 'update-notifier=false');
    write(folder, 'exporter.js', "console.log('exporter');");
    write(
      folder,
      'app.js',
      `const report = (outcome) => require('node:fs').appendFileSync(__dirname + '/outcome', outcome + '\\n');
      process.on('uncaughtExceptionMonitor', () => report('ended'));
      let outcome = 'survived';
      process.on('warning', ({ name }) => name === 'UnhandledPromiseRejectionWarning' && (outcome = 'warned'));
      const { client, incrKey } = require(${JSON.stringify(ROOT)})({ host: '${redis.host}', port: ${redis.port} });
      incrKey('calls').then((count) => {
        setImmediate(() => client.quit().then(() => report(outcome)));
        return count.toFixed();
      });`
    );
    return folder;
  }

  const outcomeIn = (folder) => fs.readFileSync(path.join(folder, 'outcome'), 'utf8').split('\n')[0];

  /** @param {string} assignment of a variable, as a shell reads it */
  function runWith(assignment) {
    const cwd = makeApp();
    const command = `env -u NODE_OPTIONS ${assignment} "$0" app.js`;
    const { stdout } = spawnSync('sh', ['-c', command, process.execPath], { cwd, encoding: 'utf8' });
    return { outcome: outcomeIn(cwd), stdout };
  }

  it('ends without the flag', () => {
    assert.equal(runWith('').outcome, 'ended');
  });

  it('keeps running with the variable for Docker', () => {
    assert.equal(runWith(documented('--env ').replace('--env ', '')).outcome, 'warned');
  });

  it('keeps running with the line for systemd', { skip: noSystemd }, () => {
    const line = documented('Environment=');
    const folder = temporaryFolder('sbc-unit-');
    write(folder, 'sbc-inbound.service', `[Service]\nExecStart=/bin/true\n${line}\n`);
    const { status, stderr } = spawnSync('systemd-analyze', ['verify', `${folder}/sbc-inbound.service`], {
      encoding: 'utf8'
    });
    assert.equal(status, 0, stderr);
    assert.doesNotMatch(stderr, /sbc-inbound/);

    assert.equal(runWith(line.replace('Environment=', '')).outcome, 'warned');
  });

  it('is reloaded with a command that systemctl accepts', { skip: noSystemd }, () => {
    const [, command] = /`sudo (systemctl [^`]+)`/.exec(SECTION);
    // Offline, systemctl checks the command, but does not send it to the systemd of this machine.
    const statusOf = (line) =>
      spawnSync('sh', ['-c', line], { env: { ...process.env, SYSTEMD_OFFLINE: '1' } }).status;

    assert.deepEqual([statusOf(command), statusOf(`${command}-misspelled`)], [0, 1]);
  });

  it('still loads the exporter if the flag is added to NODE_OPTIONS', () => {
    const { outcome, stdout } = runWith(documented('NODE_OPTIONS='));
    assert.deepEqual([outcome, stdout], ['warned', 'exporter\n']);
  });

  for (const version of PM2_VERSIONS)
    it(`gets the flag from node_args of ${version}, and under npm from NODE_OPTIONS`, async (t) => {
      const program = await npmTool(version, 'bin/pm2');
      const home = temporaryFolder('pm2-');
      const daemon = {
        PM2_HOME: `${home}/.pm2`,
        PM2_DISABLE_VERSION_CHECK: 'true',
        PM2_DISCRETE_MODE: 'true'
      };
      const pm2 = (...args) => run(home, [process.execPath, program, ...args], daemon);
      t.after(() => pm2('kill'));

      const expected = {
        "exec_mode: 'fork'": 'survived',
        "exec_mode: 'fork', pmx: false": 'ended',
        [`exec_mode: 'fork', pmx: false, ${documented('node_args')}`]: 'warned',
        [`exec_mode: 'cluster', ${documented('node_args')}`]: 'warned',
        [`exec_mode: 'cluster', pmx: false, env: { NODE_OPTIONS: '${FLAG}' }`]: 'survived',
        [`${UNDER_NPM}, ${documented('node_args')}`]: 'ended',
        [`${UNDER_NPM}, env: { ${documented('NODE_OPTIONS:')} }`]: 'warned',
        [`exec_mode: 'fork', pmx: false, ${EXAMPLE}`]: 'warned',
        [`exec_mode: 'cluster', ${EXAMPLE}`]: 'warned',
        [`${UNDER_NPM}, ${EXAMPLE}`]: 'warned'
      };
      const apps = Object.keys(expected).map((settings) => ({ settings, folder: makeApp() }));
      const entries = apps.map(
        ({ settings, folder }, n) =>
          `{ name: 'sbc-${n}', cwd: ${JSON.stringify(folder)}, script: 'app.js', autorestart: false, ${settings} }`
      );
      write(home, 'ecosystem.config.js', `module.exports = { apps: [${entries.join()}] };`);
      // The page starts one app at a time. If pm2 7 starts two in cluster mode together, one can get the other's node_args.
      for (const n of apps.keys()) await pm2('start', 'ecosystem.config.js', '--only', `sbc-${n}`);

      const outcomes = () => apps.map(({ folder }) => outcomeIn(folder));
      await pollUntil(() => outcomes().every(Boolean), { timeout: 60_000 });
      assert.deepEqual(outcomes(), Object.values(expected));
    });
});
