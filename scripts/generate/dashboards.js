'use strict';

// Writes the Grafana dashboards of docs/monitoring, one for InfluxDB and one for Prometheus, from the table below.

const fs = require('node:fs');
const path = require('node:path');
const { ROOT } = require('../common/root');

/** @typedef {{query: string, legend: string}} Query `legend` as its data source writes it */
/**
 * @typedef {object} Panel
 * @property {string} title
 * @property {string} [unit]
 * @property {string} [description]
 * @property {Query[]} influxdb
 * @property {Query[]} prometheus
 */
/** @typedef {{name: string, panels: Panel[]}} Row */

/** @param {string} measurement whatever STATS_PREFIX puts before it */
const from = (measurement) => `FROM /${measurement}$/ WHERE $timeFilter`;

/** @param {string[]} tags */
const groups = (tags) => ['time($__interval)', ...tags.map((tag) => `"${tag}"`)].join(', ');

/** @param {string[]} tags @param {string} [name] of one among several */
const influxLegend = (tags, name) => [name, ...tags.map((tag) => `$tag_${tag}`)].filter(Boolean).join(' ');

/** @param {string} what @param {string} measurement @param {string[]} tags @param {string} [name] @returns {Query} */
const influx = (what, measurement, tags, name) => ({
  query: `SELECT ${what} ${from(measurement)} GROUP BY ${groups(tags)} fill(none)`,
  legend: influxLegend(tags, name)
});

/** The sum of the reports in each interval. */
const SUM = 'sum("value")';
const PER_SECOND = `${SUM} * 1000 / $__interval_ms`;

/** These tags identify a client. Without pm2, `instance_id` is normally absent, which InfluxDB groups as empty. */
const CLIENT = ['app', 'hostname', 'instance_id', 'client'];

/** Counts each client once in each interval. @returns {Query} */
const clientsByNode = () => {
  const each = `SELECT last("value") AS "one" ${from('redis_master')} GROUP BY ${groups([...CLIENT, 'node'])} fill(none)`;
  return {
    query: `SELECT count("one") FROM (${each}) WHERE $timeFilter GROUP BY ${groups(['node'])} fill(none)`,
    legend: influxLegend(['node'])
  };
};

/** @param {string} query @param {string} [legend] the labels, if left out @returns {Query} */
const prometheus = (query, legend = '__auto') => ({ query, legend });

/** @param {string} metric */
const rate = (metric) => `rate(${metric}[$__rate_interval])`;

/** Like `increase`, but without extrapolation. @param {string} metric */
const added = (metric) => `clamp_min(${metric} - ${metric} offset $__rate_interval, 0)`;

const POSSIBLY_LOST = 'possibly lost (without Sentinels: changes of the server)';

/** @type {Row[]} */
const ROWS = [
  {
    name: 'Connections',
    panels: [
      {
        title: 'Connected (1) or not (0)',
        influxdb: [influx('min("value")', 'redis_ready', ['app', 'hostname'])],
        prometheus: [
          prometheus(
            'min by (instance, name) (redis_native_ready unless ignoring (state) redis_native_state{state="idle"})'
          )
        ]
      },
      {
        title: 'Clients on each node',
        influxdb: [clientsByNode()],
        prometheus: [prometheus('count by (node) (redis_native_node)')]
      },
      {
        title: 'Reachable Sentinels',
        influxdb: [influx('min("value")', 'redis_sentinels_reached', ['app', 'hostname'])],
        prometheus: [prometheus('min by (instance) (redis_native_sentinels_reached)')]
      },
      {
        title: 'Reconnections',
        influxdb: [influx(SUM, 'redis_reconnects_count', ['app', 'hostname'])],
        prometheus: [prometheus(`sum by (instance) (${added('redis_native_reconnects_total')})`)]
      }
    ]
  },
  {
    name: 'Failovers and errors',
    panels: [
      {
        title: 'Failover duration',
        description: 'This panel shows only the failovers of Sentinels.',
        unit: 's',
        influxdb: [influx('max("upper") / 1000', 'redis_failover_duration', ['app', 'hostname'])],
        prometheus: [prometheus(`max by (instance) (${added('redis_native_failover_seconds_total')})`)]
      },
      {
        title: 'Retried and possibly lost commands',
        description:
          'Without Sentinels, "possibly lost" does not count writes. Each client adds 1 when the server has restarted or was replaced, also in planned maintenance.',
        influxdb: [
          influx(SUM, 'redis_failover_commands', ['outcome']),
          influx(SUM, 'redis_possibly_lost_count', [], POSSIBLY_LOST)
        ],
        prometheus: [
          prometheus(`sum(${added('redis_native_commands_retried_total')})`, 'retried'),
          prometheus(`sum(${added('redis_native_commands_refused_total')})`, 'refused'),
          prometheus(`sum(${added('redis_native_possibly_lost_writes_total')})`, POSSIBLY_LOST)
        ]
      },
      {
        title: 'Rejected commands',
        influxdb: [influx(SUM, 'redis_errors_count', ['code'])],
        prometheus: [prometheus(`sum by (code) (${added('redis_native_errors_total')})`)]
      }
    ]
  },
  {
    name: 'Latency',
    panels: [
      {
        title: 'Command latency (p50 and p99)',
        unit: 's',
        influxdb: ['p50', 'p99'].map((name) =>
          influx('max("value") / 1000', `redis_latency_${name}`, ['app'], name)
        ),
        prometheus: [50, 99].map((percent) =>
          prometheus(
            `histogram_quantile(${percent / 100}, sum by (le) (${rate('redis_native_command_duration_seconds_bucket')}))`,
            `p${percent}`
          )
        )
      },
      {
        title: 'Slow commands',
        influxdb: [influx(SUM, 'redis_slow_count', ['command', 'keys'])],
        prometheus: [prometheus(`sum by (command, keys) (${added('redis_native_slow_commands_total')})`)]
      }
    ]
  },
  {
    name: 'Load',
    panels: [
      {
        title: 'Queued and in-flight commands',
        influxdb: [
          influx('max("value")', 'redis_queue_commands', ['app'], 'queued'),
          influx('max("value")', 'redis_commands_in_flight', ['app'], 'in flight')
        ],
        prometheus: [
          prometheus('sum by (instance) (redis_native_queue_commands)', 'queued {{instance}}'),
          prometheus('sum by (instance) (redis_native_commands_in_flight)', 'in flight {{instance}}')
        ]
      },
      {
        title: 'Age of the oldest pending command',
        unit: 's',
        influxdb: [influx('max("value") / 1000', 'redis_queue_oldest', ['app'])],
        prometheus: [prometheus('max by (instance) (redis_native_oldest_command_seconds)')]
      },
      {
        title: 'Commands per second',
        influxdb: [influx(PER_SECOND, 'redis_commands_count', ['app'])],
        prometheus: [prometheus(`sum by (instance) (${rate('redis_native_commands_total')})`)]
      }
    ]
  }
];

/** The apps' reporting interval. A shorter one would leave gaps. */
const REPORTS = '10s';
const WIDTH = 24;
const HEIGHT = 8;

/** @param {'influxdb' | 'prometheus'} source @returns {string} what Grafana imports */
function dashboard(source) {
  const datasource = { type: source, uid: '$datasource' };
  /** @type {object[]} */
  const panels = [];
  ROWS.forEach((row, i) => {
    const y = i * (HEIGHT + 1);
    panels.push({
      id: panels.length + 1,
      type: 'row',
      title: row.name,
      gridPos: { x: 0, y, w: WIDTH, h: 1 }
    });
    row.panels.forEach((panel, at) => {
      const w = WIDTH / row.panels.length;
      panels.push({
        id: panels.length + 1,
        type: 'timeseries',
        title: panel.title,
        description: panel.description,
        datasource,
        gridPos: { x: at * w, y: y + 1, w, h: HEIGHT },
        fieldConfig: { defaults: { unit: panel.unit ?? 'short', min: 0 }, overrides: [] },
        ...(source === 'influxdb' && { interval: REPORTS }),
        targets: panel[source].map(({ query, legend }, number) => ({
          refId: 'ABC'[number],
          datasource,
          ...(source === 'influxdb'
            ? { query, alias: legend, rawQuery: true, resultFormat: 'time_series' }
            : { expr: query, legendFormat: legend })
        }))
      });
    });
  });
  const variable = { name: 'datasource', type: 'datasource', query: source, label: 'Data source' };
  const all = {
    title: 'Redis clients',
    uid: `redis-native-${source}`,
    schemaVersion: 39,
    refresh: '10s',
    time: { from: 'now-1h', to: 'now' },
    templating: { list: [variable] },
    panels
  };
  return `${JSON.stringify(all, null, 2)}\n`;
}

/** @param {'influxdb' | 'prometheus'} source */
const fileOf = (source) => path.join(ROOT, 'docs', 'monitoring', `grafana-${source}.json`);

if (require.main === module) {
  for (const source of /** @type {const} */ (['influxdb', 'prometheus']))
    fs.writeFileSync(fileOf(source), dashboard(source));
}

module.exports = { dashboard, fileOf };
