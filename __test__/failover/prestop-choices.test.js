'use strict';

// Runs the function judge_choices of prestop.sh on recorded replies. prestop.test.js uses real servers.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const { describe, it } = require('node:test');
const { SCRIPT, unlessLinux } = require('./prestop');

/** One replica in the reply of Redis 7.0 to SENTINEL REPLICAS. */
const RECORDED = {
  name: '127.0.0.1:18502',
  ip: '127.0.0.1',
  port: '18502',
  runid: '85a987640fc3877ff19aeb3b9397b0c336c9e418',
  flags: 'slave',
  'link-pending-commands': '0',
  'link-refcount': '1',
  'last-ping-sent': '0',
  'last-ok-ping-reply': '144',
  'last-ping-reply': '144',
  'down-after-milliseconds': '3000',
  'info-refresh': '144',
  'role-reported': 'slave',
  'role-reported-time': '164',
  'master-link-down-time': '0',
  'master-link-status': 'ok',
  'master-host': '127.0.0.1',
  'master-port': '18501',
  'slave-priority': '100',
  'slave-repl-offset': '112',
  'replica-announced': '1'
};

const READY = '';

/**
 * Each row has a situation, the verdict, and the replicas. A replica has the fields that differ from RECORDED, and these:
 * - `behind`: the bytes that it has not acknowledged. Without this, it is not connected to the master.
 * - `isUnlisted`: the Sentinel does not list it.
 */
const SITUATIONS = [
  ['both replicas are current', READY, { behind: 0 }, { behind: 0 }],
  ['a replica has passed the offset', READY, { behind: -9000 }],
  ['one replica lags', READY, { behind: 1 }, { behind: 0 }],
  ['one replica is not connected', READY, {}, { behind: 0 }],
  ['the Sentinel has not seen the link come up', READY, { behind: 0, 'master-link-status': 'err' }],
  ['the Sentinel knows a current replica by name', READY, { behind: 0, ip: 'redis-1' }],
  ['the Sentinel lists nothing', READY, { behind: 0, isUnlisted: true }],
  ['the Sentinel has no choice, and will refuse', READY, { behind: 1, 'slave-priority': 0 }],
  ['the preferred replica is down', READY, { 'slave-priority': 1, flags: 's_down,slave' }, { behind: 0 }],
  [
    'the preferred replica is silent, but not down yet',
    READY,
    { behind: 1, 'slave-priority': 1, 'last-ok-ping-reply': 12_000 },
    { behind: 0 }
  ],
  [
    'the preferred replica has long been cut off',
    READY,
    { 'slave-priority': 1, 'master-link-down-time': 31_000 },
    { behind: 0 }
  ],
  ['the only replica is silent', 'lagging', { behind: 1, 'last-ok-ping-reply': 12_000 }],
  ['both replicas lag', 'lagging', { behind: 1 }, { behind: 500 }],
  ['one replica lags, and one is not connected', 'lagging', { behind: 1 }, {}],
  ['the preferred replica lags', 'lagging', { behind: 0 }, { behind: 1, 'slave-priority': 20 }],
  ['the current replica has priority 0', 'lagging', { behind: 0, 'slave-priority': 0 }, { behind: 1 }],
  ['the Sentinel knows a lagging replica by name', 'lagging', { behind: 1, ip: 'redis-1' }],
  ['a field is empty', 'lagging', { behind: 0, runid: '', flags: 'slave,disconnected' }, { behind: 1 }],
  ['no replica is connected', 'unlinked', {}, {}],
  ['the connected replica is stopping', 'unlinked', {}, { behind: 0, flags: 'slave,disconnected' }],
  ['the connected replica has priority 0', 'unlinked', {}, { behind: 0, 'slave-priority': 0 }],
  [
    'the preferred replica has not replicated since its start',
    'unlinked',
    { 'slave-priority': 1, 'master-link-down-time': -1000 },
    { behind: 0 }
  ]
];

/**
 * @param {Record<string, any>[]} replicas
 * @param {number} offset of the master when its pause began
 */
function judge(replicas, offset) {
  const role = ['master', offset];
  const listed = [];
  for (const [i, { behind, isUnlisted, ...fields }] of replicas.entries()) {
    const port = Number(RECORDED.port) + i;
    if (behind !== undefined) role.push(RECORDED.ip, port, offset - behind);
    if (!isUnlisted) listed.push(...Object.entries({ ...RECORDED, port, ...fields }).flat());
  }

  const [definition] = /^judge_choices\(\) .*?^\}$/ms.exec(fs.readFileSync(SCRIPT, 'utf8'));
  const script = `${definition}
    query() { if [ "$2" = ROLE ]; then echo "$ROLE"; else echo "$REPLICAS"; fi; }
    last_offset=${offset}
    judge_choices sentinel`;
  const env = { PATH: process.env.PATH, ROLE: role.join('\n'), REPLICAS: listed.join('\n') };
  return execFileSync('sh', ['-c', script], { env, encoding: 'utf8' }).trim();
}

describe("prestop.sh judges a Sentinel's choices", { skip: unlessLinux }, () => {
  for (const [situation, verdict, ...replicas] of SITUATIONS) {
    it(`${situation}: ${verdict || 'ready'}`, () => {
      // The first offset reveals a comparison of strings, and the second one a loss of precision.
      for (const offset of [1000, 2 ** 52]) assert.equal(judge(replicas, offset), verdict);
    });
  }
});
