'use strict';

const down = (/** @type {string} */ code, message = 'no') => ({ ok: false, ms: 3, code, message });

/** The client refuses the certificate of the master, and this is what OpenSSL says of it. */
const refused = (/** @type {any} */ facts, /** @type {object} */ certificate) => {
  facts.nodes[0].reach = down('ERR_REDIS_TLS', 'invalid peer certificate');
  Object.assign(facts.tls[0], certificate);
};

/** What is changed in healthy facts; then id, level, and a part of text and advice that come of it. */
const NODE_CASES = {
  'the ACL denies what only this report wants': [
    (f) => f.nodes[0].unseen.push('CONFIG GET'),
    ['node-denied', 'ok', /denies CONFIG GET/]
  ],
  'a certificate expires soon': [
    (f) => Object.assign(f.tls[0], { daysLeft: 9 }),
    ['tls-expires-soon', 'warning', /in 9 days/]
  ],
  'a client certificate is wanted': [
    (f) => refused(f, { ok: false, failure: 'ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED' }),
    ['tls-no-handshake', 'failure', /JAMBONES_REDIS_TLS_CERT_FILE/]
  ],
  'the client trusts what OpenSSL does not': [
    (f) => Object.assign(f.tls[0], { authorized: false, code: 'SELF_SIGNED_CERT_IN_CHAIN' }),
    ['tls', 'ok', /issued by "our authority"/]
  ],
  'the client alone comes to a handshake': [
    (f) => Object.assign(f.tls[0], { ok: false, failure: 'ERR_SSL_UNSUPPORTED' }),
    ['tls', 'ok', /10\.0\.0\.1:6379: the client trusts it/]
  ],
  'the server refuses after the handshake': [
    (f) => {
      f.nodes[0].reach = down('ERR_REDIS_TLS', 'received fatal alert: CertificateRequired');
    },
    ['node-unreachable', 'failure', /set JAMBONES_REDIS_TLS_CERT_FILE/]
  ],
  'the client refuses what OpenSSL takes': [
    (f) => {
      f.nodes[0].reach = down(
        'ERR_REDIS_TLS',
        'invalid peer certificate: OtherError(UnsupportedCertVersion)'
      );
    },
    ['node-unreachable', 'failure', /issue one of version 3/]
  ],
  'a check failed that another finding is about': [
    (f) => {
      f.nodes[0].reach = down('ERR_REDIS_TLS', 'invalid peer certificate: UnknownIssuer');
      Object.assign(f.tls[0], { authorized: false, code: 'SELF_SIGNED_CERT_IN_CHAIN' });
    },
    ['node-unreachable', 'failure', /Under TLS stands/]
  ],
  'a check failed that no other finding is about': [
    (f) => {
      f.nodes[0].reach = down('ERR_REDIS_TLS', 'something new');
    },
    ['node-unreachable', 'failure', /operations\.md/]
  ],
  'it accepts connections and does not answer': [
    (f) => {
      f.nodes[0].reach = down('ETIMEDOUT', 'the login (3s; connected, but does the server hang?) timed out');
    },
    ['node-unreachable', 'failure', /the process does not answer/]
  ],
  'the master says it is a replica': [
    (f) => Object.assign(f.nodes[0], { role: 'replica' }),
    ['unexpected-role', 'warning', /take it for a master/]
  ],
  'the server is too old': [
    (f) => Object.assign(f.nodes[0], { version: '3.2.1' }),
    ['version-too-old', 'failure', /3\.2\.1/]
  ],
  'versions differ': [
    (f) => Object.assign(f.nodes[1], { version: '6.2.5' }),
    ['versions-differ', 'warning', /6\.2\.5/]
  ],
  'writes are not answered': [
    (f) => Object.assign(f.nodes[0], { write: 'SET was sent: no reply within 3000 ms (busy)' }),
    ['write-refused', 'failure', /does not answer writes.*CLIENT UNPAUSE/]
  ],
  'the disk is full': [
    (f) => Object.assign(f.nodes[0], { lastSave: 'err' }),
    ['persistence-fails', 'warning', /disk/]
  ],
  'a replica is behind': [
    (f) => Object.assign(f.nodes[0].replicas[0], { lag: 40 }),
    ['replica-lags', 'warning', /40 s behind/]
  ],
  'min-replicas-to-write is not met': [
    (f) => Object.assign(f.nodes[0], { minReplicas: 3 }),
    ['min-replicas-not-met', 'failure', /refuses writes/]
  ],
  'min-replicas-to-write is just met': [
    (f) => Object.assign(f.nodes[0], { minReplicas: 2 }),
    ['min-replicas-tight', 'warning', /stops all writes/]
  ],
  'no min-replicas-to-write': [
    (f) => Object.assign(f.nodes[0], { minReplicas: 0 }),
    ['min-replicas-unset', 'ok', /cut off/]
  ],
  'a replica evicts, the master does not': [
    (f) => Object.assign(f.nodes[1], { maxmemory: 1e8, policy: 'volatile-ttl' }),
    ['eviction', 'warning', /10\.0\.0\.2:6379 evicts/]
  ],
  'keys were evicted': [
    (f) => Object.assign(f.nodes[0], { evicted: 12 }),
    ['keys-evicted', 'warning', /12 keys/]
  ],
  'memory is nearly full': [
    (f) => Object.assign(f.nodes[0], { maxmemory: 1e8, usedMemory: 9e7 }),
    ['memory-nearly-full', 'warning', /86 MB of 95 MB/]
  ],
  'nothing is kept on disk': [
    (f) => Object.assign(f.nodes[0], { snapshots: false }),
    ['no-persistence', 'warning', /empty master/]
  ],
  'Redis is far away': [(f) => Object.assign(f.nodes[0], { rtt: 85 }), ['round-trip', 'warning', /85 ms/]],
  'a clock is wrong': [
    (f) => Object.assign(f.nodes[2], { clockOffset: -7200 }),
    ['clock', 'warning', /-7\.2 s/]
  ],
  'a replica runs, and cannot be reached from here': [
    (f) => Object.assign(f.nodes[1], { reach: down('ECONNREFUSED') }),
    ['replica-unreachable', 'failure', /cut off.*the Sentinels reach it.*replica-announce-ip.*natMap/s]
  ],
  'the master has just died': [
    (f) => {
      for (const { master } of f.sentinels) master.silence = 2500;
      Object.assign(f.nodes[0], { reach: down('ETIMEDOUT') });
    },
    ['node-unreachable', 'failure', /No answer at all/]
  ],
  'the ACL denies to look at connections': [
    (f) => Object.assign(f.nodes[0], { deniedAtParting: ['CLIENT KILL'] }),
    ['parting-denied', 'warning', /CLIENT KILL.*MAYBE_EXECUTED.*client\|list/s],
    ['commands-allowed', 'ok', /user app/]
  ],
  'a user whose name is not told': [
    (f) => {
      f.nodes[0].user = undefined;
      f.nodes[0].denied.push('EVAL');
    },
    ['commands-denied', 'failure', /denies this user what/]
  ],
  'a message that has the code': [
    (f) => Object.assign(f, { client: { error: { code: 'ETIMEDOUT', message: 'timed out (ETIMEDOUT)' } } }),
    ['client', 'failure', /: timed out \(ETIMEDOUT\) What/]
  ],
  'the client does not become ready': [
    (f) => Object.assign(f, { client: { error: { code: 'ERR_REDIS_WRONG_ROLE', message: 'no' } } }),
    ['client', 'failure', /ERR_REDIS_WRONG_ROLE/]
  ],
  'a password is not needed': [
    (f) => Object.assign(f.client, { needless: ['10.0.0.1:6379 is given a password and has none'] }),
    ['password-not-needed', 'warning', /requirepass/]
  ]
};

/** The same for one Redis without Sentinels. */
const STANDALONE_CASES = {
  'nothing is configured': [
    (f) => Object.assign(f.configuration, { variables: {} }),
    ['nothing-configured', 'warning', /environment of the app/]
  ]
};

module.exports = { NODE_CASES, STANDALONE_CASES };
