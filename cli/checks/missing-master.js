'use strict';

// The one place that decides what an operator does while there is no master. Doctor sees neither the disk of a stopped
// node nor the memory of a hung one. So it advises a promotion only if that is safe, and otherwise the procedure.

const { DOCS } = require('../shared/docs');
const { isFailoverInProgress, isFailoverNear } = require('../facts/server-state');
const { PROCEDURE, nameArgument } = require('./commands');
const { FAILOVER_NEAR } = require('./failover-outlook');
const { harmOf, kindOf } = require('./finding');
const { majorityOf } = require('./majority');
const { safeLeaders, stoppedMaster } = require('./stopped-master');
const { followedBy, urgentAdvice } = require('./urgent-advice');

/** @import { Facts } from '../facts/types' */
/** @import { Finding, FindingId, UrgentAdvice } from './types' */

const REASON =
  'A master that starts too early would load older data from its disk, and the replicas would copy that data.';
const LEAVE_STOPPED = 'Do not start or restart the master until a replica is promoted.';
const WAIT = 'Wait until the Sentinels have promoted a running replica.';
const LOSS = 'The writes of the last seconds can be lost.';
const UNCHECKED =
  'Doctor has not checked whether a stopped node had newer data, because the ACL denies SENTINEL INFO-CACHE. ' +
  "To check that first, run doctor with an operator's credentials.";
const IF_ALONE =
  'The Sentinels list no replica, but may have forgotten running ones. ' +
  'You can skip that page only if this deployment has never had a second node.';
const POSTPONED = 'Leave this as it is, and follow the advice for the master. Run doctor again after that.';

/** @type {FindingId[]} */
const ABOUT_PASSWORDS = ['cannot-rejoin', 'replica-refuses-credentials', 'sentinel-refuses-credentials'];

/**
 * @param {string} replica the address of a new node
 * @returns {UrgentAdvice} the advice for an old Redis that has stopped while failovers are off
 */
const oldRedisAdvice = (replica) =>
  urgentAdvice(
    [
      'Do not start the old Redis yet, unless it saved its data at a clean shutdown.',
      "First copy the old Redis' data folder to a safe place, and end its process if it is hung.",
      `Then run SAVE on ${replica}, and replace the stopped server's dump.rdb with that file. ` +
        'Redis loads it only with appendonly no.',
      'Start it again after that, for example with sudo systemctl enable --now redis-server on its host.'
    ],
    REASON
  );

/**
 * @param {Facts} facts with a stopped master
 * @param {(...ids: FindingId[]) => boolean} fails whether one of these findings is a failure
 * @returns {UrgentAdvice}
 */
function decide(facts, fails) {
  const { nodes, sentinels, client } = facts;
  const [{ address }] = nodes;

  // During a migration, the apps with the old variables would not follow a failover.
  const copies = nodes.filter(({ migratesFrom }) => migratesFrom === address);
  if (copies.length > 0 && !copies.some(({ priority }) => priority)) return oldRedisAdvice(copies[0].address);

  const risk = sentinels.some(({ isLastSeenDenied }) => isLastSeenDenied) ? `${LOSS} ${UNCHECKED}` : LOSS;
  const wait = urgentAdvice([LEAVE_STOPPED, WAIT], `${REASON} ${risk}`);

  // The client connects last, so it may have found a master that was promoted after doctor asked the Sentinels.
  const isUnderWay = isFailoverInProgress(sentinels);
  const promoted = nodes.find(({ expected, role }) => expected === 'replica' && role === 'master');
  if (promoted && (isUnderWay || client?.node === promoted.address)) return followedBy(wait, FAILOVER_NEAR);

  const leaders = fails('promotion-impossible', 'node-listed-twice') ? [] : safeLeaders(facts);
  if (leaders.length === 0) return nodes.length > 1 ? PROCEDURE : followedBy(PROCEDURE, IF_ALONE);

  const canElect = leaders.length >= majorityOf(sentinels).needed && !fails('votes-denied', 'quorum-check');
  if (canElect || isUnderWay) return isFailoverNear(sentinels) ? followedBy(wait, FAILOVER_NEAR) : wait;
  return urgentAdvice(
    [
      LEAVE_STOPPED,
      'If the master is down or hung, and not just cut off from here, run',
      { toCopy: './servers.sh install' },
      'in the folder that setup wrote, or run',
      { toCopy: `SENTINEL FAILOVER ${nameArgument(facts)}` },
      `on Sentinel ${leaders[0].address} as an operator.`
    ],
    'Either command promotes the running replica. The second needs a login ' +
      `(${DOCS}/operations.md#log-in-with-redis-cli). If the reply is NOGOODSLAVE, repeat the command every few seconds, ` +
      `and run doctor again if a minute passes. ${REASON} ${risk}`
  );
}

/**
 * @param {Finding} finding
 * @returns {boolean} whether its advice may start a server or change its role, and so decide which data is kept
 */
const mayChangeServers = (finding) =>
  finding.level !== 'ok' &&
  ['sentinels', 'failover', 'nodes'].includes(finding.topic) &&
  !ABOUT_PASSWORDS.includes(finding.id) &&
  kindOf(finding) !== 'design' &&
  harmOf(finding) !== 'tuning';

/**
 * Puts the finding about a missing master first, and postpones the advice that could interfere with it.
 * @param {Facts} facts
 * @param {Finding[]} findings
 * @returns {Finding[]}
 */
function withMissingMaster(facts, findings) {
  const find = (/** @type {FindingId[]} */ ...ids) =>
    findings.find(({ id, level }) => level === 'failure' && ids.includes(id));
  const unreachable = stoppedMaster(facts) && find('node-unreachable');
  const cause = find('old-redis-down', 'master-is-replica') ?? unreachable;
  if (!cause) return findings;

  const decision = unreachable && decide(facts, (...ids) => find(...ids) !== undefined);
  /** @type {(finding: Finding) => Finding} */
  const advised = (finding) => {
    if (decision && finding === unreachable)
      return { ...finding, ...followedBy(decision, String(finding.advice)) };
    // A hung master also fails the TLS handshake, which is no reason to change the TLS settings.
    const isSymptom = finding.id === 'tls-no-handshake' && finding.servers?.[0] === cause.servers?.[0];
    return finding !== cause && (isSymptom || mayChangeServers(finding))
      ? { ...finding, advice: POSTPONED }
      : finding;
  };
  const { consequence, ...first } = advised(cause);
  return [{ ...first, isFirst: true }, ...findings.filter((one) => one !== cause).map(advised)];
}

module.exports = { mayChangeServers, oldRedisAdvice, withMissingMaster };
