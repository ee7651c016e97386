'use strict';

const READINGS = 5;

/**
 * Returns the bytes that V8's heap uses without garbage. After a collection, V8 sometimes reports a page of 256 kB or two
 * too many, so the lowest of several readings counts.
 * @param {() => void} [collectGarbage] by default the function of `--expose-gc`
 */
function settledHeap(collectGarbage = /** @type {any} */ (globalThis).gc) {
  let lowest = Infinity;
  for (let i = 0; i < READINGS; i++) {
    collectGarbage();
    lowest = Math.min(lowest, process.memoryUsage().heapUsed);
  }
  return lowest;
}

module.exports = { settledHeap };
