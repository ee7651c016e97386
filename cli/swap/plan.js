'use strict';

// `swap --undo` removes the tarball and the override that `swap` added. If that leaves vendor/ empty, it also removes
// the COPY lines that `swap` added.

const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { CommandLineError } = require('../terminal/command-line-error');
const { checkDeletion, checkImages, planImages } = require('./build-files');
const { checkHelpersVersion } = require('./helpers-version');
const { ALIAS, HELPERS, LAST_RANGE, WORKSPACE_FILE } = require('./names');
const { NEEDED_WORKSPACE, neededTarball } = require('./needed-files');
const { hasOurOverride, presentOverride } = require('./override');
const {
  ENCODING,
  helperDependencies,
  helperPins,
  parse,
  readIfPresent,
  readManifest,
  withDependency,
  withResolution
} = require('./package-json');
const { packageManager } = require('./package-manager');
const { planOverride } = require('./pnpm');
const {
  addFile,
  hasOtherFiles,
  isNew,
  isSwapped,
  pathOf,
  removeFile,
  specOf,
  storedTarball,
  systemsIn,
  systemsOfSpec,
  vendored,
  wasOurTarball
} = require('./vendor');

/**
 * @typedef {object} Edit
 * @property {string} file
 * @property {string[]} texts the current text (empty if the file does not exist), then the text after each change
 */

/**
 * @typedef {object} Plan
 * @property {Edit[]} edits
 * @property {string[]} warnings what the user has to check or change by hand
 * @property {string[]} removed this package's tarballs in vendor/ that are no longer referenced
 * @property {string} [added] the tarball to copy to vendor/
 * @property {string[]} systems the platforms that the tarball supports
 * @property {{section: string, range: string}[]} pins the overrides that the user wrote
 */

/** A line may end with CRLF, and the last one may have no line end. */
const REST_OF_LINE = '.*\\r?\\n?';

/**
 * Match the lock file entries of an earlier override. They must be removed: yarn would keep this package, whose
 * version satisfies the helpers' range, and pnpm rejects a tarball that no override references.
 */
const IN_YARN_LOCK = new RegExp(`^"?${HELPERS}@${REST_OF_LINE}(?:[ \\t]${REST_OF_LINE})*(?:\\r?\\n)?`, 'gm');
const IN_PNPM_LOCK = new RegExp(`^ {6}'${HELPERS}': .*@file:${REST_OF_LINE}`, 'gm');

/**
 * @param {string} dir
 * @param {string} lockFile
 * @returns {string | undefined} pnpm or yarn, unless the app is part of a workspace
 */
const managerOf = (dir, lockFile = '') =>
  path.dirname(lockFile) === path.resolve(dir)
    ? /^(?:pnpm|yarn)/.exec(path.basename(lockFile))?.[0]
    : undefined;

/**
 * Reads the range from before the swap from the last commit.
 * @param {string} dir
 * @param {string} section
 * @returns {string}
 */
function rangeBefore(dir, section) {
  try {
    const text = execFileSync('git', ['show', 'HEAD:./package.json'], {
      cwd: dir,
      encoding: ENCODING,
      stdio: ['ignore', 'pipe', 'ignore']
    });
    const known = helperDependencies(parse(text)).find((entry) => entry.section === section);
    if (known && !isSwapped(dir, known.range) && !wasOurTarball(dir, known.range)) return known.range;
  } catch {
    // Without git, a repository or that file, the previous range is unknown.
  }
  return LAST_RANGE;
}

/**
 * @param {string} dir of the app
 * @param {{undo?: boolean, spec?: string, vendor?: string}} flags
 * @returns {Plan}
 */
function planChange(dir, { undo, spec, vendor }) {
  const { file, text, manifest } = readManifest(dir);
  const entries = helperDependencies(manifest);
  if (entries.length === 0) {
    throw new CommandLineError(
      `${file} does not depend on ${HELPERS}, so there is nothing to swap. ` +
        'Specify the folder of a jambonz app.'
    );
  }

  const warnings = undo ? [] : entries.flatMap(({ range }) => checkHelpersVersion(dir, range));
  const systems = vendor ? systemsIn(vendor) : systemsOfSpec(dir, spec ?? entries[0].range);

  // Change the dependency in each section of package.json.
  const wanted = vendor ? specOf(vendor) : spec;
  let edited = text;
  for (const { section, range } of entries) {
    const hasWantedSpec = wanted === undefined || wanted === range;
    const isUpToDate = undo ? !isSwapped(dir, range) : isSwapped(dir, range) && hasWantedSpec;
    if (isUpToDate) continue;
    edited = withDependency(edited, section, wanted ?? (undo ? rangeBefore(dir, section) : ALIAS));
  }

  // yarn and pnpm also need an override, and their lock file must lose an earlier one.
  const manager = managerOf(dir, packageManager(dir).lockFile);
  const edits = edited === text ? [] : [{ file, texts: [text, edited] }];
  const ranges = helperDependencies(parse(edited)).map(({ range }) => range);
  const override = undo ? undefined : ranges[0];
  if (edits.length > 0 && manager === 'yarn') {
    edits[0].texts.push(withResolution(edited, override));
    edits.push(editOf(dir, 'yarn.lock', (lock) => lock.replace(IN_YARN_LOCK, '')));
  }
  if (edits.length > 0 && manager === 'pnpm') {
    const pnpm = planOverride(dir, edited, override);
    edits[0].texts.push(pnpm.manifest);
    edits.push(pnpm.workspace);
    warnings.push(...pnpm.warnings);
    edits.push(editOf(dir, 'pnpm-lock.yaml', (lock) => lock.replace(IN_PNPM_LOCK, '')));
  }

  // Remove the tarballs that are no longer referenced, and adapt the images.
  const { dependencies, devDependencies, optionalDependencies } = parse(edited);
  const specs = [dependencies, devDependencies, optionalDependencies].flatMap((all) =>
    Object.values(all ?? {})
  );
  const kept = new Set([...ranges, ...specs].map((range) => pathOf(dir, String(range))));
  const removed = entries
    .flatMap(({ range }) => storedTarball(dir, range) ?? [])
    .filter((old) => !kept.has(old));
  const workspace = edits.find((edit) => path.basename(edit.file) === WORKSPACE_FILE);
  const images =
    vendor || edits.length > 0
      ? planBuild(dir, { vendor, removed, workspace })
      : { edits: [], warnings: undo ? [] : checkBuild(dir, ranges[0]) };

  return {
    edits: [...edits, ...images.edits].filter(({ texts }) => texts.at(-1) !== texts[0]),
    warnings: [...warnings, ...images.warnings],
    removed,
    added: vendor && isNew(dir, vendor) ? vendor : undefined,
    systems,
    pins: helperPins(manifest).filter(({ section }) => !(manager && section === 'resolutions'))
  };
}

/**
 * Plans the changes to the app's images.
 * @param {string} dir of the app
 * @param {{vendor?: string, removed: string[], workspace?: Edit}} changes to the app
 * @returns {{edits: Edit[], warnings: string[]}}
 */
function planBuild(dir, { vendor, removed, workspace }) {
  const settings = workspace?.texts.at(-1) ?? readIfPresent(path.join(dir, WORKSPACE_FILE));

  /** @type {Parameters<typeof planImages>[1]} */
  const files = { added: [], removed: [] };
  if (vendor) files.added.push(neededTarball(path.basename(vendor)));
  else if (removed.length > 0 && !hasOtherFiles(dir, removed))
    files.removed.push(neededTarball(path.basename(removed[0])));
  // `hasOurOverride` reads the tarball, but a new one is not in vendor/ yet. So its name is compared instead.
  const namesNewTarball = vendor !== undefined && presentOverride(settings) === specOf(vendor);
  files[namesNewTarball || hasOurOverride(dir, settings) ? 'added' : 'removed'].push(NEEDED_WORKSPACE);

  const { edits, warnings } = planImages(dir, files);
  if (workspace?.texts[0] && settings.trim() === '')
    warnings.push(...checkDeletion(dir, WORKSPACE_FILE, edits));
  return { edits, warnings };
}

/**
 * @param {string} dir of an app that is already swapped
 * @param {string} range of its dependency
 * @returns {string[]} why its images cannot be built
 */
function checkBuild(dir, range) {
  const needed = vendored(dir, range) ? [neededTarball(path.basename(range))] : [];
  if (hasOurOverride(dir, readIfPresent(path.join(dir, WORKSPACE_FILE)))) needed.push(NEEDED_WORKSPACE);
  return checkImages(dir, needed);
}

/**
 * @param {string} dir
 * @param {string} name
 * @param {(text: string) => string} change
 */
function editOf(dir, name, change) {
  const file = path.join(dir, name);
  const text = readIfPresent(file);
  return { file, texts: [text, change(text)] };
}

/**
 * @param {string} dir
 * @param {Plan} plan
 */
function applyPlan(dir, { edits, removed, added }) {
  if (added) addFile(dir, added);
  for (const { file, texts } of edits) {
    const text = /** @type {string} */ (texts.at(-1));
    if (text.trim() === '' && file.endsWith('.yaml')) fs.rmSync(file);
    else fs.writeFileSync(file, text, ENCODING);
  }
  for (const file of removed) removeFile(file);
}

module.exports = { applyPlan, planChange };
