'use strict';

const { fromText, isLoopback } = require('../address');
const { DOCS } = require('../docs');
const { findingsAbout } = require('../finding');
const { isCluster } = require('../server-state');

const { ok, warning, appFailure } = findingsAbout('access');

/** @typedef {import('../types').Facts} Facts */
/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../types').SentinelFacts} SentinelFacts */

/** @param {string} [name] which ACL WHOAMI may not have told */
const userText = (name) => (name ? `the user ${name}` : 'this user');

/** The one command that a client cannot do without. */
const REQUIRED_COMMAND = 'SENTINEL GET-MASTER-ADDR-BY-NAME';

/** @param {string} server @param {string[]} commands that only the doctor asks */
const diagnosticsDeniedText = (server, commands) =>
  `${server} denies ${commands.join(', ')}: no harm to the apps, but this report knows less`;

/** @param {SentinelFacts} sentinel @returns {Finding[]} */
function checkSentinelAccess({ address, denied, subscribed }) {
  if (denied.includes(REQUIRED_COMMAND)) {
    return [
      appFailure(
        'sentinel-denies',
        `Sentinel ${address} denies ${REQUIRED_COMMAND}`,
        `Allow its ACL user +sentinel|get-master-addr-by-name. A complete rule: ${DOCS}/operations.md`
      )
    ];
  }
  const findings = [];
  if (subscribed === false) {
    findings.push(
      warning(
        'sentinel-polled',
        `Sentinel ${address} does not let the client subscribe: each failover is noticed a second late`,
        `Allow its ACL user +psubscribe and the channels &*. Until then, change the master with redis-native failover: ${DOCS}/operations.md#failover-without-a-lost-write`
      )
    );
  }
  if (denied.length > 0)
    findings.push(ok('sentinel-denied', diagnosticsDeniedText(`Sentinel ${address}`, denied)));
  return findings;
}

/** @param {import('../types').NodeFacts} node whose commands were tried @returns {Finding[]} */
function checkCommands({ address, user, denied, databaseDenied, keysDenied, failed, write }) {
  const findings = [];
  if (databaseDenied) {
    findings.push(
      appFailure(
        'database-denied',
        `${address} denies ${userText(user)} the database that the apps use`,
        'Allow database 0 in its ACL rule: db=0, or alldbs.'
      )
    );
  }
  if (denied.length > 0) {
    findings.push(
      appFailure(
        'commands-denied',
        `${address} denies ${userText(user)} what the apps need: ${denied.join(', ')}`,
        `Extend its ACL rule. A complete one: ${DOCS}/operations.md`
      )
    );
  }
  if (keysDenied) {
    findings.push(
      warning(
        'keys-denied',
        `${address} denies ${userText(user)} keys that its ACL rule does not name, jambonz:doctor:* among them`,
        'Allow ~* (all keys): the apps use keys of many names, and this report cannot try them all.'
      )
    );
  }
  // If writes fail, there is another finding for that.
  if (failed && write === 'OK') {
    findings.push(
      appFailure(
        'commands-failed',
        `${address} does not execute what the apps need: ${failed.names.join(', ')} (${failed.message})`,
        'Was it renamed (rename-command), or is a proxy between that does not know it? The apps need it under its own name.'
      )
    );
  }
  return findings;
}

/** @param {import('../types').NodeFacts} node @returns {Finding[]} */
function checkClientCommands({ address, user, deniedAtParting = [] }) {
  if (deniedAtParting.length === 0) return [];
  return [
    warning(
      'parting-denied',
      `${address} denies ${userText(user)} ${deniedAtParting.join(' and ')}: commands that wait at the server when the master changes may fail with ERR_REDIS_MAYBE_EXECUTED`,
      'Allow its ACL user +client|list +client|kill, by which the client finds out that they have not run.'
    )
  ];
}

/** @param {Facts} facts @returns {Finding[]} */
function checkNodeAccess({ nodes, configuration }) {
  return nodes.flatMap((node) => {
    if (node.write === undefined || isCluster(node)) return [];
    const findings = checkCommands(node);
    if (findings.length > 0 || node.write !== 'OK') return findings;
    if (configuration.mode === 'sentinel') findings.push(...checkClientCommands(node));
    return [
      ...findings,
      ok(
        'commands-allowed',
        `${userText(node.user)} may execute every command of the apps on ${node.address}`
      )
    ];
  });
}

/** @param {Facts} facts @returns {Finding[]} */
function checkDiagnosticAccess({ nodes }) {
  return nodes
    .filter(({ unseen }) => unseen.length > 0)
    .map(({ address, unseen }) => ok('node-denied', diagnosticsDeniedText(address, unseen)));
}

/** @param {{address: string, reach: import('../types').Reach}} server */
const isExposed = ({ address, reach }) => reach.ok && !isLoopback(fromText(address).host);

/** @param {Facts} facts @returns {Finding[]} */
function checkPasswords({ configuration, nodes, sentinels }) {
  const findings = [];
  const node = nodes.find(isExposed);
  if (node && !configuration.password) {
    findings.push(
      warning(
        'no-password',
        `${node.address} asks for no password`,
        'Give it one (requirepass, or ACL users): whoever reaches the port can read and change every call.'
      )
    );
  }
  const sentinel = sentinels.find(isExposed);
  if (sentinel && !configuration.sentinelPassword) {
    findings.push(
      warning(
        'sentinel-no-password',
        `Sentinel ${sentinel.address} asks for no password`,
        'Give the Sentinels one (requirepass, and sentinel sentinel-pass): whoever reaches the port can move the master.'
      )
    );
  }
  return findings;
}

/** @param {Facts} facts @returns {Finding[]} */
function checkAccess(facts) {
  const sentinels = facts.sentinels.filter(({ reach }) => reach.ok);
  const isSubscribed = sentinels.length > 0 && sentinels.every(({ subscribed }) => subscribed);
  const text = 'subscriptions to all Sentinels are allowed: the client hears of a failover as it happens';
  return [
    ...(isSubscribed ? [ok('subscribed', text)] : []),
    ...sentinels.flatMap(checkSentinelAccess),
    ...checkNodeAccess(facts),
    ...checkDiagnosticAccess(facts),
    ...checkPasswords(facts)
  ];
}

module.exports = { checkAccess };
