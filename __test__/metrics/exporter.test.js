'use strict';

const assert = require('node:assert/strict');
const { spawn, spawnSync } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { adopt, temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePort } = require('../../scripts/servers/free-ports');
const { startRedis } = require('../../scripts/servers/redis-server');
const { write } = require('../consumers/project');
const { pollUntil } = require('../support/poll-until');

const ROOT = path.join(__dirname, '../..');
const APP = `
  const { client } = require('@jambonz/realtimedb-helpers')({}, { debug() {}, info() {}, error() {} });
  client.ping().then(() => console.log('works'));`;

describe('exporter.js', () => {
  const home = temporaryFolder('exporter-');
  let redis;
  before(async () => {
    fs.mkdirSync(path.join(home, 'node_modules/@jambonz'), { recursive: true });
    fs.symlinkSync(ROOT, path.join(home, 'node_modules/@jambonz/realtimedb-helpers'));
    fs.copyFileSync(path.join(ROOT, 'docs/monitoring/exporter.js'), path.join(home, 'exporter.js'));
    fs.writeFileSync(path.join(home, 'app.js'), APP);
    redis = await startRedis();
  });
  after(() => redis.stop());

  /**
   * @param {Record<string, string>} env
   * @returns {Promise<{stop: () => void, stderrLine: () => Promise<string>}>} resolves when the app is
   *   running
   */
  async function start(env) {
    const child = spawn(process.execPath, ['--require', './exporter.js', 'app.js'], {
      cwd: home,
      env: {
        ...process.env,
        JAMBONES_REDIS_HOST: redis.host,
        JAMBONES_REDIS_PORT: String(redis.port),
        ...env
      }
    });
    adopt(child);
    let said = '';
    child.stderr.on('data', (text) => (said += text));
    await once(child.stdout, 'data');
    const stderrLine = async () => {
      await pollUntil(async () => said.includes('\n'));
      return said;
    };
    return { stop: () => child.kill(), stderrLine };
  }

  /** @param {string} host @param {number} port */
  const metricsOf = async (host, port) => (await fetch(`http://${host}:${port}`)).text();

  it('serves the metrics of each app on its own port, at the configured host', async (t) => {
    const port = await freePort();
    const env = { METRICS_HOST: '127.0.0.1', METRICS_PORT: String(port) };
    const first = await start(env);
    const second = await start(env);
    t.after(() => {
      for (const { stop } of [first, second]) stop();
    });
    const said = await second.stderrLine();
    assert.match(said, new RegExp(`port \\d+, because ${port} is in use`));
    const other = Number(/port (\d+)/.exec(said)[1]);
    for (const each of [port, other])
      assert.match(await metricsOf('127.0.0.1', each), /redis_native_ready.* 1\n/);
    await assert.rejects(metricsOf('127.0.0.2', port));
  });

  it('names invalid variables, and lets the app run without metrics', async () => {
    for (const wrong of [{ METRICS_PORT: 'all' }, { METRICS_PORT: '70000' }, { METRICS_HOST: '192.0.2.1' }]) {
      const { stop, stderrLine } = await start({ METRICS_PORT: '0', ...wrong });
      const said = await stderrLine();
      stop();
      assert.match(said, /no metrics for Prometheus \(METRICS_HOST, METRICS_PORT\): /, JSON.stringify(wrong));
    }
  });

  it('adds INSTANCE_ID to the port only under pm2, and only if it is an instance number', async () => {
    const pm2 = { instance_var: 'NODE_APP_INSTANCE' };
    for (const [variables, offset] of [
      [{ ...pm2, INSTANCE_ID: '1' }, 1],
      [{ ...pm2, INSTANCE_ID: '1', NODE_APP_INSTANCE: '0' }, 0],
      [{ ...pm2, INSTANCE_ID: 'i-0abc' }, 0],
      [{ INSTANCE_ID: '1' }, 0]
    ]) {
      const port = await freePort();
      const { stop } = await start({ METRICS_HOST: '127.0.0.1', METRICS_PORT: port - offset, ...variables });
      assert.match(await metricsOf('127.0.0.1', port).finally(stop), /redis_native_ready/);
    }
  });

  it('lets an app start that is not swapped, and says so in one line', () => {
    const app = temporaryFolder('unswapped-');
    write(app, 'node_modules/@jambonz/realtimedb-helpers/index.js', '');
    write(app, 'app.js', "new (require('node:worker_threads').Worker)(__dirname + '/thread.js');");
    write(app, 'thread.js', "console.log('works');");
    fs.copyFileSync(path.join(home, 'exporter.js'), path.join(app, 'exporter.js'));

    const args = ['--require', './exporter.js', 'app.js'];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: app, encoding: 'utf8' });
    assert.deepEqual([status, stdout], [0, 'works\n']);
    assert.match(stderr, /^no metrics for Prometheus.* swapped.*realtimedb-helpers\/metrics'\n$/);
  });
});
