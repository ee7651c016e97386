'use strict';

// Checks the rule of CONTRIBUTING.md for the manual's commands that delete or replace something.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { projectFiles } = require('../../scripts/common/project-files');
const { commandsOf, commandsUnder, sectionOf } = require('../support/docs');

const DESTRUCTIVE = [
  /(?<!-)\brm -/,
  /\bsed -i/,
  /\btar -x/,
  /\binstall .*ca\.crt/,
  /\bservers\.sh (?:backup|restore)/,
  /\bredis-native (?:setup --(?:renew|replace|update)|move forget)/,
  /^downgrade /,
  /\bnpm install .*realtimedb-helpers@/,
  /\bkubectl delete/,
  /\bgit push/
];

/** The beginning of each destructive command that runs although an earlier one of its block may have failed. */
const EXEMPT = {
  // It waits for the pods that the command before has told to stop, and deletes no volume.
  'docs/kubernetes.md': ['kubectl delete pods'],
  'docs/maintenance.md': [
    // Doctor only reports, and also exits with 1 for a warning.
    './servers.sh backup',
    // Without the version, the function fails before it deletes anything.
    'downgrade 10.0.0.12'
  ],
  // These follow an assignment, and edit the files of a stopped server, whose data has been copied.
  'docs/recovery.md': ['sed -i -E', 'sed -i -E', 'sed -i -E']
};

/** @returns {string[]} the lines of a block, without here-documents. A chain of `&&` counts as one line. */
const linesOf = (block) =>
  block
    .replace(/<<'?END'?\n.*?^END$/gms, '')
    .replace(/&&\n\s*/g, '&& ')
    .split('\n');

it('a destructive command follows && or begins its block', () => {
  const unguarded = {};
  for (const page of projectFiles(/\.md$/)) {
    const commands = commandsOf(page)
      .flatMap((block) => linesOf(block).slice(1))
      .map((line) => line.split('&&')[0].trim())
      .filter((command) => DESTRUCTIVE.some((pattern) => pattern.test(command)));
    if (commands.length > 0) unguarded[page] = commands.map((command) => command.split(' ', 3).join(' '));
  }
  assert.deepEqual(unguarded, EXEMPT);
});

for (const [heading, command, earlier, condition] of [
  ['Raise the memory limit', 'sed -i', 'CONFIG SET', /Continue only if each node has printed `OK`/],
  ['Patch all', 'servers.sh backup', 'operator() ', /Do not repeat this backup/],
  ['Back to the older', 'downgrade 10.', 'failover', /Continue only if that server is now the master/],
  ['Remove a server', 'rm -rf', 'servers.sh stop', /Continue only if that has succeeded/],
  ['If the folder is lost', 'sudo install', 'setup --renew', /Copy the new `ca.crt` to every host/],
  ['If the folder is lost', 'setup --renew', 'sudo install', /locks out the apps of any host/]
]) {
  it(`under "${heading}", "${command}" has its own block, below its condition`, () => {
    const block = commandsUnder('docs/maintenance.md', heading).findLast((text) => text.includes(command));
    assert.ok(!block.includes(earlier), block);

    const section = sectionOf('docs/maintenance.md', heading);
    const paragraphs = section.slice(0, section.lastIndexOf(block)).split('\n\n');
    assert.match(paragraphs.at(-2), condition);
  });
}
