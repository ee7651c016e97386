'use strict';

// A primary and its successor behind one address, as a managed service offers them.

const { startClosingProxy } = require('../../scripts/servers/closing-proxy');
const { proxiesFor, redisFor } = require('./fixtures');
const { REFUSALS } = require('./write-refusals');

/**
 * The successor has none of the primary's data. `demote()` makes the primary a replica, and after `move()`, new
 * connections to `address` reach the successor.
 * @param {import('node:test').TestContext} t
 * @param {import('../../scripts/servers/closing-proxy').Closing} [closing] how the replica closes a connection that writes
 */
async function demotionFor(t, closing) {
  const [old, next] = await Promise.all([redisFor(t), redisFor(t)]);
  const [proxy] = (await proxiesFor(t, [old])).proxies;
  const closer = closing && (await startClosingProxy(proxy, closing));
  t.after(() => closer?.stop());
  const { host, port } = closer ?? proxy;
  return {
    old,
    next,
    proxy,
    address: { host, port },
    demote: () => REFUSALS.READONLY(old),
    move() {
      proxy.target = next;
    }
  };
}

module.exports = { demotionFor };
