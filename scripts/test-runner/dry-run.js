'use strict';

// A test file that runs with `node --require` of this module only reports its tests: their bodies and all hooks are
// left out. So Node.js itself tells which tests a pattern selects, by rules that differ between its versions.

/** @type {Record<string, any>} */
const nodeTest = require('node:test');

const nothing = () => {};

/** @param {(...args: unknown[]) => unknown} define such as `it` */
function withoutBody(define) {
  return (/** @type {unknown[]} */ ...args) =>
    define(...args.map((arg) => (typeof arg === 'function' ? nothing : arg)));
}

// Without its `after` hooks, the file may not end by itself. The reporter writes synchronously, so it has finished
// by the next turn of the event loop. `--test-force-exit` would lose reports.
nodeTest.after(() => void setImmediate(() => process.exit()));

for (const hook of ['before', 'after', 'beforeEach', 'afterEach']) nodeTest[hook] = nothing;

for (const name of ['it', 'test']) {
  const define = nodeTest[name];
  nodeTest[name] = withoutBody(define);
  for (const variant of ['only', 'skip', 'todo']) nodeTest[name][variant] = withoutBody(define[variant]);
}
