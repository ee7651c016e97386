'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');

const ROOT = path.join(__dirname, '../..');
const headings = new Set(
  fs
    .readFileSync(path.join(ROOT, 'docs', 'troubleshooting.md'), 'utf8')
    .replace(/^## If calls fail$.*?(?=^## )/ms, '')
    .split('\n')
    .filter((line) => line.startsWith('### '))
    .map((line) => line.slice(4))
);

/**
 * @param {string} folder
 * @param {string} extension
 * @returns {string} without the files of tests
 */
function sourceOf(folder, extension) {
  return fs
    .readdirSync(path.join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(extension) && !/\btests\b/.test(name))
    .map((name) => fs.readFileSync(path.join(ROOT, folder, name), 'utf8'))
    .join('\n');
}

/** @param {string} text @param {RegExp} pattern with a group */
const all = (text, pattern) => [...new Set([...text.matchAll(pattern)].map(([, code]) => code))];

const javascript = sourceOf('lib', '.js');
const rust = sourceOf('src', '.rs');

it('index.d.ts declares every warning code', () => {
  const types = fs.readFileSync(path.join(ROOT, 'index.d.ts'), 'utf8');
  const declared = all(/type WarningCode =[\s\S]*?';/.exec(types)[0], /'(\w+)'/g);
  assert.ok(declared.length > 10);
  const given = [...all(rust, /[wW]arn(?:ing)?\(\s*"(\w+)"/g), ...all(javascript, /\bwarn\(\s*'(\w+)'/g)];
  assert.deepEqual(declared.sort(), [...new Set(given)].sort());
});

describe('docs/troubleshooting.md', () => {
  it('documents every code that the package uses', () => {
    // What begins with REDIS_NATIVE_ is a variable.
    const codes = all(`${javascript}\n${rust}`, /['"]((?:ERR_)?REDIS_(?!NATIVE_)[A-Z_]+)['"]/g);
    assert.ok(codes.includes('ERR_REDIS_DEADLINE') && codes.includes('REDIS_SENTINEL_POLLING'));
    assert.deepEqual(
      codes.filter((code) => !headings.has(code)),
      []
    );
  });

  it('documents every code that the types declare', () => {
    const types = fs.readFileSync(path.join(ROOT, 'index.d.ts'), 'utf8');
    const codes = all(types, /^ {4}\| '([A-Z_]+)'/gm);
    assert.ok(codes.length > 20);
    // A type may keep a code that nothing reports, so that programs which name it compile.
    const reported = `${javascript}\n${rust}`;
    assert.deepEqual(
      codes.filter((code) => !headings.has(code) && reported.includes(code)),
      []
    );
  });

  it('documents no unknown code', () => {
    const known = `${javascript}\n${rust}`;
    assert.deepEqual(
      [...headings].filter((code) => !known.includes(code)),
      []
    );
  });
});
