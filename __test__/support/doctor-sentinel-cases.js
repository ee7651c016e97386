'use strict';

const down = (/** @type {string} */ code, message = 'no') => ({ ok: false, ms: 3, code, message });

/** What is changed in healthy facts; then id, level, and a part of text and advice that come of it. */
const SENTINEL_CASES = {
  'a variable of the other mode is set': [
    (f) => f.configuration.unused.push('JAMBONES_REDIS_PASSWORD'),
    ['unused-variables', 'warning', /JAMBONES_REDIS_PASSWORD: without effect/]
  ],
  'TLS files without TLS': [
    (f) => Object.assign(f.configuration, { tls: false }),
    ['tls-switched-off', 'warning', /plain text.*ENABLE_JAMBONES_REDIS_TLS=1/s]
  ],
  'a Sentinel speaks TLS, and the variables except Sentinels from it': [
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
  'the name is wrong': [
    (f) => {
      for (const one of f.sentinels)
        Object.assign(one, { names: null, master: undefined, otherNames: ['jambonz'] });
    },
    ['master-unknown', 'failure', /JAMBONES_REDIS_SENTINEL_MASTER_NAME/],
    ['sentinel-does-not-know-master', 'warning', /It knows: jambonz/]
  ],
  'a Sentinel is in TILT': [
    (f) => Object.assign(f.sentinels[2], { tilt: true }),
    ['sentinel-tilt', 'warning', /TILT/]
  ],
  'a Sentinel is slower than its line': [
    (f) => Object.assign(f.sentinels[2].reach, { ms: 900 }),
    ['sentinel-slow', 'warning', /took 900 ms.*round trips of 0\.4 ms/]
  ],
  'a Sentinel does not hear another': [
    (f) => f.sentinels[0].peers[0].flags.push('s_down'),
    ['sentinel-misses-peers', 'warning', /does not hear 10\.0\.0\.2:26379/]
  ],
  'another Sentinel is down while the master is': [
    (f) => {
      f.sentinels[0].master.flags.push('s_down');
      f.sentinels[0].peers[0].flags.push('s_down');
    },
    ['sentinel-misses-peers', 'warning', /No SENTINEL RESET now/]
  ],
  'the master is about to be replaced': [
    (f) => f.sentinels[0].master.flags.push('o_down'),
    ['master-flags', 'warning', /o_down/]
  ],
  'a Sentinel cannot log in to a master that is well': [
    (f) => f.sentinels[0].master.flags.push('s_down', 'disconnected'),
    ['master-flags', 'warning', /sentinel auth-pass/]
  ],
  'they name different masters': [
    (f) => Object.assign(f.sentinels[2], { names: '10.0.0.9:6379' }),
    ['sentinels-disagree', 'failure', /10\.0\.0\.1:6379 .* against 10\.0\.0\.9:6379/]
  ],
  'they name different masters while a failover is under way': [
    (f) => {
      f.sentinels[2].names = '10.0.0.2:6379';
      f.sentinels[2].master.flags.push('failover_in_progress');
    },
    ['sentinels-disagree', 'warning', /under way/]
  ],
  'they have different settings': [
    (f) => Object.assign(f.sentinels[1].master, { downAfter: 30_000 }),
    ['sentinel-settings-differ', 'warning', /down-after-milliseconds: 3000 .* against 30000/]
  ],
  'the quorum is larger than the group': [
    (f) => {
      for (const one of f.sentinels) one.master.quorum = 4;
    },
    ['quorum-too-large', 'failure', /there are not that many/]
  ],
  'they do not reach one another': [
    (f) => Object.assign(f.sentinels[0], { quorumCheck: { ok: false, message: '1 usable Sentinels' } }),
    ['quorum-check', 'failure', /1 usable Sentinels/]
  ],
  'one Sentinel decides': [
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
    ['even-sentinels', 'warning', /4 Sentinels survive the loss of 1, as 3 would/]
  ],
  'two Sentinels on a machine': [
    (f) => Object.assign(f.sentinels[1], { address: '10.0.0.1:26380' }),
    ['sentinels-share-a-host', 'warning', /10\.0\.0\.1/]
  ],
  'a long wait before anybody acts': [
    (f) => {
      for (const one of f.sentinels) one.master.downAfter = 30_000;
    },
    ['down-after-long', 'warning', /calls fail for 30 s/]
  ],
  'a wait that is too short': [
    (f) => {
      for (const one of f.sentinels) one.master.downAfter = 999;
    },
    ['down-after-short', 'warning', /pause of the server causes a failover/]
  ],
  'a replica is down': [
    (f) => {
      for (const one of f.sentinels) one.replicas[1].flags.push('s_down');
      f.nodes[2].reach = down('ECONNREFUSED');
    },
    ['replica-lost', 'warning', /10\.0\.0\.3:6379.*Start it/s],
    ['replica-unreachable', 'warning', /replica 10\.0\.0\.3:6379 cannot be used/]
  ],
  'the Sentinels may not log in to a replica': [
    (f) => f.sentinels[0].replicas[1].flags.push('s_down'),
    ['replica-lost', 'warning', /runs, but the Sentinels.*sentinel auth-pass/]
  ],
  'a replica may not log in to its master': [
    (f) => {
      for (const one of f.sentinels) one.replicas[1].link = 'err';
    },
    ['replica-lost', 'warning', /does not follow the master.*masterauth/]
  ],
  'a replica is not meant to be promoted': [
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
    },
    ['no-candidate', 'failure', /there is none/]
  ],
  'a replica refuses the password': [
    (f) => Object.assign(f.nodes[1], { reach: down('ERR_REDIS_AUTH', 'WRONGPASS') }),
    ['replica-refuses-credentials', 'failure', /could not log in.*JAMBONES_REDIS_SENTINEL_PASSWORD/s]
  ],
  'the ACL denies the master question': [
    (f) => f.sentinels[0].denied.push('SENTINEL GET-MASTER-ADDR-BY-NAME'),
    ['sentinel-denies', 'failure', /get-master-addr-by-name/]
  ],
  'the ACL denies subscriptions': [
    (f) => Object.assign(f.sentinels[0], { subscribed: false }),
    ['sentinel-polled', 'warning', /each failover is noticed a second late.*\+psubscribe/s]
  ],
  'the ACL denies what only this report wants': [
    (f) => f.sentinels[0].denied.push('INFO'),
    ['sentinel-denied', 'ok', /denies INFO/]
  ],
  'the old Redis has gone, and the Sentinels still know it': [
    (f) => Object.assign(f.nodes[0], { move: { from: '10.0.0.9:6379', left: [] } }),
    ['move-unfinished', 'warning', /is gone.*move forget/s]
  ],
  'Sentinels without a password': [
    (f) => Object.assign(f.configuration, { sentinelPassword: false }),
    ['sentinel-no-password', 'warning', /26379 asks for no password/]
  ],
  'no password at all': [
    (f) => Object.assign(f.configuration, { password: false }),
    ['no-password', 'warning', /asks for no password/]
  ]
};

module.exports = { SENTINEL_CASES };
