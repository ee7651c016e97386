'use strict';

// Plans the changes to the Dockerfiles and ignore files of an app.

const fs = require('node:fs');
const path = require('node:path');
const { addCopyLines, findMissingCopies, removeCopyLines } = require('./copy-lines');
const { dockerfilesIn, parseInstructions } = require('./dockerfile');
const { withException, withoutException } = require('./dockerignore');
const { ENCODING } = require('./package-json');

/** @typedef {import('./plan').Edit} Edit */
/** @typedef {import('./needed-files').Needed} Needed */
/** @typedef {{name: string, file: string, text: string}} BuildFile */

/** How far above the app a Dockerfile of a monorepo is looked for. */
const MAX_PARENT_LEVELS = 3;

/**
 * @param {string} dir
 * @param {string[]} names
 * @returns {BuildFile[]} the text files that exist; a link and its target count as one
 */
function readFiles(dir, names) {
  const existing = names.filter((name) => fs.existsSync(path.join(dir, name)));
  const byRealPath = new Map(existing.map((name) => [fs.realpathSync(path.join(dir, name)), name]));
  return [...byRealPath.values()].flatMap((name) => {
    const file = path.join(dir, name);
    const text = fs.readFileSync(file, ENCODING);
    return text.includes('\0') ? [] : { name, file, text };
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
 * @param {Needed} needed
 * @returns {string[]}
 */
function parentDockerfileWarnings(dir, { source }) {
  const warnings = [];
  let parent = dir;
  for (let level = 0; level < MAX_PARENT_LEVELS && !fs.existsSync(path.join(parent, '.git')); level++) {
    parent = path.dirname(parent);
    const app = path.relative(parent, dir);
    for (const { file, text } of readFiles(parent, dockerfilesIn(parent, 0))) {
      if (text.includes(`${app}/${source}`)) continue;
      const copy = parseInstructions(text).find(({ body }) => body.includes(`${app}/package`));
      if (copy)
        warnings.push(
          `${path.relative(dir, file)}:${copy.line}: this line copies the app's package.json. ` +
            `Copy ${app}/${source} next to it, or the install will fail.`
        );
    }
  }
  return warnings;
}

/**
 * @param {string} dir of the app
 * @returns {(folder: string) => boolean} whether a subfolder of the app has its own package.json
 */
const packagesIn = (dir) => (folder) => {
  const subfolder = path.resolve(dir, `./${folder}`);
  return subfolder.startsWith(dir + path.sep) && fs.existsSync(path.join(subfolder, 'package.json'));
};

/**
 * @param {BuildFile} buildFile
 * @param {Needed[]} neededFiles
 * @param {(text: string, needed: Needed) => string[]} change returns the text after each step
 * @returns {Edit}
 */
function editFor({ file, text }, neededFiles, change) {
  const texts = [text];
  for (const needed of neededFiles) texts.push(...change(texts[texts.length - 1], needed));
  return { file, texts };
}

/**
 * Gives each install in the app's images the files that it needs.
 * @param {string} dir of the app
 * @param {{added: Needed[], removed: Needed[]}} changes
 * @returns {{edits: Edit[], warnings: string[]}} each warning names a line that the user has to check
 */
function planImages(dir, { added, removed }) {
  const { dockerfiles, ignoreFiles } = readBuildFiles(dir);
  const hasPackageIn = packagesIn(dir);

  const edits = ignoreFiles.map((ignoreFile) =>
    editFor(ignoreFile, [...removed, ...added], (text, needed) => [
      (added.includes(needed) ? withException : withoutException)(text, needed)
    ])
  );

  const warnings = added.flatMap((needed) => parentDockerfileWarnings(dir, needed));
  for (const dockerfile of dockerfiles) {
    const edit = editFor(dockerfile, [...removed, ...added], (text, needed) =>
      added.includes(needed) ? addCopyLines(text, { needed, hasPackageIn }) : removeCopyLines(text, needed)
    );
    edits.push(edit);

    const text = edit.texts[edit.texts.length - 1];
    for (const needed of added)
      for (const line of findMissingCopies(text, { needed, hasPackageIn }).uncertainLines)
        warnings.push(
          `${dockerfile.name}:${line}: check this line. ` +
            `If it installs the app's dependencies, it needs ${needed.title} next to package.json: ` +
            `add a COPY instruction for ${needed.source} before it.`
        );
  }
  return { edits, warnings };
}

/**
 * @param {string} dir of the app
 * @param {Needed[]} neededFiles
 * @returns {string[]} the installs that are certain to lack one of the files
 */
function checkImages(dir, neededFiles) {
  const { dockerfiles, ignoreFiles } = readBuildFiles(dir);
  const hasPackageIn = packagesIn(dir);
  return neededFiles.flatMap((needed) => [
    ...ignoreFiles
      .filter(({ text }) => withException(text, needed) !== text)
      .map(
        ({ name }) => `${name} excludes ${needed.file}, which the install needs. Add: ${needed.exception}`
      ),
    ...dockerfiles.flatMap(({ name, text }) =>
      findMissingCopies(text, { needed, hasPackageIn }).additions.map(
        ({ line, instruction }) =>
          `${name}:${line}: this install fails without ${needed.title}. Add before it: ${instruction}`
      )
    )
  ]);
}

/**
 * @param {string} dir of the app
 * @param {string} deleted the name of a file that the plan deletes
 * @param {Edit[]} edits of the plan
 * @returns {string[]} the Dockerfiles that name the file in a line of their own
 */
function checkDeletion(dir, deleted, edits) {
  return readBuildFiles(dir)
    .dockerfiles.filter(({ file, text }) =>
      (edits.find((edit) => edit.file === file)?.texts.at(-1) ?? text).includes(deleted)
    )
    .map(
      ({ name }) => `${name} names ${deleted}, which is deleted. Remove it there, or the build will fail.`
    );
}

module.exports = { checkDeletion, checkImages, planImages };
