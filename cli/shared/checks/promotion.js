'use strict';

// Checks the steps of a failover in their order: the Sentinels elect a leader, the leader promotes a replica, that
// replica accepts writes, and the other nodes replicate from it.

const { counted, findingsAbout } = require('../finding');
const { candidateFor, isLost, onlineReplicas } = require('../server-state');
const { majorityOf } = require('./majority');

const { advisory, ok, failoverFailure } = findingsAbout('failover');

/** @typedef {import('../types').Facts} Facts */
/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../types').NodeFacts} NodeFacts */
/** @typedef {import('../types').SentinelFacts} SentinelFacts */

/**
 * @typedef {object} Failover
 * @property {NodeFacts[]} nodes those that could be examined
 * @property {NodeFacts[]} successors the replicas that may become the master
 * @property {NodeFacts} [master]
 * @property {number} [remaining] the number of replicas that the new master would have
 */

/**
 * @param {Facts} facts
 * @param {string} [to] the replica that a planned failover promotes
 * @returns {Failover}
 */
function failoverOf({ sentinels, nodes: all }, to) {
  const candidates = sentinels.flatMap((sentinel) => sentinel.replicas?.filter(candidateFor(sentinel)) ?? []);
  const best = Math.min(...candidates.map(({ priority }) => priority));
  const preferred = candidates.filter(({ address, priority }) => (to ? address === to : priority === best));
  const nodes = all.filter(({ promotion }) => promotion);
  const master = nodes.find(({ expected, role }) => expected === 'master' && role === 'master');
  const online = master && onlineReplicas(master);
  return {
    nodes,
    successors: nodes.filter((node) => preferred.some(({ address }) => address === node.address)),
    master,
    remaining: online ? online - 1 : undefined
  };
}

/**
 * A fault of another replica does not affect the next failover, so it does not change the exit code.
 * @param {NodeFacts} node
 * @param {Failover} failover
 * @param {Finding} failure
 * @returns {Finding}
 */
function ratedFor(node, { master, successors }, failure) {
  if (node === master || successors.includes(node)) return failure;
  return advisory(failure.id, failure.text, String(failure.advice));
}

/** @param {string} command such as `CONFIG REWRITE` */
const ruleFor = (command) => `+${command.toLowerCase().replace(' ', '|')}`;

/**
 * @param {SentinelFacts[]} sentinels
 * @returns {Finding[]}
 */
function checkVotes(sentinels) {
  const denying = sentinels.filter(
    ({ votesDenied, peers = [] }) => votesDenied?.length && !peers.every(isLost)
  );
  const { reachable, needed } = majorityOf(sentinels);
  // A Sentinel that denies its vote to the others still votes for itself.
  const isElectable = reachable - denying.length + 1 >= needed;
  return denying.flatMap(({ address, votesDenied = [] }) =>
    votesDenied.map(({ user, commands }) =>
      (isElectable ? advisory : failoverFailure)(
        'votes-denied',
        `Sentinel ${address} denies the other Sentinels' user "${user}" ${commands.join(', ')}, so they cannot get its vote for a failover`,
        `Add ${commands.map(ruleFor).join(' ')} to that user's ACL rule on each Sentinel.`
      )
    )
  );
}

/**
 * @param {NodeFacts} node
 * @param {Failover} failover
 * @returns {Finding[]}
 */
function checkRoleChange(node, failover) {
  const { removed = [], denied = [] } = node.promotion ?? {};
  const outcome = `so the Sentinels cannot ${node === failover.master ? 'make it a replica' : 'promote it'}`;
  const failures = denied.map(({ user, commands }) =>
    failoverFailure(
      'promotion-impossible',
      `${node.address} denies the Sentinels' user "${user}" ${commands.join(', ')}, ${outcome}`,
      `Add ${commands.map(ruleFor).join(' ')} to that user's ACL rule on every node.`
    )
  );
  if (removed.length > 0) {
    failures.push(
      failoverFailure(
        'promotion-impossible',
        `${node.address} has disabled ${removed.join(', ')} with rename-command, ${outcome}`,
        'Remove that rename-command line from redis.conf on every node, and restrict the command with the ACL instead.'
      )
    );
  }
  return failures.map((failure) => ratedFor(node, failover, failure));
}

/**
 * A Sentinel does not report its `rename-command` settings. Only an earlier promotion shows that they match.
 * @param {Failover} failover
 * @param {SentinelFacts[]} sentinels
 * @returns {Finding[]}
 */
function checkRenamed({ master, successors }, sentinels) {
  const wasPromoted = master?.promotion?.hasChangedRole && sentinels.some((one) => one.master?.epoch);
  const proven = (wasPromoted && master.promotion?.renamed) || [];
  return [...successors, ...(master ? [master] : [])].flatMap(({ address, promotion }) => {
    const doubtful = promotion?.renamed.filter((name) => !proven.includes(name)) ?? [];
    if (doubtful.length === 0) return [];
    return advisory(
      'commands-renamed',
      `${address} has renamed or disabled ${doubtful.join(', ')}: a failover works only if the Sentinels use the new names, which doctor cannot see`,
      'Each sentinel.conf needs "sentinel rename-command <name> COMMAND NEW-NAME" for each of them. Test it with doctor --failover.'
    );
  });
}

/**
 * @param {NodeFacts} replica
 * @returns {number | undefined} its min-replicas-to-write, if that is known
 */
const minReplicasOf = ({ minReplicas, needsReplicas, promotion }) =>
  minReplicas ?? (needsReplicas === false ? 0 : promotion?.minReplicas);

/**
 * @param {NodeFacts} replica
 * @param {Failover} failover
 * @returns {Finding[]}
 */
function checkWrites(replica, { master, remaining }) {
  const { address, needsReplicas, maxmemory = 0, usedMemory = 0, policy, unavailable = [] } = replica;
  const rejects = (/** @type {string} */ reason, /** @type {string} */ advice) =>
    failoverFailure('promoted-rejects-writes', `as the master, ${address} would ${reason}`, advice);
  const findings = [];
  const required = minReplicasOf(replica) ?? (needsReplicas ? 1 : 0);
  if (remaining !== undefined && required > remaining) {
    findings.push(
      rejects(
        `reject writes until the old master is back: min-replicas-to-write is ${minReplicasOf(replica) ?? 'set'}, and it would have ${counted(remaining, 'replica')}`,
        'Add a replica, or lower the setting on all nodes (CONFIG SET min-replicas-to-write).'
      )
    );
  }
  // A fault that the master has too is reported for the master.
  if (master?.write !== 'OK') return findings;
  if (policy === 'noeviction' && maxmemory > 0 && usedMemory > maxmemory)
    findings.push(rejects('reject writes: it uses more than its maxmemory', 'Raise maxmemory on that node.'));
  const known = [...master.denied, ...(master.failed?.names ?? [])];
  const lacking = master.keysDenied ? [] : unavailable.filter((name) => !known.includes(name));
  if (lacking.length > 0) {
    findings.push(
      rejects(
        `reject commands that the apps need: ${lacking.join(', ')}`,
        `Give it the ACL rules and the rename-command lines of ${master.address}.`
      )
    );
  }
  return findings;
}

/**
 * @param {NodeFacts} successor
 * @param {Failover} failover
 * @returns {Finding[]}
 */
function checkRejoining(successor, failover) {
  const { refuses = [], tlsReplication } = successor.promotion ?? {};
  return failover.nodes.flatMap((node) => {
    const cannotRejoin = (/** @type {string} */ reason, /** @type {string} */ settings) =>
      ratedFor(
        node,
        failover,
        failoverFailure(
          'cannot-rejoin',
          `after a failover, ${node.address} could not replicate from ${successor.address}: ${reason}`,
          `Give every node, including the master, the same ${settings} (CONFIG SET, then CONFIG REWRITE).`
        )
      );
    const refusal = refuses.find(({ address }) => address === node.address);
    if (refusal) return cannotRejoin(refusal.reason, 'masteruser, masterauth and users');
    const differs = tlsReplication !== undefined && node.promotion?.tlsReplication === !tlsReplication;
    return differs ? cannotRejoin('they differ in tls-replication', 'tls-replication') : [];
  });
}

/**
 * @param {Failover} failover
 * @param {SentinelFacts[]} monitoring
 * @returns {Finding[]}
 */
function reportUnchecked({ successors, remaining }, monitoring) {
  const hasVoters = monitoring.length > 1;
  const subjects = Object.entries({
    "the Sentinels' permissions":
      successors.some(({ promotion }) => !promotion?.denied) ||
      (hasVoters && monitoring.some(({ votesDenied }) => !votesDenied)),
    masterauth: successors.some(({ promotion }) => !promotion?.refuses),
    'min-replicas-to-write': remaining !== 0 && successors.some((one) => minReplicasOf(one) === undefined)
  }).flatMap(([subject, isUnknown]) => (isUnknown ? subject : []));
  if (subjects.length === 0) return [];
  return [
    ok(
      'failover-unchecked',
      `Not checked, because this user cannot read them: ${subjects.join(', ')}. To test a failover, run doctor --failover with an operator's credentials.`
    )
  ];
}

/**
 * @param {Facts} facts
 * @param {string} [to] the replica that a planned failover promotes; by default, those that the Sentinels prefer
 * @returns {Finding[]}
 */
function checkPromotion(facts, to) {
  const { sentinels } = facts;
  const failover = failoverOf(facts, to);
  if (failover.nodes.length === 0) return [];
  return [
    ...checkVotes(sentinels),
    ...failover.nodes.flatMap((node) => checkRoleChange(node, failover)),
    ...checkRenamed(failover, sentinels),
    ...failover.successors.flatMap((node) => [
      ...checkWrites(node, failover),
      ...checkRejoining(node, failover)
    ]),
    ...reportUnchecked(
      failover,
      sentinels.filter(({ names }) => names)
    )
  ];
}

module.exports = { checkPromotion };
