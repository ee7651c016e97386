'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');

const ROOT = path.join(__dirname, '../..');
const read = (file) => fs.readFileSync(path.join(ROOT, file), 'utf8');

/** Returns the folders of `top` in the order of ARCHITECTURE.md. */
function documentedOrder(top) {
  const firstCells = read('ARCHITECTURE.md')
    .match(/^\| [^|]+/gm)
    .join();
  return Array.from(firstCells.matchAll(new RegExp(`\`${top}/([\\w-]+)/\``, 'g')), ([, folder]) => folder);
}

/** Returns the relative imports of the files in `top`, with both paths relative to that folder. */
function importsOf(top) {
  return fs
    .readdirSync(path.join(ROOT, top), { recursive: true })
    .filter((file) => file.endsWith('.js') && !file.includes('node_modules'))
    .flatMap((file) =>
      Array.from(read(`${top}/${file}`).matchAll(/require\('(\.[^']*)'\)/g), ([, wanted]) => ({
        file,
        imported: path.join(path.dirname(file), wanted)
      }))
    );
}

for (const top of ['cli', 'scripts']) {
  it(`the folders of ${top}/ import only from those that ARCHITECTURE.md lists after them`, () => {
    const order = documentedOrder(top);
    const entries = fs.readdirSync(path.join(ROOT, top), { withFileTypes: true });
    const folders = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
    assert.deepEqual([...order].sort(), folders.sort());

    const rankOf = (file) => order.indexOf(file.split('/')[0]);
    const upward = importsOf(top).filter(
      ({ file, imported }) => !imported.startsWith('..') && rankOf(imported) < rankOf(file)
    );
    assert.deepEqual(upward, []);
  });

  it(`${top}/ imports nothing from the tests`, () => {
    const fromTests = importsOf(top).filter(({ imported }) => imported.startsWith('../__test__'));
    assert.deepEqual(fromTests, []);
  });
}
