'use strict';

// Findings about a migration from one Redis. With the Sentinel variables, `move-unfinished` is a failure until `move
// lock` has run. Otherwise it is a warning.

const { PAGE } = require('../facts/migration-progress');
const { about, appFailure, consequenceIf, failoverFailure, warning } = require('./finding');
const { exclusionOf, hasCandidate, isLost } = require('../facts/server-state');
const { MANAGED_HINT, mayBeManaged } = require('./managed');
const { oldRedisAdvice } = require('./missing-master');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('./types').Finding} Finding */
/** @typedef {import('./types').FindingId} FindingId */
/** @typedef {import('../facts/migration').MigrationFacts} MigrationFacts */
/**
 * @typedef {{state: string, next: string, blocks?: boolean, explains?: FindingId[]}} Stage
 *   `blocks`: no failover is possible at this stage; `explains`: the ids of findings that the next step resolves
 */

/**
 * @param {{works: boolean | null}} verdict
 * @param {Finding[]} findings
 * @returns {string[]} if a standalone Redis works, a link to the migration guide, and another one if it may be managed
 */
function migrationHint({ works }, findings) {
  const has = (/** @type {FindingId} */ wanted) => findings.some(({ id }) => id === wanted);
  if (!works || !has('standalone') || has('move-unfinished')) return [];
  const directClients = findings.filter(({ id }) => id === 'client-direct').map(({ text }) => `${text}.`);
  if (!mayBeManaged(findings))
    return ['', `To migrate from one Redis to three without downtime, see ${PAGE}`, ...directClients];
  const ownRedis = `If you run this Redis yourself, see ${PAGE} to migrate to three servers.`;
  return ['', ownRedis, ...directClients, '', MANAGED_HINT];
}

/**
 * @param {Facts} facts
 * @param {MigrationFacts} move
 * @returns {Stage} while the old Redis is the master
 */
function beforeFailover({ sentinels, nodes }, { from, left, mayBeRejected }) {
  const replicas = sentinels.flatMap((sentinel) => sentinel.replicas ?? []);
  // A Sentinel assumes the default priority until it has read a replica's INFO.
  const allowsFailover = replicas.some(({ priority, link }) => priority > 0 && link === 'ok');
  if (allowsFailover && (left.length === 0 || mayBeRejected)) {
    // `redis-native failover` runs this check as the operator, who may read the ACL.
    const unknown = left.length > 0 ? `, and either rejects or still serves ${left.join(', ')}` : '';
    return {
      state: `the old Redis ${from} is still the master${unknown}`,
      next: 'redis-native failover, with operator.env'
    };
  }

  /** @type {FindingId[]} */
  const explains = [
    'no-candidate',
    'replica-lost',
    'replica-lags',
    'no-persistence',
    'sentinel-settings-differ'
  ];
  /**
   * @param {string} state
   * @param {string} next
   */
  const locked = (state, next) => ({ state, next, blocks: true, explains });

  const copies = nodes.filter(({ link }) => link === 'up').length;
  if (copies < sentinels.length) {
    return locked(
      `${copies} of ${sentinels.length} new nodes have the data of ${from}`,
      'wait and run doctor again. If nothing changes, read the log of a new node'
    );
  }

  if (left.length === 0)
    return locked('all apps have the new variables, but failovers are still off', 'redis-native move lock');
  return locked(
    `${from} is still used with the old variables by ${left.join(', ')}`,
    'give these apps the variables of app.env. To find the process of a port, run sudo ss -tnp on its host'
  );
}

/**
 * @param {Facts} facts
 * @param {string} from
 * @returns {Stage}
 */
function afterFailover({ nodes }, from) {
  if (nodes.find(({ address }) => address === from)?.reach.ok) {
    return {
      state: `the old Redis ${from} is only a replica now`,
      next: 'stop it permanently if redis-native move forget --dry-run allows that, then run redis-native move forget'
    };
  }
  const others = nodes.filter(({ address }) => address !== from);
  const isOnlyLoss = others.every(({ role, link }) => role === 'master' || link === 'up');
  /** @type {FindingId[]} */
  const explains = isOnlyLoss ? ['replica-lost', 'replica-unreachable'] : [];
  return { state: `the old Redis ${from} is gone`, next: 'redis-native move forget', explains };
}

/**
 * @param {Facts} facts
 * @param {import('../facts/types').NodeFacts} master
 * @param {MigrationFacts} move
 * @returns {Stage}
 */
function stageOf(facts, { address, replicas = [] }, move) {
  const { from, left } = move;
  if (facts.configuration.mode === 'standalone') {
    /** @type {FindingId[]} */
    const explains = ['no-password'];
    return replicas.length === 0
      ? { state: 'no new node replicates this Redis yet', next: './servers.sh install', explains }
      : { state: 'these are the old variables', next: 'give this app app.env', explains };
  }
  if (from) return from === address ? beforeFailover(facts, move) : afterFailover(facts, from);
  return left.length > 0
    ? { state: `plain text is still used by ${left.join(', ')}`, next: 'give these apps tls.env' }
    : { state: 'all apps use TLS, the servers do not', next: 'stop the Sentinels for redis-native move tls' };
}

/**
 * @param {Facts} facts
 * @returns {{address: string, copy: string} | undefined} the old Redis and a node with its data, if it is down while
 *   it is the master and no replica may replace it
 */
function stoppedOldMaster({ sentinels, nodes }) {
  const master = nodes.find(({ expected, reach }) => expected === 'master' && !reach.ok);
  const copy = master && nodes.find(({ migratesFrom }) => migratesFrom === master.address);
  const isDown = sentinels.some((sentinel) => sentinel.master && isLost(sentinel.master));
  // Failovers are on for such a replica, and its data must not replace that of the old Redis.
  const hasOutdatedReplica = sentinels.some((sentinel) =>
    sentinel.replicas?.some((replica) => exclusionOf(replica, sentinel) === 'link-too-old')
  );
  return copy && isDown && !hasCandidate(sentinels) && !hasOutdatedReplica
    ? { address: master.address, copy: copy.address }
    : undefined;
}

/**
 * During a migration, reports the next step instead of the problems that this step will resolve.
 * @param {Facts} facts
 * @param {Finding[]} findings
 * @returns {Finding[]}
 */
function withMigration(facts, findings) {
  const stopped = stoppedOldMaster(facts);
  if (stopped) {
    /** @type {FindingId[]} */
    const explains = ['node-unreachable', 'no-candidate', 'master-flags'];
    const { advice, instructions } = oldRedisAdvice(stopped.copy);
    const failure = appFailure(
      'old-redis-down',
      `the old Redis ${stopped.address} is down, but it is still the master, ` +
        'and failovers are off until redis-native move lock',
      `${advice} Once the old Redis is back, run doctor for the next step. See ${PAGE}`
    );
    return [
      about(stopped.address, { ...failure, instructions }),
      ...findings.map((finding) => consequenceIf(explains.includes(finding.id), finding))
    ];
  }

  const master = facts.nodes.find(({ move }) => move);
  if (!master?.move) return findings;
  const { state, next, blocks, explains = [] } = stageOf(facts, master, master.move);
  // The operator's shell has the old variables, which `setup` and `move` need.
  /** @type {FindingId[]} */
  const expected = master.move.from && !facts.app ? [...explains, 'unused-variables'] : explains;
  const text = `migration in progress: ${state}`;
  const advice = `Next: ${next}. See ${PAGE}`;

  return [
    about(master.move.from ?? [], (blocks ? failoverFailure : warning)('move-unfinished', text, advice)),
    ...findings.map((finding) => consequenceIf(expected.includes(finding.id), finding))
  ];
}

module.exports = { migrationHint, withMigration };
