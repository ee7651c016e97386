'use strict';

// The pages and headings that the messages, the installed server scripts and the alert rules of released versions name.
// Those stay in use after an update, so add the new links of each release, and remove none.

/** @param {string} names separated by white space */
const anchors = (names) => names.toLowerCase().trim().split(/\s+/);

const RELEASED_LINKS = {
  'MIGRATION.md': ['if-the-app-has-newer-helpers', 'undo-the-swap', 'upgrade-jambonz'],
  'docs/helpers.md': ['counters'],
  'docs/high-availability.md': ['clients-without-sentinel-support', 'the-way-back', 'what-you-need'],
  'docs/kubernetes.md': [],
  // server.sh quotes the last heading.
  'docs/maintenance.md': [
    'failover-without-a-lost-write',
    'renew-certificates',
    'remove-a-servers-installation'
  ],
  'docs/managed.md': ['choose-the-service'],
  'docs/monitoring/README.md': anchors(`
    RedisCertificateExpires RedisCommandsFail RedisCommandsWait RedisFailover RedisManyCommandsFail
    RedisOutcomeUnknown RedisSentinelUnreachable RedisSlow RedisUnreachable RedisWritesPossiblyLost`),
  'docs/operations.md': ['log-in-with-redis-cli', 'lost-writes', 'users', 'who-may-do-what'],
  'docs/production.md': [
    'a-password-for-the-nodes',
    'a-password-for-the-sentinels',
    'if-the-master-crashes',
    'keep-the-sbcs-running'
  ],
  'docs/recovery.md': ['2-save-and-copy-the-data'],
  // Doctor computes these links from the code of the error that its client has got.
  'docs/troubleshooting.md': anchors(`
    EAI_AGAIN ECONNREFUSED ECONNRESET EHOSTUNREACH EIO EMFILE ENOENT ENOTFOUND ETIMEDOUT ERR_OUT_OF_RANGE
    ERR_REDIS_AUTH ERR_REDIS_CLOSED ERR_REDIS_CONFIGURATION ERR_REDIS_CONNECTING ERR_REDIS_DEADLINE
    ERR_REDIS_HANDSHAKE ERR_REDIS_INTERNAL ERR_REDIS_MASTER_UNKNOWN ERR_REDIS_MAX_RETRIES ERR_REDIS_MAYBE_EXECUTED
    ERR_REDIS_MONITORING ERR_REDIS_NATIVE_LOAD ERR_REDIS_NOT_REPLICATED ERR_REDIS_NOT_SUPPORTED ERR_REDIS_NO_REPLY
    ERR_REDIS_OFFLINE ERR_REDIS_PIPELINE_STOPPED ERR_REDIS_PROTOCOL ERR_REDIS_QUEUE_FULL
    ERR_REDIS_SENTINELS_UNREACHABLE ERR_REDIS_SUBSCRIBER_MODE ERR_REDIS_TELEMETRY ERR_REDIS_TLS
    ERR_REDIS_WRONG_ROLE`)
};

module.exports = { RELEASED_LINKS };
