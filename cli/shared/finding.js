'use strict';

/** @typedef {import('./types').Finding} Finding */
/** @typedef {import('./types').Topic} Topic */

/** @param {Topic} topic */
function findingsAbout(topic) {
  return {
    /**
     * @param {string} id
     * @param {string} text
     * @returns {Finding}
     */
    ok: (id, text) => ({ id, level: 'ok', topic, text }),
    /**
     * @param {string} id
     * @param {string} text
     * @param {string} advice
     * @returns {Finding}
     */
    warning: (id, text, advice) => ({ id, level: 'warning', topic, text, advice }),
    /**
     * A warning about a default setting of Redis. It does not affect the exit code.
     * @param {string} id
     * @param {string} text
     * @param {string} advice
     * @returns {Finding}
     */
    advisory: (id, text, advice) => ({ id, level: 'warning', topic, text, advice, advisory: true }),
    /**
     * A failure with which jambonz does not work, or does not work reliably.
     * @param {string} id
     * @param {string} text
     * @param {string} advice
     * @returns {Finding}
     */
    appFailure: (id, text, advice) => ({ id, level: 'failure', topic, concerns: 'work', text, advice }),
    /**
     * A failure with which jambonz works now, but would not survive a failover.
     * @param {string} id
     * @param {string} text
     * @param {string} advice
     * @returns {Finding}
     */
    failoverFailure: (id, text, advice) => ({
      id,
      level: 'failure',
      topic,
      concerns: 'failover',
      text,
      advice
    })
  };
}

/**
 * @param {boolean} isConsequence whether another finding reports the cause
 * @param {Finding} finding
 * @returns {Finding}
 */
const consequenceIf = (isConsequence, finding) =>
  isConsequence ? { ...finding, consequence: true } : finding;

/**
 * Marks a failure that the apps would not notice in the next failover, but that leaves fewer replicas after it.
 * @param {Finding} failure
 * @returns {Finding}
 */
const afterwards = (failure) => ({ ...failure, afterwards: true });

/** @param {Finding} finding */
const breaksFailover = (finding) => finding.concerns === 'failover' && !finding.afterwards;

/**
 * @param {number} count
 * @param {string} noun
 */
const counted = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;

module.exports = { afterwards, breaksFailover, consequenceIf, counted, findingsAbout };
