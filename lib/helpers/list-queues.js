'use strict';

// Lists the queues that are Redis lists. jambonz keeps its call queues in sorted sets, which `listSortedSets` lists.

const { scanQueues, withLengths } = require('./multi-step/scan-keys');
const { catchAndLog } = require('./shared/catch-and-log');

/** @import { AccountSid, Glob } from './multi-step/scan-keys' */

const listQueues = catchAndLog(
  async (context, /** @type {AccountSid} */ accountSid, /** @type {Glob} */ glob) => {
    const keys = await scanQueues(context, 'listQueues', accountSid, glob);
    return keys && withLengths(context.client, 'llen', keys);
  },
  (accountSid) => `listQueues: error reading the lengths of the queues of account ${accountSid}`
);

module.exports = { listQueues };
