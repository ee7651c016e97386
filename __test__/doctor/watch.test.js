'use strict';

// What `doctor --watch` prints about the findings of consecutive reports.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { runChecks } = require('../../cli/checks');
const { OpenProblems } = require('../../cli/doctor/watch/open-problems');
const { healthyFacts } = require('../support/doctor-facts');
const { NODE_CASES } = require('../support/doctor-node-cases');
const { SENTINEL_CASES } = require('../support/doctor-sentinel-cases');
const { stopServer } = require('./reports');

const GB = 2 ** 30;

const healthy = () => {};
const lags =
  (...seconds) =>
  (facts) => {
    for (const [i, lag] of seconds.entries()) facts.nodes[0].replicas[i].lag = lag;
  };
const master = (fields) => (facts) => Object.assign(facts.nodes[0], fields);
const replica = (fields) => (facts) => Object.assign(facts.nodes[1], fields);
const stopped =
  (...indexes) =>
  (facts) => {
    for (const index of indexes) stopServer(facts, index);
  };
const slow =
  (...indexes) =>
  (facts) => {
    for (const index of indexes) facts.nodes[index].rtt = 30;
  };
const direct =
  (...pids) =>
  (facts) => {
    const client = { program: 'mediajam', route: 'direct', address: '10.0.0.1:6379' };
    facts.fixedAddressClients = pids.map((pid) => ({ ...client, pid }));
  };

/** The first replica has become the master, and the old master follows it. */
function afterFailover(facts) {
  const [old, promoted] = facts.nodes.map(({ address }) => address);
  const swapped = JSON.stringify(facts).replace(RegExp(`${old}|${promoted}`, 'g'), (address) =>
    address === old ? promoted : old
  );
  Object.assign(facts, JSON.parse(swapped));
}
const everyNode = (fields) => (facts) => {
  for (const node of facts.nodes) Object.assign(node, fields);
};
const both = (first, second) => (facts) => {
  first(facts);
  second(facts);
};
/** A setting of all nodes stays through a failover, and is then corrected. */
const throughFailover = (change) => [change, both(change, afterFailover), afterFailover];
/** Doctor can test a permission only on the master, so it sees the correction when the node is the master again. */
const onMaster = (fields) => [master(fields), afterFailover, healthy];

/** @returns {string[][]} the lines that are printed for each report after the first */
function watch(...changes) {
  const [first, ...later] = changes.map((change) => {
    const facts = healthyFacts();
    change(facts);
    return { facts, findings: runChecks(facts) };
  });
  const problems = new OpenProblems(first);
  return later.map((report) => problems.update(report));
}

/** The changes to healthy facts. Only the last one ends the problem that the pattern matches. */
const CASES = {
  'maxmemory 0 on a former master': [
    throughFailover(everyNode({ maxmemory: 0 })),
    /10\.0\.0\.1:6379 has maxmemory 0/
  ],
  'eviction on a former master': [
    throughFailover(everyNode({ policy: 'allkeys-lru' })),
    /10\.0\.0\.1:6379 evicts/
  ],
  'no persistence on a former master': [
    throughFailover(everyNode({ snapshots: false })),
    /10\.0\.0\.1:6379 has no pers/
  ],
  'a setting of a replica that the master gets too': [
    [replica({ maxmemory: 0 }), everyNode({ maxmemory: 0 }), healthy],
    /10\.0\.0\.2:6379 has maxmemory 0/
  ],
  'commands that a former master denies': [onMaster({ denied: ['ZPOPMIN'] }), /ZPOPMIN/],
  'CLIENT KILL, which a former master denies': [
    onMaster({ deniedAtParting: ['CLIENT KILL'] }),
    /CLIENT KILL/
  ],
  'min-replicas-to-write of a master that stops': [
    [master({ minReplicas: 2 }), stopped(0), healthy],
    /loss of one replica/
  ],
  'a lag that grows': [[lags(6), lags(16), lags(26), healthy], /10\.0\.0\.2:6379 is 0 bytes and 26 s behind/],
  'the lag of one of two replicas': [[lags(6, 6), lags(16, 16), lags(0, 26)], /10\.0\.0\.2:6379 .* behind/],
  'a lag of a replica that the master drops': [[lags(56), stopped(1), stopped(1), healthy], /56 s behind/],
  'a measured lag of a replica that doctor then cannot ask': [
    [replica({ missingBytes: 300, isOverdue: true }), replica({ missingBytes: undefined }), healthy],
    /more than 5 s behind/
  ],
  'memory that fills up until writes fail': [
    [
      master({ usedMemory: 1.7 * GB }),
      master({ usedMemory: 1.9 * GB }),
      master({ usedMemory: 2 * GB, write: 'OOM no' }),
      healthy
    ],
    /uses \d+ MB of/
  ],
  'memory of a node that stops replying': [[master({ usedMemory: 1.9 * GB }), stopped(0), healthy], /uses/],
  'a number of clients that grows': [
    [master({ clients: 9000 }), master({ clients: 9500 }), healthy],
    /clients/
  ],
  'a slow network': [[master({ rtt: 30 }), master({ rtt: 45 }), healthy], /round trip/],
  'a list of slow nodes that changes': [[slow(1), slow(0, 1), slow(1), healthy], /round trip/],
  'one of two clients of the same node': [[direct(7, 8), direct(7, 8), direct(8)], /process 7/]
};

describe('doctor --watch', () => {
  for (const [title, [changes, pattern]] of Object.entries(CASES)) {
    it(`reports as resolved only at its end: ${title}`, () => {
      const counts = watch(...changes).map(
        (lines) => lines.filter((line) => line.startsWith('resolved: ') && pattern.test(line)).length
      );
      assert.deepEqual(counts, [...Array(changes.length - 2).fill(0), 1]);
    });
  }

  it('prints a problem when it appears or changes, and not while it stays the same', () => {
    const texts = watch(healthy, lags(6), lags(6), lags(16)).map((lines) => lines.join('\n'));
    assert.match(texts[0], /^warning: replica .* 6 s behind[^\n]*$/);
    assert.equal(texts[1], '');
    assert.match(texts[2], /^warning: replica .* 16 s behind[^\n]*$/);
  });

  it('follows a problem whose text names no server', () => {
    const [first, second] = [lags(6, 6), lags(0, 16)].map((change) => {
      const facts = healthyFacts();
      change(facts);
      return {
        facts,
        findings: runChecks(facts).map((one) => ({ ...one, text: one.text.replaceAll(':6379', '') }))
      };
    });
    const resolved = new OpenProblems(first).update(second).filter((line) => line.startsWith('resolved: '));
    assert.equal(resolved.length, 1);
    assert.match(resolved[0], /replica 10\.0\.0\.2 /);
  });

  it('knows the server of each problem that names one', () => {
    for (const [change] of Object.values({ ...NODE_CASES, ...SENTINEL_CASES })) {
      const facts = healthyFacts();
      change(facts);
      for (const { id, level, text, servers = [] } of runChecks(facts)) {
        const isNamed = level !== 'ok' && id !== 'no-sentinel' && /10\.0\.0\.\d:\d/.test(text);
        if (isNamed) assert.ok(text.includes(servers[0]), `${id}: ${text}`);
      }
    }
  });

  it('reports each problem of a stopped server as resolved when it is back', () => {
    const [appeared, ended] = watch(healthy, stopped(2), healthy);
    assert.ok(appeared.length > 1);
    assert.deepEqual(
      ended,
      appeared.map((line) => `resolved: ${line}`)
    );
  });
});
