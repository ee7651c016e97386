'use strict';

// Planned failovers while apps with different client libraries use the master.

const { execFile } = require('node:child_process');
const path = require('node:path');
const { promisify } = require('node:util');
const { documentedLogin } = require('../../../scripts/servers/documented-config');
const { TOOLS_USER } = require('../../../scripts/servers/server-config');
const { exactly, nothingFails, nothingLost, nothingTwice, nothingUnsettled } = require('../targets');
const { oldMasterDemoted } = require('./steps');

const run = promisify(execFile);

/** @typedef {import('../types').Fault} Fault */
/** @typedef {import('../../../scripts/servers/sentinel-deployment').Login} Login */
/** @typedef {import('../types').FaultContext} FaultContext */

const COMMAND = path.join(__dirname, '..', '..', '..', 'cli', 'redis-native.js');

const NOBODY_NOTICES = [
  nothingLost,
  nothingTwice,
  nothingUnsettled,
  nothingFails,
  ...['items lost', 'items twice', 'silent since'].map((extra) => exactly(extra, 0))
];

/** `redis-native failover`, as an operator runs it. @param {FaultContext} context */
async function failover({ deployment, connection }) {
  const {
    username,
    password,
    sentinelUsername = username,
    sentinelPassword = password
  } = deployment.settings === 'documented'
    ? documentedLogin('operator.env')
    : /** @type {Login} */ (TOOLS_USER);
  const { ca } = connection;
  const tls = ca && {
    ENABLE_JAMBONES_REDIS_TLS: '1',
    JAMBONES_REDIS_SENTINEL_TLS: '1',
    JAMBONES_REDIS_TLS_CA_FILE: ca
  };
  const env = {
    ...process.env,
    ...deployment.env,
    JAMBONES_REDIS_SENTINEL_USERNAME: username,
    JAMBONES_REDIS_SENTINEL_PASSWORD: password,
    JAMBONES_REDIS_SENTINEL_SERVER_USERNAME: sentinelUsername,
    JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: sentinelPassword,
    ...tls
  };
  await run(process.execPath, [COMMAND, 'failover', '--yes', '--json'], { env }).catch(
    ({ stdout, stderr }) => {
      throw new Error(`redis-native failover failed: ${(stderr + stdout).replace(/\s+/g, ' ')}`);
    }
  );
  return {};
}

/** @type {Fault} */
const held = {
  id: 'fleet',
  title: 'redis-native failover, mixed fleet',
  fleet: 'all',
  inject: failover,
  targets: NOBODY_NOTICES
};

/** @param {string[]} words @returns {Fault['inject']} */
const askSentinel =
  (...words) =>
  async (context) => {
    const { sentinels, name } = context.deployment;
    await sentinels[0].cli('SENTINEL', 'FAILOVER', name, ...words);
    await oldMasterDemoted(context);
    return {};
  };

/** @type {Fault} */
const plain = {
  id: 'fleet-plain',
  title: 'SENTINEL FAILOVER, mixed fleet',
  fleet: 'native',
  inject: askSentinel(),
  targets: NOBODY_NOTICES
};

/** @type {Fault} */
const coordinated = {
  ...plain,
  id: 'fleet-coordinated',
  title: 'SENTINEL FAILOVER name COORDINATED, mixed fleet',
  unless: ({ flavour, version }) =>
    flavour === 'valkey' && Number(version.split('.')[0]) >= 9 ? undefined : 'needs Valkey 9',
  inject: askSentinel('COORDINATED')
};

module.exports = { held, plain, coordinated };
