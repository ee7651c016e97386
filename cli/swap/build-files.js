'use strict';

// Plans the changes to the Dockerfiles and ignore files of an app.

const fs = require('node:fs');
const path = require('node:path');
const { dockerfilesIn, parseInstructions } = require('./dockerfile');
const { withException, withoutException } = require('./dockerignore');
const { ENCODING } = require('./package-json');
const { addVendorLines, removeVendorLines } = require('./vendor-in-image');

/** @typedef {import('./plan').Edit} Edit */

/** How far above the app a Dockerfile of a monorepo is looked for. */
const MAX_PARENT_LEVELS = 3;

/**
 * @param {string} dir
 * @param {string[]} names
 * @returns {{name: string, file: string, text: string}[]} the files that exist; a link and its target count as one
 */
function readFiles(dir, names) {
  const existing = names.filter((name) => fs.existsSync(path.join(dir, name)));
  const byRealPath = new Map(existing.map((name) => [fs.realpathSync(path.join(dir, name)), name]));
  return [...byRealPath.values()].map((name) => {
    const file = path.join(dir, name);
    return { name, file, text: fs.readFileSync(file, ENCODING) };
  });
}

/** @param {string} dir of the app */
function readBuildFiles(dir) {
  const names = dockerfilesIn(dir);
  const ignoreNames = ['.dockerignore', '.containerignore', ...names.map((name) => `${name}.dockerignore`)];
  return { dockerfiles: readFiles(dir, names), ignoreFiles: readFiles(dir, ignoreNames) };
}

/**
 * Reports Dockerfiles above the app that copy its package.json. They are outside the app, so they are not changed.
 * @param {string} dir of the app
 * @returns {string[]}
 */
function parentDockerfileWarnings(dir) {
  const warnings = [];
  let parent = dir;
  for (let level = 0; level < MAX_PARENT_LEVELS && !fs.existsSync(path.join(parent, '.git')); level++) {
    parent = path.dirname(parent);
    const app = path.relative(parent, dir);
    for (const { file, text } of readFiles(parent, dockerfilesIn(parent, 0))) {
      if (text.includes(`${app}/vendor`)) continue;
      const copy = parseInstructions(text).find(({ body }) => body.includes(`${app}/package`));
      if (copy)
        warnings.push(
          `${path.relative(dir, file)}:${copy.line}: this line copies the app's package.json. Copy ${app}/vendor next to it, or the install will fail.`
        );
    }
  }
  return warnings;
}

/**
 * @param {string} dir of the app
 * @param {string} tarball its file name in vendor/
 * @returns {{edits: Edit[], warnings: string[]}} each warning names a line that the user has to check
 */
function planVendorInImages(dir, tarball) {
  const { dockerfiles, ignoreFiles } = readBuildFiles(dir);
  const hasPackageIn = (/** @type {string} */ folder) => {
    const subfolder = path.resolve(dir, `./${folder}`);
    return subfolder.startsWith(dir + path.sep) && fs.existsSync(path.join(subfolder, 'package.json'));
  };
  const edits = ignoreFiles.map(({ file, text }) => ({ file, texts: [text, withException(text, tarball)] }));
  const warnings = parentDockerfileWarnings(dir);
  for (const { name, file, text } of dockerfiles) {
    const { versions, uncertainLines } = addVendorLines(text, { tarball, hasPackageIn });
    edits.push({ file, texts: [text, ...versions] });
    for (const line of uncertainLines)
      warnings.push(
        `${name}:${line}: check this line. If it installs the app's dependencies, it needs the folder vendor/ next to package.json: add a COPY instruction for vendor before it.`
      );
  }
  return { edits, warnings };
}

/**
 * @param {string} dir of the app
 * @returns {Edit[]} the edits that reverse `planVendorInImages`
 */
function planVendorRemoval(dir) {
  const { dockerfiles, ignoreFiles } = readBuildFiles(dir);
  return [
    ...ignoreFiles.map(({ file, text }) => ({ file, texts: [text, withoutException(text)] })),
    ...dockerfiles.map(({ file, text }) => ({ file, texts: [text, ...removeVendorLines(text)] }))
  ];
}

module.exports = { planVendorInImages, planVendorRemoval };
