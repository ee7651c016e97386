'use strict';

// While the master is down, the order in which servers start decides whether writes are lost. A Sentinel that
// has just started rejects a replica whose link has been down for long, but accepts one that has not had a
// link since its own start, however old its data is.

const { DOCS } = require('../shared/docs');
const { UNREACHABLE_CODE, candidateFor, isLost } = require('../facts/server-state');
const { nameArgument } = require('./commands');
const { whyNoFailover } = require('./failover-outlook');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('./types').Finding} Finding */

/** @type {import('./types').FindingId[]} the findings that may advise starting a server */
const ABOUT_STOPPED_SERVERS = [
  'no-candidate',
  'no-majority',
  'node-unreachable',
  'replica-lost',
  'replica-unreachable',
  'sentinel-misses-peers',
  'sentinel-unreachable'
];

/** @param {import('../facts/types').NodeFacts} node */
const isSilent = ({ reach }) => UNREACHABLE_CODE.test(reach.code ?? '');

/**
 * @param {Facts} facts
 * @returns {string[]} the replicas that are down, or have had no link since they started
 */
function outdatedReplicas({ sentinels, nodes }) {
  const views = sentinels.flatMap(({ replicas = [] }) => replicas);
  return nodes
    .filter((node) => {
      const own = views.filter(({ address }) => address === node.address);
      if (isSilent(node)) return own.some(isLost);
      return node.link === 'down' && own.some(({ linkDownFor = 0 }) => linkDownFor < 0);
    })
    .map(({ address }) => address);
}

/**
 * @param {string} master its address
 * @param {string[]} outdated
 * @param {Facts} facts
 * @returns {string} how to get a master without promoting an outdated replica
 */
function safeStep(master, outdated, facts) {
  const leader = facts.sentinels.find((sentinel) =>
    sentinel.replicas?.filter(candidateFor(sentinel)).some(({ address }) => !outdated.includes(address))
  );
  if (!leader)
    return `Start the master ${master} first. In a folder from setup, ./servers.sh install keeps that order.`;
  if (!whyNoFailover(facts)) return 'Wait until the Sentinels have promoted a running replica.';

  return (
    'If the master is really down, and not just cut off from this machine, ' +
    'first promote the running replica: ' +
    'run ./servers.sh install in the folder that setup wrote, ' +
    `or run SENTINEL FAILOVER ${nameArgument(facts)} on Sentinel ${leader.address} as an operator ` +
    `(${DOCS}/operations.md#log-in-with-redis-cli).`
  );
}

/**
 * @param {Facts} facts
 * @returns {string | undefined} the risk and the safe step, if starting a server now could erase writes
 */
function startOrderAdvice(facts) {
  const master = facts.nodes.find((node) => node.expected === 'master' && isSilent(node));
  const isDown = facts.sentinels.some((sentinel) => sentinel.master && isLost(sentinel.master));
  const outdated = outdatedReplicas(facts);
  if (!master || !isDown || outdated.length === 0) return undefined;

  return (
    'Do not start the other servers until there is a master again: ' +
    `${outdated.join(' and ')} may lack writes, ` +
    'and promoting such a replica erases them on all nodes. ' +
    `${safeStep(master.address, outdated, facts)}`
  );
}

/**
 * Puts that advice before any other advice to start a server.
 * @param {Facts} facts
 * @param {Finding[]} findings
 * @returns {Finding[]}
 */
function withStartOrder(facts, findings) {
  const first = startOrderAdvice(facts);
  if (!first) return findings;
  return findings.map((finding) =>
    ABOUT_STOPPED_SERVERS.includes(finding.id)
      ? { ...finding, advice: `${first} ${finding.advice}` }
      : finding
  );
}

module.exports = { startOrderAdvice, withStartOrder };
