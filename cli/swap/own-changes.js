'use strict';

// Finds the app's patches and overrides of the helpers that a swap cannot take along.

const fs = require('node:fs');
const path = require('node:path');
const { HELPERS, WORKSPACE_FILE } = require('./names');
const { helperDependencies, helperPins, readIfPresent, readManifest } = require('./package-json');

/** The section of pnpm-workspace.yaml, up to an entry for the helpers. The next unindented key ends the section. */
const PATCHED_IN_WORKSPACE = new RegExp(`patchedDependencies:(?:(?!\\n\\w)[^])*?${HELPERS}[@"']`);

/** @param {string} key such as `NAME` or `NAME@^0.8.0` */
const namesHelpers = (key) => key === HELPERS || key.startsWith(`${HELPERS}@`);

/**
 * @param {string} dir of the app
 * @param {any} manifest
 * @returns {string[]} the files that have a patch of the helpers, or name one
 */
function patchesIn(dir, manifest) {
  const listed = { ...manifest.patchedDependencies, ...manifest.pnpm?.patchedDependencies };
  const isInManifest =
    Object.keys(listed).some(namesHelpers) ||
    [...helperDependencies(manifest), ...helperPins(manifest)].some(({ range }) =>
      range.startsWith('patch:')
    );
  return [
    ...(isInManifest ? ['package.json'] : []),
    ...(PATCHED_IN_WORKSPACE.test(readIfPresent(path.join(dir, WORKSPACE_FILE))) ? [WORKSPACE_FILE] : []),
    ...fs.globSync(`patches/${HELPERS.replace('/', '+')}+*.patch`, { cwd: dir })
  ];
}

/**
 * `helperPins` has the plain form of an override. npm also accepts a range in its key, and an object as its value.
 * @param {any} manifest
 * @returns {string[]} the keys of such overrides, if they set the helpers' version
 */
const otherOverrides = ({ overrides }) =>
  Object.entries(overrides ?? {}).flatMap(([key, value]) => {
    const range = key === HELPERS ? value?.['.'] : (value?.['.'] ?? value);
    return namesHelpers(key) && typeof range === 'string' && !range.startsWith('$') ? [key] : [];
  });

/**
 * @param {string} dir of an app that is not swapped
 * @returns {string[]} warnings
 */
function checkOwnChanges(dir) {
  const { manifest } = readManifest(dir);
  return [
    ...patchesIn(dir, manifest).map(
      (file) =>
        `The app patches ${HELPERS} (see ${file}), but this package does not get that change. ` +
        'Check whether the app needs it. Remove what is left of the patch, or the install can fail.'
    ),
    ...otherOverrides(manifest).map(
      (key) => `"overrides" also has "${key}". Remove that entry, or npm can fail with EOVERRIDE.`
    )
  ];
}

module.exports = { checkOwnChanges };
