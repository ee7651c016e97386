'use strict';

const { fromText } = require('../../shared/address');

/** @typedef {import('../../facts/types').PeerFacts} PeerFacts */
/** @typedef {import('../../facts/types').SentinelFacts} SentinelFacts */

/** The deployment at the moment when its master fails. */
class Scene {
  /** @type {Set<string>} the conditions that doctor may not read, and assumes to hold */
  unchecked = new Set();
  /** @type {Set<string>} those of them that an operator cannot read either */
  hiddenFromAll = new Set();

  /**
   * @param {import('../../facts/types').Facts} facts with a Sentinel that monitors the master
   * @param {import('../types').PlannedFailover} [planned]
   */
  constructor(facts, planned) {
    this.facts = facts;
    this.isPlanned = planned !== undefined;
    this.to = planned?.to;
    this.monitoring = facts.sentinels.filter(({ names }) => names);
    this.peers = this.monitoring.flatMap(({ peers = [] }) => peers);
    this.masterNode = facts.nodes.find(({ expected }) => expected === 'master');
    this.master = this.masterNode?.address ?? String(this.monitoring[0].names);

    // A configured address that no Sentinel knows may be misspelt, so it counts only if their lists are hidden.
    const members = this.monitoring.some(({ peers }) => peers) ? this.monitoring : facts.sentinels;
    // A configured address may also be a second one of the host, so the other Sentinels' lists come first.
    const unlisted = members.filter(
      (one) => !this.monitoring.some((other) => other !== one && other.peers?.length)
    );
    const places = [...unlisted, ...this.peers].map(({ address }) => address);
    this.isOnOneHost = places.every((place) => this.#shareHost(place, places[0]));
    this.remaining = this.monitoring.filter((one) => !this.fails(this.placeOf(one)));
  }

  /**
   * @param {string} address of a replica or a Sentinel
   * @returns {boolean} whether that server fails with the master
   */
  fails(address) {
    return !this.isPlanned && !this.isOnOneHost && this.#shareHost(address, this.master);
  }

  /**
   * @param {SentinelFacts} sentinel whose configured address may be that of a load balancer
   * @returns {string} the address at which the other Sentinels know it
   */
  placeOf({ id, address }) {
    return this.peers.find((peer) => id !== undefined && peer.id === id)?.address ?? address;
  }

  /** @param {string} address */
  nodeAt(address) {
    const { nodes, unannounced = [] } = this.facts;
    return [...nodes, ...unannounced].find((node) => node.address === address);
  }

  /**
   * @param {Pick<PeerFacts, 'id' | 'address'>} peer
   * @returns {SentinelFacts | undefined} what that Sentinel has told doctor
   */
  sentinelOf({ id, address }) {
    const { sentinels } = this.facts;
    return (
      sentinels.find((one) => one.id !== undefined && one.id === id) ??
      sentinels.find((one) => this.isSameEndpoint(one.address, address))
    );
  }

  /**
   * @param {string} one an address
   * @param {string} other
   * @returns {boolean} whether they are equal once their host names are resolved
   */
  isSameEndpoint(one, other) {
    return fromText(one).port === fromText(other).port && this.#shareHost(one, other);
  }

  /**
   * @param {string} one an address
   * @param {string} other
   */
  #shareHost(one, other) {
    const namesOf = (/** @type {string} */ address) => {
      const { host } = fromText(address);
      return [host, ...(this.facts.hosts?.find(({ name }) => name === host)?.addresses ?? [])];
    };
    return namesOf(one).some((name) => namesOf(other).includes(name));
  }

  /** @param {string} condition that doctor cannot read with any credentials */
  addHiddenFromAll(condition) {
    this.unchecked.add(condition);
    this.hiddenFromAll.add(condition);
  }
}

exports.Scene = Scene;
