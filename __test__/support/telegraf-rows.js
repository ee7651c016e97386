'use strict';

// A statsd backend that writes the same rows to InfluxDB as Telegraf. It follows the documentation of
// Telegraf's `statsd` input, with `datadog_extensions` and otherwise default settings.

const os = require('node:os');

/**
 * @param {string} series as statsd keeps it: `name;tag=value;tag=value`
 * @param {string} type
 * @param {Record<string, string | number>} fields
 * @returns {string} a line of InfluxDB's protocol
 */
function rowOf(series, type, fields) {
  const [name, ...tags] = series.split(';');
  const named = tags.map((tag) => (tag.includes('=') ? tag : `${tag}=true`));
  const key = [name.replaceAll('.', '_'), `host=${os.hostname()}`, `metric_type=${type}`, ...named].join(',');
  const values = Object.entries(fields).map(([field, value]) => `${field}=${value}`);
  return `${key} ${values.join(',')} ${Date.now()}`;
}

/** @param {Record<string, number>} timer the statistics that statsd computes for one interval */
const timing = ({ lower, mean, median, std, sum, upper, count }) => ({
  lower,
  mean,
  median,
  stddev: std,
  sum,
  upper,
  count: `${count}i`
});

/**
 * @param {any} metrics of one interval
 * @param {string} own the prefix of statsd's internal metrics
 * @returns {string[]}
 */
function rowsOf({ counters, gauges, timer_data }, own) {
  const rows = (
    /** @type {object} */ all,
    /** @type {string} */ type,
    /** @type {(value: any) => any} */ fields
  ) =>
    Object.entries(all)
      .filter(([series]) => !series.startsWith(own))
      .map(([series, value]) => rowOf(series, type, fields(value)));
  return [
    ...rows(counters, 'counter', (value) => ({ value: `${Math.trunc(value)}i` })),
    ...rows(gauges, 'gauge', (value) => ({ value })),
    ...rows(timer_data, 'timing', timing)
  ];
}

/** statsd calls this function at startup. */
exports.init = (_startedAt, { influxdb }, events) => {
  events.on('flush', (_now, metrics) => {
    const rows = rowsOf(metrics, 'statsd.');
    if (rows.length === 0) return;
    fetch(`${influxdb}/write?db=telegraf&precision=ms`, { method: 'POST', body: rows.join('\n') }).then(
      async (response) => {
        if (!response.ok) console.log(`ERROR: ${await response.text()}`);
      },
      (error) => console.log(`ERROR: ${error.message}`)
    );
  });
  return true;
};
