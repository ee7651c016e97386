'use strict';

const { toText } = require('../address');
const { counted } = require('../finding');
const { areGone } = require('../checks/reach');
const { collectClient } = require('./client');
const { readConfiguration } = require('../configuration');
const { LIMIT } = require('../dial');
const { collectGroup } = require('./group');
const { nodesInUse } = require('../local-sockets');
const { collectNode } = require('./node');
const { collectTls } = require('./tls');

/** @typedef {import('../types').SentinelFacts} SentinelFacts */
/** @typedef {{address: string, expected: 'master' | 'replica' | 'any'}} NodeNamed */

/** Twice the round trips in which a client logs in to Sentinels and master with TLS. */
const TRIPS_OF_A_START = 30;

/**
 * Without Sentinels, the master is where running apps are connected, or else on the usual port beside a Sentinel.
 * @param {import('../types').Address[]} inUse
 * @param {any} options of the app
 * @returns {Promise<import('../types').NodeFacts[]>} the master, if exactly one is found
 */
async function masterWithoutSentinels(inUse, options) {
  const beside = options.sentinels.flatMap((/** @type {import('../types').Address} */ { host, port }) =>
    port === 26379 ? [{ host, port: 6379 }] : []
  );
  /** @type {Set<string>} */
  const addresses = new Set((inUse.length > 0 ? inUse : beside).map(toText));
  const nodes = await Promise.all([...addresses].map((address) => collectNode(address, options, 'master')));
  const masters = nodes.filter(({ role, write }) => role === 'master' || write === 'OK');
  return masters.length === 1 ? masters : [];
}

/**
 * The master as named by the Sentinel with the highest epoch, and all replicas that any Sentinel knows.
 * @param {SentinelFacts[]} sentinels
 * @returns {NodeNamed[]}
 */
function nodesNamed(sentinels) {
  const informed = sentinels.filter(({ names }) => names);
  informed.sort((a, b) => (b.master?.epoch ?? 0) - (a.master?.epoch ?? 0));
  const master = informed[0]?.names;
  if (!master) return [];
  const replicas = new Set(informed.flatMap(({ replicas = [] }) => replicas.map(({ address }) => address)));
  replicas.delete(master);
  return [
    { address: master, expected: 'master' },
    ...[...replicas].map((address) => ({ address, expected: /** @type {const} */ ('replica') }))
  ];
}

/**
 * Sentinels ask a replica every ten seconds whether it is linked to its master. The replica itself was asked just now.
 * @param {import('../types').Facts} facts
 */
function renewLinks({ sentinels, nodes }) {
  for (const replica of sentinels.flatMap(({ replicas = [] }) => replicas)) {
    const node = nodes.find(({ address }) => address === replica.address);
    if (node?.link || node?.loading) replica.link = node.link === 'up' ? 'ok' : 'err';
  }
}

/**
 * A server that closes plain connections may expect TLS.
 * @param {import('../types').Facts} facts
 * @param {any} options of the app
 */
async function findSpeakersOfTls({ sentinels, nodes }, options) {
  const plain = [...(options.sentinelTLS ? [] : sentinels), ...(options.tls ? [] : nodes)];
  const suspects = plain.filter(({ reach }) =>
    /^(?:ECONNRESET|EIO|ERR_REDIS_PROTOCOL)$/.test(reach.code ?? '')
  );
  const found = await Promise.all(
    suspects.map(({ address }) => collectTls(address, { natMap: options.natMap }))
  );
  // A server that requires a client certificate fails the handshake with a TLS error. WRONG_VERSION_NUMBER
  // means that the answer was plain text.
  const isTls = /SSL(?!_WRONG_VERSION_NUMBER)|TLS/;
  return found.filter(({ ok, failure }) => ok || isTls.test(failure ?? '')).map(({ address }) => address);
}

/**
 * Collects all facts about a deployment.
 * @param {Record<string, string | undefined>} env
 * @param {(step: string) => void} [tell] what takes its time, for people who wait
 * @param {string} [pid] of the app whose environment this is
 * @returns {Promise<{facts: import('../types').Facts, options: any}>} the options hold secrets, the facts none
 */
async function collect(env, tell = () => {}, pid = undefined) {
  const { facts: configuration, options } = readConfiguration(env);
  /** @type {import('../types').Facts} */
  const facts = { configuration, sentinels: [], nodes: [], tls: [], speaksTls: [] };
  if (!options) return { facts, options };
  if (configuration.mode === 'sentinel') {
    tell(`asking ${counted(options.sentinels.length, 'Sentinel')}`);
    Object.assign(facts, await collectGroup(options));
  }
  const { node } = configuration;
  /** @type {NodeNamed[]} */
  const nodes = node ? [{ address: toText(node), expected: 'any' }] : nodesNamed(facts.sentinels);
  tell(`examining ${nodes.map(({ address }) => address).join(', ')}`);
  const withTls = [...(options.sentinelTLS ? facts.sentinels : []), ...(options.tls ? nodes : [])];
  [facts.nodes, facts.tls] = await Promise.all([
    Promise.all(nodes.map(({ address, expected }) => collectNode(address, options, expected))),
    Promise.all(withTls.map(({ address }) => collectTls(address, options)))
  ]);
  if (areGone(facts.sentinels))
    facts.nodes = await masterWithoutSentinels(
      nodesInUse(String(env.JAMBONES_REDIS_SENTINELS), pid),
      options
    );
  renewLinks(facts);
  facts.speaksTls = await findSpeakersOfTls(facts, options);
  tell('connecting as an app does');
  const longest = Math.max(...[...facts.sentinels, ...facts.nodes].map(({ rtt = 0 }) => rtt));
  facts.client = await collectClient(options, LIMIT + TRIPS_OF_A_START * Math.round(longest));
  return { facts, options };
}

module.exports = { collect };
