'use strict';

// Converts the replies of nodes and Sentinels to objects. The functions accept any reply, because the server
// may not be Redis.

const { toText } = require('../shared/address');

/**
 * @param {unknown} flat an array of alternating names and values
 * @returns {Record<string, string>}
 */
function toObject(flat) {
  if (!Array.isArray(flat)) return {};
  /** @type {Record<string, string>} */
  const object = {};
  for (let i = 0; i + 1 < flat.length; i += 2) object[String(flat[i])] = String(flat[i + 1]);
  return object;
}

/**
 * @param {unknown} text of INFO
 * @returns {Record<string, string>}
 */
function parseInfo(text) {
  const lines = (typeof text === 'string' ? text : '').split('\r\n').filter((line) => line.includes(':'));
  return Object.fromEntries(
    lines.map((line) => [line.slice(0, line.indexOf(':')), line.slice(line.indexOf(':') + 1)])
  );
}

/**
 * @param {unknown} reply of ROLE
 * @returns {string | undefined} undefined if the reply is not a valid role
 */
const roleIn = (reply) =>
  Array.isArray(reply) ? ['master', 'slave', 'sentinel'].find((role) => role === reply[0]) : undefined;

/**
 * @param {string} text such as `ip=10.0.0.1,port=6379`
 * @param {string} separator
 * @returns {Record<string, string>}
 */
const parseFields = (text, separator) =>
  Object.fromEntries(text.split(separator).map((field) => field.split('=')));

/**
 * @param {unknown} reply of SENTINEL MASTERS, REPLICAS or SENTINELS
 * @returns {Record<string, string>[]}
 */
const instancesIn = (reply) => (Array.isArray(reply) ? reply.map(toObject) : []);

/**
 * `redis-cli --rdb` connects as a replica without a port. The Sentinels keep it in their list until they are reset.
 * @param {Record<string, string>} replica from a Sentinel's list, or from a master's INFO
 */
const isBackup = ({ port }) => port === '0';

/**
 * @param {unknown} reply of SENTINEL REPLICAS
 * @returns {Record<string, string>[]} the entries that are servers
 */
const replicasListedIn = (reply) => instancesIn(reply).filter((replica) => !isBackup(replica));

/** @param {Record<string, string>} instance from a Sentinel's list, or from a master's INFO */
const addressOf = ({ ip, port }) => toText({ host: ip, port });

/** @param {Record<string, string>} instance as a Sentinel lists it */
const flagsOf = ({ flags = '' }) => flags.split(',');

module.exports = {
  addressOf,
  flagsOf,
  instancesIn,
  isBackup,
  parseFields,
  parseInfo,
  replicasListedIn,
  roleIn,
  toObject
};
