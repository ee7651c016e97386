'use strict';

const path = require('node:path');
const { say, sayAsIs, write } = require('../terminal/say');
const { hasSpeechFunctions } = require('./helpers-version');
const { findCopies } = require('./installed');
const { HELPERS, OURS } = require('./names');
const { packageManager } = require('./package-manager');

/** @param {import('./installed').Copy} copy @param {string} root */
function line({ dir, name, version, ours, users }, root) {
  const place = path.relative(root, dir) || dir;
  const by = users.length > 0 ? `required by ${users.join(', ')}` : 'required by nobody that says so';
  return `${ours ? 'ok     ' : 'FAILED '} ${place} is ${name} ${version}, ${by}`;
}

/** Advice if a package has its own copy. */
const ADVICE = `Every copy has to be ${OURS}. Run the install command above. Where a package still brings its own copy,
make it follow the app, in package.json:
  npm:  "overrides": { "${HELPERS}": "$${HELPERS}" }
  yarn: "resolutions": { "${HELPERS}": the same as in "dependencies" }
  older pnpm: "pnpm": { "overrides": { "${HELPERS}": "$${HELPERS}" } }
and for pnpm 10 or newer, in pnpm-workspace.yaml:
  overrides: { "${HELPERS}": the same as in "dependencies" }
pnpm and yarn always need it where another package, such as @jambonz/speech-utils, asks for the helpers.`;

/**
 * Says whether every `require` of the helpers in the app gets this package.
 * @param {string} root
 * @returns {number} the exit code
 */
function verify(root) {
  const { copies, unresolved } = findCopies(root);
  const { install } = packageManager(root);
  if (copies.length === 0) {
    say(`Nothing is installed yet. Run: ${install}`);
    return 1;
  }
  const missing = unresolved.map((user) => `FAILED  ${user}: ${HELPERS} is not installed`);
  sayAsIs([...copies.map((copy) => line(copy, root)), ...missing]);
  const ok = missing.length === 0 && copies.every(({ ours }) => ours);
  if (ok) say(`Every require of ${HELPERS} gets this package.`);
  else write(`\nRun: ${install}\n${ADVICE}`);
  for (const { version, users } of copies.filter((copy) => !copy.ours && hasSpeechFunctions(copy.version)))
    say(
      `Do not override version ${version}: it has speech functions such as synthAudio, which this package does not have. Upgrade ${users.join(', ') || 'the package that requires it'} first.`
    );
  return ok ? 0 : 1;
}

module.exports = { verify };
