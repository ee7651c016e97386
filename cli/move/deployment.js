'use strict';

const fs = require('node:fs');
const { toText } = require('../shared/address');
const { CommandLineError } = require('../shared/command-line-error');
const { addressOf, instancesIn, toObject } = require('../shared/replies');
const { dial } = require('../shared/dial');
const { until } = require('../shared/until');
const { TLS_ABOVE } = require('../shared/migration');
const { connectToOld } = require('../shared/old-redis');

/** @typedef {import('../shared/types').Address} Address */
/** @typedef {import('../shared/instance').Instance & Address} Instance with the port for plain text */

const NAME = 'mymaster';
/** A Sentinel asks the master for its replicas every ten seconds, and those for their state. */
const SEEN_LIMIT_MS = 30_000;
const LOOK_MS = 100;

/** The servers that `setup --from` has described in the current folder, and the operator's connections to them. */
class Deployment {
  /** @type {any[]} */
  #clients = [];

  constructor() {
    if (!fs.existsSync('move.json')) {
      throw new CommandLineError(
        'There is no move.json here. Run this in the folder that setup --from wrote.'
      );
    }
    /** @type {{old: import('../shared/old-redis').Old, servers: import('../setup/addresses').Server[]}} */
    const { old, servers } = JSON.parse(fs.readFileSync('move.json', 'utf8'));
    this.old = old;
    this.servers = servers;
    this.sentinelAddresses = servers.map(({ host, sentinelPort: port }) => ({ host, port }));
    this.conf = fs.readFileSync(`${servers[0].folder}/redis/redis.conf`, 'utf8');
  }

  /** @param {string} name @returns {string[]} the rest of its line in redis.conf */
  setting(name) {
    const line = this.conf.split('\n').find((text) => text.startsWith(`${name} `));
    if (!line) throw new Error(`${this.servers[0].folder}/redis/redis.conf has no line "${name}"`);
    return line.slice(name.length).trim().split(/\s+/);
  }

  /** New servers are reached over TLS, whose ports are open at every step. @param {Address} address */
  async dial(address) {
    const { host, port } = address;
    const password = this.setting('user operator').find((word) => word.startsWith('>'));
    const way =
      address === this.old ? { port } : { port: port + TLS_ABOVE, tls: { ca: fs.readFileSync('ca.crt') } };
    const { client, reach } = await dial({
      host,
      ...way,
      username: 'operator',
      password: password?.slice(1)
    });
    if (client) this.#clients.push(client);
    return { client, problem: `${toText({ host, port: way.port })} cannot be used: ${reach.message}` };
  }

  /** @param {Address[]} addresses @returns {Promise<Instance[]>} */
  async join(addresses) {
    const dialled = await Promise.all(addresses.map((address) => this.dial(address)));
    refuseIf(
      'This step needs every server, and the steps before it:',
      dialled.flatMap(({ client, problem }) => (client ? [] : problem))
    );
    return addresses.map((address, i) => ({
      ...address,
      address: toText(address),
      client: dialled[i].client
    }));
  }

  /** @returns {Promise<Instance>} the old Redis, with the login that it had before */
  async oldAsBefore() {
    const client = await connectToOld(this.old);
    this.#clients.push(client);
    return { ...this.old, address: toText(this.old), client };
  }

  /**
   * Waits until a Sentinel knows the other ones and all new nodes.
   * @param {Instance} sentinel
   * @param {boolean} mayBePromoted what it must know of each replica
   */
  async knownTo({ address, client }, mayBePromoted) {
    const knows = async () => {
      const master = toObject(await client.call('sentinel', 'master', NAME));
      const replicas = instancesIn(await client.call('sentinel', 'replicas', NAME))
        .filter((replica) => replica['master-link-status'] === 'ok')
        .filter((replica) => (replica['slave-priority'] !== '0') === mayBePromoted);
      const known = [master, ...replicas].map(addressOf);
      return (
        Number(master['num-other-sentinels']) >= this.servers.length - 1 &&
        this.servers.every((server) => known.includes(toText(server)))
      );
    };
    if (await until(knows, SEEN_LIMIT_MS, LOOK_MS)) return;
    throw new CommandLineError(
      `The Sentinel ${address} does not see all servers. Ask doctor why, and repeat this step.`
    );
  }

  close() {
    for (const client of this.#clients) client.disconnect();
  }
}

/** @param {string} reason @param {string[]} cases of it; without any, the step goes on */
function refuseIf(reason, cases) {
  if (cases.length > 0) throw new CommandLineError([`Nothing was changed. ${reason}`, ...cases]);
}

exports.Deployment = Deployment;
exports.NAME = NAME;
exports.refuseIf = refuseIf;
