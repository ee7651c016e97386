'use strict';

// Lists the project's files, in a clone or in any other copy of the source.

const fs = require('node:fs');
const path = require('node:path');
const { gitOutput } = require('./git');
const { ROOT } = require('./root');

/**
 * Understands the forms that this project uses: `name`, `folder/` and `*.extension`. Other lines match nothing.
 * @param {string} line of a .gitignore
 * @param {fs.Dirent} entry
 */
function ignores(line, entry) {
  if (line.startsWith('*')) return entry.name.endsWith(line.slice(1));
  return line === entry.name || (entry.isDirectory() && line === `${entry.name}/`);
}

/**
 * @param {string} folder relative to the root
 * @param {string[]} inherited the lines of .gitignore that apply from the folders above
 * @returns {string[]}
 */
function filesBelow(folder, inherited) {
  const ignoreFile = path.join(ROOT, folder, '.gitignore');
  const own = fs.existsSync(ignoreFile) ? fs.readFileSync(ignoreFile, 'utf8').split(/\r?\n/) : [];
  const lines = [...inherited, ...own];

  return fs
    .readdirSync(path.join(ROOT, folder), { withFileTypes: true })
    .filter((entry) => !lines.some((line) => ignores(line, entry)))
    .flatMap((entry) => {
      const name = path.join(folder, entry.name);
      return entry.isDirectory() ? filesBelow(name, lines) : [name];
    });
}

/** Git also lists a file whose deletion is not staged. @param {string} name */
const isFile = (name) => fs.lstatSync(path.join(ROOT, name), { throwIfNoEntry: false })?.isFile();

/**
 * Lists the files that are not ignored, whether they are committed or not.
 * @param {RegExp | ((name: string) => boolean)} [wanted] selects files by their path, which is relative to the root
 * @returns {string[]} the sorted paths
 * @throws {Error} if there is none, because a check of no files would pass
 */
function projectFiles(wanted = /./) {
  // Git also knows what a developer ignores outside .gitignore.
  const fromGit = gitOutput('ls-files', '-z', '--cached', '--others', '--exclude-standard');
  const names = [...new Set(fromGit?.split('\0') ?? filesBelow('', ['.git']))].filter(isFile);

  const found = names.filter(wanted instanceof RegExp ? (name) => wanted.test(name) : wanted);
  if (found.length === 0) throw new Error(`no file in ${ROOT} matches ${wanted}`);
  return found.sort();
}

/**
 * @param {string} folder the destination
 * @param {RegExp} [wanted] as for `projectFiles`
 */
function copyProjectFiles(folder, wanted) {
  for (const name of projectFiles(wanted)) fs.cpSync(path.join(ROOT, name), path.join(folder, name));
}

module.exports = { copyProjectFiles, projectFiles };
