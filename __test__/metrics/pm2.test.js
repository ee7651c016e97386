// test: download:pm2@6 download:pm2@7 download:statsd@0.9.0
'use strict';

// Runs the pm2 configurations of docs/monitoring/README.md, mostly with several instances of an app.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { after, before, describe, it } = require('node:test');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePort } = require('../../scripts/servers/free-ports');
const { startRedis } = require('../../scripts/servers/redis-server');
const { textOf } = require('../support/docs');
const { npmTool } = require('../../scripts/downloads/npm-tool');
const { run, write } = require('../consumers/project');
const { LONG, longOnly } = require('../support/long-tests');
const { PM2_VERSIONS } = require('../support/pm2-versions');
const { pollUntil } = require('../support/poll-until');
const { startStatsd } = require('../support/statsd-server');

const [, DOCUMENTED] = /^```js\n(.*?)^```$/ms.exec(textOf('docs/monitoring/README.md'));
const [, FLAG_FOR_NPM] = /put `(.*?)` after `node`/.exec(textOf('docs/monitoring/README.md'));
const HOST = '127.0.0.1';
/** These commands do not read the configuration, and reset `instance_var` to its default. */
const BY_NAME = [
  ['restart', 'sbc-inbound'],
  ['restart', 'all'],
  ['reload', 'sbc-inbound']
];

/**
 * The name of its second client shows which process a port belongs to. That client never connects, so only a reference
 * keeps it from being garbage-collected. A logger may start such a thread.
 */
const APP = `
  const helpers = require('@jambonz/realtimedb-helpers');
  helpers({});
  globalThis.named = new helpers.Redis({ lazyConnect: true, connectionName: 'pid-' + process.pid });
  new (require('node:worker_threads').Worker)(__dirname + '/thread.js');`;

/** Delays pm2's own code, which runs after the preloaded modules, as a busy host does. */
const SLOW_START = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1500);';

/** @returns {Promise<number | undefined>} the process that serves the metrics of a connected client there */
async function processAt(port, host = HOST) {
  const text = await fetch(`http://${host}:${port}/metrics`).then(
    (response) => response.text(),
    () => ''
  );
  return /^redis_native_ready.* 1$/m.test(text) ? Number(/name="pid-(\d+)"/.exec(text)[1]) : undefined;
}

/** @returns {Promise<number>} the first of two consecutive free ports */
async function freePortPair() {
  for (;;) {
    const first = await freePort();
    if ((await freePort()) === first + 1) return first;
  }
}

for (const version of PM2_VERSIONS)
  describe(`the instances of an app under ${version}`, () => {
    let redis;
    let statsd;
    let program;
    before(async () => {
      [redis, statsd, program] = await Promise.all([
        startRedis(),
        startStatsd(),
        npmTool(version, 'bin/pm2')
      ]);
    });
    after(() => Promise.all([redis.stop(), statsd.stop()]));

    /** Starts the app with the documented configuration and `changes`, under a private daemon. */
    async function startApp(t, port, changes) {
      const home = temporaryFolder('pm2-');
      const app = path.join(home, 'inbound');
      const scripts = { start: `node ${FLAG_FOR_NPM} app` };
      write(app, 'package.json', JSON.stringify({ name: 'sbc-inbound', scripts }));
      write(app, '.npmrc', 'update-notifier=false');
      write(app, 'app.js', APP);
      write(app, 'app.mjs', "import './app.js';");
      write(app, 'thread.js', 'setInterval(() => {}, 1000);');
      write(app, 'exporter.js', textOf('docs/monitoring/exporter.js'));
      fs.mkdirSync(path.join(app, 'node_modules/@jambonz'), { recursive: true });
      fs.symlinkSync(ROOT, path.join(app, 'node_modules/@jambonz/realtimedb-helpers'));

      const env = {
        JAMBONES_REDIS_HOST: redis.host,
        JAMBONES_REDIS_PORT: redis.port,
        ENABLE_METRICS: 1,
        STATS_PORT: statsd.port
      };
      const lines = DOCUMENTED.replace('10.0.0.5', HOST).replace('9464', port);
      const config = `module.exports = { apps: [{ name: 'sbc-inbound', cwd: '${app}', ${lines} script: 'app.js' }] };
      Object.assign(module.exports.apps[0], ${JSON.stringify({ instances: 2, listen_timeout: 500, ...changes })});
      Object.assign(module.exports.apps[0].env, ${JSON.stringify(env)});`;
      write(home, 'ecosystem.config.js', config);

      const daemon = {
        PM2_HOME: `${home}/.pm2`,
        PM2_DISABLE_VERSION_CHECK: 'true',
        PM2_DISCRETE_MODE: 'true'
      };
      const pm2 = (...args) => run(home, [process.execPath, program, ...args], daemon);
      t.after(() => pm2('kill'));
      await statsd.received();
      await pm2('start', 'ecosystem.config.js');
      return pm2;
    }

    /** @returns {Promise<number[]>} in the order of the instances */
    async function pidsOf(pm2) {
      const pids = JSON.parse(await pm2('jlist')).map(({ pid }) => pid);
      assert.equal(pids.length, 2);
      return pids;
    }

    /** Waits until each instance serves its metrics on its own port. */
    async function assertServed(pm2, port) {
      for (const [instance, pid] of (await pidsOf(pm2)).entries()) {
        await pollUntil(async () => (await processAt(port + instance)) === pid, { timeout: 60_000 });
        assert.equal(await processAt(port + instance, '127.0.0.2'), undefined);
      }
    }

    /** Also waits until each instance has reported its own series. */
    async function assertMonitored(pm2, port) {
      await assertServed(pm2, port);

      const ready = [];
      await pollUntil(async () => {
        ready.push(...(await statsd.received()).filter((line) => line.startsWith('redis.ready:1')));
        return ready.length >= 2;
      });
      const series = new Set(ready.map((line) => line.split('#')[1].replace(/hostname:[^,]+,/, '')));
      assert.deepEqual(
        [...series].sort(),
        [0, 1].map((instance) => `app:sbc-inbound,instance_id:${instance},client:1`)
      );
    }

    for (const [title, changes, commands] of [
      [
        'cluster mode, configured as in jambonz',
        { exec_mode: 'cluster', instance_var: 'INSTANCE_ID' },
        BY_NAME
      ],
      ['fork mode, as an ES module', { exec_mode: 'fork', script: 'app.mjs' }, longOnly(...BY_NAME)]
    ])
      it(`keep their own port and StatsD series over reloads and restarts in ${title}`, async (t) => {
        const port = await freePortPair();
        const pm2 = await startApp(t, port, changes);
        await assertMonitored(pm2, port);

        await pm2('reload', 'ecosystem.config.js');
        await assertMonitored(pm2, port);

        for (const command of commands) {
          await pm2(...command);
          await assertServed(pm2, port);
        }
      });

    it('serve their metrics on the configured port if npm starts them', async (t) => {
      const port = await freePortPair();
      await startApp(t, port, {
        instances: 1,
        exec_mode: 'fork',
        script: 'npm',
        args: 'start',
        node_args: []
      });
      await pollUntil(() => processAt(port), { timeout: 60_000 });
    });

    it('share their ports if pm2 has forgotten which variable numbers them', LONG, async (t) => {
      const port = await freePortPair();
      const pm2 = await startApp(t, port, { exec_mode: 'cluster', instance_var: 'WORKER' });

      for (const command of BY_NAME) {
        await pm2(...command);
        const pids = await pidsOf(pm2);
        await pollUntil(
          async () => {
            const serving = [await processAt(port), await processAt(port + 1)];
            return pids.every((pid) => serving.includes(pid));
          },
          { timeout: 60_000 }
        );
      }
    });

    it("start without the swap, and say in the app's log why they have no metrics", LONG, async (t) => {
      const pm2 = await startApp(t, await freePortPair(), { exec_mode: 'cluster', script: 'thread.js' });
      const [{ pm2_env: app }] = JSON.parse(await pm2('jlist'));
      const helpers = path.join(app.pm_cwd, 'node_modules/@jambonz/realtimedb-helpers');
      fs.unlinkSync(helpers);
      write(helpers, 'index.js', '');
      fs.appendFileSync(path.join(app.pm_cwd, 'exporter.js'), SLOW_START);

      await pm2('restart', 'sbc-inbound');
      await pollUntil(() => /no metrics.* swapped/.test(fs.readFileSync(app.pm_err_log_path, 'utf8')), {
        timeout: 60_000
      });
      const states = JSON.parse(await pm2('jlist')).map(({ pm2_env }) => [
        pm2_env.status,
        pm2_env.restart_time
      ]);
      assert.deepEqual(states, Array(2).fill(['online', 1]));
    });
  });
