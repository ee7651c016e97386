'use strict';

// The reasons for `except` that several programs have.

module.exports = {
  QUEUES: { noOfflineQueue: 'commands are rejected while there is no connection' },
  RETRIES: { retryNever: 'a refused or interrupted command fails at once' },
  SUBSCRIBES: { pendingBlpop: 'as in ioredis, a subscription waits behind a blocking command' }
};
