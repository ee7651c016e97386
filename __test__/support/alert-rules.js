'use strict';

// Extrapolates the observed metrics of a client, and uses `promtool` to check which alerts fire over
// simulated hours.

const { execFile } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { promisify } = require('node:util');
const { metricsText } = require('../../lib/metrics');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

const RULES = path.join(__dirname, '../../docs/monitoring/alerts.yml');
/** The scrape interval. The Prometheus default is a minute, but 15 s is common. */
const SCRAPE_S = 15;

/** @typedef {{type: string, value: number}} Sample */
/** @typedef {{from: Map<string, Sample>, to: Map<string, Sample>, seconds: number}} Seen */

/**
 * @param {any[]} clients
 * @returns {Map<string, Sample>} the samples by series, as Prometheus would scrape them
 */
function samplesOf(clients) {
  const samples = new Map();
  let type = '';
  for (const line of metricsText(clients).trim().split('\n')) {
    if (line.startsWith('#')) type = line.split(' ').at(-1);
    else {
      const [, name, labels, value] = /^(\w+)\{(.*)\} (\S+)$/.exec(line);
      samples.set(`${name}{instance="app",job="jambonz",${labels}}`, { type, value: Number(value) });
    }
  }
  return samples;
}

/**
 * @param {any[]} clients
 * @param {() => Promise<unknown>} during
 * @returns {Promise<Seen>} the metrics before and after `during`
 */
async function watch(clients, during) {
  const from = samplesOf(clients);
  const start = performance.now();
  await during();
  return { from, to: samplesOf(clients), seconds: (performance.now() - start) / 1000 };
}

/**
 * Extrapolates a series. Counters keep their rate and gauges keep their value, except that a pending command
 * keeps aging.
 * @param {Seen} seen
 * @param {string} series
 * @param {number} later seconds
 * @returns {number | '_'}
 */
function valueAt({ from, to, seconds }, series, later) {
  const now = to.get(series);
  if (!now) return '_';
  const rise = now.value - (from.get(series)?.value ?? 0);
  const isAge = series.startsWith('redis_native_oldest_command_seconds') && rise > seconds * 0.8;
  return now.type === 'gauge' && !isAge ? now.value : now.value + (rise * later) / seconds;
}

/**
 * @param {string} programs the folder of `promtool`
 * @param {Array<{seen: Seen, minutes: number}>} phases one after another
 * @param {Record<number, string[]>} expected the exact alerts that fire at each minute
 */
async function assertAlerts(programs, phases, expected) {
  const names = new Set(phases.flatMap(({ seen }) => [...seen.to.keys()]));
  const series = [...names].map((name) => ({
    series: name,
    values: phases
      .flatMap(({ seen, minutes }) =>
        Array.from({ length: (minutes * 60) / SCRAPE_S }, (_, i) => valueAt(seen, name, i * SCRAPE_S))
      )
      .join(' ')
  }));
  const firing = Object.entries(expected).map(([minute, alerts]) => ({
    expr: 'group by (alertname) (ALERTS{alertstate="firing"})',
    eval_time: `${minute}m`,
    exp_samples: alerts.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 }))
  }));
  const test = {
    rule_files: [RULES],
    evaluation_interval: `${SCRAPE_S}s`,
    tests: [{ interval: `${SCRAPE_S}s`, input_series: series, promql_expr_test: firing }]
  };
  // JSON is YAML, too.
  const file = path.join(temporaryFolder('alerts-'), 'test.yml');
  fs.writeFileSync(file, JSON.stringify(test));
  await promisify(execFile)(path.join(programs, 'promtool'), ['test', 'rules', file]).catch((error) => {
    throw new Error(`${error.stdout}${error.stderr}`);
  });
}

module.exports = { assertAlerts, watch };
