'use strict';

// package-lock.json and npm-shrinkwrap.json. The entries are those of the section `packages`, by their location.

const { posix } = require('node:path');
const { commitIn } = require('../git-urls');
const { HELPERS, OURS } = require('../names');

/** @typedef {Record<string, any>} Packages */

/** @param {string} text @returns {any} nothing for a damaged file, such as one with a merge conflict */
function parsed(text) {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}

/** @param {string} folder @param {string} name */
const locationIn = (folder, name) => posix.join(folder, 'node_modules', name);

/**
 * Converts the tree of a lock file of version 1, as the first install with a current npm does.
 * @param {Record<string, any>} tree
 * @returns {[string, any][]}
 */
const flattened = (tree, folder = '') =>
  Object.entries(tree).flatMap(([name, { requires, dependencies = {}, ...entry }]) => [
    [locationIn(folder, name), { ...entry, dependencies: requires }],
    ...flattened(dependencies, locationIn(folder, name))
  ]);

/** @param {any} lock @returns {Packages} */
const packagesOf = (lock) => lock.packages ?? Object.fromEntries(flattened(lock.dependencies ?? {}));

/**
 * @param {Packages} packages
 * @param {string} folder
 * @param {string} name
 * @returns {string | undefined} the location of the copy that a `require` in that folder gets
 */
function resolve(packages, folder, name) {
  if (packages[locationIn(folder, name)]) return locationIn(folder, name);
  return folder === '' || folder === '.' ? undefined : resolve(packages, posix.dirname(folder), name);
}

/** @param {Packages} packages @param {string} location */
function isOurs(packages, location) {
  const { name, link, resolved, version } = packages[location];
  // Version 1 has no names, and gives the source as the version.
  return (link ? packages[resolved]?.name : name) === OURS || /\bredis-native\b/.test(version);
}

/** @type {import('.').Format['read']} */
function read(text, app) {
  const packages = packagesOf(parsed(text));
  const own = resolve(packages, app, HELPERS);
  if (!own || isOurs(packages, own)) return undefined;

  // The loop also visits the locations that it adds.
  const needed = new Set([own]);
  for (const location of needed)
    for (const name of Object.keys(packages[location].dependencies ?? {})) {
      const found = resolve(packages, location, name);
      if (found) needed.add(found);
    }
  const entries = Object.fromEntries([...needed].map((location) => [location, packages[location]]));
  return { version: packages[own].version, commit: commitIn(packages[own].resolved), entries };
}

/**
 * @param {string} text
 * @param {string} app
 * @param {Packages} [entries]
 * @returns {string}
 */
function restore(text, app, entries = {}) {
  const lock = parsed(text);
  const packages = { ...packagesOf(lock) };
  const current = resolve(packages, app, HELPERS);
  if (!current || !isOurs(packages, current)) return text;
  delete packages[current];

  const earlier = resolve(entries, app, HELPERS);
  for (const [location, entry] of Object.entries(entries)) packages[location] ??= entry;
  // In a workspace, another app's copy may have taken the earlier location.
  if (earlier && packages[String(resolve(packages, app, HELPERS))].version !== entries[earlier].version)
    packages[locationIn(app, HELPERS)] = entries[earlier];

  if (lock.packages)
    lock.packages = Object.fromEntries(Object.entries(packages).sort(([a], [b]) => a.localeCompare(b, 'en')));
  else if (earlier) {
    const { dependencies, ...entry } = entries[earlier];
    lock.dependencies[HELPERS] = { ...entry, requires: dependencies };
  } else delete lock.dependencies[HELPERS];
  return `${JSON.stringify(lock, null, /^[ \t]+/m.exec(text)?.[0])}\n`;
}

/**
 * @param {{version: string, dependencies?: object}} manifest of the installed helpers
 * @returns {import('.').Locked} for the lock file that the install after the swap creates
 */
const fromManifest = ({ version, dependencies }) => ({
  version,
  format: 'npm',
  entries: { [locationIn('', HELPERS)]: { version, dependencies } }
});

module.exports = { fromManifest, nameOf: () => 'npm', read, restore };
