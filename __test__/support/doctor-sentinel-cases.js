'use strict';

const down = (/** @type {string} */ code, message = 'no') => ({ ok: false, ms: 3, code, message });

/**
 * Each case has a change to healthy facts, followed by the expected findings: id, level, and a pattern for text
 * and advice.
 */
const SENTINEL_CASES = {
  'a variable of the other mode is set': [
    (f) => f.configuration.unused.push('JAMBONES_REDIS_PASSWORD'),
    ['unused-variables', 'warning', /JAMBONES_REDIS_PASSWORD: ignored/]
  ],
  'TLS files without TLS': [
    (f) => Object.assign(f.configuration, { tls: false }),
    ['tls-switched-off', 'warning', /plain text.*ENABLE_JAMBONES_REDIS_TLS=1/s]
  ],
  'a client certificate has no key': [
    (f) => Object.assign(f.configuration, { unpaired: 'JAMBONES_REDIS_TLS_CERT_FILE' }),
    ['tls-pair-incomplete', 'warning', /CERT_FILE has no effect without JAMBONES_REDIS_TLS_KEY_FILE/]
  ],
  'a Sentinel expects TLS, but TLS is off for Sentinels': [
    (f) => {
      Object.assign(f.sentinels[1], { reach: down('ECONNRESET'), names: undefined });
      f.speaksTls.push(f.sentinels[1].address);
    },
    ['sentinel-unreachable', 'warning', /unset JAMBONES_REDIS_SENTINEL_TLS/]
  ],
  'a Sentinel refuses the password': [
    (f) => Object.assign(f.sentinels[1], { reach: down('ERR_REDIS_AUTH', 'WRONGPASS'), names: undefined }),
    ['sentinel-refuses-credentials', 'failure', /Correct JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD/]
  ],
  'a Sentinel rejects the password from a file': [
    (f) => {
      f.configuration.variables.JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD_FILE = '/secret';
      Object.assign(f.sentinels[1], { reach: down('ERR_REDIS_AUTH', 'WRONGPASS'), names: undefined });
    },
    [
      'sentinel-refuses-credentials',
      'failure',
      /file that JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD_FILE names/
    ]
  ],
  'the master name is wrong': [
    (f) => {
      for (const one of f.sentinels)
        Object.assign(one, { names: null, master: undefined, otherNames: ['jambonz'] });
    },
    ['master-unknown', 'failure', /JAMBONES_REDIS_SENTINEL_MASTER_NAME/],
    ['sentinel-does-not-know-master', 'warning', /It monitors: jambonz/]
  ],
  'a Sentinel is in TILT': [
    (f) => Object.assign(f.sentinels[2], { tilt: true }),
    ['sentinel-tilt', 'warning', /^(?!.*name server).*TILT/]
  ],
  'a Sentinel is in TILT while the name of a server does not resolve': [
    (f) => {
      f.sentinels[2].tilt = true;
      f.nodes[1].reach = down('EAI_AGAIN');
    },
    ['sentinel-tilt', 'warning', /If it looks up 10\.0\.0\.2:6379, a slow name server stalls it/]
  ],
  'a Sentinel is slower than its round trip explains': [
    (f) => Object.assign(f.sentinels[2].reach, { ms: 900 }),
    ['sentinel-slow', 'warning', /took 900 ms.*round trips of 0\.4 ms/]
  ],
  'a Sentinel cannot reach another Sentinel': [
    (f) => f.sentinels[0].peers[0].flags.push('s_down'),
    ['sentinel-misses-peers', 'warning', /cannot reach 10\.0\.0\.2:26379/]
  ],
  'a Sentinel and the master are both down': [
    (f) => {
      f.sentinels[0].master.flags.push('s_down');
      f.sentinels[0].peers[0].flags.push('s_down');
    },
    ['sentinel-misses-peers', 'warning', /Do not run SENTINEL RESET now/]
  ],
  'the master is about to be replaced': [
    (f) => f.sentinels[0].master.flags.push('o_down'),
    ['master-flags', 'warning', /o_down/]
  ],
  'a Sentinel cannot authenticate to a healthy master': [
    (f) => f.sentinels[0].master.flags.push('s_down', 'disconnected'),
    ['master-flags', 'warning', /sentinel auth-pass/]
  ],
  'the Sentinels report different masters': [
    (f) => Object.assign(f.sentinels[2], { names: '10.0.0.9:6379' }),
    ['sentinels-disagree', 'failure', /10\.0\.0\.1:6379 .* versus 10\.0\.0\.9:6379/]
  ],
  'the Sentinels report different masters during a failover': [
    (f) => {
      f.sentinels[2].names = '10.0.0.2:6379';
      f.sentinels[2].master.flags.push('failover_in_progress');
    },
    ['sentinels-disagree', 'warning', /in progress/]
  ],
  'the Sentinels have different settings': [
    (f) => Object.assign(f.sentinels[1].master, { downAfter: 30_000 }),
    ['sentinel-settings-differ', 'warning', /down-after-milliseconds: 3000 .* versus 30000/]
  ],
  'the quorum is larger than the group': [
    (f) => {
      for (const one of f.sentinels) one.master.quorum = 4;
    },
    ['quorum-too-large', 'failure', /larger than the number/]
  ],
  'the Sentinels cannot reach each other': [
    (f) => {
      for (const one of f.sentinels) one.quorumCheck = { ok: false, message: '1 usable Sentinels' };
    },
    ['quorum-check', 'failure', /1 usable Sentinels/]
  ],
  'one Sentinel cannot reach the others': [
    (f) => Object.assign(f.sentinels[0], { quorumCheck: { ok: false, message: '1 usable Sentinels' } }),
    ['quorum-check', 'warning', /1 usable Sentinels/]
  ],
  'the quorum is 1': [
    (f) => {
      for (const one of f.sentinels) one.master.quorum = 1;
    },
    ['quorum-of-one', 'warning', /quorum 1/]
  ],
  'two Sentinels': [
    (f) => {
      f.sentinels.pop();
      for (const one of f.sentinels) one.master.otherSentinels = 1;
    },
    ['too-few-sentinels', 'warning', /2 Sentinels.*three/s]
  ],
  'four Sentinels': [
    (f) => {
      for (const one of f.sentinels) one.master.otherSentinels = 3;
    },
    ['even-sentinels', 'warning', /4 Sentinels tolerate the loss of 1, no more than 3 would/]
  ],
  'half of four Sentinels would remain': [
    (f) => {
      for (const one of f.sentinels) one.master.otherSentinels = 3;
    },
    ['no-majority', 'failure', /2 of 4 Sentinels can vote, and a failover needs 3 \(quorum 2, majority 3\)/]
  ],
  'two Sentinels on a machine': [
    (f) => Object.assign(f.sentinels[1], { address: '10.0.0.1:26380' }),
    ['sentinels-share-a-host', 'warning', /10\.0\.0\.1/]
  ],
  'down-after-milliseconds is too long': [
    (f) => {
      for (const one of f.sentinels) one.master.downAfter = 30_000;
    },
    ['down-after-long', 'warning', /commands wait for 30 s/]
  ],
  'down-after-milliseconds is too short': [
    (f) => {
      for (const one of f.sentinels) one.master.downAfter = 999;
    },
    ['down-after-short', 'warning', /stall of the master causes a failover/]
  ],
  'a replica is down': [
    (f) => {
      for (const one of f.sentinels) one.replicas[1].flags.push('s_down');
      f.nodes[2].reach = down('ECONNREFUSED');
    },
    ['replica-lost', 'warning', /10\.0\.0\.3:6379.*Start the replica/s],
    ['replica-unreachable', 'warning', /replica 10\.0\.0\.3:6379 cannot be used/]
  ],
  'the Sentinels cannot authenticate to a replica': [
    (f) => f.sentinels[0].replicas[1].flags.push('s_down'),
    ['replica-lost', 'warning', /is running, but the Sentinels.*sentinel auth-pass/]
  ],
  'a replica cannot authenticate to its master': [
    (f) => {
      for (const one of f.sentinels) one.replicas[1].link = 'err';
    },
    ['replica-lost', 'warning', /not replicating.*disk.*masterauth/]
  ],
  "a replica does not reply to the Sentinels' INFO": [
    (f) => {
      for (const one of f.sentinels) one.replicas[1].infoAge = 31_000;
    },
    ['replica-lost', 'warning', /does not reply to the Sentinels' INFO/]
  ],
  'only the replicas have tls-replication': [
    (f) => {
      for (const node of f.nodes) node.promotion = { renamed: [], tlsReplication: node.role === 'replica' };
    },
    ['cannot-rejoin', 'failure', /10\.0\.0\.1:6379 could not replicate .* tls-replication/]
  ],
  'a replica has priority 0': [
    (f) => {
      for (const one of f.sentinels) one.replicas[1].priority = 0;
    },
    ['replica-lost', 'warning', /CONFIG SET replica-priority/]
  ],
  'no replica may be promoted': [
    (f) => {
      for (const one of f.sentinels) for (const replica of one.replicas) replica.priority = 0;
    },
    ['no-candidate', 'failure', /priority 0/]
  ],
  'the master died, and the replicas have lost their link': [
    (f) => {
      for (const { master, replicas } of f.sentinels) {
        master.flags.push('s_down', 'o_down');
        for (const replica of replicas) replica.link = 'err';
      }
    },
    ['candidates', 'ok', /2 replicas can be promoted/]
  ],
  'there is no replica': [
    (f) => {
      for (const one of f.sentinels) one.replicas = [];
      for (const one of f.sentinels) one.master.replicas = 0;
    },
    ['no-candidate', 'failure', /there is none/]
  ],
  'a replica refuses the password': [
    (f) => Object.assign(f.nodes[1], { reach: down('ERR_REDIS_AUTH', 'WRONGPASS') }),
    ['replica-refuses-credentials', 'failure', /could not authenticate.*JAMBONES_REDIS_SENTINEL_PASSWORD/s]
  ],
  'the ACL denies SENTINEL GET-MASTER-ADDR-BY-NAME': [
    (f) => f.sentinels[0].denied.push('SENTINEL GET-MASTER-ADDR-BY-NAME'),
    ['sentinel-denies', 'failure', /get-master-addr-by-name/]
  ],
  'the ACL denies subscriptions': [
    (f) => Object.assign(f.sentinels[0], { subscribed: false }),
    ['sentinel-polled', 'warning', /notices each failover up to a second late.*\+psubscribe/s]
  ],
  'the ACL denies a diagnostic command': [
    (f) => f.sentinels[0].denied.push('INFO'),
    ['sentinel-denied', 'ok', /denies INFO/]
  ],
  'the old Redis has gone, and the Sentinels still know it': [
    (f) => Object.assign(f.nodes[0], { move: { from: '10.0.0.9:6379', left: [] } }),
    ['move-unfinished', 'warning', /is gone.*move forget/s]
  ],
  'Sentinels without a password': [
    (f) => Object.assign(f.configuration, { sentinelPassword: false }),
    [
      'sentinel-no-password',
      'warning',
      /26379 does not require a password.* 10\.0\.0\.2:26379, 10\.0\.0\.3:26379 /
    ]
  ],
  'no password at all': [
    (f) => Object.assign(f.configuration, { password: false }),
    ['no-password', 'warning', /does not require a password/]
  ]
};

module.exports = { SENTINEL_CASES };
