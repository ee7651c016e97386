'use strict';

// The findings of doctor. The level, the text and the advice depend on the facts, so the checks supply them.

/** @typedef {'data' | 'access' | 'outage' | 'tuning'} Harm lost data, open access, an outage, or none of these */

/**
 * @typedef {object} FindingProperties
 * @property {import('./types').Topic} topic
 * @property {Harm} [harm] the worst result of the problem, by default `outage`. It orders the report
 * @property {'design' | 'doubt' | 'assumption'} [kind]
 *   - `design`: a warning that rarely explains a new problem, and is listed after the others of its harm
 *   - `doubt`: names a fact without which the simulated failover has no verdict
 *   - `assumption`: is printed below the verdict "would survive"
 */

/** @satisfies {Record<string, FindingProperties>} */
const FINDINGS = {
  'app-not-swapped': { topic: 'configuration' },
  'app-not-visible': { topic: 'configuration' },
  'apps-user': { topic: 'configuration' },
  configuration: { topic: 'configuration' },
  'file-too-large': { topic: 'configuration' },
  'invalid-variable': { topic: 'configuration' },
  'nothing-configured': { topic: 'configuration' },
  'pm2-list-outdated': { topic: 'configuration' },
  'tls-switched-off': { topic: 'configuration', harm: 'access' },
  'unhandled-rejections': { topic: 'configuration', kind: 'design' },
  'unknown-variable': { topic: 'configuration' },
  'unused-variables': { topic: 'configuration', harm: 'tuning', kind: 'design' },

  'master-flags': { topic: 'sentinels' },
  'master-is-replica': { topic: 'sentinels' },
  'master-unknown': { topic: 'sentinels' },
  'no-sentinel': { topic: 'sentinels' },
  'not-a-sentinel': { topic: 'sentinels' },
  sentinel: { topic: 'sentinels' },
  'sentinel-does-not-know-master': { topic: 'sentinels' },
  'sentinel-misses-peers': { topic: 'sentinels' },
  'sentinel-refuses-credentials': { topic: 'sentinels' },
  'sentinel-repeated': { topic: 'sentinels' },
  'sentinel-settings-differ': { topic: 'sentinels', harm: 'tuning', kind: 'design' },
  'sentinel-slow': { topic: 'sentinels', harm: 'tuning', kind: 'design' },
  'sentinel-stranger': { topic: 'sentinels', harm: 'data' },
  'sentinel-tilt': { topic: 'sentinels' },
  'sentinel-unreachable': { topic: 'sentinels' },
  'sentinels-agree': { topic: 'sentinels' },
  'sentinels-disagree': { topic: 'sentinels', harm: 'data' },

  candidates: { topic: 'failover' },
  'cannot-rejoin': { topic: 'failover' },
  'client-direct': { topic: 'failover' },
  'client-not-inspected': { topic: 'failover' },
  'client-via-proxy': { topic: 'failover' },
  'commands-renamed': { topic: 'failover', kind: 'doubt' },
  'down-after-long': { topic: 'failover', kind: 'design' },
  'down-after-short': { topic: 'failover', harm: 'data', kind: 'design' },
  'even-sentinels': { topic: 'failover', harm: 'tuning', kind: 'design' },
  'failover-failed': { topic: 'failover' },
  'failover-host-names': { topic: 'failover', kind: 'assumption' },
  'failover-one-host': { topic: 'failover', kind: 'assumption' },
  'failover-unchecked': { topic: 'failover', kind: 'assumption' },
  'failover-unfinished': { topic: 'failover' },
  'failover-unknown': { topic: 'failover', kind: 'doubt' },
  majority: { topic: 'failover' },
  'move-unfinished': { topic: 'failover' },
  'no-candidate': { topic: 'failover' },
  'no-majority': { topic: 'failover' },
  'node-listed-twice': { topic: 'failover' },
  'old-redis-down': { topic: 'failover' },
  outage: { topic: 'failover' },
  'promoted-lacks-data': { topic: 'failover', harm: 'data' },
  'promoted-rejects-writes': { topic: 'failover' },
  'promotion-impossible': { topic: 'failover' },
  proxy: { topic: 'failover' },
  'proxy-connections': { topic: 'failover' },
  'proxy-unusable': { topic: 'failover' },
  'quorum-check': { topic: 'failover' },
  'quorum-of-one': { topic: 'failover', kind: 'design' },
  'quorum-too-large': { topic: 'failover' },
  'replica-foreign': { topic: 'failover', harm: 'data' },
  'replica-lost': { topic: 'failover' },
  'sentinels-share-a-host': { topic: 'failover', kind: 'design' },
  standalone: { topic: 'failover' },
  'sync-delay': { topic: 'failover', harm: 'tuning' },
  'too-few-sentinels': { topic: 'failover', kind: 'design' },
  'votes-denied': { topic: 'failover' },
  'wait-replicas-tight': { topic: 'failover' },
  'writes-failed': { topic: 'failover' },
  'writes-held': { topic: 'failover' },
  'writes-kept': { topic: 'failover' },
  'writes-lost': { topic: 'failover', harm: 'data' },
  'writes-not-held': { topic: 'failover', harm: 'data' },
  'writes-repeated': { topic: 'failover', harm: 'data' },

  'blacklist-unreadable': { topic: 'access', harm: 'access' },
  'commands-allowed': { topic: 'access' },
  'commands-denied': { topic: 'access' },
  'commands-failed': { topic: 'access' },
  'counters-denied': { topic: 'access', harm: 'data', kind: 'design' },
  'database-denied': { topic: 'access' },
  'keys-denied': { topic: 'access' },
  'no-password': { topic: 'access', harm: 'access', kind: 'design' },
  'node-denied': { topic: 'access', harm: 'tuning' },
  'parting-denied': { topic: 'access', kind: 'design' },
  'sentinel-denied': { topic: 'access' },
  'sentinel-denies': { topic: 'access' },
  'sentinel-no-password': { topic: 'access', harm: 'access', kind: 'design' },
  'sentinel-polled': { topic: 'access', kind: 'design' },
  subscribed: { topic: 'access' },

  tls: { topic: 'tls' },
  'tls-chain': { topic: 'tls' },
  'tls-client-auth': { topic: 'tls' },
  'tls-expired': { topic: 'tls' },
  'tls-expires-soon': { topic: 'tls', kind: 'design' },
  'tls-name': { topic: 'tls' },
  'tls-no-handshake': { topic: 'tls' },

  'cluster-mode': { topic: 'nodes' },
  loading: { topic: 'nodes' },
  'many-clients': { topic: 'nodes' },
  'min-replicas': { topic: 'nodes' },
  'min-replicas-not-met': { topic: 'nodes' },
  'min-replicas-scripts': { topic: 'nodes', harm: 'data', kind: 'design' },
  'min-replicas-tight': { topic: 'nodes', kind: 'design' },
  'min-replicas-unset': { topic: 'nodes' },
  node: { topic: 'nodes' },
  'node-is-replica': { topic: 'nodes' },
  'node-is-sentinel': { topic: 'nodes' },
  'node-unreachable': { topic: 'nodes' },
  'persistence-fails': { topic: 'nodes', harm: 'data' },
  'replica-lags': { topic: 'nodes', harm: 'data' },
  'replica-refuses-credentials': { topic: 'nodes' },
  'replica-unreachable': { topic: 'nodes' },
  'role-unknown': { topic: 'nodes', harm: 'tuning', kind: 'design' },
  'unexpected-role': { topic: 'nodes', harm: 'data' },
  'version-too-old': { topic: 'nodes' },
  'versions-differ': { topic: 'nodes', kind: 'design' },
  'write-refused': { topic: 'nodes' },

  eviction: { topic: 'memory', harm: 'data', kind: 'design' },
  'keys-evicted': { topic: 'memory', harm: 'data' },
  'memory-nearly-full': { topic: 'memory' },
  'no-maxmemory': { topic: 'memory' },
  'no-persistence': { topic: 'memory', harm: 'data', kind: 'design' },
  persistence: { topic: 'memory' },
  'quick-restart': { topic: 'memory', harm: 'data' },

  client: { topic: 'time' },
  clock: { topic: 'time' },
  'password-not-needed': { topic: 'time', harm: 'access', kind: 'design' },
  'round-trip': { topic: 'time', harm: 'tuning', kind: 'design' },
  'wait-replicas-not-met': { topic: 'time' }
};

/** @typedef {keyof typeof FINDINGS} FindingId */

module.exports = { FINDINGS };
