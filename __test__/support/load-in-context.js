'use strict';

// Loads the package as Jest does for each test file: in a new `node:vm` context, with new copies of its modules.
// Node's own modules and the addon are shared with the main context.

const fs = require('node:fs');
const { createRequire, wrap } = require('node:module');
const path = require('node:path');
const vm = require('node:vm');

/**
 * @param {Record<string, object>} [mocks] the modules to replace, as `jest.mock` does
 * @returns {any} the exports of the package; the context lives as long as they, or anything else from it, do
 */
function loadInContext(mocks = {}) {
  const context = vm.createContext({ Buffer, URL, URLSearchParams, console, process, queueMicrotask });
  const modules = new Map();

  const load = (file) => {
    if (modules.has(file)) return modules.get(file).exports;
    const module = vm.runInContext('({ exports: {} })', context);
    modules.set(file, module);

    const nodeRequire = createRequire(file);
    const localRequire = (name) => {
      if (Object.hasOwn(mocks, name)) return mocks[name];
      const found = nodeRequire.resolve(name);
      return found.endsWith('.js') ? load(found) : nodeRequire(name);
    };
    const run = vm.runInContext(wrap(fs.readFileSync(file, 'utf8')), context, file);
    run(module.exports, Object.assign(localRequire, nodeRequire), module, file, path.dirname(file));
    return module.exports;
  };

  // As in Jest, the context refers to its modules.
  context.modules = modules;
  return load(require.resolve('../..'));
}

module.exports = { loadInContext };
