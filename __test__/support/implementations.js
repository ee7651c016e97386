'use strict';

/** Creates the helpers of realtimedb-helpers. */
const rdh = (opts, logger) => require('@jambonz/realtimedb-helpers')(opts, logger);

/** Creates the helpers of this package. */
const ours = (opts, logger) => require('../..')(opts, logger);

module.exports = { ours, rdh };
