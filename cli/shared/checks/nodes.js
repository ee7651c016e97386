'use strict';

const { fromText } = require('../address');
const { DOCS } = require('../docs');
const { consequenceIf, counted, findingsAbout } = require('../finding');
const {
  candidateFor,
  isCluster,
  isNearMaxClients,
  isFailoverNear,
  isLost,
  isReachedBySentinels
} = require('../server-state');
const {
  FAILOVER_NEAR,
  UNREACHABLE_CODE,
  connectionCountsText,
  connectionAdvice,
  connectionErrorText,
  rounded
} = require('./connection-errors');
const { hasTlsFailure } = require('./tls');

const { ok, warning, appFailure, failoverFailure } = findingsAbout('nodes');

/** @typedef {import('../types').Facts} Facts */
/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../types').NodeFacts} NodeFacts */

const OLDEST_MAJOR = 5;
const MAX_LAG_SECONDS = 5;
const MAX_LAG_BYTES = 10 * 1024 * 1024;

/**
 * @param {NodeFacts} node
 * @param {Facts} facts
 * @returns {Finding}
 */
function unreachable(node, facts) {
  const { address, expected, reach } = node;
  const { configuration, sentinels, speaksTls } = facts;
  const isTlsFailure = hasTlsFailure(facts, address);
  const isUp = isReachedBySentinels(sentinels, address);
  const { host, port } = fromText(reach.dropped?.to ?? address);
  const advice = connectionAdvice(reach, {
    address,
    isHostReached: isUp && sentinels.some((one) => one.reach.ok && fromText(one.address).host === host),
    credentials: configuration.mode,
    given: configuration.password,
    speaksTls: speaksTls.includes(address),
    isTlsFailure,
    announcedBy: isUp ? 'replica-announce-ip' : undefined
  });
  let cause = connectionErrorText(address, reach, speaksTls);
  if (isUp && reach.dropped)
    cause = `a firewall seems to drop packets from ${reach.dropped.from} to its port ${port}. The Sentinels answer, and reach it; the port neither answers nor refuses`;
  else if (isUp && UNREACHABLE_CODE.test(reach.code ?? ''))
    cause += '; the Sentinels announce this address, and reach it';
  else if (expected === 'master' && sentinels.some(({ master }) => master && isLost(master)))
    cause += '; Sentinels do not reach it either';
  const text = `${expected === 'any' ? '' : `${expected} `}${address} cannot be used: ${cause}`;
  if (expected === 'replica')
    return consequenceIf(isTlsFailure, unreachableReplica(node, facts, text, advice));
  const isReplaced = UNREACHABLE_CODE.test(reach.code ?? '') && isFailoverNear(sentinels);
  return consequenceIf(
    isTlsFailure,
    appFailure('node-unreachable', text, isReplaced ? `${FAILOVER_NEAR} ${advice}` : advice)
  );
}

/** @param {NodeFacts} node @param {Facts} facts @param {string} text @param {string} advice @returns {Finding} */
function unreachableReplica({ address, reach }, { nodes, sentinels }, text, advice) {
  if (reach.code === 'ERR_REDIS_AUTH') {
    return consequenceIf(
      nodes.some((node) => node.expected === 'master' && node.reach.code === 'ERR_REDIS_AUTH'),
      failoverFailure(
        'replica-refuses-credentials',
        `${text}; jambonz could not log in after a failover to it`,
        advice
      )
    );
  }
  const seen = sentinels.flatMap((sentinel) =>
    (sentinel.replicas ?? [])
      .filter((replica) => replica.address === address)
      .map((replica) => ({ replica, isCandidate: candidateFor(sentinel)(replica) }))
  );
  if (seen.some(({ isCandidate }) => isCandidate)) {
    return failoverFailure(
      'replica-unreachable',
      `${text}; after a failover to it jambonz would be cut off`,
      advice
    );
  }
  // `replica-lost` is about those that are down.
  const isDown = seen.some(({ replica }) => isLost(replica));
  return consequenceIf(isDown, warning('replica-unreachable', text, advice));
}

/** @param {NodeFacts} node @returns {Finding} */
function checkRole(node) {
  const { address, expected, role, rtt, version = 'of unknown version', flavour, follows, write } = node;
  // A refused write tells what a user without ROLE and INFO is not told.
  if (expected === 'any' && (role === 'replica' || write?.startsWith('READONLY'))) {
    return appFailure(
      'node-is-replica',
      `${address} is a replica${follows ? ` of ${follows}` : ''}: it refuses writes`,
      'Set JAMBONES_REDIS_HOST and JAMBONES_REDIS_PORT to the master, or use Sentinels.'
    );
  }
  if (role === undefined) {
    return warning(
      'role-unknown',
      `${address} does not say whether it is a master: it was asked with ROLE and INFO`,
      'Allow both to its ACL user. Or is it no Redis?'
    );
  }
  const described = `${address} is a ${role}, ${flavour} ${version}, ${rounded(rtt ?? 0)} ms away`;
  if (role === 'sentinel') {
    return appFailure(
      'node-is-sentinel',
      `${address} is a Sentinel, not a Redis`,
      'Name it in JAMBONES_REDIS_SENTINELS, or correct JAMBONES_REDIS_PORT (6379 by default).'
    );
  }
  if (expected !== 'any' && role !== expected) {
    return warning('unexpected-role', `${described}, but Sentinels take it for a ${expected}`, FAILOVER_NEAR);
  }
  return ok('node', described);
}

/** @param {NodeFacts} node @returns {Finding[]} */
function checkVersion({ address, version }) {
  const major = Number.parseInt(version ?? '', 10);
  if (Number.isNaN(major) || major >= OLDEST_MAJOR) return [];
  return [
    appFailure(
      'version-too-old',
      `${address} has version ${version}`,
      `Version ${OLDEST_MAJOR} is the oldest that is supported.`
    )
  ];
}

/** By the code of the refusal. @type {Record<string, string>} */
const WRITE_ERROR_ADVICE = {
  OOM: 'Raise maxmemory (CONFIG SET works at once), or delete what is not needed.',
  MISCONF:
    'Free space on its disk. Until then calls go on with CONFIG SET stop-writes-on-bgsave-error no (snapshots), or appendonly no (AOF).',
  SILENT:
    'CLIENT UNPAUSE ends a pause, SCRIPT KILL a script that runs too long; SLOWLOG GET names slow commands.',
  NOREPLICAS: 'Bring the replicas back, or lower min-replicas-to-write.'
};

/** @param {NodeFacts} node that loads its data, or receives them from its master @returns {Finding} */
function checkLoading({ address, expected, loading, loadingLeft, loadedPercent }) {
  // At 0 %, as for data that come straight from the master, Redis' estimate means nothing.
  const progress = loadedPercent
    ? `${Math.round(loadedPercent)} % done, about ${loadingLeft} s left`
    : 'it cannot say yet for how long';
  const text = `${address} is ${loading ? 'loading its data' : "receiving the master's data"}: ${progress}`;
  if (expected !== 'replica')
    return appFailure('loading', text, 'Wait: the apps connect when it has finished.');
  return warning('loading', `replica ${text}`, 'Wait, and restart no other server until it has finished.');
}

/** @param {NodeFacts} node @returns {Finding} */
const inClusterMode = ({ address }) =>
  appFailure(
    'cluster-mode',
    `${address} runs in cluster mode, which neither jambonz nor this package uses`,
    'Use a Redis with cluster-enabled no; managed services call that "cluster mode disabled". For high availability, add Sentinels.'
  );

/** @param {NodeFacts} node @returns {Finding[]} */
function checkWrites(node) {
  const { address, write, lastSave, lastAppend, clients, maxClients, holders = [] } = node;
  const findings = [];
  if (node.loading || node.syncing) findings.push(checkLoading(node));
  else if (write !== undefined && write !== 'OK' && !write.startsWith('NOPERM')) {
    const code = /no (?:reply|connection) within/.test(write) ? 'SILENT' : write.split(' ')[0];
    findings.push(
      appFailure(
        'write-refused',
        `${address} ${code === 'SILENT' ? 'does not answer' : 'refuses'} writes: ${write}`,
        WRITE_ERROR_ADVICE[code] ?? 'The server says why; its log says more.'
      )
    );
  }
  if (lastSave === 'err' || lastAppend === 'err') {
    findings.push(
      consequenceIf(
        Boolean(write?.startsWith('MISCONF')),
        warning(
          'persistence-fails',
          `${address} could not write to its disk`,
          'Check the free space and permissions of its dir: by default it soon refuses writes.'
        )
      )
    );
  }
  if (isNearMaxClients(node)) {
    findings.push(
      warning(
        'many-clients',
        `${address} has ${clients} of ${maxClients} clients (maxclients)${holders.length > 0 ? `: ${connectionCountsText(holders)}` : ''}`,
        'Raise maxclients, and the limit of open files with it.'
      )
    );
  }
  return findings;
}

/** @param {NodeFacts} node a master @returns {Finding[]} */
function checkReplication({ address, replicas = [], offset = 0, minReplicas, write }) {
  const findings = [];
  const online = replicas.filter(({ state }) => state === 'online');
  for (const replica of online) {
    const behind = offset - replica.offset;
    if (replica.lag <= MAX_LAG_SECONDS && behind <= MAX_LAG_BYTES) continue;
    findings.push(
      warning(
        'replica-lags',
        `replica ${replica.address} is ${behind} bytes and ${replica.lag} s behind ${address}`,
        'A failover to it would lose that much. Check its load and the network.'
      )
    );
  }
  if (minReplicas !== undefined) {
    const finding = checkMinReplicas(minReplicas, online.length);
    findings.push(consequenceIf(Boolean(write?.startsWith('NOREPLICAS')), finding));
  }
  return findings;
}

/** @param {number} required @param {number} online @returns {Finding} */
function checkMinReplicas(required, online) {
  const has = `min-replicas-to-write ${required} with ${counted(online, 'replica')} online`;
  if (required > online) {
    return appFailure(
      'min-replicas-not-met',
      `${has}: the master refuses writes`,
      'Bring the replicas back, or lower it.'
    );
  }
  if (required > 0 && required === online) {
    return warning(
      'min-replicas-tight',
      `${has}: the loss of one replica stops all writes`,
      'Add a replica, or lower it.'
    );
  }
  if (required === 0 && online > 1) {
    // No warning: with 1, a promoted node only refuses writes until a replica follows it, for about a
    // second.
    return ok(
      'min-replicas-unset',
      `${has}: a master that is cut off accepts writes that will be lost (${DOCS}/operations.md#lost-writes)`
    );
  }
  return ok('min-replicas', has);
}

/** @param {NodeFacts[]} nodes @returns {Finding[]} */
function checkVersions(nodes) {
  const known = nodes.filter(({ version }) => version);
  const versions = new Set(known.map(({ flavour, version }) => `${flavour} ${version}`));
  if (versions.size <= 1) return [];
  return [
    warning(
      'versions-differ',
      `the nodes have different versions: ${known.map(({ address, flavour, version }) => `${address} ${flavour} ${version}`).join(', ')}`,
      'An older node cannot always read the data of a newer master: replication may stop after a failover.'
    )
  ];
}

/** @param {Facts} facts @returns {Finding[]} */
function checkNodes(facts) {
  const master = facts.nodes.find(({ role }) => role === 'master');
  const each = facts.nodes.flatMap((node) => {
    if (!node.reach.ok) return [node.loading ? checkLoading(node) : unreachable(node, facts)];
    if (isCluster(node)) return [inClusterMode(node)];
    return [checkRole(node), ...checkVersion(node), ...checkWrites(node)];
  });
  // Without the right to INFO, its replicas are unknown.
  const replication =
    master?.replicas && facts.configuration.mode === 'sentinel' ? checkReplication(master) : [];
  return [...each, ...replication, ...checkVersions(facts.nodes)];
}

module.exports = { checkNodes };
