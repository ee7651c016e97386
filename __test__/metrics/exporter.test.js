'use strict';

const assert = require('node:assert/strict');
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { adopt, temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePort } = require('../../scripts/servers/free-ports');
const { startRedis } = require('../../scripts/servers/redis-server');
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
});
