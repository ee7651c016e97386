// test: cli download:monitoring download:statsd@0.9.0
'use strict';

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { promisify } = require('node:util');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { dashboard, fileOf } = require('../../scripts/generate/dashboards');
const { ask, findPrograms, monitoredFailover } = require('../support/monitored-failover');

const PAGE = path.join(__dirname, '../../docs/monitoring/README.md');

/** @param {string} source @returns {string[]} the queries of its dashboard */
const queriesOf = (source) =>
  JSON.parse(dashboard(source)).panels.flatMap(({ targets = [] }) =>
    targets.map(({ expr, query }) => expr ?? query)
  );

it('the dashboards in docs/monitoring match their generator', () => {
  for (const source of ['influxdb', 'prometheus'])
    assert.equal(fs.readFileSync(fileOf(source), 'utf8'), dashboard(source));
});

describe('after a failover in an app without metrics code', async () => {
  const programs = await findPrograms().catch((error) => error);
  const skip = programs instanceof Error && `needs Prometheus and InfluxDB from Debian: ${programs.message}`;
  let stage;
  before(async () => {
    if (!skip) stage = await monitoredFailover(programs, (deployment) => deployment.failover());
  });
  after(() => stage?.stop());

  /** @param {string} query @returns {Promise<any[]>} series */
  async function influx(query) {
    const { results } = await ask(`${stage.influx}/query?db=telegraf&q=${encodeURIComponent(query)}`);
    assert.ok(results[0].series?.length > 0, `${query}: ${JSON.stringify(results)}`);
    return results[0].series;
  }

  it('every StatsD line is well-formed', { skip }, async () => {
    assert.deepEqual(
      stage.lines.filter((line) => !/^redis\.[a-z.\d_]+:[\d.]+\|(?:c|g|ms)\|#app:teller,/.test(line)),
      []
    );
  });

  it('InfluxDB has the duration, the command outcomes and both masters', { skip }, async () => {
    const [{ tags, values }] = await influx('SELECT upper, count FROM redis_failover_duration GROUP BY app');
    const [[, milliseconds, count]] = values;
    assert.deepEqual([tags, values.length, count], [{ app: 'teller' }, 1, 1]);
    assert.ok(milliseconds > 0 && milliseconds < 30_000);
    const outcomes = await influx('SELECT sum(value) FROM redis_failover_commands GROUP BY outcome');
    assert.deepEqual(
      outcomes.map((series) => series.tags.outcome),
      ['abandoned', 'expired', 'held', 'maybeExecuted', 'refused', 'retried']
    );
    assert.equal((await influx('SELECT * FROM redis_master GROUP BY node')).length, 2);
    const [reached] = await influx('SELECT max(value) FROM redis_sentinels_reached');
    assert.ok(reached.values[0][1] >= 1);
  });

  it('every InfluxDB query of the dashboard returns data', { skip }, async () => {
    for (const query of queriesOf('influxdb')) {
      const text = query
        .replaceAll('$timeFilter', 'time > now() - 1h')
        .replaceAll('$__interval_ms', '10000')
        .replaceAll('$__interval', '10s');
      await influx(text);
    }
  });

  it('the InfluxDB dashboard counts each instance of an app, and shows the slowest', { skip }, async () => {
    // The rows are a day old, so that the other tests do not see them.
    const start = Math.floor(Date.now() / 10_000) * 10_000 - 86_400_000;
    const senders = ['app=single', ...[0, 1, 2].map((id) => `app=several,instance_id=${id}`)];
    const rows = senders.flatMap((sender, i) => [
      `pm2_redis_master,${sender},hostname=a,client=1,node=n value=1 ${start + i}`,
      `pm2_redis_ready,${sender},hostname=a,client=1 value=${i === 2 ? 0 : 1} ${start + i}`,
      `pm2_redis_latency_p99,${sender},hostname=a,client=1 value=${i === 2 ? 400 : 1} ${start + i}`
    ]);
    await ask(`${stage.influx}/write?db=telegraf&precision=ms`, { method: 'POST', body: rows.join('\n') });

    async function shown(measurement) {
      const query = queriesOf('influxdb')
        .find((text) => text.includes(measurement))
        .replaceAll('$timeFilter', `time >= ${start}ms AND time < ${start + 10_000}ms`)
        .replaceAll('$__interval', '10s');
      const series = await influx(query);
      return Object.fromEntries(series.map(({ tags, values }) => [tags.app ?? tags.node, values[0][1]]));
    }
    assert.deepEqual(await shown('redis_master'), { n: 4 });
    assert.deepEqual(await shown('redis_ready'), { single: 1, several: 0 });
    assert.deepEqual(await shown('redis_latency_p99'), { single: 0.001, several: 0.4 });
  });

  it('every Prometheus query of the dashboard returns data', { skip }, async () => {
    const now = Date.now() / 1000;
    for (const query of queriesOf('prometheus')) {
      const text = encodeURIComponent(query.replaceAll('$__rate_interval', '2s'));
      const range = `start=${now - 300}&end=${now}&step=1`;
      const { data } = await ask(`${stage.prometheus}/query_range?query=${text}&${range}`);
      assert.ok(data.result.length > 0, query);
    }
  });

  it('Prometheus accepts the documented configuration', { skip }, async () => {
    const [, yaml] = /^```yaml\n(.*?)^```/ms.exec(fs.readFileSync(PAGE, 'utf8'));
    const folder = temporaryFolder('prometheus-');
    fs.copyFileSync(path.join(path.dirname(PAGE), 'alerts.yml'), path.join(folder, 'alerts.yml'));
    fs.writeFileSync(path.join(folder, 'prometheus.yml'), yaml);
    const promtool = path.join(programs, 'promtool');
    await promisify(execFile)(promtool, ['check', 'config', path.join(folder, 'prometheus.yml')]);
  });

  it('the alert rules are healthy, and each has a runbook section', { skip }, async () => {
    const { data } = await ask(`${stage.prometheus}/rules`);
    const rules = data.groups.flatMap((group) => group.rules);
    const page = fs.readFileSync(PAGE, 'utf8');
    assert.ok(rules.length >= 5);
    for (const { name, health, lastError, annotations } of rules) {
      assert.deepEqual([health, lastError], ['ok', undefined], name);
      assert.match(page, new RegExp(`^### ${name}$`, 'm'));
      assert.ok(annotations.runbook_url.endsWith(`/docs/monitoring/README.md#${name.toLowerCase()}`));
    }
  });
});
