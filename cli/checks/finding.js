'use strict';

// To create a finding, pass its id as a string literal to `ok`, `advisory`, `warning`, `appFailure` or
// `failoverFailure`. The last three affect the exit code. Name the finding's servers with `about` or `aboutEach`, so
// that --watch can follow it.
//
// The two kinds of failure also change doctor's verdict, and stop the `failover` command if the finding's topic is in
// `BLOCKING_TOPICS` of cli/failover/preflight.js.

const { FINDINGS } = require('./finding-table');

/** @typedef {import('./types').Finding} Finding */
/** @typedef {import('./types').FindingId} FindingId */
/** @typedef {(id: FindingId, text: string, advice: string) => Finding} CreateProblem */

/**
 * @param {FindingId} id
 * @returns {import('./finding-table').FindingProperties}
 */
const propertiesOf = (id) => FINDINGS[id];

/**
 * @param {FindingId} id
 * @param {import('./types').Level} level
 * @param {Omit<Finding, 'id' | 'level' | 'topic'>} fields
 * @returns {Finding}
 */
const create = (id, level, fields) => ({ id, level, topic: propertiesOf(id).topic, ...fields });

/** @type {(id: FindingId, text: string) => Finding} */
const ok = (id, text) => create(id, 'ok', { text });

/** @type {CreateProblem} */
const warning = (id, text, advice) => create(id, 'warning', { text, advice });

/**
 * A warning that does not affect the exit code, such as one about a default setting of Redis.
 * @type {CreateProblem}
 */
const advisory = (id, text, advice) => create(id, 'warning', { text, advice, advisory: true });

/**
 * A failure with which jambonz does not work, or does not work reliably.
 * @type {CreateProblem}
 */
const appFailure = (id, text, advice) => create(id, 'failure', { concerns: 'work', text, advice });

/**
 * A failure with which jambonz works now, but would not survive a failover.
 * @type {CreateProblem}
 */
const failoverFailure = (id, text, advice) => create(id, 'failure', { concerns: 'failover', text, advice });

/** @param {Finding} finding */
const kindOf = ({ id }) => propertiesOf(id).kind;

/** @param {Finding} finding */
const harmOf = ({ id }) => propertiesOf(id).harm ?? 'outage';

/**
 * @param {boolean} isConsequence whether another finding reports the cause
 * @param {Finding} finding
 * @returns {Finding}
 */
const consequenceIf = (isConsequence, finding) =>
  isConsequence ? { ...finding, consequence: true } : finding;

/**
 * Records which servers have a problem, so that `--watch` can follow it while its text changes.
 * @param {string | {address: string}[]} subject an address, or several servers
 * @param {Finding} finding
 * @returns {Finding}
 */
const about = (subject, finding) => ({
  ...finding,
  servers: typeof subject === 'string' ? [subject] : subject.map(({ address }) => address)
});

/**
 * @template {{address: string}} Server
 * @param {Server[]} servers
 * @param {(server: Server) => Finding | Finding[]} check
 * @returns {Finding[]} the findings of that check about each server
 */
const aboutEach = (servers, check) =>
  servers.flatMap((server) => [check(server)].flat().map((finding) => about(server.address, finding)));

/**
 * Marks a failure that the apps would not notice in the next failover, but that leaves fewer replicas after it.
 * @param {Finding} failure
 * @returns {Finding}
 */
const afterwards = (failure) => ({ ...failure, afterwards: true });

/** @param {Finding} finding */
const breaksFailover = (finding) => finding.concerns === 'failover' && !finding.afterwards;

module.exports = {
  about,
  aboutEach,
  advisory,
  afterwards,
  appFailure,
  breaksFailover,
  consequenceIf,
  failoverFailure,
  harmOf,
  kindOf,
  ok,
  warning
};
