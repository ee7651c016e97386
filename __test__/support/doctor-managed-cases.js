'use strict';

// The problems of a single Redis that `doctor-node-cases.js` lacks, for `doctor/managed-advice.test.js`.

const { failedReach } = require('./doctor-facts');

/** Matches what the operator of a managed service lacks. A finding may still say that a command is denied. */
const ONLY_FOR_OWN_SERVERS = new RegExp(
  [
    /(?<!denies [A-Z, ]*)\b(?:CONFIG|DEBUG|MODULE|MONITOR|REPLICAOF|SLAVEOF|SHUTDOWN|(?:BG)?SAVE|BGREWRITEAOF)\b/,
    /\b(?:ACL (?:SETUSER|DELUSER|LOAD)|CLIENT (?:UN)?PAUSE|SENTINEL [A-Z]|config (?:set|get|rewrite))/,
    /\b(?:requirepass|rename-command|cluster-enabled|tls-(?:ca-)?cert-file)\b/,
    /(?<!resolv)\.(?:conf|rdb|aof|acl)\b|\/(?:var|etc)\/[\w/-]*(?:redis|valkey)/,
    /\b(?:systemctl|journalctl|sysctl|ulimit|ssh|ss -\w+|(?:redis|valkey)-(?:server|check)|servers\.sh|setup)\b/,
    /(?:[Aa]dd|[Uu]se) Sentinels|open file|data directory|server's (?:disk|log)|all machines/
  ]
    .map(({ source }) => source)
    .join('|')
);

const node = (fields) => (facts) => Object.assign(facts.nodes[0], fields);
const configuration = (fields) => (facts) => Object.assign(facts.configuration, fields);
const host = (fields) => (facts) => Object.assign(facts, fields);
const app = (fields) => host({ app: { pid: '7', blindSpots: [], ...fields } });
const drachtio = (fields) =>
  host({ fixedAddressClients: [{ program: 'drachtio', pid: 7, address: '10.0.0.1:6379', ...fields }] });

const unusable = (...error) => node({ reach: failedReach(...error) });
const rejectedCertificate = (fields) => (facts) => {
  unusable('ERR_REDIS_TLS', 'invalid peer certificate')(facts);
  facts.tls.push({ address: facts.nodes[0].address, ok: true, ...fields });
};

/** Each case changes the facts of a healthy single Redis. */
const MANAGED_CASES = {
  'a full memory': node({ write: 'OOM command not allowed' }),
  'a full disk': node({ write: 'MISCONF Errors writing to the disk' }),
  'too few replicas': node({ write: 'NOREPLICAS Not enough good replicas' }),
  'an unknown refusal': node({ write: 'ERR no' }),
  'many clients': node({ clients: 90, maxClients: 100 }),
  'a replica': node({ role: 'replica', write: undefined }),
  'no role': node({ role: undefined, unseen: ['ROLE', 'INFO'] }),
  'a server that loads its data': node({ loading: true }),
  'cluster mode': node({ cluster: true }),
  'scripts that pass min-replicas-to-write': node({ version: '6.2.6' }),
  'too few replicas for waitReplicas': configuration({ waitReplicas: 1 }),
  'a wrong clock': node({ clockOffset: 9000 }),

  'a missing command': node({ failed: { names: ['KEYS'], message: 'ERR unknown command' } }),
  'no scripts': node({ failed: { names: ['EVAL'], message: 'ERR unknown command' } }),
  'denied scripts': node({ countersLack: ['+eval'] }),
  'denied keys': node({ databaseDenied: true, keysDenied: true, callSetsDenied: true }),
  'no password': configuration({ password: false }),

  'a CA certificate and a client certificate that expire soon': (facts) =>
    Object.assign(facts.client, { certificatesToRenew: { ca: 9000, client: 9000 } }),
  'an expired certificate': rejectedCertificate({ daysLeft: -1 }),
  'a rejected client certificate': (facts) => {
    facts.configuration.variables.JAMBONES_REDIS_TLS_CERT_FILE = 'app.crt';
    unusable('ERR_REDIS_TLS', 'received fatal alert', { tlsFault: 'client-certificate' })(facts);
  },
  'a client certificate that is rejected in the handshake': (facts) => {
    facts.configuration.variables.JAMBONES_REDIS_TLS_CERT_FILE = 'app.crt';
    rejectedCertificate({ ok: false, failure: 'ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED' })(facts);
  },
  'maxclients is reached': unusable('ERR', 'max number of clients reached', { holders: [] }),
  'a script does not end': unusable('BUSY', 'BUSY Redis is busy running a script'),
  'a password that the server rejects as needless': unusable('ERR_REDIS_AUTH', 'no password is set'),

  'wrong variables': configuration({
    problems: [{ variable: 'JAMBONES_REDIS_PORT', message: 'it is no number' }],
    unknown: [{ variable: 'JAMBONES_REDIS_HOTS', meant: 'JAMBONES_REDIS_HOST' }],
    unused: ['JAMBONES_REDIS_SENTINEL_PASSWORD'],
    tlsFiles: true,
    unpaired: 'JAMBONES_REDIS_TLS_CERT_FILE'
  }),
  'files that doctor cannot use': host({
    oversizedFiles: ['.env'],
    unreadableFiles: [{ file: '.env', problem: 'EACCES' }],
    outdatedPm2Apps: [{ name: 'inbound', file: 'dump.pm2', variables: ['JAMBONES_REDIS_HOST'] }]
  }),
  'an SBC that is not swapped': app({ endsOnRejection: true, library: { state: 'original', ignored: [] } }),
  'an app with hidden variables': app({
    blindSpots: [{ text: 'it uses dotenv', advice: 'Load that file.' }]
  }),
  'an app on the old primary': app({ formerAddress: '10.0.0.9:6379' }),
  'ElastiCache without a socket timeout': configuration({
    node: { host: 'master.calls.abc123.use1.cache.amazonaws.com', port: 6379 }
  }),
  'a drachtio without its blacklist': drachtio({
    route: 'direct',
    blacklistProblem: 'NOAUTH',
    lacksBlacklistKey: true
  }),
  'a drachtio of another user': drachtio({ route: 'unknown' })
};

module.exports = { MANAGED_CASES, ONLY_FOR_OWN_SERVERS };
