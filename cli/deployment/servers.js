'use strict';

const { toText } = require('../shared/address');
const { CommandLineError } = require('../terminal/command-line-error');
const { readFile } = require('./file-access');
const { DeploymentFolder } = require('./folder');
const { dial } = require('../connection/dial');
const { replicationOf, tryCall } = require('../connection/instance');
const { KEY } = require('../facts/migration-progress');
const { connectToOld } = require('./old-redis');

/** @import { Client } from '../connection/types' */
/** @typedef {import('../shared/types').Address} Address */
/** @typedef {import('../connection/instance').Instance & Address} Instance `port` is the port of the folder's `servers` */

/** An error after which nothing has been changed. */
class Refusal extends CommandLineError {
  /**
   * @param {string} reason
   * @param {string[]} [details]
   */
  constructor(reason, details = []) {
    super([`Nothing was changed. ${reason}`, ...details]);
    /** For a caller that has changed something before. */
    this.explanation = [reason, ...details];
  }
}

/** The operator's connections to the servers that the current folder describes. */
class Deployment {
  folder = new DeploymentFolder();
  /** @type {Client[]} */
  #clients = [];
  #isClosed = false;

  /**
   * New servers are reached over TLS, because their TLS ports are open at every step of a migration.
   * @param {Address} address
   * @returns {Promise<{instance?: Instance, problem: string, rejectsLogin: boolean}>}
   */
  async tryConnect(address) {
    const { host } = address;
    const isOld = address === this.folder.old;
    const port = isOld ? address.port : address.port + this.folder.tlsOffset;
    const { client, reach } = await dial({
      host,
      port,
      tls: isOld ? undefined : { ca: readFile('ca.crt') },
      username: 'operator',
      password: this.folder.passwords('redis').operator
    });
    const problem = `cannot connect to ${toText({ host, port })}: ${reach.message}`;
    const rejectsLogin = reach.code === 'ERR_REDIS_AUTH';
    return { instance: client && this.#track(address, client), problem, rejectsLogin };
  }

  /**
   * @param {Address[]} addresses
   * @returns {Promise<Instance[]>}
   */
  async connect(addresses) {
    const results = await Promise.all(addresses.map((address) => this.tryConnect(address)));
    const problems = results.flatMap(({ instance, problem }) => (instance ? [] : problem));
    if (problems.length > 0)
      throw new Refusal('This step needs every server, and the steps before it:', problems);
    return results.flatMap(({ instance }) => instance ?? []);
  }

  /**
   * @param {Address} old
   * @returns {Promise<Instance>} connected with the credentials that the apps had before
   */
  async connectWithOldCredentials(old) {
    return this.#track(old, await connectToOld(old));
  }

  /**
   * Reads the deployment's state from the running nodes, and writes it into the folder.
   * @returns {Promise<string | undefined>} the problem, if the state could not be read
   */
  async updateFolder() {
    const results = await Promise.all(this.folder.servers.map((server) => this.tryConnect(server)));
    const nodes = results.flatMap(({ instance }) => instance ?? []);
    if (nodes.length === 0) return results[0].problem;

    // Read the settings from the master. If that is the old Redis or unreachable, a replica names it.
    const infos = await Promise.all(nodes.map(replicationOf));
    const masterIndex = infos.findIndex(({ role }) => role === 'master');
    const index = Math.max(0, masterIndex);
    const { client, host } = nodes[index];
    const setting = async (/** @type {string} */ name) =>
      /** @type {string[]} */ (await client.call('config', 'get', name))[1];

    const master =
      index === masterIndex
        ? { host, port: Number(await setting('replica-announce-port')) }
        : { host: infos[index].master_host, port: Number(infos[index].master_port) };
    if (!master.host) return `${host} does not reply to INFO`;

    const { old, servers } = this.folder;
    const priorities = await Promise.all(
      results.map(({ instance }) => old && instance && tryCall(instance, 'config', 'get', 'replica-priority'))
    );
    if (old && !priorities.some(Boolean)) return `${host} does not reply to CONFIG GET`;

    const neverPromoted = servers.filter((_, i) => priorities[i]?.[1] === '0');
    const isOldMaster = old !== undefined && toText(old) === toText(master);
    this.folder.record({
      master,
      isTlsOnly: (await setting('tls-replication')) === 'yes',
      allowsFailover: !isOldMaster || priorities.some((reply) => reply && reply[1] !== '0'),
      neverPromoted,
      isMigrating: isOldMaster || (await client.exists(KEY)) === 1
    });
    return undefined;
  }

  close() {
    this.#isClosed = true;
    for (const client of this.#clients) client.disconnect();
  }

  /**
   * @param {Address} address
   * @param {Client} client
   * @returns {Instance}
   */
  #track({ host, port }, client) {
    this.#clients.push(client);
    // A command can fail while it is still connecting to another node. That connection would keep it running.
    if (this.#isClosed) client.disconnect();
    return { host, port, address: toText({ host, port }), client };
  }
}

exports.Deployment = Deployment;
exports.Refusal = Refusal;
