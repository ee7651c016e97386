'use strict';

// Runs the commands under "Measure a failover" in docs/doctor.md, in the folder of a swapped app.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { ROOT } = require('../../scripts/common/root');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { switchOver } = require('../../scripts/servers/replicated-pair');
const { commandsUnder, sectionOf } = require('../support/docs');
const { sentinelsFor } = require('../support/fixtures');
const { noTerminal, pasteInTerminal } = require('../support/in-terminal');
const { BIN, inOneLine } = require('../support/run-command');
const { serviceFor } = require('./drills');
const { start } = require('./local-programs');

const PAGE = 'docs/doctor.md';
const CONFIRM = { after: /\[y\/N\] /, type: 'y\r' };

function appFolder() {
  const cwd = temporaryFolder('docs-drill-');
  fs.mkdirSync(path.join(cwd, 'node_modules/.bin'), { recursive: true });
  fs.symlinkSync(BIN, path.join(cwd, 'node_modules/.bin/redis-native'));
  return cwd;
}

/** Runs the page's first command for an app with these variables, and returns the output. */
async function drillForApp(t, env, dialogue) {
  const code = `require(${JSON.stringify(ROOT)})({}).client.ping().then(console.log)`;
  const app = start(t, process.execPath, ['-e', code], env);
  await once(app.stdout, 'data');
  const [command] = commandsUnder(PAGE, 'Measure a failover');
  const { text } = await pasteInTerminal(`pm2() { echo ${app.pid}; }\n${command}`, {
    cwd: appFolder(),
    ...dialogue
  });
  return inOneLine(text);
}

describe('the commands for a drill', { skip: noTerminal, concurrency: true, timeout: 240_000 }, () => {
  it('measure a failover without Sentinels', async (t) => {
    const service = await serviceFor(t);
    const meanwhile = () => switchOver(service).then(service.move);
    const text = await drillForApp(t, service.env, { after: /start the failover/, meanwhile, type: '' });
    assert.match(text, /reached another server.*none of \d+ writes was lost/);

    const lines = [...text.matchAll(/\dZ ([a-z ]+[a-z])/g)].map(([, line]) => line);
    assert.ok(lines.length > 1);
    for (const line of lines) assert.ok(sectionOf(PAGE, 'Without Sentinels').includes(`| \`${line}`), line);
  });

  it('measure a failover with Sentinels', async (t) => {
    const { env } = await sentinelsFor(t);
    assert.match(await drillForApp(t, env, CONFIRM), /the master changed from .* reads waited up to \d/);
  });

  it("use the operator's credentials from the deployment folder", async (t) => {
    const { env } = await sentinelsFor(t, {
      password: 'operator',
      users: ['app on >app ~* +@all -@dangerous +keys +role +info']
    });
    const ofApps = {
      ...env,
      JAMBONES_REDIS_SENTINEL_USERNAME: 'app',
      JAMBONES_REDIS_SENTINEL_PASSWORD: 'app'
    };
    const ofOperator = {
      JAMBONES_REDIS_SENTINEL_USERNAME: 'default',
      JAMBONES_REDIS_SENTINEL_PASSWORD: 'operator'
    };
    const HOME = temporaryFolder('docs-drill-');
    const folder = path.join(HOME, 'redis-deployment');
    fs.mkdirSync(folder);
    for (const [file, variables] of Object.entries({ 'app.env': ofApps, 'operator.env': ofOperator })) {
      const lines = Object.entries(variables).map(([name, value]) => `${name}=${value}\n`);
      fs.writeFileSync(path.join(folder, file), lines.join(''));
    }

    const [command] = commandsUnder(PAGE, 'With Sentinels');
    const { text } = await pasteInTerminal(command, { cwd: appFolder(), env: { HOME }, ...CONFIRM });
    assert.match(inOneLine(text), /the master changed from .* writes were paused on the old master/);
  });
});
