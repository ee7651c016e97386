'use strict';

// The folder that `setup` writes. Its files are the only description of the deployment, so changes that an
// operator makes to them are kept.

const { randomBytes } = require('node:crypto');
const fs = require('node:fs');
const { toText } = require('../shared/address');
const { CommandLineError } = require('../terminal/command-line-error');
const { TLS_ABOVE } = require('../facts/migration-progress');
const { assignmentsIn, readingsOf, sentinelsIn } = require('./env-file');
const { editFile, readFile, readJson, readScript, writeFiles } = require('./file-access');
const { lineValue, setLines } = require('./lines');
const { USES_PASSWORD, acceptedPassword, wordsOf } = require('./redis-conf');

/** @typedef {import('../shared/types').Address} Address */

/**
 * @typedef {object} Server
 * @property {string} host
 * @property {number} port the data node's port; after `setup --from`, its plain-text port
 * @property {number} sentinelPort the same for the Sentinel
 * @property {string} folder
 */

/**
 * What the steps of `move` and failovers change.
 * @typedef {object} State
 * @property {Address} master as the nodes announce it
 * @property {boolean} isTlsOnly
 * @property {boolean} allowsFailover false until `move lock`
 * @property {Server[]} neverPromoted the servers whose node reports replica-priority 0
 * @property {boolean} isMigrating whether the old Redis is still part of the deployment
 */

/**
 * @typedef {object} Rotation
 * @property {number} startedAt milliseconds since the epoch
 * @property {Record<string, string>} replacements the new password for each old one
 */

const MASTER_NAME = 'mymaster';
/** Marks changes that every host needs before the next step. A complete `servers.sh install` deletes this file. */
const INSTALL_PENDING_FILE = 'install-pending';
/** Holds the rotation between the two steps of `move passwords`, so that a repeated step uses the same passwords. */
const ROTATION_FILE = 'passwords.json';
/** A line of an env file, with the variable's name and value. An indented one belongs to a condition of the operator. */
const ASSIGNMENT = /^(?:export[ \t]+)?(\w+)=(.*)/;

/**
 * @param {string} folder of a server
 * @param {'redis' | 'sentinel'} kind
 */
const confPath = (folder, kind) => `${folder}/${kind}/${kind}.conf`;

/**
 * @param {string} file
 * @param {string} name
 * @returns {string} the value, without its quotation marks
 */
function requiredSetting(file, name) {
  const value = lineValue(readFile(file), `${name} `);
  if (value === undefined) throw new CommandLineError(`${file} has no line "${name}".`);
  return wordsOf(value).join(' ');
}

/**
 * @param {string} file
 * @param {string} name of a setting that is no secret, because the error quotes it
 * @param {RegExp} pattern
 * @param {string} expected describes the pattern
 */
function checkedSetting(file, name, pattern, expected) {
  const value = requiredSetting(file, name);
  if (pattern.test(value)) return value;
  throw new CommandLineError(
    `The line "${name} ${value}" in ${file} must have only ${expected}. A comment needs a line of its own.`
  );
}

/** @param {string} file */
const hostIn = (file) => checkedSetting(file, 'replica-announce-ip', /^[^\s#]+$/, 'an address');

/** @param {string} file */
const tlsPortIn = (file) => Number(checkedSetting(file, 'tls-port', /^[1-9]\d*$/, 'a port number'));

/** @param {Server} server */
const priorityOf = ({ folder }) =>
  Number(wordsOf(lineValue(readFile(confPath(folder, 'redis')), 'replica-priority ') ?? '100')[0]);

/** @param {Server} server */
const hasPriorityZero = (server) => priorityOf(server) === 0;

/**
 * @param {Server[]} servers
 * @param {number} priority
 */
function setPriority(servers, priority) {
  // The files change together, because a 0 that is left in some of them would count as deliberate.
  const names = servers.map(({ folder }) => confPath(folder, 'redis'));
  writeFiles(
    Object.fromEntries(
      names.map((name) => [name, setLines(readFile(name), { 'replica-priority': priority })])
    )
  );
}

/**
 * A copy of a server's folder would count as another server. A folder that was only renamed is accepted.
 * @param {Server[]} servers
 */
function refuseCopies(servers) {
  const sentinels = new Set(sentinelsIn(readFile('app.env')));
  const copy = servers.find(({ folder, host, port }) => folder !== host && folder !== `${host}-${port}`);
  if (!copy || servers.length <= sentinels.size) return;
  throw new CommandLineError(
    `The folder ${copy.folder} has the files of the server ${copy.host}, but not its name. ` +
      'If it is a copy, move it out of the deployment folder. ' +
      'Otherwise, list the Sentinels of all servers in app.env.'
  );
}

/** The deployment that the current folder describes. */
class DeploymentFolder {
  /** @type {import('./old-redis').Old | undefined} the Redis that the deployment has replaced, or will replace */
  old;

  constructor() {
    const folders = fs.readdirSync('.').filter((name) => fs.existsSync(confPath(name, 'redis')));
    if (folders.length === 0 || !fs.existsSync('app.env')) {
      throw new CommandLineError('This is not a deployment folder. Run this in the folder that setup wrote.');
    }

    if (fs.existsSync('move.json')) this.old = readJson('move.json', 'old').old;
    /** How far each TLS port is above the port in `servers`. */
    this.tlsOffset = this.old ? TLS_ABOVE : 0;
    /** @type {Server[]} */
    this.servers = folders.sort().map((folder) => ({
      host: hostIn(confPath(folder, 'redis')),
      port: tlsPortIn(confPath(folder, 'redis')) - this.tlsOffset,
      sentinelPort: tlsPortIn(confPath(folder, 'sentinel')) - this.tlsOffset,
      folder
    }));
    refuseCopies(this.servers);
    this.sentinels = this.servers.map(({ host, sentinelPort: port }) => ({ host, port }));
  }

  /**
   * @param {'redis' | 'sentinel'} kind
   * @param {string} name a setting that is the same on all servers
   */
  setting(kind, name) {
    return requiredSetting(confPath(this.servers[0].folder, kind), name);
  }

  /**
   * @param {'redis' | 'sentinel'} kind
   * @returns {Record<string, string>} the password of each user that has one. For a hash, that is the matching
   *   password from another line or file, if there is one
   */
  passwords(kind) {
    const { folder } = this.servers[0];
    const linesOf = (/** @type {string} */ name) => (fs.existsSync(name) ? readFile(name).split('\n') : []);
    const variables = [...linesOf('app.env'), ...linesOf('operator.env'), readScript(`${folder}/server.env`)];
    const candidates = [
      // A line that is commented out may still have the password.
      ...assignmentsIn(variables.join('\n'), '(?:# *)?\\w+')
        .flatMap(readingsOf)
        .map(({ value }) => value),
      ...[confPath(folder, 'redis'), confPath(folder, 'sentinel')]
        .flatMap(linesOf)
        .filter((line) => USES_PASSWORD.test(line))
        .flatMap(wordsOf)
    ];

    const users = linesOf(confPath(folder, kind)).filter((line) => line.startsWith('user '));
    // Where the server accepts a repeated user, the last line replaces the others.
    const rulesByUser = new Map(users.map(wordsOf).map(([, user, ...rules]) => [user, rules]));
    return Object.fromEntries(
      [...rulesByUser].flatMap(([user, rules]) => {
        const password = acceptedPassword(rules, candidates);
        return password === undefined ? [] : [[user, password]];
      })
    );
  }

  /**
   * Records a change that an older copy of the folder would undo. server.sh refuses a copy that lacks the last
   * revision that it has installed.
   * @param {string} change
   */
  addRevision(change) {
    const revision = `${new Date().toISOString()} ${change} ${randomBytes(4).toString('hex')}\n`;
    for (const { folder } of this.servers) {
      const name = `${folder}/revisions`;
      writeFiles({ [name]: (fs.existsSync(name) ? readFile(name) : '') + revision });
    }
  }

  /** @param {string} change as it was passed to `addRevision` */
  hasRevision(change) {
    return this.servers
      .map(({ folder }) => `${folder}/revisions`)
      .some((name) => fs.existsSync(name) && readFile(name).includes(` ${change} `));
  }

  /** @returns {Rotation | undefined} the change of passwords that is in progress */
  rotation() {
    return fs.existsSync(ROTATION_FILE) ? readJson(ROTATION_FILE, 'replacements') : undefined;
  }

  /**
   * Writes the state into the files, so that a server that is installed later fits in.
   * @param {State} state
   */
  record(state) {
    for (const server of this.servers) {
      editFile(confPath(server.folder, 'redis'), (text) => this.#redisConf(text, server, state));
      editFile(confPath(server.folder, 'sentinel'), (text) => this.#sentinelConf(text, server, state));
      const version = state.isMigrating ? this.old?.version : '';
      editFile(`${server.folder}/server.env`, (text) => setLines(text, { VERSION: version }, '='));
    }

    if (!this.old) return;
    this.#recordPriorities(state);
    editFile('app.env', (text) => this.#appEnv(text, state.isTlsOnly));
  }

  /** @returns {number[]} the replica-priority in each server's file */
  priorities() {
    return this.servers.map(priorityOf);
  }

  /** Replaces the priority 0, with which a migration begins, by the default. */
  enableFailovers(servers = this.servers) {
    setPriority(servers.filter(hasPriorityZero), 100);
  }

  /**
   * A migration gives all servers the priority 0. If only some have it, that is the operator's choice.
   * @param {State} state
   */
  #recordPriorities({ allowsFailover, neverPromoted }) {
    if (!allowsFailover) setPriority(this.servers, 0);
    else if (this.servers.every(hasPriorityZero))
      this.enableFailovers(this.servers.filter((server) => !neverPromoted.includes(server)));
  }

  /**
   * @param {string} text
   * @param {Server} server
   * @param {State} state
   */
  #redisConf(text, { host, port }, { master, isTlsOnly }) {
    const announcedPort = isTlsOnly ? port + this.tlsOffset : port;
    const isMaster = master.host === host && master.port === announcedPort;
    const withMaster = isMaster
      ? text.replace(/^replicaof .*\n?/gm, '')
      : setLines(text, { replicaof: `${master.host} ${master.port}` });
    if (!this.old) return withMaster;

    return setLines(withMaster, {
      port: isTlsOnly ? 0 : port,
      'tls-replication': isTlsOnly ? 'yes' : 'no',
      'replica-announce-port': announcedPort
    });
  }

  /**
   * @param {string} text
   * @param {Server} server
   * @param {State} state
   */
  #sentinelConf(text, { sentinelPort }, { master, isTlsOnly }) {
    // The Sentinels may monitor other masters too.
    const name = lineValue(text, `sentinel monitor ${MASTER_NAME} `) ? MASTER_NAME : '\\S+';
    const monitor = new RegExp(`^(sentinel monitor ${name}) \\S+ \\d+`, 'm');
    const withMaster = text.replace(monitor, `$1 ${master.host} ${master.port}`);
    if (!this.old) return withMaster;
    return setLines(withMaster, {
      port: isTlsOnly ? 0 : sentinelPort,
      'tls-replication': isTlsOnly ? 'yes' : 'no',
      'sentinel announce-port': isTlsOnly ? sentinelPort + this.tlsOffset : sentinelPort
    });
  }

  /**
   * Adds the variables of tls.env to app.env, or removes them.
   * @param {string} text
   * @param {boolean} withTls
   */
  #appEnv(text, withTls) {
    const tlsLines = [...readFile('tls.env').matchAll(new RegExp(ASSIGNMENT, 'gm'))];
    const tlsVariables = Object.fromEntries(tlsLines.map(([, name, value]) => [name, value]));
    const wanted = withTls ? tlsVariables : { JAMBONES_REDIS_SENTINELS: this.sentinels.map(toText).join() };

    // A variable keeps its place, because later lines may refer to it.
    const missing = new Set(Object.keys(wanted));
    const lines = text.split('\n').flatMap((line) => {
      const name = ASSIGNMENT.exec(line)?.[1] ?? line;
      if (!Object.hasOwn(wanted, name)) return Object.hasOwn(tlsVariables, name) ? [] : line;
      missing.delete(name);
      return `${line.split('=')[0]}=${wanted[name]}`;
    });

    const prefix = /^[ \t]*export[ \t]+JAMBONES_REDIS_SENTINELS=/m.test(text) ? 'export ' : '';
    const added = [...missing].map((name) => [prefix + name, wanted[name]]);
    return setLines(lines.join('\n'), Object.fromEntries(added), '=');
  }
}

exports.DeploymentFolder = DeploymentFolder;
exports.INSTALL_PENDING_FILE = INSTALL_PENDING_FILE;
exports.MASTER_NAME = MASTER_NAME;
exports.ROTATION_FILE = ROTATION_FILE;
exports.confPath = confPath;
