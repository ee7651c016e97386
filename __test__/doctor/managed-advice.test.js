'use strict';

// No finding may advise a command or a file that the operator of a managed service lacks. The cases show what
// doctor prints. The last two tests fail if a finding, or a sentence with such advice, has no case.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { runChecks } = require('../../cli/checks');
const { FINDINGS } = require('../../cli/checks/finding-table');
const { healthyFacts, standaloneFacts } = require('../support/doctor-facts');
const { MANAGED_CASES, ONLY_FOR_OWN_SERVERS } = require('../support/doctor-managed-cases');
const { NODE_CASES, STANDALONE_CASES } = require('../support/doctor-node-cases');
const { inOneLine } = require('../support/run-command');
const { reportOn } = require('./reports');

const CHECKS = path.join(__dirname, '../../cli/checks');

/** The findings that need Sentinels, their proxy or a migration to them, besides those of the topic `sentinels`. */
const NEED_SENTINELS = `
  apps-user candidates cannot-rejoin client-via-proxy commands-renamed down-after-long down-after-short even-sentinels
  failover-host-names failover-one-host failover-unchecked failover-unfinished failover-unknown majority
  min-replicas min-replicas-not-met min-replicas-tight min-replicas-unset move-unfinished no-candidate no-majority
  no-persistence node-listed-twice old-redis-down parting-denied promoted-lacks-data promoted-rejects-writes
  promotion-impossible proxy proxy-connections proxy-unusable quick-restart quorum-check quorum-of-one quorum-too-large
  replica-foreign replica-lags replica-lost replica-refuses-credentials replica-unreachable sentinel-denied
  sentinel-denies sentinel-no-password sentinel-polled sentinels-share-a-host subscribed sync-delay tls-client-auth
  too-few-sentinels unexpected-role versions-differ votes-denied wait-replicas-tight writes-held writes-not-held`
  .trim()
  .split(/\s+/);

/** The findings of a drill, which the tests of drills cover. */
const NEED_DRILL = `
  failover-failed outage primary-changed reads-failed writes-failed writes-in-flight writes-kept writes-lost
  writes-repeated writes-unchecked`
  .trim()
  .split(/\s+/);

/** The checks in these files report nothing about a single Redis, unless it is being migrated. */
const FILES_FOR_SENTINELS =
  /^(?:failover\/.*|agreement|commands|migration|missing-master|monitored-replica|sentinels)\.js$/;

/** The passages of the other files that only a deployment with Sentinels gets. */
const PASSAGES_FOR_SENTINELS = [
  /^SENTINEL GET-MASTER-ADDR-BY-NAME$/,
  /(?:not|permanently,) run SENTINEL RESET /,
  /^Run SENTINEL SET $/,
  /^and set the same value in sentinel\.conf/,
  /^Run CONFIG SET repl-diskless-sync-delay $/,
  /^ and CONFIG REWRITE on every node\.$/,
  /^Install the proxy on this host/,
  /^Check systemctl status redis-proxy/,
  /^Run ACL SETUSER app on/,
  /^Give it the ACL rules and the rename-command lines of the master/,
  /^set sentinel auth-pass/,
  /^For a folder that setup wrote/,
  /^\/etc\/jambonz-redis\//
];

/** @returns the facts of an app that uses only the master of this deployment */
function withoutSentinels(facts) {
  const { address } = facts.nodes[0];
  return {
    ...facts,
    configuration: {
      ...facts.configuration,
      mode: 'standalone',
      sentinels: [],
      node: { host: '10.0.0.1', port: 6379 }
    },
    sentinels: [],
    nodes: [{ ...facts.nodes[0], expected: 'any' }],
    tls: facts.tls.filter((one) => one.address === address)
  };
}

const changed = (facts, change) => {
  change(facts);
  return facts;
};

/** @type {[string, () => import('../../cli/facts/types').Facts][]} each returns a single Redis that shows its settings */
const CASES = [
  ...Object.entries(MANAGED_CASES).map(([title, change]) => [
    title,
    () => changed(standaloneFacts(), change)
  ]),
  ...Object.entries(STANDALONE_CASES).map(([title, [change]]) => [
    title,
    () => changed(standaloneFacts(), change)
  ]),
  ...Object.entries(NODE_CASES).map(([title, [change]]) => [
    title,
    () => withoutSentinels(changed(healthyFacts(), change))
  ])
];

/** Leaves only what doctor learns from a server that hides its settings. */
function hidden(facts) {
  const [node] = facts.nodes;
  const { address, expected, reach } = node;
  const seen = reach.ok
    ? { ...node, snapshots: undefined }
    : { address, expected, reach, denied: [], unseen: [] };
  return { ...facts, nodes: [seen] };
}

const problemsIn = (facts) => runChecks(facts).filter(({ level }) => level !== 'ok');

describe('the advice for a server that hides its settings', () => {
  for (const [title, create] of CASES) {
    it(title, () => {
      const facts = hidden(create());
      if (facts.nodes[0].reach.ok) {
        assert.doesNotMatch(inOneLine(reportOn(facts, { verbose: true })), ONLY_FOR_OWN_SERVERS);
        return;
      }

      // Doctor cannot tell who runs a server that it cannot use, so the advice has to address both operators.
      for (const { advice } of problemsIn(facts))
        if (ONLY_FOR_OWN_SERVERS.test(advice)) assert.match(advice, /For a managed service, /);
    });
  }

  it('drops no problem that the settings have no part in', () => {
    const idsIn = (facts) => problemsIn(facts).map(({ id }) => id);
    for (const [title, create] of CASES.filter(([, create]) => create().nodes[0].reach.ok))
      assert.deepEqual(idsIn(hidden(create())), idsIn(create()), title);
  });
});

describe('doctor-managed-cases.js', () => {
  const findings = () =>
    CASES.flatMap(([, create]) => [...runChecks(create()), ...runChecks(hidden(create()))]);

  it('has a case for each finding that a single Redis can get', () => {
    const seen = new Set(findings().map(({ id }) => id));
    const unseen = Object.keys(FINDINGS).filter((id) => !seen.has(id) && FINDINGS[id].topic !== 'sentinels');
    assert.deepEqual(unseen.sort(), [...NEED_SENTINELS, ...NEED_DRILL].sort());
  });

  it('has a case for each passage of the checks that names such a command or file', () => {
    const printed = findings().map(({ text, advice }) => `${text} ${advice}`);
    const files = fs.readdirSync(CHECKS, { recursive: true }).filter((name) => name.endsWith('.js'));
    const untested = files
      .filter((name) => !FILES_FOR_SENTINELS.test(name))
      .flatMap((name) => fs.readFileSync(path.join(CHECKS, name), 'utf8').split('\n'))
      .filter((line) => !/^\s*(?:\/\/|\/?\*)/.test(line))
      // A passage ends at a placeholder, or at a quotation mark that is not an apostrophe.
      .flatMap((line) => line.split(/\$\{.*?\}|\B['"`]|['"`]\B/))
      .filter((passage) => ONLY_FOR_OWN_SERVERS.test(passage))
      .filter((passage) => !PASSAGES_FOR_SENTINELS.some((pattern) => pattern.test(passage)))
      .filter((passage) => !printed.some((text) => text.includes(passage)));
    assert.deepEqual(untested, []);
  });
});
