'use strict';

// pnpm-lock.yaml. The entries are the app's own lines for the helpers, and blocks of the sections `packages` and
// `snapshots`. pnpm writes this file in one style, so its indentation shows its structure.

const { commitIn } = require('../git-urls');
const { HELPERS, OURS } = require('../names');

/**
 * @typedef {object} Entries
 * @property {string[]} own the app's lines for the helpers
 * @property {string} [override] the line of the app's own override
 * @property {Record<string, string>} users the helpers' version for each package that depends on them
 * @property {string[]} packages
 * @property {string[]} snapshots
 */

const SECTIONS = /** @type {const} */ (['packages', 'snapshots']);

/** The app's dependency. Version 5 of the file has two single lines instead: the range, and then the version. */
const OWN_LINES = new RegExp(`^ +'${HELPERS}':(?:\\n +specifier: .*\\n +version:)? (.*)$`, 'gm');
const OVERRIDE_LINE = new RegExp(`^ {2}'${HELPERS}': .*\\n`, 'm');
const USERS_LINE = new RegExp(`^ {6}'${HELPERS}': (\\d.*)`, 'm');
/** The line with which an override gives this package to another one. */
const OVERRIDDEN = new RegExp(`^( {6}'${HELPERS}': ).*(?:@file:|${OURS}).*(\\r?\\n|$)`, 'gm');

/**
 * @param {string} text
 * @param {string} name
 * @returns {string} the lines of that section. pnpm locks its own version in an earlier document of the file.
 */
const sectionOf = (text, name) =>
  text
    .slice(text.lastIndexOf('\n---\n') + 1)
    .split(/^(?=\S)/m)
    .find((section) => section.startsWith(`${name}:`)) ?? '';

/** @param {string} section @returns {string[]} */
const blocksOf = (section) =>
  section
    .split(/^(?= {2}\S)/m)
    .slice(1)
    .map((block) => block.trimEnd());

/** @param {string} block @returns {string} such as `debug@4.4.3`, without the versions of its peers */
const keyOf = (block) => /^ {2}'?\/?(.*?)(?:\(.*\))?'?:(?: \{\})?$/m.exec(block)?.[1] ?? '';

/** @param {string} block @returns {string} its key, with the versions of its peers */
const headOf = (block) => block.split('\n')[0].replace(/ \{\}$/, '');

/** @param {string} text @param {string} part @param {string} replacement */
function withLast(text, part, replacement) {
  const at = text.lastIndexOf(part);
  return text.slice(0, at) + replacement + text.slice(at + part.length);
}

/**
 * @param {string} text
 * @param {string} app
 * @returns {string} the part that lists the app's dependencies
 */
function importerOf(text, app) {
  const importers = sectionOf(text, 'importers');
  if (importers) return blocksOf(importers).find((block) => keyOf(block) === (app || '.')) ?? '';
  // Before version 9, only a workspace has that section.
  return text.slice(Math.max(0, text.search(/^(?:specifiers|\w*[dD]ependencies):/m))).split(/^packages:/m)[0];
}

/** @param {string} text */
const nameOf = (text) => `pnpm ${/^lockfileVersion: '?(\d+)/m.exec(text)?.[1]}`;

/** @type {import('.').Format['read']} */
function read(text, app) {
  const own = [...importerOf(text, app).matchAll(OWN_LINES)];
  const [packages, snapshots] = SECTIONS.map((name) => blocksOf(sectionOf(text, name)));
  const source = own.at(-1)?.[1] ?? '';
  const commit = commitIn(source);
  // For a git repository, only the package's block has the version.
  const fromGit = commit && packages.find((it) => keyOf(it).startsWith(HELPERS) && it.includes(commit));
  const [version] = (fromGit ? /(?<=^ {4}version: ).+/m.exec(fromGit) : /^\d[^(_]*/.exec(source)) ?? [];
  if (!version) return undefined;

  // The loop also visits the keys that it adds.
  const needed = new Set(packages.map(keyOf).filter((key) => key.startsWith(HELPERS)));
  // Version 5 has a slash before the version.
  for (const key of needed)
    for (const block of [...packages, ...snapshots].filter((one) => keyOf(one) === key))
      for (const [, name, wanted] of block.matchAll(/^ {6}'?([^\s']+)'?: (\d[^(\n]*)/gm))
        needed.add(`${name}@${wanted}`).add(`${name}/${wanted}`);

  const users = [...packages, ...snapshots].map((block) => [keyOf(block), USERS_LINE.exec(block)?.[1]]);
  const isNeeded = (/** @type {string} */ block) => needed.has(keyOf(block));
  /** @type {Entries} */
  const entries = {
    own: own.map(([lines]) => lines),
    override: OVERRIDE_LINE.exec(sectionOf(text, 'overrides'))?.[0],
    users: Object.fromEntries(users.filter(([, used]) => used)),
    packages: packages.filter(isNeeded),
    snapshots: snapshots.filter(isNeeded)
  };
  return { version, commit, entries };
}

/** pnpm rejects a tarball that no override references any more. @param {string} text */
const withoutOverridden = (text) => text.replace(OVERRIDDEN, '');

/**
 * A package that was added after the swap gets the app's version.
 * @param {string} block
 * @param {Entries} entries
 */
function withEarlierHelpers(block, { own, users }) {
  const earlier = users[keyOf(block)];
  // An update of the tarball removes that line until the next install.
  if (earlier && !block.includes(`'${HELPERS}':`))
    return block.replace(/^ {4}dependencies:$/m, (line) => `${line}\n      '${HELPERS}': ${earlier}`);
  return block.replace(OVERRIDDEN, (_, key, end) => key + (earlier ?? own.join().split(' ').at(-1)) + end);
}

/**
 * @param {string} text
 * @param {string} app
 * @param {Entries} [entries]
 * @returns {string}
 */
function restore(text, app, entries) {
  const importer = importerOf(text, app);
  if (!entries || importer.match(OWN_LINES)?.length !== entries.own.length || read(text, app, ''))
    return withoutOverridden(text);

  const own = [...entries.own];
  let restored = withLast(
    text,
    importer,
    importer.replace(OWN_LINES, () => String(own.shift()))
  );

  // pnpm 12 chooses the newest version of a package whose override has changed since the lock file was written.
  const overrides = sectionOf(restored, 'overrides');
  const others = overrides.replace(OVERRIDE_LINE, () => entries.override ?? '');
  restored = withLast(restored, overrides, blocksOf(others).length > 0 ? others : '');

  const isStillUsed = sectionOf(restored, 'importers').includes(OURS);
  for (const name of SECTIONS) {
    const section = sectionOf(restored, name);
    const kept = blocksOf(section)
      .filter((block) => isStillUsed || !keyOf(block).startsWith(OURS))
      .map((block) => withEarlierHelpers(block, entries));
    const present = new Set(kept.map(headOf));
    const blocks = [...kept, ...entries[name].filter((block) => !present.has(headOf(block)))];
    if (blocks.length === 0) continue;

    blocks.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : Number(keyOf(a) > keyOf(b))));
    const lines = `${name}:\n\n${blocks.join('\n\n')}`;
    restored = section ? withLast(restored, section.trimEnd(), lines) : `${restored.trimEnd()}\n\n${lines}\n`;
  }
  return restored;
}

module.exports = { nameOf, read, restore, withoutOverridden };
