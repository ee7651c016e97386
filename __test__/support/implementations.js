'use strict';

const { callLifetimes } = require('../../lib/options/environment');
const { bindHelpers, tolerantLogger } = require('../../lib/helpers/create-helpers');
const { logEvents } = require('../../lib/helpers/log-events');

/** The helpers can also run on ioredis, which separates bugs in the helpers from bugs in the client. */
const onIoredis = process.env.REDIS_NATIVE_TEST_CLIENT === 'ioredis';

/** Creates the helpers of realtimedb-helpers. */
const rdh = (opts, logger) => require('@jambonz/realtimedb-helpers')(opts, logger);

/** Creates the helpers of this package. */
const ours = (opts, logger) => (onIoredis ? helpersOnIoredis(opts, logger) : require('../..')(opts, logger));

function helpersOnIoredis(opts, logger) {
  const client = createClient(opts);
  const log = tolerantLogger(logger);
  logEvents(client, log);
  return { client, ...bindHelpers(client, log, callLifetimes()) };
}

function createClient(opts) {
  const Client = onIoredis ? require('ioredis').Redis : require('../../lib/client/redis').Redis;
  return new Client(opts);
}

module.exports = { createClient, onIoredis, ours, rdh };
