'use strict';

// An install in an image needs a file such as the tarball next to package.json. This module follows only where a
// Dockerfile puts those two. Where the missing line is certain, it returns that line; it reports every other
// install.

const { posix } = require('node:path');
const { assignVariables, expand, flagValue, parseInstructions, wordsOf } = require('./dockerfile');
const { matchesGlob } = require('./dockerignore');
const { installsIn, resolveInImage } = require('./install-commands');

/** @typedef {import('./needed-files').Needed} Needed */

/**
 * @typedef {object} Stage
 * @property {string} workdir
 * @property {Map<string, string>} variables
 * @property {string[]} files the paths of the app's manifests and of the needed file in this stage
 */

/**
 * @typedef {object} App
 * @property {Needed} needed
 * @property {(folder: string) => boolean} hasPackageIn whether a subfolder of the app has its own package.json
 */

/** pnpm can fetch dependencies with the lock file alone. */
const MANIFESTS = ['package.json', 'pnpm-lock.yaml'];
/** Stands for the working directory of the base image, which the Dockerfile does not show. */
const INHERITED_WORKDIR = '/$WORKDIR';

/**
 * @param {string[]} files the absolute paths of the known files in the build context or in another stage
 * @param {string} source a path or a pattern
 * @param {string} target an absolute path
 * @returns {string[]} the paths that those files have after a COPY or a bind mount
 */
function copied(files, source, target) {
  const pattern = posix.resolve('/', source);
  return files.flatMap((file) => {
    if (matchesGlob(pattern, file))
      return posix.basename(target) === posix.basename(file)
        ? target
        : posix.join(target, posix.basename(file));
    // Docker copies the contents of a folder, not the folder itself.
    for (let folder = posix.dirname(file); ; folder = posix.dirname(folder)) {
      const isMatch = folder === '/' ? pattern === '/' : matchesGlob(pattern, folder);
      if (isMatch) return posix.join(target, posix.relative(folder, file));
      if (folder === '/') return [];
    }
  });
}

/**
 * @param {string} source
 * @param {string} dir in which the install runs
 * @param {string} workdir
 * @returns {string | undefined} the instruction that copies the source there, unless the path is uncertain
 */
function copyInstruction(source, dir, workdir) {
  const relative = posix.relative(workdir, posix.join(dir, source));
  const target = relative.startsWith('..') ? posix.join(dir, source) : `./${relative}`;
  return /[$~]/.test(target) ? undefined : `COPY ${source} ${target}`;
}

class Build {
  /** @type {{line: number, instruction: string}[]} the instructions to insert, each before its line */
  additions = [];
  /** @type {number[]} the lines that the user has to check */
  uncertainLines = [];
  /** @type {Map<string, Stage>} by name and by index */
  #stages = new Map();
  #stageCount = 0;
  /** @type {Stage} */
  #stage = { workdir: INHERITED_WORKDIR, variables: new Map(), files: [] };
  #globalVariables = this.#stage.variables;
  #hasInstall = false;
  /** @type {number | undefined} the first RUN that has a manifest but not the needed file, and may install through a script */
  #possibleInstall;
  #app;

  /**
   * @param {string} text of a Dockerfile
   * @param {App} app
   */
  constructor(text, app) {
    this.#app = app;
    for (const instruction of parseInstructions(text)) this.#follow(instruction);
    if (!this.#hasInstall && this.#possibleInstall) this.uncertainLines.push(this.#possibleInstall);
  }

  /** @param {import('./dockerfile').Instruction} instruction */
  #follow(instruction) {
    const { keyword, line } = instruction;
    const stage = this.#stage;
    const body = expand(instruction.body, stage.variables);
    const flags = instruction.flags.map((flag) => expand(flag, stage.variables));
    if (keyword === 'FROM') this.#startStage(wordsOf(expand(instruction.body, this.#globalVariables)));
    else if (keyword === 'ARG' || keyword === 'ENV') assignVariables(instruction, stage.variables);
    else if (keyword === 'WORKDIR') stage.workdir = resolveInImage(stage.workdir, wordsOf(body).join(' '));
    else if (keyword === 'COPY' || keyword === 'ADD') this.#copy(wordsOf(body.split('\n')[0]), flags);
    else if (['RUN', 'CMD', 'ENTRYPOINT'].includes(keyword)) this.#run({ keyword, flags, body, line });
    else if (keyword === 'ONBUILD' && installsIn(body, stage.workdir).length > 0)
      this.uncertainLines.push(line);
  }

  /** @param {string[]} words of FROM */
  #startStage([image = '', , name]) {
    const parent = this.#stages.get(image.toLowerCase());
    this.#stage = structuredClone(
      parent ?? { workdir: INHERITED_WORKDIR, variables: this.#globalVariables, files: [] }
    );
    this.#stages.set(String(this.#stageCount++), this.#stage);
    if (name) this.#stages.set(name.toLowerCase(), this.#stage);
  }

  /**
   * @param {string | undefined} from the name of a stage, or undefined for the build context
   * @returns {string[]}
   */
  #filesIn(from) {
    if (from !== undefined) return this.#stages.get(from.toLowerCase())?.files ?? [];
    return [...MANIFESTS, this.#app.needed.file].map((file) => `/${file}`);
  }

  /**
   * @param {string[]} words
   * @param {string[]} flags
   */
  #copy(words, flags) {
    const target = resolveInImage(this.#stage.workdir, words.at(-1) ?? '.');
    const from = flagValue(flags, '--from');
    const excluded = flags.flatMap((flag) => flagValue([flag], '--exclude') ?? []);
    const files = this.#filesIn(from).filter(
      (file) => !excluded.some((one) => copied([file], one, '/').length > 0)
    );

    for (const source of words.slice(0, -1)) {
      this.#stage.files.push(...copied(files, source, target));
      const folder = source.replace(/\/(?:package[^/]*|\*)?$/, '');
      // If the source is another package in a subfolder, its install does not need the file. So the file counts
      // as present there.
      if (from === undefined && this.#app.hasPackageIn(folder))
        this.#stage.files.push(this.#neededIn(target));
    }
  }

  /** @param {string} dir */
  #neededIn(dir) {
    return posix.join(dir, this.#app.needed.file);
  }

  /**
   * @param {string[]} flags of RUN
   * @returns {string[]} the known files that its bind mounts provide
   */
  #mountedFiles(flags) {
    return flags.flatMap((flag) => {
      const fields = flagValue([flag], '--mount')?.replace(/["']/g, '').split(',') ?? [];
      const mount = Object.fromEntries(fields.map((field) => field.split('=')));
      const target = mount.target ?? mount.dst ?? mount.destination;
      if (!target || (mount.type ?? 'bind') !== 'bind') return [];
      const source = mount.source ?? mount.src ?? '.';
      return copied(this.#filesIn(mount.from), source, resolveInImage(this.#stage.workdir, target));
    });
  }

  /** @param {import('./dockerfile').Instruction} instruction */
  #run({ keyword, flags, body, line }) {
    const { workdir, files } = this.#stage;
    const mounted = this.#mountedFiles(flags);
    const has = (/** @type {string} */ file) => files.includes(file) || mounted.includes(file);
    const hasManifest = (/** @type {string} */ dir) => MANIFESTS.some((name) => has(posix.join(dir, name)));

    if (keyword === 'RUN' && hasManifest(workdir) && !has(this.#neededIn(workdir)))
      this.#possibleInstall ??= line;

    for (const { dir, manager, namesPackages } of installsIn(body, workdir)) {
      if (namesPackages && !hasManifest(dir)) continue;
      this.#hasInstall = true;

      const { source, manager: onlyManager = manager } = this.#app.needed;
      if (manager !== onlyManager || has(this.#neededIn(dir))) continue;

      const instruction = hasManifest(dir) ? copyInstruction(source, dir, workdir) : undefined;
      if (instruction) {
        this.additions.push({ line, instruction });
        files.push(this.#neededIn(dir));
      } else if (!this.#app.hasPackageIn(posix.relative(workdir, dir))) this.uncertainLines.push(line);
    }
  }
}

/**
 * @param {string} text of a Dockerfile
 * @param {App} app
 * @returns {Pick<Build, 'additions' | 'uncertainLines'>}
 */
function findMissingCopies(text, app) {
  const { additions, uncertainLines } = new Build(text, app);
  return { additions, uncertainLines: [...new Set(uncertainLines)] };
}

/**
 * @param {string} text of a Dockerfile
 * @param {App} app
 * @returns {string[]} the text after each added instruction
 */
function addCopyLines(text, app) {
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  const comment = app.needed.comment ? app.needed.comment + newline : '';
  const lines = text.split(/(?<=\n)/);
  return findMissingCopies(text, app).additions.map(({ line, instruction }, added) => {
    lines.splice(line - 1 + added, 0, comment + instruction + newline);
    return lines.join('');
  });
}

/**
 * Removes the added instructions, which would fail the build once the file is gone.
 * @param {string} text of a Dockerfile
 * @param {Needed} needed
 * @returns {string[]} the text after each removed instruction
 */
function removeCopyLines(text, needed) {
  const { comment, source } = needed;
  const added = new RegExp(`^${comment ? `${comment}\\r?\\n` : ''}COPY ${source} \\S*/${source}\\r?\\n`, 'm');
  if (!added.test(text)) return [];
  const shorter = text.replace(added, '');
  return [shorter, ...removeCopyLines(shorter, needed)];
}

module.exports = { addCopyLines, findMissingCopies, removeCopyLines };
