'use strict';

// `swap --undo` removes the tarball, the override and the undo file that `swap` added. If that leaves vendor/ empty,
// it also removes the COPY lines that `swap` added.

const fs = require('node:fs');
const path = require('node:path');
const { isDeepStrictEqual } = require('node:util');
const { CommandLineError } = require('../terminal/command-line-error');
const { helpersBeforeSwap, lockedIn, presentHelpers, undoFileText } = require('./before-swap');
const { checkDeletion, checkImages, planImages } = require('./build-files');
const { checkNewVersion, checkOldVersion } = require('./helpers-version');
const { locksOf } = require('./lock-files');
const { withoutOverridden } = require('./lock-files/pnpm');
const { withoutHelpers } = require('./lock-files/yarn');
const { ALIAS, HELPERS, UNDO_FILE, WORKSPACE_FILE } = require('./names');
const { NEEDED_WORKSPACE, neededTarball } = require('./needed-files');
const { hasOurOverride, presentOverride } = require('./override');
const { checkOwnChanges } = require('./own-changes');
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
const { planUndo } = require('./undo');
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
  vendored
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
 * @property {string[]} buildFailures why the images of an app that needs no change cannot be built
 * @property {string[]} removed this package's tarballs in vendor/ that are no longer referenced
 * @property {string} [added] the tarball to copy to vendor/
 * @property {string[]} systems the platforms that the tarball supports
 * @property {{section: string, range: string}[]} pins the overrides that the user wrote
 * @property {string} [version] of the helpers that an undo brings back
 */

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
 * Checks the helpers that the swap replaces, and saves them for an undo.
 * @param {string} dir of an app that is not swapped
 * @param {boolean} [allowsNewer]
 * @returns {{edits: Edit[], warnings: string[]}}
 */
function planFirstSwap(dir, allowsNewer) {
  const helpers = presentHelpers(dir);
  const inLocks = locksOf(dir).map((lock) => lockedIn(lock, helpers.dependencies));
  if (inLocks.some((locked) => !isDeepStrictEqual(locked, inLocks[0])))
    throw new CommandLineError(
      `package-lock.json and npm-shrinkwrap.json differ for ${HELPERS}, so swap cannot tell which version an undo ` +
        'must restore. npm 10 and 11 ignore the first file, and npm 12 ignores the second. ' +
        'Delete the one that your npm ignores, and run this command again. Nothing was changed.'
    );
  const version = helpers.locked?.version;
  const warnings = helpers.dependencies.flatMap(({ range }) => checkOldVersion(range, version));
  const [untested] = checkNewVersion(helpers.dependencies[0].range, version);
  if (untested && !allowsNewer) throw new CommandLineError(`${untested} Nothing was changed.`);
  warnings.push(...checkOwnChanges(dir));
  return { edits: [editOf(dir, UNDO_FILE, () => undoFileText(helpers))], warnings };
}

/**
 * A merge can bring newer helpers. The app is swapped already, so a refusal would not protect it.
 * @param {string} dir of a swapped app
 * @returns {string[]} warnings
 */
function checkMergedHelpers(dir) {
  try {
    const helpers = helpersBeforeSwap(dir);
    return helpers ? checkNewVersion(helpers.dependencies[0].range, helpers.locked?.version) : [];
  } catch (error) {
    // A damaged undo file must not prevent an update.
    if (error instanceof CommandLineError) return error.explanation;
    throw error;
  }
}

/**
 * @param {string} dir of the app
 * @param {{undo?: boolean, spec?: string, vendor?: string, 'allow-newer'?: boolean}} flags
 * @returns {Plan}
 */
function planChange(dir, { undo, spec, vendor, 'allow-newer': allowsNewer }) {
  const { file, text, manifest } = readManifest(dir);
  const entries = helperDependencies(manifest);
  if (entries.length === 0) {
    throw new CommandLineError(
      `${file} does not depend on ${HELPERS}, so there is nothing to swap. ` +
        'Specify the folder of a jambonz app.'
    );
  }

  const wasSwapped = entries.some(({ range }) => isSwapped(dir, range));
  const back = undo && wasSwapped ? planUndo(dir, spec) : undefined;
  const first = undo || wasSwapped ? undefined : planFirstSwap(dir, allowsNewer);
  const warnings = (back ?? first)?.warnings ?? [];
  if (wasSwapped && !undo && !allowsNewer) warnings.push(...checkMergedHelpers(dir));
  const systems = vendor ? systemsIn(vendor) : systemsOfSpec(dir, spec ?? entries[0].range);

  // Change the dependency in each section of package.json.
  const wanted = vendor ? specOf(vendor) : spec;
  let edited = text;
  for (const { section, range } of entries) {
    const hasWantedSpec = wanted === undefined || wanted === range;
    const isUpToDate = undo ? !isSwapped(dir, range) : isSwapped(dir, range) && hasWantedSpec;
    if (isUpToDate) continue;
    edited = withDependency(edited, section, back?.rangeIn(section) ?? wanted ?? ALIAS);
  }

  // The user has changed the app's own overrides to this package, or the swap has.
  for (const { section, range } of back?.pins ?? [])
    if (helperPins(manifest).some((pin) => pin.section === section && pin.range !== range))
      edited = withDependency(edited, section, range);

  // yarn and pnpm also need an override, and their lock file must lose an earlier one.
  const manager = managerOf(dir, packageManager(dir).lockFile);
  const edits = edited === text ? [] : [{ file, texts: [text, edited] }];
  const ranges = helperDependencies(parse(edited)).map(({ range }) => range);
  const override = undo ? undefined : ranges[0];
  if (edits.length > 0 && manager === 'yarn') {
    const own = back?.pins.find(({ section }) => section === 'resolutions');
    edits[0].texts.push(withResolution(edited, override ?? own?.range));
    if (!undo) edits.push(editOf(dir, 'yarn.lock', withoutHelpers));
  }
  if (edits.length > 0 && manager === 'pnpm') {
    const pnpm = planOverride(dir, edited, override, back?.pins);
    edits[0].texts.push(pnpm.manifest);
    edits.push(pnpm.workspace);
    warnings.push(...pnpm.warnings);
    // If the override stays the same, pnpm does not resolve the removed entries again.
    if (override)
      edits.push(
        editOf(dir, 'pnpm-lock.yaml', (lock) => (lock.includes(override) ? lock : withoutOverridden(lock)))
      );
  }

  // The undo file is written first and deleted last, so that a failed write does not lose it. An undo can be repeated
  // until package.json has changed, so that file follows the others.
  if (first) edits.unshift(...first.edits);
  if (back)
    edits.push(
      ...back.edits,
      ...edits.splice(0, 1),
      editOf(dir, UNDO_FILE, () => '')
    );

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
  const adaptsImages = vendor || edits.length > 0;
  const images = adaptsImages ? planBuild(dir, { vendor, removed, workspace }) : { edits: [], warnings: [] };

  return {
    edits: [...edits, ...images.edits].filter(({ texts }) => texts.at(-1) !== texts[0]),
    warnings: [...warnings, ...images.warnings],
    buildFailures: adaptsImages || undo ? [] : checkBuild(dir, ranges[0]),
    removed,
    added: vendor && isNew(dir, vendor) ? vendor : undefined,
    systems,
    version: back?.version,
    pins: helperPins(parse(edited)).filter(({ section }) => !(manager && section === 'resolutions'))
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
    if (text.trim() === '' && [WORKSPACE_FILE, UNDO_FILE].includes(path.basename(file))) fs.rmSync(file);
    else fs.writeFileSync(file, text, ENCODING);
  }
  for (const file of removed) removeFile(file);
}

module.exports = { applyPlan, planChange };
