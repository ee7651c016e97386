'use strict';

const { randomBytes } = require('node:crypto');
const { documentedLines } = require('./documented-config');
const { TOOLS_USER, commonLines, quoted } = require('./server-config');

/**
 * @typedef {object} Group a master name with its data nodes, as a Sentinel is told about it
 * @property {string} name
 * @property {number} masterPort
 * @property {number[]} replicaPorts
 */

/**
 * @typedef {object} Peer a Sentinel as the others know it
 * @property {number} port
 * @property {string} id
 */

/**
 * @typedef {object} SentinelSettings
 * @property {import('./server-config').Settings} settings
 * @property {string} address what Sentinels call the machine: an IP address or a host name
 * @property {number} quorum
 * @property {number} downAfter ms
 * @property {number} [failoverTimeout] ms
 * @property {string} [sentinelPassword]
 * @property {boolean} announceHostnames
 * @property {Group[]} groups
 */

const newSentinelId = () => randomBytes(20).toString('hex');

/**
 * The directives that do not depend on the test: credentials, and all else that the documented file sets.
 * @param {SentinelSettings & {tls?: import('./server-config').TlsFiles}} options
 * @returns {string[]} about the master `mymaster`
 */
function baseLines({ settings, tls }) {
  if (settings === 'documented') return documentedLines('sentinel.conf', tls);
  const { username, password } = TOOLS_USER;
  return [
    `sentinel sentinel-user ${username}`,
    `sentinel sentinel-pass ${password}`,
    `sentinel auth-user mymaster ${username}`,
    `sentinel auth-pass mymaster ${password}`
  ];
}

/** @param {string} line */
const isAboutMaster = (line) => line.includes(' mymaster ');

/**
 * Replicas are written down as if they had been discovered already.
 * @param {Group} group
 * @param {SentinelSettings} options
 */
function groupLines({ name, masterPort, replicaPorts }, options) {
  const { address, quorum, downAfter, failoverTimeout } = options;
  return [
    `sentinel monitor ${name} ${address} ${masterPort} ${quorum}`,
    ...baseLines(options)
      .filter(isAboutMaster)
      .map((line) => line.replace('mymaster', name)),
    `sentinel down-after-milliseconds ${name} ${downAfter}`,
    ...(failoverTimeout ? [`sentinel failover-timeout ${name} ${failoverTimeout}`] : []),
    ...replicaPorts.map((port) => `sentinel known-replica ${name} ${address} ${port}`)
  ];
}

/**
 * @param {SentinelSettings & {host: string, port: number, dir: string, users?: string[],
 *   tls?: import('./server-config').TlsFiles}} options
 * @param {string} id of the Sentinel that is configured
 * @returns {string[]}
 */
function sentinelLines(options, id) {
  const { sentinelPassword, announceHostnames, address, groups } = options;
  const lines = [...commonLines(options), `sentinel myid ${id}`];
  lines.push(...baseLines(options).filter((line) => !isAboutMaster(line)));
  if (announceHostnames) {
    // Must stand before the first host name; without it `sentinel monitor` refuses one.
    lines.push('sentinel resolve-hostnames yes', 'sentinel announce-hostnames yes');
    lines.push(`sentinel announce-ip ${address}`);
  }
  if (sentinelPassword !== undefined) lines.push(`requirepass ${quoted(sentinelPassword)}`);
  return [...lines, ...groups.flatMap((group) => groupLines(group, options))];
}

/**
 * The hello message that a Sentinel publishes every two seconds. Publishing it on each Sentinel's behalf makes them
 * discover each other at once. With `known-sentinel` lines, the first to start would mark the others as down.
 * @param {Peer} sentinel
 * @param {Group} group
 * @param {string} address
 */
function helloMessage({ port, id }, { name, masterPort }, address) {
  const epoch = 0;
  return [address, port, id, epoch, name, address, masterPort, epoch].join(',');
}

module.exports = { newSentinelId, sentinelLines, helloMessage };
