'use strict';

const path = require('node:path');
const { toText } = require('../shared/address');
const { DOCS } = require('../shared/docs');
const { PAGE } = require('../shared/migration');
const { say, sayAsIs, write } = require('../terminal/say');
const { portsOf } = require('./addresses');
const { CA_FILE } = require('./files');

/** @typedef {[text: string, ...commands: string[]]} Step */

const DOCTOR = '(set -a; . ./app.env; redis-native doctor)';
const AS_OPERATOR = 'set -a; . ./app.env; . ./operator.env; redis-native';

/** @type {Step[]} */
const NEW = [
  ['Install and start the servers, over ssh:', './servers.sh install'],
  ['Here, and on each machine with apps:', `sudo install -D -m 644 ca.crt ${CA_FILE}`],
  ['After twenty seconds, check, and try a failover:', DOCTOR, `(${AS_OPERATOR} doctor --failover)`],
  ['Give each app the variables of app.env.']
];

/** @type {Step[]} */
const MOVE = [
  ['Add the new users to the Redis in use:', 'redis-native move users'],
  ['Start its replicas and the Sentinels, over ssh:', './servers.sh install'],
  ['Give one app after the other the variables of app.env. This names those that are left:', DOCTOR],
  ['Require passwords, and allow failovers:', 'redis-native move lock'],
  ['Move the master:', `(${AS_OPERATOR} failover)`],
  ['Stop the old Redis for good. Then:', 'redis-native move forget']
];

/** @param {string} word @returns {string} for a shell */
const quoted = (word) => (/^[\w./@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** @param {import('./files').Deployment} deployment @param {string} folder */
function tellNextSteps({ servers, old, memory }, folder) {
  say(`Wrote ${folder}. It has the passwords and keys: keep it, and keep it secret.`);
  if (old) {
    const settings = Object.entries({ ...old.settings, ...(memory && { maxmemory: memory }) });
    const kept = [`${old.flavour} ${old.version}`, ...settings.map((pair) => pair.join(' ')), ...old.modules];
    say(`The new nodes take over from ${toText(old)}, with ${kept.join(', ')}.`);
  }
  if (servers.some((server) => server.folder !== server.host)) {
    say(
      'Servers share a host, so they fail together, and servers.sh cannot install them: start them by hand.'
    );
  }
  const ports = servers.map((server) => `${server.host}: ${portsOf(server, old).join(', ')}`);
  if (old) ports.push(`${old.host}: ${old.port} (the Redis in use)`);
  const bin = path.dirname(process.argv[1]);
  const isOnPath = process.env.PATH?.split(path.delimiter).includes(bin) && !process.env.npm_command;
  const alias = isOnPath ? [] : [`alias redis-native=${quoted(quoted(process.argv[1]))}`];
  /** @type {Step[]} */
  const steps = [
    ['Open these TCP ports for the servers and the apps, and for nobody else:', ...ports],
    ...(old ? MOVE : NEW)
  ];
  sayAsIs(['', 'Go on in that folder:', ...[...alias, `cd ${quoted(folder)}`].map((line) => `     ${line}`)]);
  for (const [i, [text, ...commands]] of steps.entries()) {
    say(text, `${i + 1}. `);
    for (const command of commands) write(`     ${command}`);
  }
  write('');
  say(old ? `TLS, upgrading, and the way back from each step: ${PAGE}` : `More: ${DOCS}/operations.md`);
}

module.exports = { tellNextSteps };
