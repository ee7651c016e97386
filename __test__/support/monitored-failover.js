'use strict';

// Runs a jambonz app through a failover, and collects its metrics in statsd and in Debian's InfluxDB and
// Prometheus.

const { spawn } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { adopt, temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePorts } = require('../../scripts/servers/free-ports');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { monitoringPrograms } = require('../../scripts/test-runner/downloads');
const { pollUntil } = require('./poll-until');
const { startStatsd } = require('./statsd-server');

const ROOT = path.join(__dirname, '../..');
const RULES = path.join(ROOT, 'docs/monitoring/alerts.yml');

/** The app only calls the factory and has no metrics code of its own. */
const APP = `
  const { client } = require('@jambonz/realtimedb-helpers')({}, { debug() {}, info() {}, error() {} });
  let turns = 0;
  const work = setInterval(() => {
    client.set('call:1', 'x').catch(() => {});
    client.incr('calls:count').catch(() => {});
    if (turns++ % 50 === 0) client.lpush('call:1', 'y').catch(() => {});
  }, 10);
  process.on('SIGTERM', async () => {
    clearInterval(work);
    await client.quit();
    setTimeout(() => process.exit(), 100);
  });`;

/** @param {string} url @param {RequestInit} [options] @returns {Promise<any>} */
async function ask(url, options) {
  const response = await fetch(url, options);
  const text = await response.text();
  if (!response.ok) throw new Error(`${url}: ${text}`);
  return text === '' ? undefined : JSON.parse(text);
}

/** @param {string} url */
const answers = (url) => () =>
  fetch(url).then(
    ({ ok }) => ok,
    () => false
  );

/** @param {string} folder @param {{app: number, http: number, rpc: number}} ports */
function configure(folder, { app, http, rpc }) {
  fs.writeFileSync(
    path.join(folder, 'prometheus.yml'),
    `global: { scrape_interval: 1s, evaluation_interval: 1s }
rule_files: ['${RULES}']
scrape_configs: [{ job_name: apps, metrics_path: /, static_configs: [{ targets: ['127.0.0.1:${app}'] }] }]\n`
  );
  fs.writeFileSync(
    path.join(folder, 'influxdb.conf'),
    `reporting-disabled = true
bind-address = "127.0.0.1:${rpc}"
[meta]\ndir = "${folder}/meta"
[data]\ndir = "${folder}/data"\nwal-dir = "${folder}/wal"
[http]\nbind-address = "127.0.0.1:${http}"\n`
  );
}

/**
 * @param {string} folder
 * @returns {string} the main file of the app that is installed in `folder`
 */
function deploy(folder) {
  const home = path.join(folder, 'app');
  fs.mkdirSync(path.join(home, 'node_modules/@jambonz'), { recursive: true });
  fs.symlinkSync(ROOT, path.join(home, 'node_modules/@jambonz/realtimedb-helpers'));
  fs.writeFileSync(path.join(home, 'package.json'), JSON.stringify({ name: '@jambonz/teller' }));
  fs.copyFileSync(path.join(ROOT, 'docs/monitoring/exporter.js'), path.join(home, 'exporter.js'));
  fs.writeFileSync(path.join(home, 'app.js'), APP);
  return path.join(home, 'app.js');
}

/**
 * @param {string} programs see `findPrograms`
 * @param {(deployment: any) => Promise<unknown>} fail
 * @returns {Promise<{influx: string, prometheus: string, lines: string[], stop: () => Promise<void>}>} the
 *   addresses of the APIs, and the lines that statsd received
 */
async function monitoredFailover(programs, fail) {
  const folder = temporaryFolder('monitoring-');
  /** @type {Array<() => Promise<unknown>>} */
  const stops = [];
  const start = (/** @type {string} */ program, /** @type {string[]} */ args, env = undefined) => {
    // The stderr of the other programs is ignored, because they write their normal logs to it.
    const errors = env ? 'inherit' : 'ignore';
    const child = spawn(program, args, {
      stdio: ['ignore', 'ignore', errors],
      env: { ...process.env, ...env }
    });
    adopt(child);
    const exit = once(child, 'exit');
    const stop = () => {
      child.kill();
      return exit;
    };
    stops.push(stop);
    return stop;
  };
  const [app, web, http, rpc] = await freePorts(4);
  configure(folder, { app, http, rpc });
  const prometheus = `http://127.0.0.1:${web}/api/v1`;
  const influx = `http://127.0.0.1:${http}`;
  const flags = [`--config.file=${folder}/prometheus.yml`, `--storage.tsdb.path=${folder}/tsdb`];
  start(path.join(programs, 'prometheus'), [...flags, `--web.listen-address=127.0.0.1:${web}`]);
  start(path.join(programs, 'influxd'), ['-config', `${folder}/influxdb.conf`]);
  const starting = startSentinelDeployment({ downAfter: 10_000 });
  await pollUntil(answers(`${influx}/ping`));
  await pollUntil(answers(`${prometheus}/query?query=1`));
  await ask(`${influx}/query?q=CREATE DATABASE telegraf`, { method: 'POST' });
  const statsd = await startStatsd({ influxdb: influx });
  const deployment = await starting;
  stops.push(statsd.stop, () => deployment.stop());

  const main = deploy(folder);
  const stopApp = start(process.execPath, ['--require', path.join(path.dirname(main), 'exporter.js'), main], {
    ...deployment.env,
    ENABLE_METRICS: '1',
    STATS_HOST: '127.0.0.1',
    STATS_PORT: String(statsd.port),
    JAMBONES_REDIS_SLOW_COMMAND: '1',
    METRICS_PORT: String(app)
  });
  const isOne = (/** @type {string} */ query) => async () => {
    const { data } = await ask(`${prometheus}/query?query=${encodeURIComponent(query)}`);
    return data.result[0]?.value[1] === '1';
  };
  await pollUntil(isOne('redis_native_ready'));
  await fail(deployment);
  await pollUntil(isOne('count(ALERTS{alertname="RedisFailover"})'));
  // Some queries compare with an earlier time, so data must exist for that time.
  await pollUntil(isOne('count(redis_native_ready offset 4s)'));
  await stopApp();
  const lines = await statsd.received();
  const sent = lines.flatMap((line) => /^redis\.commands\.count:(\d+)/.exec(line)?.[1] ?? []);
  const total = sent.reduce((sum, count) => sum + Number(count), 0);
  await pollUntil(async () => {
    const query = encodeURIComponent('SELECT sum(value) FROM redis_commands_count');
    const { results } = await ask(`${influx}/query?db=telegraf&q=${query}`);
    return results[0].series?.[0].values[0][1] === total;
  });
  const stop = async () => {
    for (const end of stops.reverse()) await end();
  };
  return { influx, prometheus, lines, stop };
}

module.exports = { ask, findPrograms: monitoringPrograms, monitoredFailover };
