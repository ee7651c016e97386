'use strict';

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { before, describe, it } = require('node:test');
const { promisify } = require('node:util');
const { binaryName } = require('../../lib/connection/native/find-native');
const { stageRoot } = require('../../scripts/pack');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { version } = require('../../package.json');
const { ERROR_CLASSES } = require('../support/error-classes');

const run = promisify(execFile);
const ROOT = path.join(__dirname, '../..');
const NAMES = ['createHelpers', 'Redis', 'Cluster', 'Command', 'print', ...ERROR_CLASSES];

/** Every way to load the package, under the name `NAME`; each prints one line of JSON. */
const WAYS = {
  'require()': {
    file: 'a.cjs',
    source: `
      const createHelpers = require('NAME');
      const { Redis } = require('NAME');
      tell([typeof createHelpers, typeof Redis, createHelpers.default === createHelpers]);
    `,
    expected: ['function', 'function', true]
  },
  'require() of a lazy name': {
    file: 'b.cjs',
    source: `tell([typeof require('NAME').createHelpers, Object.keys(require('NAME')).length]);`,
    expected: ['function', NAMES.length + 1]
  },
  'a default import and named ones': {
    file: 'd.mjs',
    source: `
      import all, { ${NAMES.join(', ')} } from 'NAME';
      tell([${NAMES.join(', ')}].map((one, i) => one === all[${JSON.stringify(NAMES)}[i]]));
    `,
    expected: NAMES.map(() => true)
  },
  'a deep require of lib/utils': {
    file: 'g.cjs',
    source: `
      const { noopLogger, CALL_SET } = require('NAME/lib/utils');
      tell([Object.keys(noopLogger), CALL_SET, require('NAME/lib/utils.js') === require('NAME/lib/utils')]);
    `,
    expected: [['info', 'debug', 'error'], 'active-call-sids', true]
  },
  'a deep import of lib/utils.js': {
    file: 'h.mjs',
    source: `
      import { makeCallKey } from 'NAME/lib/utils.js';
      import { noopLogger } from 'NAME/lib/utils';
      tell([makeCallKey('a', 'c'), typeof noopLogger.info]);
    `,
    expected: ['call:a:c', 'function']
  },
  'require() of package.json': {
    file: 'i.cjs',
    source: `tell(require('NAME/package.json').version);`,
    expected: version
  },
  'loading it twice, as clear-module does': {
    file: 'j.cjs',
    source: `
      const first = require('NAME');
      for (const file of Object.keys(require.cache)) delete require.cache[file];
      const second = require('NAME');
      tell([first !== second, typeof new second.Redis({ lazyConnect: true }).get]);
    `,
    expected: [true, 'function']
  }
};

/**
 * @param {() => string} folder of the project that has the package
 * @param {string} name that the package has there
 */
function defineImportTests(folder, name) {
  for (const [title, { file, source, expected }] of Object.entries(WAYS)) {
    it(title, async () => {
      const script = path.join(folder(), file);
      const tell = 'function tell(value) { console.log(JSON.stringify(value)); }\n';
      fs.writeFileSync(script, source.replaceAll('NAME', name) + tell);
      const { stdout } = await run(process.execPath, [script]);
      assert.deepEqual(JSON.parse(stdout), expected);
    });
  }
}

/**
 * What a user gets: the files that are published, and beside them the binary, which npm installs as a package of
 * its own.
 * @param {string} project
 * @param {string} name
 */
async function install(project, name) {
  const target = path.join(project, 'node_modules', name);
  await stageRoot(target);
  fs.copyFileSync(path.join(ROOT, binaryName()), path.join(target, binaryName()));
}

for (const name of ['@jambonz/redis-native', '@jambonz/realtimedb-helpers']) {
  describe(`installed as ${name}, this package is loaded by`, () => {
    const project = temporaryFolder('imports-');
    before(() => install(project, name));

    defineImportTests(() => project, name);
  });
}
