'use strict';

// `setup --update` reads the compose.yaml of the folder, and server.sh the installed one. Both must judge it alike.

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { hasRestartDelay } = require('../../cli/setup/restart-delay');
const { template } = require('../../cli/setup/template');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

const DOWN_AFTER_MS = 3000;
const FUNCTIONS = template('server.sh')
  .match(/^(?:start_of_node|has_restart_delay)\(\).*?^}$/gms)
  .join('\n');
const SERVER = 'redis-server /etc/redis/redis.conf';
const AT_ONCE = 'command: /etc/redis/redis.conf';
const WAIT_FOR_FILE = 'until test -e /etc/redis/redis.conf; do sleep 5; done';

/** The template with other lines in the place of the delayed start, and optionally with more in x-common or before it. */
function composeFile(start, { common, before = '' } = {}) {
  const indented = (text, spaces) => `${text.replace(/^/gm, ' '.repeat(spaces))}\n`;
  return template('compose.yaml')
    .replace(/^ {4}entrypoint: .*\n {4}command: .*\n/m, () => indented(start, 4))
    .replace(/^ {2}entrypoint: .*\n/m, (line) => (common ? indented(common, 2) : line))
    .replace(/^x-common/m, (line) => `${before}\n${line}`);
}
const inShell = (script) => composeFile(`entrypoint: [sh, -c]\ncommand: ['${script}']`);
const DELAYED_ENTRYPOINT = `entrypoint: [sh, -c, 'sleep 10; exec "$$0" "$$@"', redis-server]`;

const DELAYED = {
  'the template': template('compose.yaml'),
  'other indentation': template('compose.yaml').replace(/^ +/gm, '$&$&'),
  'a command on one line': composeFile(`entrypoint: []\ncommand: sh -c "sleep 10 && exec ${SERVER}"`),
  'a command on several lines': composeFile(
    `entrypoint: [sh, -c]\ncommand:\n- |\n  echo starting >&2\n\n  sleep 10\n  exec ${SERVER}`
  ),
  'a sleep that a signal can end': inShell(`sleep 10 & wait; exec ${SERVER}`),
  'a sleep with a fraction': inShell(`sleep 3.5; exec ${SERVER}`),
  'a sleep with a unit': inShell(`sleep 1m; exec ${SERVER}`),
  'a sleep between two loops': inShell(`${WAIT_FOR_FILE}; sleep 10; ${WAIT_FOR_FILE}; exec ${SERVER}`),
  'a loop that runs the server': inShell(`while true; do sleep 10; ${SERVER}; done`),
  'the entrypoint': composeFile(`${DELAYED_ENTRYPOINT}\n${AT_ONCE}`),
  'an inherited entrypoint': composeFile(AT_ONCE, { common: DELAYED_ENTRYPOINT }),
  'a command from an anchor': composeFile('entrypoint: [sh, -c]\ncommand: *start', {
    before: `x-start: &start ['sleep 10; exec ${SERVER}']`
  })
};

const UNDELAYED = {
  'a health check': composeFile(`healthcheck:\n  test: sleep 1; redis-cli ping\n${AT_ONCE}`),
  'an inherited health check': composeFile(AT_ONCE, { common: 'healthcheck: { test: sleep 1 }' }),
  'a hook': composeFile(`${AT_ONCE}\npost_start:\n  - user: root\n    command: sleep 5`),
  'a comment': composeFile(`${AT_ONCE} # sleep 10`),
  'another service': composeFile(AT_ONCE).replace(/^volumes:/m, '  backup:\n    command: sleep 3600\n$&'),
  'an anchor that the node does not use': composeFile(AT_ONCE, {
    before: `x-com: &com\n  ${DELAYED_ENTRYPOINT}`
  }),
  'an entrypoint that is overridden': composeFile(`entrypoint: redis-server\n${AT_ONCE}`, {
    common: DELAYED_ENTRYPOINT
  }),
  'a sleep after the server': inShell(`${SERVER}; sleep 10`),
  'a sleep in the background': inShell(`(sleep 5; redis-cli ping) & sleep 5 && date & exec ${SERVER}`),
  'sleep 0': inShell(`sleep 0; exec ${SERVER}`),
  'sleep 1': inShell(`sleep 1; exec ${SERVER}`),
  'a sleep as long as down-after-milliseconds': inShell(`sleep 3s; exec ${SERVER}`),
  'a loop that waits for a file': inShell(`${WAIT_FOR_FILE}; exec ${SERVER}`),
  'a loop on several lines': composeFile(
    `entrypoint: [sh, -c]\ncommand:\n- |\n  while [ ! -e /ready ]\n  do\n    sleep 10\n  done\n  exec ${SERVER}`
  )
};

describe('the restart delay in compose.yaml', () => {
  const cwd = temporaryFolder('restart-delay-');
  function verdicts(text, downAfterMs = DOWN_AFTER_MS) {
    fs.writeFileSync(path.join(cwd, 'compose.yaml'), text);
    const script = `${FUNCTIONS}\nhas_restart_delay ${downAfterMs}`;
    const { status, stderr } = spawnSync('sh', ['-euc', script], { cwd });
    assert.equal(String(stderr), '');
    return { setup: hasRestartDelay(text, downAfterMs), script: status === 0 };
  }

  for (const [name, text] of Object.entries(DELAYED))
    it(`is found in ${name}`, () => assert.deepEqual(verdicts(text), { setup: true, script: true }));

  for (const [name, text] of Object.entries(UNDELAYED))
    it(`is not ${name}`, () => assert.deepEqual(verdicts(text), { setup: false, script: false }));

  it('is not that of the template, if the Sentinels wait longer', () =>
    assert.deepEqual(verdicts(template('compose.yaml'), 30_000), { setup: false, script: false }));
});
