'use strict';

// Findings about clients without Sentinel support, such as drachtio, mediajam and redis-cli.
//
// Such a client needs the proxy once a migration has begun, so `client-direct` is ok before that. With the Sentinel
// variables, it is a failure. For redis-cli, `client-direct` and `proxy-unusable` are at most warnings.
// `client-not-inspected` is a warning only if the client needs the proxy, and the proxy is not running.

const { about, appFailure, failoverFailure, ok, warning } = require('./finding');
const { counted } = require('../terminal/text');
const { PAGE } = require('../facts/migration-progress');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('./types').Finding} Finding */

const USE_PROXY =
  'Install the proxy on this host with ./servers.sh proxy HOST, ' +
  'and point the client to 127.0.0.1:6390 without a password. ' +
  `See ${PAGE}`;

/**
 * @param {import('../facts/types').FixedAddressClient} client
 * @param {Facts} facts
 * @returns {Finding}
 */
function checkClient({ program, pid, route, address, problem }, { configuration, nodes }) {
  const name = `${program} (process ${pid})`;
  const needsProxy = configuration.mode === 'sentinel' || nodes.some(({ move }) => move);
  // Phone calls do not depend on a redis-cli, which may be an operator's session.
  const isService = !program.endsWith('-cli');

  if (route === 'unknown') {
    const text = `doctor needs root to see how ${name} connects to Redis`;
    if (!needsProxy || !problem) return ok('client-not-inspected', text);
    return warning(
      'client-not-inspected',
      `${text}, and ${problem}`,
      `Run doctor with sudo. If the client uses this Redis, it needs the proxy. See ${PAGE}`
    );
  }

  if (route === 'proxy') {
    if (!problem) return ok('client-via-proxy', `${name} reaches the master through the proxy at ${address}`);
    return (isService ? appFailure : warning)(
      'proxy-unusable',
      `${name} uses the proxy at ${address}, which does not lead to the master (${problem})`,
      'Check systemctl status redis-proxy and journalctl -u redis-proxy on this host.'
    );
  }

  const text = `${name} connects directly to ${address} and does not use Sentinel`;
  if (!needsProxy) return ok('client-direct', `${text}, so it needs the proxy before a migration`);
  const isFailure = isService && configuration.mode === 'sentinel';
  return (isFailure ? failoverFailure : warning)(
    'client-direct',
    `${text}, so it will not follow a failover`,
    USE_PROXY
  );
}

/**
 * @param {import('../facts/types').FixedAddressClient} client
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkBlacklist({ program, pid, blacklistProblem }, { configuration }) {
  if (!blacklistProblem) return [];
  const target =
    configuration.mode === 'sentinel' || configuration.isProxy
      ? 'the proxy, 127.0.0.1 and 6390, remove its password'
      : 'a Redis that it can read';
  return [
    warning(
      'blacklist-unreadable',
      `${program} (process ${pid}) cannot read its blacklist, ` +
        `which is empty after each start: ${blacklistProblem}`,
      'drachtio 0.9 uses no TLS, and sends no password to Sentinels. ' +
        'Its blacklist ignores JAMBONES_REDIS_HOST. ' +
        `Set the blacklist's own address and port to ${target}, and restart drachtio. ` +
        `See ${PAGE}#clients-without-sentinel-support`
    )
  ];
}

/**
 * @param {import('../facts/types').FixedAddressClient} client
 * @returns {Finding[]}
 */
function checkBlacklistKey({ program, pid, lacksBlacklistKey }) {
  if (!lacksBlacklistKey) return [];
  return [
    warning(
      'blacklist-unreadable',
      `${program} (process ${pid}) has no key for its blacklist, so it blocks no address`,
      'Set the key in the same place as the address: --blacklist-redis-key, DRACHTIO_BLACKLIST_REDIS_KEY or <redis-key>. ' +
        'If an option or a variable gives the address, drachtio ignores the key in its file. ' +
        `Then restart drachtio. See ${PAGE}#clients-without-sentinel-support`
    )
  ];
}

/**
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkFixedAddressClients(facts) {
  const findings = (facts.fixedAddressClients ?? []).flatMap((client) => [
    ...(client.route === 'other' ? [] : [about(client.address ?? [], checkClient(client, facts))]),
    ...checkBlacklist(client, facts),
    ...checkBlacklistKey(client)
  ]);
  for (const { name, count } of facts.nodes.flatMap(({ proxyConnections = [] }) => proxyConnections))
    findings.push(
      ok('proxy-connections', `the proxy on ${name} has ${counted(count, 'connection')} to the master`)
    );
  return findings;
}

module.exports = { checkFixedAddressClients };
