'use strict';

// Runs the whole server.sh on prepared files in a temporary folder. replayed-programs.sh stands in for the supervisor
// and for Redis, so this needs neither root nor servers, and opens no connection. The tests that use site.js check that
// real servers give such replies.

const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { template } = require('../../cli/setup/template');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

const PROGRAMS =
  'id date sleep ss chown getenforce systemctl docker redis-server redis-cli redis-check-rdb'.split(' ');

/** The options of a test that runs server.sh. */
const GNU = {
  skip:
    !/GNU/.test(spawnSync('stat', ['--version']).stdout) && 'not applicable: server.sh needs the GNU tools'
};

/** The server is 10.0.0.11. These are the addresses that its script queries. */
const [NODE, SENTINEL] = ['127.0.0.1:6379', '127.0.0.1:26379'];
/** The time at which a run begins. Each sleep advances it by 20 seconds. */
const NOW = 1000;

/** Lines for redis.conf. */
const REPLICA = 'replicaof 10.0.0.12 6379';
const APPEND_ONLY = 'appendonly yes';

/** @returns {string} what redis-check-rdb prints for a snapshot */
const snapshot = (offset) =>
  Object.entries({ ctime: 50, ...(offset && { 'repl-id': 'id', 'repl-offset': offset }) })
    .map(([name, value]) => `[offset 9] AUX FIELD ${name} = '${value}'\n`)
    .join('');

/** What redis-check-rdb also prints for a snapshot that has keys. */
const KEYS = '[offset 82] Selecting DB ID 0\n';

/** The fields of INFO on a master that has started without keys, and has had no replica since. */
const STARTED_EMPTY = { loading: 0, role: 'master', master_repl_offset: 0 };

/** @returns {string} the reply to INFO */
const info = (fields) =>
  Object.entries(fields)
    .map(([name, value]) => `${name}:${value}\r`)
    .join('\n');

/** @returns {string} a reply of names and values, as that to SENTINEL MASTER */
const pairs = (...objects) => objects.flatMap(Object.entries).flat().join('\n');

/**
 * @typedef {object} Preparation
 * @property {boolean} [compose]
 * @property {string} [options] further options in the start command of compose.yaml
 * @property {boolean} [isInstalled]
 * @property {string[]} [conf] further lines of redis.conf
 * @property {string[]} [sentinelConf] further lines of sentinel.conf
 * @property {Record<string, string>} [files] by their path in the temporary folder, which has the folders `upload`,
 *   `installed`, `data` and `state`
 * @property {string[]} [running] `redis`, `sentinel` or both
 * @property {Record<string, string | {script: string}>} [replies] by "HOST:PORT COMMAND", which begins with
 *   "plain " for a connection without TLS. Other commands get no reply
 */

class PreparedServer {
  root = temporaryFolder('prepared-server-');

  /** @param {Preparation} preparation */
  constructor({
    compose,
    options = '',
    isInstalled = true,
    conf = [],
    sentinelConf = [],
    files,
    running = [],
    replies
  }) {
    const withLines = (name, lines) => [this.#relocated(name), ...lines, ''].join('\n');
    const ofServer = {
      'server.sh': this.#relocated('server.sh'),
      'server.env': `${template('server.env')}PROGRAM=${this.root}/bin/redis-server\nACCOUNT=${process.getuid()}\n`,
      'prestop.sh': '',
      'verify.sh': '',
      'redis-node.service': '',
      'redis-watch.service': '',
      'redis/redis.conf': withLines('redis.conf', conf),
      'redis/tls/ca.crt': 'a certificate\n',
      'redis/tls/redis.key': 'ENCRYPTED\n',
      'sentinel/sentinel.conf': withLines('sentinel.conf', sentinelConf),
      'sentinel/tls/ca.crt': 'a certificate\n',
      ...(compose && {
        'compose.yaml': this.#relocated('compose.yaml').replace(
          /--pidfile [^']*/,
          (last) => `${last} ${options}`
        )
      })
    };
    for (const folder of isInstalled ? ['upload', 'installed'] : ['upload'])
      for (const [name, text] of Object.entries(ofServer)) this.write(`${folder}/${name}`, text);

    for (const folder of ['bin', 'data', 'units']) fs.mkdirSync(this.pathOf(folder));
    for (const name of PROGRAMS)
      fs.symlinkSync(path.join(__dirname, 'replayed-programs.sh'), this.pathOf(`bin/${name}`));
    for (const service of running) this.write(`state/${service}`, '');
    this.reply(replies ?? {});
    for (const [name, text] of Object.entries(files ?? {})) this.write(name, text);
  }

  /** @returns {string} a template, with folders in the temporary one instead of the system's */
  #relocated(name) {
    return template(name)
      .replaceAll('/etc/jambonz-redis', this.pathOf('installed'))
      .replaceAll('/etc/systemd/system', this.pathOf('units'))
      .replace(/(?<=[ =])(?:\/var\/lib\/redis|\/data)(?![\w-])/g, this.pathOf('data'));
  }

  pathOf = (name) => path.join(this.root, name);
  read = (name) => fs.readFileSync(this.pathOf(name), 'utf8');

  write(name, text) {
    fs.mkdirSync(path.dirname(this.pathOf(name)), { recursive: true });
    fs.writeFileSync(this.pathOf(name), text);
  }

  /** @param {Preparation['replies']} replies */
  reply(replies) {
    const cases = Object.entries(replies).map(
      ([command, reply]) => `'${command}') ${reply.script ?? `echo '${reply}'`} ;;`
    );
    this.write('state/replies', `case "$address $*" in\n${cases.join('\n')}\nesac\n`);
  }

  /**
   * Runs the uploaded script.
   * @returns {{code: number, lines: string[], errors: string, changes: string}} `changes` is a list such as
   *   "start redis, disable redis"
   */
  run(...args) {
    this.write('state/changes', '');
    this.write('state/clock', `${NOW}\n`);
    const env = {
      PATH: `${this.root}/bin:${process.env.PATH}`,
      ROOT: this.root,
      STATE: this.pathOf('state')
    };
    const options = { cwd: this.root, env, encoding: 'utf8', timeout: 60_000 };
    const { status, stdout, stderr } = spawnSync('sh', ['upload/server.sh', ...args], options);

    const linesOf = (text) => text.split('\n').filter(Boolean);
    return {
      code: status,
      lines: linesOf(stdout).map((line) => line.trim()),
      errors: stderr,
      changes: linesOf(this.read('state/changes')).join(', ')
    };
  }
}

module.exports = {
  APPEND_ONLY,
  GNU,
  KEYS,
  NODE,
  NOW,
  PreparedServer,
  REPLICA,
  SENTINEL,
  STARTED_EMPTY,
  info,
  pairs,
  snapshot
};
