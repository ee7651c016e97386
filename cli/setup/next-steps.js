'use strict';

const path = require('node:path');
const { toText } = require('../shared/address');
const { DOCS } = require('../shared/docs');
const { PAGE } = require('../facts/migration-progress');
const { say, sayAsIs, write } = require('../terminal/say');
const { portsOf } = require('./addresses');
const { CA_FILE } = require('./files');

/** @typedef {[text: string, ...commands: string[]]} Step */

const DOCTOR = '(set -a; . ./app.env; redis-native doctor)';
const AS_OPERATOR = 'set -a; . ./app.env; . ./operator.env; redis-native';

const NO_MEMORY_LIMIT =
  'maxmemory 0 lets the new nodes grow until the kernel kills them. ' +
  'To set a limit, delete the folder, ' +
  "and run setup again with --memory and at most half of a server's memory.";

const PROXY_TEXT =
  'Install the proxy on each host with drachtio, mediajam or scripts that use redis-cli. ' +
  'Point those clients to 127.0.0.1:6390, without a password';
const PROXY_COMMAND = './servers.sh proxy HOST...';

/**
 * @param {string[]} ports
 * @returns {Step[]}
 */
const newDeploymentSteps = (ports) => [
  ['Open these TCP ports for the servers and the apps, and for nobody else:', ...ports],
  ['Install and start the servers, over ssh:', './servers.sh install'],
  ['On this host, and on each host with apps:', `sudo install -D -m 644 ca.crt ${CA_FILE}`],
  [
    'After twenty seconds, check the deployment, and try a failover:',
    `(${AS_OPERATOR} doctor)`,
    `(${AS_OPERATOR} doctor --failover)`
  ],
  ['Give each app the variables of app.env.'],
  [`${PROXY_TEXT}:`, PROXY_COMMAND]
];

/**
 * @param {string[]} ports
 * @returns {Step[]} numbered as in docs/high-availability.md
 */
const migrationSteps = (ports) => [
  [
    'Open these TCP ports for the servers and the apps, and for nobody else. Then check the servers:',
    ...ports,
    './servers.sh check'
  ],
  ['Add the new users to the old Redis:', 'redis-native move users'],
  ['Start its replicas and the Sentinels, over ssh:', './servers.sh install'],
  [
    `${PROXY_TEXT}. ` +
      'Give each app the variables of app.env. ' +
      'doctor lists the clients that are left, and reports a FAILURE until step 5:',
    PROXY_COMMAND,
    DOCTOR
  ],
  ['Require passwords, and enable failovers:', 'redis-native move lock'],
  ['Move the master:', `(${AS_OPERATOR} failover)`],
  [
    'Only if the first command succeeds, stop and disable the old Redis. Then run the second:',
    'redis-native move forget --dry-run',
    'redis-native move forget'
  ]
];

/**
 * @param {string} word
 * @returns {string} the word, quoted for a shell
 */
const quoted = (word) => (/^[\w./@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/**
 * @param {import('./files').Request} request
 * @param {string} folder
 */
function printNextSteps({ servers, old, memory }, folder) {
  say(`Wrote ${folder}. It contains passwords and keys. Back it up, and keep it secret.`);
  if (old) {
    const settings = Object.entries({ ...old.settings, ...(memory && { maxmemory: memory }) });
    const kept = [`${old.flavour} ${old.version}`, ...settings.map((pair) => pair.join(' ')), ...old.modules];
    say(`The new nodes replace ${toText(old)}, with ${kept.join(', ')}.`);
    if (!memory && old.settings.maxmemory === '0') say(NO_MEMORY_LIMIT, 'WARNING  ');
  }

  if (servers.some((server) => server.folder !== server.host)) {
    say(
      'Some servers share a host, so they would fail together. ' +
        'servers.sh cannot install them; start them manually.'
    );
  }

  const ports = servers.map((server) => `${server.host}: ${portsOf(server, old).join(', ')}`);
  if (old) ports.push(`${old.host}: ${old.port} (the old Redis)`);

  // The steps call `redis-native` by name, which needs an alias unless the shell finds it.
  const bin = path.dirname(process.argv[1]);
  const isOnPath = process.env.PATH?.split(path.delimiter).includes(bin) && !process.env.npm_command;
  const alias = isOnPath ? [] : [`alias redis-native=${quoted(quoted(process.argv[1]))}`];
  const steps = old ? migrationSteps(ports) : newDeploymentSteps(ports);

  sayAsIs([
    '',
    'Continue in that folder:',
    ...[...alias, `cd ${quoted(folder)}`].map((line) => `     ${line}`)
  ]);

  for (const [i, [text, ...commands]] of steps.entries()) {
    say(text, `${i + 1}. `);
    for (const command of commands) write(`     ${command}`);
  }

  write('');
  say(old ? `Details, TLS, and how to undo each step: ${PAGE}` : `More: ${DOCS}/operations.md`);
}

module.exports = { printNextSteps };
