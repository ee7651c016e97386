'use strict';

const assert = require('node:assert/strict');
const { spawn, spawnSync } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { adopt, removeFolder, temporaryFolder } = require('../../scripts/servers/child-registry');
const { BIN, inOneLine, runCommand } = require('../support/run-command');

const skip = process.platform !== 'linux' && 'it reads /proc';

/**
 * @param {import('node:test').TestContext} t
 * @param {{env: Record<string, string>, flags?: string[], cwd?: string}} how
 * @returns {Promise<string>} the number of a process that runs as an app does
 */
async function startApp(t, { env, flags = [], cwd }) {
  const script = 'console.log("up"); setInterval(() => {}, 1000)';
  const app = spawn(process.execPath, [...flags, '-e', script], {
    cwd,
    env,
    stdio: ['ignore', 'pipe', 'inherit']
  });
  adopt(app);
  t.after(() => app.kill('SIGKILL'));
  await once(app.stdout, 'data');
  return String(app.pid);
}

describe('doctor --pid', { skip }, () => {
  const variablesOf = async (/** @type {string} */ pid) => {
    // Its own variables are without effect.
    const env = { JAMBONES_REDIS_HOST: 'elsewhere', JAMBONES_REDIS_PASSWORD: 'x' };
    const { stdout, stderr } = await runCommand(['doctor', '--pid', pid, '--json'], { env });
    assert.equal(stderr, '');
    return JSON.parse(stdout).facts.configuration.variables;
  };
  const env = { JAMBONES_REDIS_HOST: '127.0.0.1', JAMBONES_REDIS_PORT: '1' };

  it('has the variables of a running app', async (t) => {
    assert.deepEqual(await variablesOf(await startApp(t, { env })), env);
  });

  it('has those that pm2 hands over in its cluster mode', async (t) => {
    const handed = { name: 'app', env: {}, ...env, JAMBONES_REDIS_PORT: 1 };
    const pid = await startApp(t, { env: { pm2_env: JSON.stringify(handed) } });
    assert.deepEqual(await variablesOf(pid), env);
  });

  it('has those of --env-file, and finds files where the app finds them', async (t) => {
    const cwd = temporaryFolder('running-app-');
    t.after(() => removeFolder(cwd));
    fs.writeFileSync(path.join(cwd, 'app.env'), 'JAMBONES_REDIS_HOST=127.0.0.1\nJAMBONES_REDIS_PORT=2\n');
    fs.writeFileSync(path.join(cwd, 'password'), 'secret');
    const more = { JAMBONES_REDIS_PORT: '1', JAMBONES_REDIS_PASSWORD_FILE: 'password' };
    for (const flags of [['--env-file=app.env'], ['--env-file', 'app.env']]) {
      const pid = await startApp(t, { env: more, flags, cwd });
      const { JAMBONES_REDIS_HOST: host, JAMBONES_REDIS_PORT: port } = await variablesOf(pid);
      assert.deepEqual([host, port], ['127.0.0.1', '1'], 'the environment wins, as in Node.js');
      const { stdout } = await runCommand(['doctor', '--pid', pid]);
      assert.match(stdout, /ECONNREFUSED/);
      assert.doesNotMatch(stdout, /_FILE/, 'the file is there');
    }
  });

  it('is not needed where Node.js itself reads the file', (t) => {
    const cwd = temporaryFolder('running-app-');
    t.after(() => removeFolder(cwd));
    fs.writeFileSync(path.join(cwd, '.env'), 'JAMBONES_REDIS_HOST=127.0.0.1\nJAMBONES_REDIS_PORT=3\n');
    fs.symlinkSync(BIN, path.join(cwd, 'redis-native'));
    const { stdout } = spawnSync(process.execPath, ['--env-file=.env', 'redis-native', 'doctor'], {
      ...{ cwd, encoding: 'utf8' },
      env: {}
    });
    assert.match(stdout, /127\.0\.0\.1:3 cannot be used/);
  });

  it('says why it cannot', async () => {
    const said = async (/** @type {string} */ pid) => {
      const { code, stderr } = await runCommand(['doctor', '--pid', pid]);
      assert.equal(code, 2);
      return inOneLine(stderr);
    };
    assert.match(await said('4194305'), /there is no process 4194305/);
    assert.match(await said('sbc'), /--pid takes the number of a process, not "sbc"/);
  });
});
