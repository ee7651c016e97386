'use strict';

// Draws docs/monitoring/failover.svg from the queries of the Prometheus dashboard, after killing the master
// of a running app.

const fs = require('node:fs');
const path = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
const { dashboard } = require('../../scripts/generate-dashboards');
const { GREY, OTHER_COLOURS, OWN_COLOURS, drawing, text } = require('../../scripts/servers/svg');
const { ask, findPrograms, monitoredFailover } = require('../support/monitored-failover');

const FILE = path.join(__dirname, '../../docs/monitoring/failover.svg');
const CALM_MS = 20_000;
const HANG_MS = 50;
const COLOURS = [OWN_COLOURS[0], OTHER_COLOURS[0], OWN_COLOURS[1], OTHER_COLOURS[1]];
const [WIDTH, LEFT, PLOT, HEIGHT] = [960, 290, 430, 64];

/**
 * Omits the `instance` label, because there is only one instance.
 * @param {string} legend
 * @param {Record<string, string>} labels
 */
const nameOf = (legend, { instance, ...labels }) =>
  legend === '__auto' ? Object.values(labels).join(' ') : legend.replace('{{instance}}', '').trim();

/**
 * @param {{title: string, targets: Array<{expr: string, legendFormat: string}>}} panel
 * @param {string} prometheus
 * @param {{start: number, end: number}} range
 * @param {number} top
 * @returns {Promise<string>}
 */
async function panelAt({ title, targets }, prometheus, { start, end }, top) {
  const answers = await Promise.all(
    targets.map(async ({ expr, legendFormat }) => {
      const query = encodeURIComponent(expr.replaceAll('$__rate_interval', '5s'));
      const url = `${prometheus}/query_range?query=${query}&start=${start}&end=${end}&step=1`;
      const { data } = await ask(url);
      return data.result.map(({ metric, values }) => ({
        name: nameOf(legendFormat, metric),
        points: values.map(([at, value]) => [at, Number(value)]).filter(([, value]) => Number.isFinite(value))
      }));
    })
  );
  const series = answers.flat();
  const most = Math.max(...series.flatMap(({ points }) => points.map(([, value]) => value)), 1e-9);
  const bottom = top + HEIGHT - 16;
  const lines = series.slice(0, COLOURS.length).map(({ name, points }, i) => {
    const path = points.map(([at, value]) => {
      const x = LEFT + ((at - start) / (end - start)) * PLOT;
      return `${x.toFixed(1)},${(bottom - (value / most) * (HEIGHT - 24)).toFixed(1)}`;
    });
    const label = text(LEFT + PLOT + 12, top + 12 + i * 13, name, `fill="${COLOURS[i]}" font-size="10"`);
    return `<polyline points="${path.join(' ')}" fill="none" stroke="${COLOURS[i]}" stroke-width="1.5"/>${label}`;
  });
  const axis = `<line x1="${LEFT}" x2="${LEFT + PLOT}" y1="${bottom}" y2="${bottom}" stroke="${GREY}" stroke-width="0.5"/>`;
  const scale = text(
    LEFT - 8,
    top + 12,
    String(Number(most.toPrecision(2))),
    'text-anchor="end" font-size="10"'
  );
  return [text(8, top + 28, title), scale, axis, ...lines].join('\n');
}

async function main() {
  const start = Date.now() / 1000;
  const stage = await monitoredFailover(await findPrograms(), async (cluster) => {
    await sleep(CALM_MS);
    const master = await cluster.masterNode();
    // The pause ensures that commands are in flight when the master is killed.
    master.pause();
    await sleep(HANG_MS);
    master.kill();
    await cluster.waitForMasterChange(master.port);
    await sleep(CALM_MS);
  });
  const { data } = await ask(
    `${stage.prometheus}/query_range?query=redis_native_ready&start=${start}&end=${Date.now() / 1000}&step=1`
  );
  const { values } = data.result[0];
  const range = { start: values[0][0], end: values.at(-1)[0] };
  const panels = JSON.parse(dashboard('prometheus')).panels;
  /** @type {string[]} */
  const content = [];
  let top = 8;
  for (const panel of panels) {
    const isRow = panel.type === 'row';
    if (isRow) content.push(text(8, top + 16, panel.title, 'font-weight="bold"'));
    else content.push(await panelAt(panel, stage.prometheus, range, top));
    top += isRow ? 22 : HEIGHT;
  }
  const label = 'The panels of the dashboard while a master is killed and another one takes over';
  fs.writeFileSync(FILE, drawing({ width: WIDTH, height: top + 8, label }, content));
  await stage.stop();
}

main().catch((error) => {
  process.stderr.write(`${error.stack}\n`);
  process.exit(1);
});
