// test: quick
'use strict';

// Several versions of this package in one process share one `exit` listener, which they find by a global symbol.
// An app may also pass a client of one version to the metrics functions of another.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { Redis } = require('../..');
const { metricsText } = require('../../lib/metrics');
const { runChild } = require('../support/child');
const { withServer } = require('../support/fixtures');

/**
 * Two earlier builds, reduced to what other versions can see of them. In the first, ac96df0, the listener calls a
 * method of each connection. In the second, 938bfc3, it reads three fields, and connections have no such method.
 */
const VERSIONS = `
  const SHARED = Symbol.for('@jambonz/redis-native/exit');
  function register(connection, settle) {
    const listener = process.listeners('exit').find((one) => SHARED in one);
    if (listener) return listener[SHARED].add(connection);
    const connections = new Set([connection]);
    const settleAll = () => connections.forEach((one) => settle(one, performance.now() + 1000));
    process.on('exit', Object.assign(settleAll, { [SHARED]: connections }));
  }
  const fields = (name) => ({
    batch: { flush: () => console.log(name, 'flushed') },
    native: { settleBeforeExit: () => console.log(name, 'waited') },
    pending: { size: 1 }
  });
  const settleFields = ({ batch, native, pending }) => {
    batch.flush();
    if (pending.size > 0) native.settleBeforeExit(1000);
  };
  const clients = [];
  const open = {
    first() {
      const connection = { ...fields('first'), settleBeforeExit: () => settleFields(connection) };
      register(connection, (one, until) => one.settleBeforeExit(until));
    },
    second: () => register(fields('second'), settleFields),
    current: () => clients.push(new Redis(options))
  };
`;

const ORDERS = [
  'first current',
  'current first',
  'second current',
  'current second',
  'first second current',
  'first current second',
  'second first current',
  'current second first'
];

describe('process.exit() with earlier versions of the package in the process', () => {
  let server;
  let options;
  withServer((own) => {
    ({ server, options } = own);
  });

  for (const order of ORDERS) {
    it(`flushes every client in the order: ${order}`, async () => {
      const names = order.split(' ');
      const script = `${VERSIONS}
        for (const name of ${JSON.stringify(names)}) open[name]();
        clients[0].once('ready', () => {
          clients[0].incr('${order}');
          process.on('exit', () => clients[0].incr('${order}'));
          process.exit(0);
        });`;
      const { code, stdout, stderr } = await runChild(script, options);
      const earlier = names.filter((name) => name !== 'current');
      assert.deepEqual([code, stderr], [0, '']);
      assert.equal(stdout, earlier.map((name) => `${name} flushed\n${name} waited\n`).join(''));
      assert.equal(await server.cli('GET', order), '2');
    });
  }
});

describe('metricsText() with an earlier version of the package in the process', () => {
  const HANDLE = Symbol.for('@jambonz/redis-native/handle');

  it("reports that version's client, whose internal state is different", () => {
    const stats = { ...new Redis({ lazyConnect: true }).stats(), client: 1234 };
    class Earlier {
      [HANDLE] = { core: {} };
      stats() {
        return stats;
      }
    }
    class Subclass extends Earlier {
      stats() {
        return 'of the application';
      }
    }
    assert.match(metricsText([new Subclass()]), /ready\{client="1234"\} 0/);
  });

  it("finds what that version reads in this version's client", () => {
    const { readPauses, readPausedMs } = new Redis({ lazyConnect: true })[HANDLE].core.metrics.closedPauses;
    assert.deepEqual([readPauses, readPausedMs], [0, 0]);
  });

  it("finds the status and the connections that earlier versions read in this version's client", () => {
    const { connection, connections, hasGivenUp, status } = new Redis({ lazyConnect: true })[HANDLE].core;
    assert.deepEqual([status, hasGivenUp, connections.length], ['wait', false, 1]);
    assert.equal(connections[0], connection);
    assert.equal(typeof connection.refreshObservers, 'function');
  });
});
