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

for (const top of ['cli', 'scripts']) {
  it(`the folders of ${top}/ import only from those that ARCHITECTURE.md lists after them`, () => {
    const order = documentedOrder(top);
    const entries = fs.readdirSync(path.join(ROOT, top), { withFileTypes: true });
    const folders = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
    assert.deepEqual([...order].sort(), folders.sort());

    const files = fs.readdirSync(path.join(ROOT, top), { recursive: true });
    const rankOf = (file) => order.indexOf(file.split('/')[0]);
    const upward = files
      .filter((file) => file.endsWith('.js') && !file.includes('node_modules'))
      .flatMap((file) =>
        Array.from(read(`${top}/${file}`).matchAll(/require\('(\.[^']*)'\)/g))
          .map(([, wanted]) => path.join(path.dirname(file), wanted))
          .filter((imported) => !imported.startsWith('..') && rankOf(imported) < rankOf(file))
          .map((imported) => `${file} imports ${imported}`)
      );
    assert.deepEqual(upward, []);
  });
}
