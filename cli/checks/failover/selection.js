'use strict';

// The leader selects a replica by its own view of them (`sentinelSelectSlave`): the one with the lowest priority
// number, and then with the highest offset. Offsets change, so each linked replica with that priority may be selected.

const { about, advisory, consequenceIf, failoverFailure, ok, warning } = require('../finding');
const { counted } = require('../../terminal/text');
const { exclusionOf, isCandidate, isHung, isLost } = require('../../facts/server-state');
const { resetAdvice } = require('../connection-errors');
const { DEMOTION_ADVICE } = require('../failover-outlook');
const { LOCKED_OUT_ADVICE, isLockedOut } = require('./locked-out');
const { failsWithMaster, isForeign, isUnfit } = require('./topology');

/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../../facts/types').ReplicaFacts} ReplicaFacts */
/** @typedef {import('../../facts/types').SentinelFacts} SentinelFacts */
/** @typedef {import('./scene').Scene} Scene */

/**
 * Why a replica is no candidate.
 * @typedef {object} Obstacle
 * @property {string} address
 * @property {string} reason
 * @property {string} remedy
 * @property {boolean} [isIgnored] a Sentinel selects the replica nevertheless
 * @property {boolean} [isLoading]
 */

const DEFAULT_PRIORITY = 100;

/**
 * @param {string} address
 * @param {number} priority
 * @returns {ReplicaFacts} the view that doctor assumes if a Sentinel does not show it
 */
const assumedView = (address, priority) => ({ address, priority, flags: [], silence: 0, link: 'ok' });

/**
 * @param {SentinelFacts} sentinel
 * @returns {number} how many replicas it knows, but does not list because of `replica-announced no`
 */
const unannouncedAt = ({ master, replicas }) =>
  master && replicas ? Math.max(0, master.replicas - replicas.length) : 0;

/**
 * @param {SentinelFacts} sentinel
 * @param {Scene} scene
 * @returns {ReplicaFacts[]} the replicas that it lists, as it would see them when it selects one
 */
function listedBy({ replicas = [] }, scene) {
  if (scene.isPlanned) return replicas;
  // A Sentinel reads the priorities again when the master is down.
  return replicas.map((one) => ({ ...one, priority: scene.nodeAt(one.address)?.priority ?? one.priority }));
}

/**
 * @param {SentinelFacts} sentinel
 * @param {Scene} scene
 * @returns {ReplicaFacts[] | undefined} all replicas that it knows
 */
function replicasSeenBy(sentinel, scene) {
  if (sentinel.replicas && unannouncedAt(sentinel) === 0) return listedBy(sentinel, scene);
  scene.unchecked.add("the Sentinels' view of the replicas");
  if (!sentinel.replicas)
    return scene.masterNode?.followers?.map((address) => assumedView(address, DEFAULT_PRIORITY));

  // A planned failover manages only the replicas that the Sentinels list.
  const priorityOf = (/** @type {import('../../facts/types').NodeFacts} */ { priority = 0 }) =>
    scene.isPlanned ? 0 : priority;
  const unannounced = (scene.facts.unannounced ?? []).map((node) =>
    assumedView(node.address, priorityOf(node))
  );
  return [...listedBy(sentinel, scene), ...unannounced];
}

/**
 * @param {ReplicaFacts} replica
 * @param {SentinelFacts} sentinel
 * @param {Scene} scene
 * @returns {Obstacle | undefined} what prevents its promotion, even if its host does not fail
 */
function obstacleOf(replica, sentinel, scene) {
  const { address } = replica;
  const node = scene.nodeAt(address);
  const because = (/** @type {string} */ reason, /** @type {string} */ remedy) => ({
    address,
    reason,
    remedy
  });
  const exclusion = exclusionOf(replica, sentinel);
  const isIgnored = !exclusion;

  if (node?.loading || node?.syncing) {
    const loading = because('is loading its data', 'Wait until loading has finished.');
    return { ...loading, isLoading: true, isIgnored };
  }
  if (exclusion === 'unavailable' && node?.reach.ok) {
    if (node.lastSave === 'err' || node.lastAppend === 'err')
      return because("cannot write to its disk, and rejects the Sentinels' PING", 'Repair its disk.');
    return because(
      'is running, but the Sentinels cannot reach it or authenticate to it',
      'If this persists, check "sentinel auth-pass", "sentinel auth-user" and the TLS settings in each sentinel.conf, ' +
        'and the firewall between the servers.'
    );
  }
  if (exclusion === 'unavailable' && isHung(node))
    return because(
      'is hung',
      `${address} accepts connections, but does not reply: check its load, log and disk, and restart it if this persists.`
    );
  if (exclusion === 'unavailable')
    return because('is down', `Start the replica. ${resetAdvice(scene.facts.sentinels)}`);
  if (exclusion === 'no-info') {
    const remedy = "Allow INFO for the Sentinels' user, and do not rename it.";
    return because("does not reply to the Sentinels' INFO", remedy);
  }
  if (exclusion === 'priority') {
    const remedy = 'To allow its promotion, run CONFIG SET replica-priority 100 on the replica.';
    return because('has replica-priority 0', remedy);
  }

  // If the master is down, a replica with the role master may just have been promoted.
  const isMasterLost = sentinel.master && isLost(sentinel.master);
  if (node?.role === 'master' && !isMasterLost)
    return { ...because('still reports role master', DEMOTION_ADVICE), isIgnored };
  if (isCandidate(replica, sentinel)) return undefined;
  const unlinked = because(
    isMasterLost ? 'has been disconnected from its master for too long' : 'is not connected to its master',
    'The replica is running but not replicating. ' +
      'Check its log, the free space on its disk, masteruser, masterauth and the TLS settings.'
  );
  return { ...unlinked, isIgnored };
}

/**
 * A replica without a link falls behind the others, unless its offset is from another master.
 * @param {string} address
 * @param {Scene} scene
 */
function hasHigherForeignOffset(address, scene) {
  const node = scene.nodeAt(address);
  return isForeign(node, scene) && Number(node?.offset) > Number(scene.masterNode?.offset);
}

/** @param {Obstacle[]} obstacles */
const reasonsText = (obstacles) => obstacles.map(({ address, reason }) => `${address} ${reason}`).join('; ');

/** @param {Obstacle[]} obstacles */
const remediesText = (obstacles) => [...new Set(obstacles.map(({ remedy }) => remedy))].join(' ');

/**
 * @param {Obstacle[]} obstacles as several Sentinels see them, each in its own order
 * @returns {Obstacle[]} one for each replica, sorted by address
 */
const merged = (obstacles) =>
  [...new Map(obstacles.map((one) => [one.address, one])).values()].sort((a, b) =>
    a.address.localeCompare(b.address, 'en', { numeric: true })
  );

/**
 * @param {SentinelFacts} leader
 * @param {Scene} scene
 * @returns {{leader: SentinelFacts, candidates: ReplicaFacts[], obstacles: Obstacle[], outdated: Obstacle[],
 *   isUnknown: boolean}} `outdated` has the replicas that it would prefer although they lack data
 */
function viewOf(leader, scene) {
  const seen = replicasSeenBy(leader, scene);
  const onMastersHost = { reason: "is on the master's host", remedy: 'Run a replica on another host.' };
  const rated = (seen ?? []).map((replica) => {
    const { address } = replica;
    /** @type {Obstacle | undefined} */
    const obstacle = failsWithMaster(address, scene)
      ? { address, ...onMastersHost }
      : obstacleOf(replica, leader, scene);
    return { replica, obstacle };
  });

  const candidates = rated.flatMap(({ replica, obstacle }) => (obstacle ? [] : replica));
  const best = Math.min(...candidates.map(({ priority }) => priority));
  const isPreferred = (/** @type {ReplicaFacts} */ { address, priority }) =>
    priority < best || (priority === best && hasHigherForeignOffset(address, scene));
  const outdated = rated.flatMap(({ replica, obstacle }) =>
    obstacle?.isIgnored && isPreferred(replica) ? obstacle : []
  );
  const obstacles = rated.flatMap(({ obstacle }) => obstacle ?? []);
  return { leader, candidates, obstacles, outdated, isUnknown: !seen };
}

/**
 * @param {ReturnType<typeof viewOf>} view without a candidate
 * @param {boolean} isGeneral whether no other leader has one
 * @param {Scene} scene
 * @returns {Finding}
 */
function noCandidate({ leader, obstacles }, isGeneral, scene) {
  const { unannounced = [] } = scene.facts;
  if (
    !scene.isPlanned &&
    unannouncedAt(leader) > unannounced.filter(({ priority }) => priority !== undefined).length
  ) {
    return advisory(
      'failover-unknown',
      'a failover depends on a replica that the Sentinels do not list, and that doctor cannot examine',
      'Run CONFIG SET replica-announced yes on that replica.'
    );
  }

  if (obstacles.length > 0 && obstacles.every(({ isLoading }) => isLoading)) {
    const text = 'no replica can be promoted until one has loaded its data';
    return consequenceIf(true, failoverFailure('no-candidate', text, remediesText(obstacles)));
  }

  const hasReplicas = Boolean(scene.masterNode?.followers?.length);
  if (isGeneral && obstacles.length === 0 && hasReplicas && isLockedOut(leader, scene)) {
    const text = 'no replica can be promoted: the Sentinels know none';
    return failoverFailure('no-candidate', text, LOCKED_OUT_ADVICE);
  }

  const condition = isGeneral ? '' : `if Sentinel ${leader.address} leads the failover, `;
  const none = isGeneral ? 'there is none' : 'it knows none';
  return about(
    isGeneral ? obstacles : [leader, ...obstacles],
    failoverFailure(
      'no-candidate',
      `${condition}no replica can be promoted: ${reasonsText(obstacles) || none}`,
      remediesText(obstacles) ||
        (isGeneral ? 'Add a replica (replicaof).' : 'Check that this Sentinel can log in to the master.')
    )
  );
}

/** @param {Obstacle} obstacle */
const outdatedChoice = ({ address, reason, remedy }) =>
  about(
    address,
    failoverFailure(
      'promoted-lacks-data',
      `the Sentinels would promote ${address} because of its replica-priority or offset, ` +
        `but it ${reason}, so data would be lost`,
      remedy
    )
  );

/**
 * @param {SentinelFacts[]} leaders
 * @param {Scene} scene
 * @returns {{choices: {leader: SentinelFacts, address: string}[], candidates: string[], findings: Finding[]}}
 */
function select(leaders, scene) {
  const views = leaders.map((leader) => viewOf(leader, scene)).filter(({ isUnknown }) => !isUnknown);
  const candidates = [...new Set(views.flatMap((view) => view.candidates.map(({ address }) => address)))];

  const choices = views.flatMap(({ leader, candidates }) => {
    const best = Math.min(...candidates.map(({ priority }) => priority));
    return candidates
      .filter(({ address, priority }) => (scene.to ? address === scene.to : priority === best))
      .map(({ address }) => ({ leader, address }));
  });
  // With a requested replica, the command sets the priorities, and picks a leader that sees that replica.
  if (scene.to && candidates.length > 0) return { choices, candidates, findings: [] };

  // If no leader has a candidate, all of them give the same finding.
  const isGeneral = candidates.length === 0;
  const obstacles = merged(views.flatMap((view) => view.obstacles));
  const findings = views.flatMap((view) =>
    view.candidates.length > 0
      ? view.outdated.map(outdatedChoice)
      : noCandidate(isGeneral ? { ...view, obstacles } : view, isGeneral, scene)
  );
  return { choices, candidates, findings };
}

/**
 * @param {string[]} candidates
 * @param {Scene} scene
 * @returns {Finding[]} how many replicas can be promoted, and which ones some Sentinel could not promote
 */
function describeReplicas(candidates, scene) {
  if (candidates.length === 0) return [];
  const obstacles = scene.monitoring.flatMap((sentinel) =>
    listedBy(sentinel, scene).flatMap((one) => obstacleOf(one, sentinel, scene) ?? [])
  );
  const lost = merged(obstacles).filter((one) => !one.isLoading);

  const fit = candidates.filter((address) => !isUnfit(address, scene));
  const findings =
    fit.length > 0 ? [ok('candidates', `${counted(fit.length, 'replica')} can be promoted`)] : [];
  if (lost.length > 0) {
    const text = `${counted(lost.length, 'replica')} cannot be promoted: ${reasonsText(lost)}`;
    findings.push(about(lost, warning('replica-lost', text, remediesText(lost))));
  }
  return findings;
}

module.exports = { describeReplicas, replicasSeenBy, select };
