'use strict';

/** @typedef {import('../../facts/types').Denial} Denial */

/** The subject in the list of unchecked conditions. */
const PERMISSIONS = "the Sentinels' permissions";

/**
 * Each Sentinel may log in as another user.
 * @param {Denial[] | undefined} denials of a node or a Sentinel
 * @param {import('../../facts/types').SentinelFacts} sentinel
 * @returns {Denial[]} those that apply to this Sentinel, or may apply
 */
const deniedTo = (denials, { id }) =>
  (denials ?? []).filter(({ sentinels }) => !id || !sentinels || sentinels.some((one) => id.startsWith(one)));

/**
 * @param {Denial} denial
 * @returns {string} the ACL rules that allow its commands, such as `+config|rewrite`
 */
const rulesFor = ({ commands }) =>
  commands.map((command) => `+${command.toLowerCase().replace(' ', '|')}`).join(' ');

module.exports = { PERMISSIONS, deniedTo, rulesFor };
