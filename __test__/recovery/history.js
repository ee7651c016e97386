'use strict';

// Applies seeded faults to a deployment, with writes between them, until it has no master.

const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { NAME, end, isLinked, save, start, waitFor, writesOn } = require('./deployment');

/** @typedef {import('./deployment').Deployment} Deployment */
/** @typedef {import('./deployment').Host} Host */

/** A replica counts whole seconds, and a Sentinel pings once a second, so doctor cannot see a shorter gap. */
const VISIBLE_GAP_MS = 3500;
/** The times of files have the resolution of the kernel's tick. */
const FILE_TIME_STEP_MS = 20;

class History {
  /** @type {string[]} */
  events = [];
  /** @type {string[][]} the writes in the memory of hung nodes */
  hiddenWrites = [];
  hasMasterRestarted = false;

  /**
   * @param {Deployment} deployment that has started
   * @param {(bound: number) => number} random
   */
  constructor(deployment, random) {
    this.deployment = deployment;
    this.random = random;
    /** The host to which the apps write. */
    this.master = deployment.hosts[0];
  }

  /**
   * @template T
   * @param {T[]} values
   */
  pick(values) {
    return values[this.random(values.length)];
  }

  async play() {
    if (this.random(4) === 0) await this.failOver();

    const faults = [
      this.stopReplica,
      this.restartNode,
      this.breakLink,
      this.stopSentinel,
      this.resetSentinels
    ];
    for (let left = this.random(4); left > 0; left--) {
      await this.work();
      await this.pick(faults).call(this);
    }

    await this.work();
    const outages = [
      this.stopMaster,
      this.stopMaster,
      this.hangMaster,
      this.cutPower,
      this.loseHost,
      this.closeCycle
    ];
    await this.pick(outages).call(this);
    if (this.random(3) === 0)
      await this.pick([this.restartReplica, this.resetSentinels, this.stopSentinel]).call(this);
  }

  /** Leaves the snapshots at different ages. */
  async work() {
    const { deployment } = this;
    await deployment.write(this.master.node);
    for (const { node } of deployment.hosts) if (this.random(3) === 0 && node.alive) await save(node);
    await sleep(FILE_TIME_STEP_MS);
    await deployment.write(this.master.node);
  }

  pickReplica() {
    return this.pick(this.deployment.hosts.filter((host) => host !== this.master));
  }

  /** @param {Host} host */
  async stopNode({ name, node }) {
    const signal = this.pick(/** @type {const} */ (['SIGTERM', 'SIGKILL']).slice());
    await end(node, signal);
    this.events.push(`the node of ${name} gets ${signal}`);
  }

  async failOver() {
    const { deployment, master: old } = this;
    await waitFor('no failover starts', () =>
      old.sentinel.cli('SENTINEL', 'FAILOVER', NAME).then(() => undefined)
    );
    await waitFor('no replica is promoted', async () =>
      (await deployment.masterOf(old.sentinel)) === old.node ? 'the master is the same' : undefined
    );

    // The Sentinels would demote the old master only after some seconds.
    const promoted = await deployment.masterOf(old.sentinel);
    await old.node.cli('REPLICAOF', promoted.host, promoted.port);
    await old.node.cli('CONFIG', 'REWRITE');
    await deployment.healthyMaster();
    this.master = /** @type {Host} */ (deployment.hosts.find(({ node }) => node === promoted));
    this.events.push(`${this.master.name} becomes the master`);
  }

  stopReplica() {
    return this.stopNode(this.pickReplica());
  }

  stopMaster() {
    return this.stopNode(this.master);
  }

  restartReplica() {
    return this.restartNode(this.pickReplica());
  }

  async restartNode(host = this.pick(this.deployment.hosts)) {
    await this.stopNode(host);
    await start(host.node);
    this.events.push(`the node of ${host.name} starts`);
    this.hasMasterRestarted ||= host === this.master;
    await waitFor('the data is not loaded', () => writesOn(host.node).then(() => undefined));
    if (!this.master.node.alive || this.master.isHung) return;

    await waitFor('a replica has not reconnected', async () => {
      if ((await this.master.node.cli('ROLE'))[0] !== 'master') return undefined;
      for (const node of this.deployment.replyingNodes.filter((one) => one !== this.master.node)) {
        const [, password] = await node.cli('CONFIG', 'GET', 'masterauth');
        if (password !== 'wrong' && !(await isLinked(node))) return `${node.port} has no link`;
      }
      return undefined;
    });
  }

  async breakLink({ name, node } = this.pickReplica()) {
    if (!node.alive) return;
    await node.cli('CONFIG', 'SET', 'masterauth', 'wrong');
    await node.cli('CONFIG', 'REWRITE');
    await node.cli('CLIENT', 'KILL', 'TYPE', 'master');
    this.events.push(`${name} gets a wrong masterauth`);
    await sleep(VISIBLE_GAP_MS);
  }

  async stopSentinel() {
    const { name, sentinel } = this.pick(this.deployment.hosts);
    await end(sentinel);
    this.events.push(`the Sentinel of ${name} stops`);
  }

  async resetSentinels() {
    const hosts = this.deployment.hosts.slice(this.random(3));
    for (const { sentinel } of hosts) await end(sentinel);
    for (const { name, sentinel, firstFile } of hosts) {
      fs.writeFileSync(sentinel.config, firstFile);
      await start(sentinel);
      this.events.push(`the Sentinel of ${name} starts with its first file`);
    }
  }

  async hangMaster() {
    const { master } = this;
    this.hiddenWrites.push(await writesOn(master.node));
    master.node.pause();
    master.isHung = true;
    this.events.push(`the node of ${master.name} hangs`);
  }

  async cutPower(
    hosts = this.pick([[this.master], [this.master, this.pickReplica()], this.deployment.hosts])
  ) {
    await Promise.all(
      hosts.flatMap(({ node, sentinel }) => [end(node, 'SIGKILL'), end(sentinel, 'SIGKILL')])
    );
    this.events.push(`the power fails on ${hosts.map(({ name }) => name).join(', ')}`);
  }

  async loseHost() {
    const { deployment, master } = this;
    await this.cutPower([master]);
    deployment.hosts = deployment.hosts.filter((host) => host !== master);
    this.events.push(`${master.name} never returns`);
  }

  /** The master restarts with a `replicaof` line from an old file. */
  async closeCycle() {
    const { master } = this;
    const replica = this.pickReplica();
    await this.stopNode(master);
    fs.appendFileSync(master.node.config, `\nreplicaof ${replica.node.host} ${replica.node.port}\n`);
    await start(master.node);
    await waitFor('the data is not loaded', () => writesOn(master.node).then(() => undefined));
    this.events.push(`the node of ${master.name} starts as a replica of ${replica.name}`);
  }
}

exports.History = History;
