'use strict';

const { isUtf8 } = require('node:buffer');
const path = require('node:path');
const { CommandLineError } = require('../shared/command-line-error');
const { confirmed } = require('../terminal/ask');
const { say, sayAsIs } = require('../terminal/say');
const { describeRuntimes } = require('./image');
const { findCopies } = require('./installed');
const { ALIAS, HELPERS, LAST_RANGE, isSwapped } = require('./names');
const { ENCODING, changedLines, helperDependencies, readManifest } = require('./package-json');
const { packageManager } = require('./package-manager');
const { applyPlan, planChange } = require('./plan');
const { isIgnored, specOf } = require('./vendor');
const { verify } = require('./verify');

const USAGE = `usage: redis-native swap [dir] [options]

Changes one line of dir/package.json (default: this folder), so that
${HELPERS} is this package; then verifies that every
require of it in node_modules gets this package. Run it again after the install:
where nothing is to change, it only verifies. An app with pnpm or yarn also gets
the override that makes other packages use the same copy. Before it asks, it
names the Node.js and the system of the app's image, and what would fail there.

  --vendor FILE  put FILE into dir/vendor, and depend on it: needs no registry.
                 A Dockerfile gets the line that copies the folder
  --yes          do not ask
  --dry-run      show the change and write nothing
  --undo         take it back, to the range of the last commit, or ${LAST_RANGE}
  --spec SPEC    depend on this instead of ${ALIAS},
                 e.g. file:../jambonz-redis-native-0.8.100.tgz; with --undo: the
                 range to go back to

Exit code: 0 done, or as it should be; 1 not everything resolves to this
package, or nothing was written because you said no; 2 it cannot be done.`;

const OPTIONS = /** @type {const} */ ({
  yes: { type: 'boolean' },
  'dry-run': { type: 'boolean' },
  undo: { type: 'boolean' },
  spec: { type: 'string' },
  vendor: { type: 'string' }
});

const WHY = 'npm refuses two that differ (EOVERRIDE), pnpm and yarn prefer this one.';

/**
 * Reports versions that are pinned for the whole tree. These were written by hand, so they are not changed.
 * @param {{section: string, range: string}[]} pins
 * @param {{undo?: boolean, spec?: string, vendor?: string}} flags
 */
function printPins(pins, { undo, spec, vendor }) {
  const wanted = vendor ? specOf(vendor) : (spec ?? ALIAS);
  for (const { section, range } of pins) {
    // In npm and pnpm, `$name` refers to the version in the dependencies.
    if (range.startsWith('$') || isSwapped(range) === !undo) continue;
    say(
      `"${section}" also has "${HELPERS}": "${range}". ` +
        (undo
          ? 'Take it out: it would go on to put this package in place.'
          : `Change it to "${wanted}": ${WHY}`)
    );
  }
}

/** @param {string} dir @param {boolean} [undo] */
function printNextSteps(dir, undo) {
  const { lockFile, install } = packageManager(dir);
  // The version of this package is in the range of the helpers, so npm would keep it.
  const [{ range }] = helperDependencies(readManifest(dir).manifest);
  const named = undo && install === 'npm install' ? ` "${HELPERS}@${range}"` : '';
  say(`Now run: ${install}${named}`);
  if (lockFile)
    say(
      `It makes ${path.relative(dir, lockFile)} follow; commit both. npm ci and its like refuse until then.`
    );
  if (!undo) say('Then run: node_modules/.bin/redis-native swap. It verifies what was installed.');
}

/** @param {string} bytes as `readManifest` has them @returns {string} */
function readable(bytes) {
  const buffer = Buffer.from(bytes, ENCODING);
  return isUtf8(buffer) ? buffer.toString() : bytes;
}

const LOCK_FILE = /(?:yarn\.lock|pnpm-lock\.yaml)$/;

/** @param {string} dir @param {import('./plan').Plan} plan */
function printPlan(dir, { edits, removed, added, systems }) {
  for (const { file, texts } of edits) {
    if (LOCK_FILE.test(file)) {
      sayAsIs([`${file}: without ${HELPERS}, which the next install resolves anew`]);
      continue;
    }
    const steps = texts.slice(1).map((text, i) => changedLines(texts[i], text));
    sayAsIs([file, ...steps.flat().map(readable)]);
  }
  for (const file of removed) sayAsIs([`- ${path.relative(dir, file)}`]);
  if (added) sayAsIs([`+ vendor/${path.basename(added)}, for ${systems.join(', ')}`]);
}

/**
 * @param {{yes?: boolean, 'dry-run'?: boolean, undo?: boolean, spec?: string, vendor?: string}} values
 * @param {string[]} positionals
 * @returns {Promise<number>} the exit code
 */
async function run(values, positionals) {
  // A pattern such as *.tgz may match an older file, too, which the shell passes as a further word.
  const more = positionals.filter((word) => word.endsWith('.tgz'));
  if (values.vendor && more.length > 0)
    throw new CommandLineError(
      `--vendor takes one file, and got ${[values.vendor, ...more].join(', ')}. Name one of them.`
    );
  if (positionals.length > 1) throw new CommandLineError('one folder is expected', USAGE);
  if (values.vendor !== undefined && (values.undo || values.spec !== undefined))
    throw new CommandLineError('--vendor goes neither with --undo nor with --spec', USAGE);
  const dir = path.resolve(positionals[0] ?? '.');
  const plan = planChange(dir, values);
  printPins(plan.pins, values);
  printPlan(dir, plan);
  if (!values.undo) for (const line of describeRuntimes(dir, plan.systems)) say(line);
  for (const warning of plan.warnings) say(warning, 'WARNING  ');
  if (plan.edits.length === 0 && !plan.added) return reportUnchanged(dir, values.undo);
  if (values['dry-run']) return 0;
  if (!(await confirmed('Write this?', values))) return 1;
  applyPlan(dir, plan);
  if (values.vendor && isIgnored(dir, values.vendor))
    say('.gitignore leaves the file out: git add --force vendor');
  printNextSteps(dir, values.undo);
  return 0;
}

/** @param {string} dir @param {boolean} [undo] @returns {number} the exit code */
function reportUnchanged(dir, undo) {
  const file = path.join(dir, 'package.json');
  say(`${file} ${undo ? 'does not name this package' : 'names this package already'}: nothing to change.`);
  if (!undo) return verify(dir);
  if (!findCopies(dir).copies.some(({ ours }) => ours)) return 0;
  say('This package is still installed.');
  printNextSteps(dir, undo);
  return 1;
}

module.exports = { OPTIONS, USAGE, run };
